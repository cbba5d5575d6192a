// What all nodes of a run have in common: the module, and the arguments and environment that it starts with.
import { readFileSync } from "node:fs";
import { standardLibraryOf } from "./goroutines.ts";

export const WASI = "wasi_snapshot_preview1";

export interface Program {
  module: WebAssembly.Module;
  args: string[];
  environment: string[];
  memoryMib: number;
  /** Only a Go program has it. */
  standardLibrary?: string;
}

/** `given` has NAME=VALUE, and replaces the defaults. */
function environmentOf(given: string[], memoryMib: number): string[] {
  // Fewer collections make Go faster, and its limit makes it collect before the memory ends.
  const go = ["GOGC=200", `GOMEMLIMIT=${Math.floor((memoryMib * 25) / 32)}MiB`];
  const all = ["HOME=/home", "TMPDIR=/tmp", "PWD=/", ...go, ...given];
  return [...new Map(all.map((variable) => [variable.split("=")[0], variable])).values()];
}

/** Returns the problem if there is one. The script `run` describes the variables. */
export function load(file: string, args: string[]): Program | string {
  const advice = "Build it with GOOS=wasip1 GOARCH=wasm, or for Rust's target wasm32-wasip1.";
  try {
    const bytes = readFileSync(file);
    const module = new WebAssembly.Module(bytes);
    const foreign = WebAssembly.Module.imports(module).find((one) => one.module !== WASI);
    if (foreign) return `${file} imports ${foreign.module}.${foreign.name}, which is not part of wasip1. ${advice}`;
    const exported = WebAssembly.Module.exports(module).map(({ name }) => name);
    if (!exported.includes("_start") || !exported.includes("memory")) {
      return `${file} is a library, not a program. ${advice}`;
    }
    const memoryMib = Number(process.env.LAB_MEMORY_MIB);
    const environment = environmentOf(JSON.parse(process.env.LAB_ENVIRONMENT ?? "[]"), memoryMib);
    return { module, args, environment, memoryMib, standardLibrary: standardLibraryOf(bytes) };
  } catch (error) {
    if (!(error instanceof WebAssembly.CompileError)) throw error;
    return `${file} is not a WebAssembly module. ${advice}`;
  }
}
