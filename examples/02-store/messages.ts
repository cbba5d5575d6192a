// Versions, entries and disk positions for node.ts. core/messages.hpp describes them in full.

// Which of two values is newer: by the leader's epoch, then by the leader's count of writes. On a
// line all numbers of 64 bits are strings, as times are, in microseconds.
export type Version = { epoch: string; number: string };
export type Entry = { key: string; version: Version; value?: string }; // no value: the key was deleted

export const never: Version = { epoch: "0", number: "0" }; // of a key that nobody has written

// Above 0: the first is newer.
export const compare = (one: Version, other: Version): number =>
  Number(one.epoch) - Number(other.epoch) || Number(one.number) - Number(other.number);

export const bytesOf = (value = ""): number => Math.floor((value.length * 3) / 4); // it is base64
export const sizeOf = ({ key = "", value }: Partial<Entry>): number => 64 + key.length + bytesOf(value); // about

// Scrambles 64 bits (the finalizer of SplitMix64).
function mix(number: bigint): bigint {
  number = BigInt.asUintN(64, number + 0x9e3779b97f4a7c15n);
  number = BigInt.asUintN(64, (number ^ (number >> 30n)) * 0xbf58476d1ce4e5b9n);
  number = BigInt.asUintN(64, (number ^ (number >> 27n)) * 0x94d049bb133111ebn);
  return number ^ (number >> 31n);
}

// Of its key and version.
export function fingerprintOf({ key, version }: Entry): bigint {
  const bytes = Buffer.from(key);
  const words = [BigInt(bytes.length)];
  for (let at = 0; at < bytes.length; at += 8) {
    words.push(BigInt(`0x${bytes.toString("hex", at, at + 8)}`));
  }
  words.push(BigInt(version.epoch), BigInt(version.number));
  return words.reduce((fingerprint, word) => mix(fingerprint ^ word), 0n);
}

// How far a node's disk has advanced. `banned` marks a rolled-back disk: no position can follow it.
export type Position = { incarnation: string; run: string; recovered: string; acknowledged: string };
export const unseen: Position = { incarnation: "0", run: "0", recovered: "0", acknowledged: "0" };
export const banned: Position = { ...unseen, incarnation: String(2n ** 64n - 1n) };

// Whether a disk can get from one position to the other without losing anything.
export function canFollow(later: Position, earlier: Position): boolean {
  const needed = BigInt(earlier.acknowledged);
  if (BigInt(later.incarnation) > BigInt(earlier.incarnation)) return BigInt(later.recovered) >= needed;
  return later.incarnation === earlier.incarnation && later.run === earlier.run && BigInt(later.acknowledged) >= needed;
}

// Splits at "\n" only. node:readline also splits at U+2028 and U+2029, which a key may contain.
export async function* linesOf(input: AsyncIterable<string>): AsyncGenerator<string> {
  let rest = "";
  for await (const text of input) {
    const lines = text.split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? "";
    yield* lines;
  }
  if (rest) yield rest;
}
