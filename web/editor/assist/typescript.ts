// Completion, signatures and type errors for TypeScript, from the compiler's language service.
import ts from "typescript";
import diagnostics from "../../../tools/exercise/editor/diagnostics.json" with { type: "json" };
import tsconfig from "../../../tools/exercise/editor/tsconfig.json" with { type: "json" };
import type { Files } from "../../engine/command.ts";
import type { Assistant, Place, Problem } from "./assistant.ts";

const DESCRIBED = 60; // in a longer list, looking up every signature would delay the list
// The page downloads only the default library, without the large declarations of the DOM.
const OPTIONS = ts.convertCompilerOptionsFromJson({ ...tsconfig.compilerOptions, lib: undefined }, "/").options;
// The part of Node that engine/typescript.ts provides.
const NODE = `
  declare const console: Record<"log" | "error" | "warn" | "info" | "debug", (...values: unknown[]) => void>;
  declare const process: any, Buffer: any, TextEncoder: any, TextDecoder: any, performance: any;
  declare const setTimeout: any, setInterval: any, clearTimeout: any, clearInterval: any;
  declare function structuredClone<T>(value: T): T;
  type Buffer = any;
  interface ImportMeta { main?: boolean }
  declare module "node:*";`;

function problemOf({ code, start = 0, length = 0, messageText }: ts.Diagnostic, file: string): Problem {
  const range = { file, from: start, to: start + length };
  return diagnostics.plain_node_codes.includes(code)
    ? { ...range, severity: "warning", message: diagnostics.plain_node_remedy }
    : { ...range, severity: "error", message: ts.flattenDiagnosticMessageText(messageText, "\n") };
}

/** `library` declares JavaScript's built-in objects. */
export function typescriptAssistant(library: Files): Assistant {
  let current: Files = {};
  const read = (path: string) => current[path.slice(1)] ?? library[path.slice(1)];
  const service = ts.createLanguageService({
    getCompilationSettings: () => OPTIONS,
    getScriptFileNames: () => Object.keys(current).flatMap((name) => (name.endsWith(".ts") ? `/${name}` : [])),
    getScriptVersion: (path) => read(path) ?? "",
    getScriptSnapshot: (path) => (read(path) === undefined ? undefined : ts.ScriptSnapshot.fromString(read(path))),
    getCurrentDirectory: () => "/",
    getDefaultLibFileName: () => "/lib.esnext.d.ts",
    fileExists: (path) => read(path) !== undefined,
    readFile: read,
  });
  const open = ({ files, file }: Place) => {
    current = { ...files, "node.d.ts": NODE };
    return `/${file}`;
  };
  const described = (info: { displayParts?: ts.SymbolDisplayPart[]; documentation?: ts.SymbolDisplayPart[] }) => ({
    signature: ts.displayPartsToString(info.displayParts).replace(/^\(\w+\) (\w+(<.*?>)?\.)?|\nimport .*/g, ""),
    doc: ts.displayPartsToString(info.documentation),
  });
  return {
    async suggest(place) {
      const path = open(place);
      const entries = service.getCompletionsAtPosition(path, place.at, {})?.entries ?? [];
      return entries.map(({ name, kind }) => {
        const details =
          entries.length <= DESCRIBED &&
          service.getCompletionEntryDetails(path, place.at, name, undefined, undefined, undefined, undefined);
        return { name, kind, ...(details && described(details)) };
      });
    },
    async describe(place) {
      const info = service.getQuickInfoAtPosition(open(place), place.at - 1);
      return info && described(info);
    },
    async problems(place) {
      const path = open(place);
      const syntax = service.getSyntacticDiagnostics(path);
      return (syntax.length > 0 ? syntax : service.getSemanticDiagnostics(path))
        .map((found) => problemOf(found, place.file))
        .filter(({ message }) => !message.match(diagnostics.missing_annotation));
    },
  };
}
