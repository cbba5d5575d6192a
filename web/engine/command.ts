// The engine runs the course's ordinary command-line programs, compiled to WASI.

export type Files = Record<string, string>;

/** A program that the simulator starts as its `--core`. */
export interface Script {
  language: "python" | "typescript";
  main: string;
  files: Files;
}

/** A simulator with one particular core. */
export interface Core {
  /** The name of a built module, or one that was linked in the page. */
  module: string | WebAssembly.Module;
  /** These precede the arguments of every command. */
  flags: string[];
  script?: Script;
  /** The variables of a C++ protocol that a simulated crash does not erase, because they are global or static. */
  statics?: string[];
}

export interface Command {
  core: Core;
  args: string[];
  files?: Files;
}

export interface Output {
  status: number;
  stdout: string;
  /** Without its middle, if it is long. */
  stderr: string;
  /** The end of what the reader's code printed outside its steps, or in a step that it did not finish. */
  printed: string;
  /** An exception, a trap or an exceeded limit that ended the program, described for the reader. */
  crash?: string;
  /** The first extra fields that a support file left out of the answer's messages. */
  ignoredFields?: Set<string>;
}

export type Execute = (command: Command) => Promise<Output>;

/** Why a program gave no verdict: status 0 and 1 are verdicts. */
export function errorOf({ status, stderr, crash }: Output): string | undefined {
  return crash ?? (status > 1 ? stderr.trim().replace(/^error: /m, "") || `exit status ${status}` : undefined);
}
