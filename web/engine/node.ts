// The engine under Node, for tests. It has no Worker, and therefore no timeout.
import { readFile } from "node:fs/promises";
import { cached } from "./assets.ts";
import type { Command, Output, Script } from "./command.ts";
import type { Run } from "./events.ts";
import { PYODIDE } from "./pyodide_folder.ts";
import { python } from "./python.ts";
import { type RunRequest, replay } from "./replay.ts";
import { typescript } from "./typescript.ts";
import { runWasi, type Spawn } from "./wasi.ts";

export const SITE = new URL("../../src/web/", import.meta.url);

const load = cached(async (name) => WebAssembly.compile(await readFile(new URL(`${name}.wasm`, SITE))));

export async function spawnerOf(script: Script): Promise<Spawn> {
  if (script.language === "typescript") return typescript(script);
  return python(script, new URL(PYODIDE, SITE), await readFile(new URL("python_host.py", import.meta.url), "utf8"));
}

export async function execute(command: Command): Promise<Output> {
  const { module, script } = command.core;
  return runWasi(
    typeof module === "string" ? await load(module) : module,
    command,
    script && (await spawnerOf(script)),
  );
}

export function run(request: RunRequest): Promise<Run> {
  return replay(execute, (name) => readFile(new URL(name, SITE), "utf8"), request);
}
