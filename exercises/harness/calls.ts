// Serves the checker's calls to your functions, one JSON line each. You do not need to change this file.
import { createInterface } from "node:readline";

export function serve(functions: Record<string, (parameters: never) => unknown>): void {
  if (process.stdin.isTTY) {
    console.error("The checker runs this program: ./lab exercise check NAME");
    process.exit(1);
  }
  console.log = console.error; // console.log() in your code must not corrupt the results
  createInterface({ input: process.stdin }).on("line", (line) => {
    const [name, parameters]: [string, never] = JSON.parse(line);
    process.stdout.write(`${JSON.stringify(functions[name](parameters))}\n`);
  });
}
