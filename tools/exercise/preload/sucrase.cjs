// Node runs this before an answer that it rejects, such as an answer with an enum. It compiles the files as the book's
// editor does (web/engine/typescript.ts), which keeps their line numbers.
const { hash } = require("node:crypto");
const { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } = require("node:fs");
const { registerHooks } = require("node:module");
const { join } = require("node:path");

const CACHE = join(__dirname, "../../../.lab/node-cache/sucrase");

/**
 * The result is cached, because a check starts many processes and loading Sucrase is slow.
 * @param {string} source
 */
function compile(source) {
  const cached = join(CACHE, hash("sha256", source));
  if (existsSync(cached)) return readFileSync(cached, "utf8");
  const { code } = require("sucrase").transform(source, { transforms: ["typescript"], disableESTransforms: true });
  mkdirSync(CACHE, { recursive: true });
  writeFileSync(`${cached}.${process.pid}`, code);
  renameSync(`${cached}.${process.pid}`, cached);
  return code;
}

registerHooks({
  load(url, context, nextLoad) {
    if (!url.startsWith("file:") || !url.endsWith(".ts")) return nextLoad(url, context);
    try {
      return { format: "module", source: compile(readFileSync(new URL(url), "utf8")), shortCircuit: true };
    } catch (error) {
      if (error instanceof SyntaxError) return nextLoad(url, context); // Node's own error names the line
      throw error;
    }
  },
});
