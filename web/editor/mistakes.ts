// Names an answer's mistakes in its language, as tools/exercise/mistakes.py does. None of them decides a verdict.
import diagnostics from "../../tools/exercise/editor/diagnostics.json" with { type: "json" };
import type { Files } from "../engine/command.ts";
import type { Problem } from "./assist/assistant.ts";
import type { Failure } from "./check.ts";
import type { LineRule, Version } from "./exercise.ts";

const SHOWN_LINES = 5;

const lineOf = ({ file, from }: Problem, files: Files): number => files[file].slice(0, from).split("\n").length;
const quoted = (file: string, line: number, files: Files): string =>
  `${file}:${line}: ${files[file].split("\n")[line - 1].trim().slice(0, 100)}`;

function warning(title: string, lines: string[], advice = ""): Failure[] {
  return lines.length === 0 ? [] : [{ title, details: [...lines.slice(0, SHOWN_LINES), advice].join("\n") }];
}

function linesOf(rule: LineRule, files: Files): string[] {
  return Object.entries(files).flatMap(([file, text]) => {
    const code = text.replace(new RegExp(rule.not_code, "g"), (match) => match.replace(/[^\n]/g, ""));
    return code.split("\n").flatMap((line, at) => (line.match(rule.pattern) ? quoted(file, at + 1, files) : []));
  });
}

export function waitingLines({ waiting }: Version, files: Files): Failure[] {
  return warning("Your code seems to wait or schedule work outside the host", linesOf(waiting, files), waiting.advice);
}

export function sharedState({ shared_state }: Version, files: Files): Failure[] {
  const lines = shared_state.flatMap((rule) => linesOf(rule, files));
  return warning("Your code has global or static variables", lines, shared_state[0]?.advice);
}

export function typeErrors(problems: Problem[], files: Files): Failure[] {
  const errors = problems.filter(({ severity }) => severity === "error");
  const lines = errors.map((error) => `${error.file}:${lineOf(error, files)}: ${error.message}`);
  return warning(`TypeScript found ${errors.length === 1 ? "a mistake" : `${errors.length} mistakes`}`, lines);
}

export function rejectedByNode(problems: Problem[], files: Files): Failure[] {
  const isNamespace = ({ file, from }: Problem) => /\b(namespace|module) +$/.test(files[file].slice(0, from));
  const rejected = problems.filter(({ severity }) => severity === "warning");
  if (rejected.some(isNamespace)) return []; // the checks reject it too
  const lines = new Set(rejected.map((problem) => quoted(problem.file, lineOf(problem, files), files)));
  const title = "The checks accept this code, but plain node will not run it";
  return warning(title, [...lines], diagnostics.plain_node_remedy);
}

export function ignoredFields(fields: Set<string>): Failure[] {
  return warning(diagnostics.ignored_fields, fields.size > 0 ? [[...fields].sort().join(", ")] : []);
}
