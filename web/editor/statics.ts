// Finds the variables of a C++ answer that outlive its nodes, as tools/exercise/shared_state.py does.
import diagnostics from "../../tools/exercise/editor/diagnostics.json" with { type: "json" };
import type { Files } from "../engine/command.ts";

const NOT_THE_READERS = /\b(std|lab|core|wire)::|\blab_|\b__| for |^\./;

/** "lab::Json::read<int>(int)::name" becomes "lab::Json::read::name". */
function withoutArguments(symbol: string): string {
  const shorter = symbol.replace(/<[^<>]*>|\([^()]*\)/g, "");
  return shorter === symbol ? symbol : withoutArguments(shorter);
}

/** The names of the reader's global and static variables, without constants. `symbols` is from `objdump -t -C`. */
export function mutableStatics(symbols: string, files: Files): string[] {
  const code = Object.values(files).join("\n").replace(/\/\/.*|\/\*[\s\S]*?\*\//g, "");
  const names = [...symbols.matchAll(/ O DATA\t\w+ (?:\.hidden )?(.*)/g)]
    .map(([, symbol]) => withoutArguments(symbol))
    .flatMap((symbol) => (NOT_THE_READERS.test(symbol) ? [] : (symbol.match(/\w+$/) ?? [])));
  const has = (pattern: string, name: string) => new RegExp(pattern.replaceAll("NAME", name)).test(code);
  return [...new Set(names)].filter((name) => has("\\bNAME\\b", name) && !has(diagnostics.cpp_constant, name));
}
