// Writes the site's files. mdBook copies src/web into every book that it builds; a book that is
// already being served gets them directly.
import { existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

export const SITE = "src/web";

export function publish(name: string, content: Uint8Array | string): void {
  const bytes = Buffer.from(content);
  for (const folder of existsSync("book") ? [SITE, "book/web"] : [SITE]) {
    const path = `${folder}/${name}`;
    if (existsSync(path) && readFileSync(path).equals(bytes)) continue;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(`${path}.part`, bytes); // a page must never load half a file
    renameSync(`${path}.part`, path);
  }
}

/** Calls `make` only if an input has changed since `name` was published. */
export function publishFrom(name: string, inputs: string[], make: () => Uint8Array): void {
  const published = statSync(`${SITE}/${name}`, { throwIfNoEntry: false })?.ctimeMs ?? 0;
  if (inputs.some((input) => statSync(input).ctimeMs > published)) publish(name, make());
}
