// Serves the checker's calls to your functions, one JSON line each. You do not need to change this file.
import { createInterface } from "node:readline";

export function serve(functions: Record<string, (parameters: never) => unknown>): void {
  if (process.stdin.isTTY) {
    console.error("The checker runs this program: ./lab exercise check NAME");
    process.exit(1);
  }
  // The host kills this process, so Node would never save its cache. With it, restarts skip stripping types.
  if (process.env.NODE_COMPILE_CACHE) process.getBuiltinModule("node:module").flushCompileCache();
  console.log = console.error; // console.log() in your code must not corrupt the results
  createInterface({ input: process.stdin }).on("line", (line) => {
    const [name, parameters]: [string, never] = JSON.parse(line);
    process.stdout.write(`${JSON.stringify(functions[name](parameters))}\n`);
  });
}
