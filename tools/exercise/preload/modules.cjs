// Makes Sucrase's CommonJS output behave like an ES module. The book's editor uses it too (web/engine/typescript.ts).
const OWN = "labOwn_";
const NAMESPACE = /^[ \t]*(?:export +)?(?:namespace|module) +[\w$.]+(?=\s*\{)/gm;
const EMPTY_BLOCK = /labNamespace:\s*\{[\s;]*\}/;

/**
 * Sucrase drops a namespace with all that it contains, which is harmless only if that is nothing but types. So this
 * compiles each as a block, and throws if one has any code left.
 * @param {string} source
 * @param {(source: string) => string} compile
 */
exports.rejectNamespaces = (source, compile) => {
  const blocks = source.replace(NAMESPACE, "labNamespace:");
  if (blocks === source) return;
  const lineBreaks = (/** @type {string} */ text) => text.replace(/[^\n]/g, "");
  let code = compile(blocks).replace(/\/\/.*|\/\*[\s\S]*?\*\//g, lineBreaks);
  while (EMPTY_BLOCK.test(code)) code = code.replace(EMPTY_BLOCK, lineBreaks);
  const at = code.indexOf("labNamespace:");
  if (at < 0) return;
  const message = "A namespace may contain only types here. Move its values to the top level of the file.";
  throw Object.assign(new Error(message), { loc: { line: lineBreaks(code.slice(0, at)).length + 1 } });
};

/**
 * The result needs the variables labImport, labExports and importMeta. The answer's own `require` and `exports` are
 * renamed during the compilation, to tell them from those that Sucrase generates.
 * @param {string} source
 * @param {(source: string) => string} compile
 */
exports.toFunctionBody = (source, compile) => {
  const script = source.replace(/^\uFEFF?#!.*/, "").replaceAll("import.meta", "importMeta");
  exports.rejectNamespaces(script, compile);
  const code = compile(script.replace(/\b(require|exports)\b/g, `${OWN}$1`));
  return code
    .replace(/\brequire\b/g, "labImport")
    .replace(/\bexports\b/g, "labExports")
    .replaceAll(OWN, "");
};

/**
 * What an importer gets. Only a module itself may change its exports.
 * @param {object} moduleExports
 */
exports.readOnly = (moduleExports) =>
  new Proxy(moduleExports, {
    set(_, name) {
      throw new TypeError(`Cannot assign to "${String(name)}", because it is imported. Change it in its own file.`);
    },
  });
