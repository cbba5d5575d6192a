// Runs a Python program in Pyodide. python_host.py does the work.
import type { PyodideAPI } from "pyodide";
import type { PyCallable } from "pyodide/ffi";
import { downloaded } from "./assets.ts";
import type { Files, Script } from "./command.ts";
import type { Spawn } from "./wasi.ts";
import { ENDLESS, Watchdog } from "./watchdog.ts";

const SIGINT = 2;
const SHOWN_PLACES = 4;
const MAX_PRINTED_LINES = 200; // Python prints at most 100 frames
const STACK_OVERFLOW = /call stack size|too much recursion/i; // browsers differ
const watchdog = new Watchdog();

interface Interpreter {
  pyodide: PyodideAPI;
  Program: PyCallable;
  /** What Pyodide itself has printed last. After a fatal error, that is Python's stack. */
  printed: string[];
  hasCrashed: boolean;
}

let current: Interpreter | undefined;

async function load(folder: string, host: string): Promise<Interpreter> {
  const { loadPyodide }: typeof import("pyodide") = await downloaded(import(`${folder}pyodide.js`));
  const indexURL = folder.startsWith("file:") ? decodeURIComponent(new URL(folder).pathname) : folder;
  const printed: string[] = [];
  const stdout = (line: string) => printed.push(line) > MAX_PRINTED_LINES && printed.shift();
  // With a random hash seed, the order of a set would differ between Workers, and a failure might not replay.
  const pyodide = await loadPyodide({ indexURL, stdout, env: { PYTHONHASHSEED: "0" } });
  // Python polls this for a signal. Real shared memory would need special headers from the server.
  const signal = () => {
    if (!watchdog.isOverdue()) return 0;
    watchdog.reset();
    return SIGINT;
  };
  pyodide.setInterruptBuffer(Object.defineProperty({}, 0, { get: signal, set() {} }) as Int32Array);
  watchdog.reset();
  const Program = pyodide.runPython(`${host}\nProgram`, { globals: pyodide.toPy({}) }) as PyCallable;
  return { pyodide, Program, printed, hasCrashed: false };
}

/** Recursion through a special method, such as __lt__, overflows the browser's stack before Python's limit. */
function describeCrash({ message }: Error, printed: string[], files: Files): string {
  const places = printed.flatMap((text) => {
    const [, file, line] = text.match(/File "(.+?)", line (\d+)/) ?? [];
    return file in files ? `  ${file}:${line}: ${files[file].split("\n")[Number(line) - 1]?.trim()}` : [];
  });
  const cause = STACK_OVERFLOW.test(message) ? "RecursionError: maximum recursion depth exceeded" : message;
  return [cause, ...[...new Set(places)].slice(0, SHOWN_PLACES)].join("\n");
}

/**
 * `folder` has Pyodide's files, and `host` is the text of python_host.py. After a process has thrown an error, call
 * this again, because the interpreter may have to be replaced.
 */
export async function python({ main, files }: Script, folder: URL, host: string): Promise<Spawn> {
  if (!current || current.hasCrashed) current = await load(folder.href, host);
  const interpreter = current;
  const { pyodide, Program, printed } = interpreter;
  watchdog.reset();
  const program = Program(main, pyodide.toPy(files));
  const explained = <T>(action: () => T): T => {
    try {
      watchdog.reset();
      return action();
    } catch (error) {
      if (error instanceof Object && "pyodide_fatal_error" in error) {
        interpreter.hasCrashed = true;
        throw new Error(describeCrash(error as unknown as Error, printed, files));
      }
      if (!(error instanceof pyodide.ffi.PythonError)) throw error;
      throw new Error(program.describe_last_error().replace(/^KeyboardInterrupt/, ENDLESS));
    }
  };
  return (log) => {
    const ask = explained(() => program.spawn(log));
    return { ask: (line) => explained(() => ask(line)), stop: () => interpreter.hasCrashed || ask.destroy() };
  };
}
