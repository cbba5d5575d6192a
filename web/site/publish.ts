// Writes the site's files. mdBook copies src/web into every book that it builds; a book that is
// already being served gets them directly.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

export const SITE = "src/web";
const VERSIONS = "versions.json"; // a hash of each file, for theme/version.js

function write(name: string, bytes: Buffer): void {
  for (const folder of existsSync("book") ? [SITE, "book/web"] : [SITE]) {
    const path = `${folder}/${name}`;
    if (existsSync(path) && readFileSync(path).equals(bytes)) continue;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(`${path}.part`, bytes); // a page must never load half a file
    renameSync(`${path}.part`, path);
  }
}

export function publish(name: string, content: Uint8Array | string): void {
  write(name, Buffer.from(content));
  const versions = existsSync(`${SITE}/${VERSIONS}`) ? JSON.parse(readFileSync(`${SITE}/${VERSIONS}`, "utf8")) : {};
  versions[name] = createHash("sha256").update(content).digest("hex").slice(0, 12);
  const existing = Object.keys(versions).filter((one) => existsSync(`${SITE}/${one}`));
  write(VERSIONS, Buffer.from(JSON.stringify(versions, existing.sort())));
}

/** Calls `make` only if an input has changed since `name` was published. */
export function publishFrom(name: string, inputs: string[], make: () => Uint8Array): void {
  const published = statSync(`${SITE}/${name}`, { throwIfNoEntry: false })?.ctimeMs ?? 0;
  const isStale = inputs.some((input) => statSync(input).ctimeMs > published);
  publish(name, isStale ? make() : readFileSync(`${SITE}/${name}`));
}
