// fresh_globals.cjs MAIN: runs an answer, and runs it again with fresh modules at each empty line of its input, like
// fresh_globals.py. Node never frees an imported module, so each file is compiled once, to a function.
const { EventEmitter } = require("node:events");
const { readFileSync, readSync, writeFileSync } = require("node:fs");
const { createRequire } = require("node:module");
const { dirname, resolve } = require("node:path");
const { StringDecoder } = require("node:string_decoder");
const { pathToFileURL } = require("node:url");
const { compileFunction } = require("node:vm");
const { compile } = require("./compile.cjs");
const { readOnly, toFunctionBody } = require("./modules.cjs");

const OWN_IMPORT = /(?<=\blabImport\(["'])\.[^"']+\.m?[jt]s(?=["'])/g;
const DEFERRING = /async|Promise\b|\.then|setTimeout|setInterval|setImmediate|queueMicrotask|nextTick/;
const isSupport = (/** @type {string} */ file) => file.endsWith("_support.ts");
process.argv.splice(1, 1);
const main = resolve(process.argv[1]);

// A support file gets its lines from this emitter, as in the book's editor.
const input = new EventEmitter();
Object.defineProperty(process, "stdin", { value: Object.assign(input, { setEncoding: () => input }) });
Object.assign(require("node:readline"), { createInterface: () => input });
const processOfSupport = Object.create(process, {
  stdout: { value: { write: (/** @type {string} */ text) => writeFileSync(1, text, "utf8") } },
  versions: { value: undefined }, // or Raft's support file would read the input by itself
});

// Pending callbacks and their errors need a turn of the event loop, which costs almost as much as a line's own work.
let mayDeferWork = false;

/** @param {string} filename */
function compileModule(filename) {
  const source = readFileSync(filename, "utf8");
  mayDeferWork ||= !isSupport(filename) && DEFERRING.test(source);
  const body = toFunctionBody(source, (script) => compile(script, ["typescript", "imports"]));
  const scope = ["labExports", "labImport", "importMeta", "process"];
  return {
    run: compileFunction(`return (async () => {${body}\n})();`, scope, { filename }),
    imports: body.match(OWN_IMPORT) ?? [],
    requirePackage: createRequire(filename),
    meta: { main: filename === main, url: pathToFileURL(filename).href, filename, dirname: dirname(filename) },
  };
}

/** @type {Map<string, ReturnType<typeof compileModule>>} */
const compiled = new Map();

/**
 * Runs a file after the files that it imports, any of which may await at its top level.
 * @param {string} file
 * @param {Map<string, object>} loaded the exports of each file, since the last reload
 */
async function load(file, loaded) {
  if (loaded.has(file)) return;
  const moduleExports = Object.defineProperty({}, "__esModule", { value: true });
  loaded.set(file, readOnly(moduleExports));
  const found = compiled.get(file) ?? compileModule(file);
  compiled.set(file, found);
  const { run, imports, requirePackage, meta } = found;
  for (const path of imports) await load(resolve(meta.dirname, path), loaded);
  const exportsOf = (/** @type {string} */ path) => loaded.get(resolve(meta.dirname, path)) ?? requirePackage(path);
  await run(moduleExports, exportsOf, meta, isSupport(file) ? processOfSupport : process);
}

/** Blocking reads cost much less per line than a stream. */
function* inputLines() {
  const [buffer, decoder] = [Buffer.alloc(1 << 16), new StringDecoder()];
  let partial = "";
  for (let count = readSync(0, buffer); count > 0; count = readSync(0, buffer)) {
    const lines = decoder.write(buffer.subarray(0, count)).split("\n");
    lines[0] = partial + lines[0];
    partial = lines.pop() ?? "";
    yield* lines;
  }
}

async function serve() {
  const standardGlobals = new Set(Object.keys(globalThis));
  await load(main, new Map());
  for (const line of inputLines()) {
    if (line === "") {
      for (const name of Object.keys(globalThis)) standardGlobals.has(name) || Reflect.deleteProperty(globalThis, name);
      input.removeAllListeners();
      await load(main, new Map());
    } else if (input.emit("line", line) || input.emit("data", `${line}\n`)) {
      await (mayDeferWork && new Promise(setImmediate)); // microtasks always run
    } else {
      throw new Error("Your program does not read its input. Restore the starter's last lines.");
    }
  }
}

void serve();
