// Runs one command in a fresh WebAssembly instance, so nothing survives from the previous one.
import { ConsoleStdout, File, OpenFile, PreopenDirectory, WASI, wasi as defs } from "@bjorn3/browser_wasi_shim";
import type { Command, Output } from "./command.ts";

/** A running script. Both methods throw an Error whose message is for the reader. */
export interface Process {
  /** Feeds it a line, and returns what it wrote to standard output in response. */
  ask(line: string): string;
  stop?(): void;
}

/** Starts a script with fresh module-level variables. `log` is its standard error. */
export type Spawn = (log: (text: string) => void, onIgnoredField?: (field: string) => void) => Process;

/** What the reader's code has printed during its current step; undefined between steps. */
interface Prints {
  text?: string;
}

const MAX_STDOUT = 24 << 20; // about 150,000 events
const MAX_STDERR = 8000;
const MAX_IGNORED_FIELDS = 20;
const CRASHED = 134;
const ASSERTION = /^.*?(?:assertion .* failed|requirement failed): (.*)\s*$(?![\s\S])/m;
const BAD_ADDRESS = /^(memory access|index) out of bounds|^out of bounds memory access/i; // browsers differ
const BAD_ADDRESS_ADVICE =
  "Look for a reference, pointer or iterator that is used after its element was removed or moved, " +
  "as by pop_front(), erase() or push_back(), and for a variable without an initial value.";
const encoder = new TextEncoder();

function textSink(write: (text: string) => void): ConsoleStdout {
  const decoder = new TextDecoder();
  return new ConsoleStdout((bytes) => write(decoder.decode(bytes, { stream: true })));
}

/** The simulator would draw its progress on a terminal. */
function asFile(stream: ConsoleStdout): ConsoleStdout {
  stream.fd_fdstat_get = () => ({ ret: 0, fdstat: new defs.Fdstat(defs.FILETYPE_REGULAR_FILE, 0) });
  return stream;
}

/** The imports of lib/child/process_wasm.cpp. */
function processImports(memory: () => ArrayBuffer, start: () => Process, alive: () => void, prints: Prints) {
  const processes = new Map<number, Process>();
  const decoder = new TextDecoder();
  let lastId = 0;
  let response = new Uint8Array();
  const imports = {
    lab_process_start(): number {
      processes.set(++lastId, start());
      return lastId;
    },
    lab_process_ask(id: number, line: number, size: number): number {
      alive();
      response = encoder.encode(processes.get(id)?.ask(decoder.decode(new Uint8Array(memory(), line, size))));
      return response.length;
    },
    lab_process_read: (target: number) => new Uint8Array(memory()).set(response, target),
    lab_process_stop(id: number): void {
      processes.get(id)?.stop?.();
      processes.delete(id);
    },
    lab_prints_begin(): void {
      prints.text = "";
    },
    lab_prints_end(): number {
      const { text } = prints;
      prints.text = undefined;
      if (!text) return 0;
      response = encoder.encode(text);
      return response.length;
    },
  };
  return { imports, running: processes };
}

/** A module linked in the page keeps its function names, so its stack says where it trapped. */
function describeTrap(error: Error, stderr: string): string {
  const names = [...(error.stack ?? "").matchAll(/^(?:\s+at )?(?:\S+\.wasm\.)?(\w+::.*?\w)\(/gm)].map(
    (match) => match[1],
  );
  const callers = [...new Set(names)].filter((name) => !/^(std|core|sim|testing)::/.test(name)).slice(0, 3);
  const assertion = stderr.match(ASSERTION)?.[1];
  const cause = assertion ?? stderr.match(/\w+ was thrown/)?.[0] ?? error.message;
  const advice = BAD_ADDRESS.test(error.message) ? [BAD_ADDRESS_ADVICE] : [];
  return [`The program crashed: ${cause}`, ...callers.map((name) => `  in ${name}`), ...advice].join("\n");
}

/** `alive` is called whenever the program makes visible progress. */
export function runWasi(module: WebAssembly.Module, command: Command, spawn?: Spawn, alive = () => {}): Output {
  const output: Output = { status: CRASHED, stdout: "", stderr: "", printed: "" };
  const prints: Prints = {};
  const log = (text: string) => {
    if (prints.text !== undefined) {
      prints.text = (prints.text + text).slice(-MAX_STDERR);
      return;
    }
    if (text.startsWith("shrinking: ")) alive();
    output.stderr += text;
    if (output.stderr.length < 2 * MAX_STDERR) return;
    output.stderr = `${output.stderr.slice(0, MAX_STDERR / 2)}\n[...]\n${output.stderr.slice(-MAX_STDERR / 2)}`;
  };
  const print = (text: string) => {
    if (prints.text !== undefined) return log(text);
    alive();
    if (output.stdout.length > MAX_STDOUT) throw new Error("This run has too many events to show. Shorten its plan.");
    output.stdout += text;
  };
  const files = Object.entries(command.files ?? {}).map(
    ([name, text]) => [name, new File(encoder.encode(text))] as const,
  );
  const streams = [
    new OpenFile(new File([])),
    textSink(print),
    asFile(textSink(log)),
    new PreopenDirectory(".", new Map(files)),
  ];
  const wasi = new WASI(["simulator", ...command.core.flags, ...command.args], [], streams, { debug: false });
  // The shim reserves one byte per character of an argument, which is too little outside ASCII.
  wasi.wasiImport.args_sizes_get = (count: number, size: number) => {
    const memory = new DataView(wasi.inst.exports.memory.buffer);
    memory.setUint32(count, wasi.args.length, true);
    memory.setUint32(size, encoder.encode(wasi.args.join(" ")).length + 1, true);
    return 0;
  };
  const onIgnoredField = (field: string) => {
    output.ignoredFields ??= new Set();
    if (output.ignoredFields.size < MAX_IGNORED_FIELDS) output.ignoredFields.add(field);
  };
  const start = () => {
    if (!spawn) throw new Error("--core needs a script.");
    return spawn((text) => {
      if (prints.text === undefined) output.printed = (output.printed + text).slice(-MAX_STDERR);
      log(text);
    }, onIgnoredField);
  };
  const { imports, running } = processImports(() => wasi.inst.exports.memory.buffer, start, alive, prints);
  const { exports } = new WebAssembly.Instance(module, { wasi_snapshot_preview1: wasi.wasiImport, env: imports });
  try {
    output.status = wasi.start({ exports: exports as { memory: WebAssembly.Memory; _start: () => void } });
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    output.crash = error.name === "Error" ? error.message : describeTrap(error, prints.text || output.stderr);
  }
  output.stderr += prints.text ?? "";
  output.printed += prints.text?.replace(ASSERTION, "") ?? "";
  for (const id of running.keys()) imports.lab_process_stop(id);
  return output;
}
