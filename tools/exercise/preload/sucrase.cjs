// Node runs this before an answer that it rejects, such as an answer with an enum.
const { readFileSync } = require("node:fs");
const { registerHooks } = require("node:module");
const { compile } = require("./compile.cjs");
const { rejectNamespaces } = require("./modules.cjs");

const stripTypes = (/** @type {string} */ source) => compile(source, ["typescript"]);

registerHooks({
  load(url, context, nextLoad) {
    if (!url.startsWith("file:") || !url.endsWith(".ts")) return nextLoad(url, context);
    try {
      const source = readFileSync(new URL(url), "utf8");
      rejectNamespaces(source, stripTypes);
      return { format: "module", source: stripTypes(source), shortCircuit: true };
    } catch (error) {
      if (error instanceof SyntaxError) return nextLoad(url, context); // Node's own error names the line
      const line = Object(error).loc?.line;
      throw line ? Object.assign(new SyntaxError(), { stack: `Syntax${error}\n    at ${url}:${line}:1` }) : error;
    }
  },
});
