// Compiles TypeScript as the book's editor does (web/engine/typescript.ts), which keeps its line numbers.
const { hash } = require("node:crypto");
const { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } = require("node:fs");
const { join } = require("node:path");

const CACHE = join(process.env.NODE_COMPILE_CACHE ?? join(__dirname, "../../../.lab/node-cache"), "sucrase");

/**
 * The result is cached, because a check starts many processes and loading Sucrase is slow.
 * @param {string} source
 * @param {import("sucrase").Transform[]} transforms
 */
exports.compile = (source, transforms) => {
  const cached = join(CACHE, hash("sha256", `${transforms} ${source}`));
  if (existsSync(cached)) return readFileSync(cached, "utf8");
  const { code } = require("sucrase").transform(source, { transforms, disableESTransforms: true });
  mkdirSync(CACHE, { recursive: true });
  writeFileSync(`${cached}.${process.pid}`, code);
  renameSync(`${cached}.${process.pid}`, cached);
  return code;
};
