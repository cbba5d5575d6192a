// Makes Sucrase's CommonJS output behave like an ES module. The book's editor uses it too (web/engine/typescript.ts).
const OWN = "labOwn_";

/**
 * The result needs the variables labImport, labExports and importMeta. The answer's own `require` and `exports` are
 * renamed during the compilation, to tell them from those that Sucrase generates.
 * @param {string} source
 * @param {(source: string) => string} compile
 */
exports.toFunctionBody = (source, compile) => {
  const script = source.replace(/^\uFEFF?#!.*/, "").replaceAll("import.meta", "importMeta");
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
