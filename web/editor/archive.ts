// Many files in one download: a JSON line with their names and sizes, followed by their contents.

export type Entry = [path: string, content: Uint8Array];

export function pack(entries: Entry[]): Uint8Array {
  const index = JSON.stringify(entries.map(([path, content]) => [path, content.length]));
  return Buffer.concat([Buffer.from(`${index}\n`), ...entries.map(([, content]) => content)]);
}

export function unpack(bytes: Uint8Array): Entry[] {
  let end = bytes.indexOf("\n".charCodeAt(0)) + 1;
  const index: [string, number][] = JSON.parse(new TextDecoder().decode(bytes.subarray(0, end)));
  return index.map(([path, size]) => {
    end += size;
    return [path, bytes.subarray(end - size, end)];
  });
}
