// Executes commands off the page's thread. An interpreter is downloaded when a script first needs it.
import { assetUrl, cached, downloaded, fetchAsset, notBuilt } from "./assets.ts";
import type { Command, Output, Script } from "./command.ts";
import { PYODIDE } from "./pyodide_folder.ts";
import { serve } from "./remote.ts";
import { runWasi, type Spawn } from "./wasi.ts";

const load = cached(async (name) => WebAssembly.compile(await (await fetchAsset(`${name}.wasm`)).arrayBuffer()));

const loadHost = cached(async (name) => {
  const host = await (await fetchAsset(name)).text();
  // Pyodide would wait forever.
  const { ok, status, headers } = await downloaded(fetch(assetUrl(`${PYODIDE}pyodide.asm.wasm`), { method: "HEAD" }));
  if (status === 404) throw notBuilt("Python");
  if (ok && headers.get("content-type") !== "application/wasm") {
    throw new Error("Python cannot start, because this site's server does not send .wasm files as application/wasm.");
  }
  return host;
});

async function spawnerOf(script: Script): Promise<Spawn> {
  if (script.language === "typescript") return (await downloaded(import("./typescript.ts"))).typescript(script);
  const host = await loadHost("python_host.py");
  return (await downloaded(import("./python.ts"))).python(script, assetUrl(PYODIDE), host);
}

let last: { key: string; spawn: Spawn } | undefined;

serve<Command, Output>(async (command, alive) => {
  const { module, script } = command.core;
  const program = typeof module === "string" ? await load(module) : module;
  const key = JSON.stringify(script);
  if (script && last?.key !== key) last = { key, spawn: await spawnerOf(script) };
  alive();
  const output = runWasi(program, command, last?.spawn, alive);
  if (output.crash) last = undefined; // the interpreter may be unusable
  return output;
});

Error.stackTraceLimit = 50; // a trap is many frames below the reader's code
