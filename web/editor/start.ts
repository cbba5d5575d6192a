// Finds the definition that a step asks the reader to change.
import type { Files } from "../engine/command.ts";
import type { Step } from "./exercise.ts";

const NEAR_LINES = 6; // fit below the opened line, even while the hints take some of the editor's height

/** Matches the first line of a definition, but neither a call nor a C++ function's declaration. */
function definitionOf(name: string, file: string): RegExp {
  const forms = [`^\\s*(export )?(class|struct|interface|type|def|function) ${name}\\b`];
  if (file.endsWith(".ts")) forms.push(`^ {2}(private )?${name}\\(`);
  if (file.endsWith("pp")) forms.push(`^\\w[^(]*\\b${name}\\(.*[^;]$`, `^ {2}\\w\\S* ${name};`);
  return new RegExp(forms.join("|"));
}

/** The file and the line number. `files` are as the reader has edited them. */
export function startOf({ where, step, starter, solution }: Step, files: Files): [string, number] {
  const words: string[] = where.match(/[\w.]+/g) ?? [];
  const file = words.find((word) => Object.hasOwn(files, word)) ?? Object.keys(files)[0];
  const lines = files[file].split("\n");
  const patterns = [new RegExp(`\\bstep ${step}:`, "i"), ...words.map((word) => definitionOf(word, file))];
  const solved = solution[file].split("\n");
  const candidates = [
    ...patterns.map((pattern) => lines.findIndex((line) => pattern.test(line))),
    lines.findLastIndex((line) => /^(export )?class |^struct Node /.test(line)), // if the work is "throughout"
    starter[file].split("\n").findIndex((line, index) => line !== solved[index]),
  ];
  return [file, (candidates.find((index) => index >= 0) ?? 0) + 1];
}

/** The lines that are neither blank nor comments, from line number `first` on. */
function codeIn(text: string, first: number): { line: string; number: number }[] {
  const withoutDocstrings = text.replace(/""".*?"""/gs, (docstring) => docstring.replace(/./g, ""));
  const lines = withoutDocstrings.split("\n").map((line, index) => ({ line, number: index + 1 }));
  return lines.slice(first - 1).filter(({ line }) => !/^\s*($|\/[/*]|\*[ /]|#( |$))/.test(line));
}

/**
 * The line of a solution's file where the code that the reader must write begins: the step's definition if its first
 * change is near, or else that change.
 */
export function solutionStartOf(step: Step, file: string): number {
  const changeAfter = (inSolution: number, inStarter: number) => {
    const before = codeIn(step.starter[file], inStarter);
    return codeIn(step.solution[file], inSolution).find(({ line }, index) => line !== before[index]?.line)?.number;
  };
  const [name, definition] = startOf(step, step.solution);
  const first = changeAfter(1, 1) ?? 1;
  const inDefinition = name === file ? changeAfter(definition, startOf(step, step.starter)[1]) : undefined;
  if (inDefinition === undefined) return first;
  const change = Math.max(inDefinition, first); // the solution may have renamed the definition
  return change - definition <= NEAR_LINES ? definition : change;
}
