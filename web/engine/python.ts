// Runs a Python program in Pyodide. python_host.py does the work.
import { cached } from "./assets.ts";
import type { Script } from "./command.ts";
import type { Spawn } from "./wasi.ts";

const interpreter = cached(async (folder) => {
  const { loadPyodide }: typeof import("pyodide") = await import(`${folder}pyodide.js`);
  return loadPyodide({ indexURL: folder.startsWith("file:") ? decodeURIComponent(new URL(folder).pathname) : folder });
});

/** `folder` has Pyodide's files, and `host` is the text of python_host.py. */
export async function python({ main, files }: Script, folder: URL, host: string): Promise<Spawn> {
  const pyodide = await interpreter(folder.href);
  const program = pyodide.runPython(`${host}\nProgram`, { globals: pyodide.toPy({}) })(main, pyodide.toPy(files));
  const explained = <T>(action: () => T): T => {
    try {
      return action();
    } catch (error) {
      throw error instanceof pyodide.ffi.PythonError ? new Error(program.describe_last_error()) : error;
    }
  };
  return (log) => {
    const ask = explained(() => program.spawn(log));
    return { ask: (line) => explained(() => ask(line)), stop: () => ask.destroy() };
  };
}
