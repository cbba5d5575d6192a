// Runs the checkers on one file. The page ends this Worker to cancel.
import { ConsoleStdout, File, OpenFile, WASI } from "@bjorn3/browser_wasi_shim";

export interface Job {
  module: WebAssembly.Module;
  args: string[];
  /** The standard input that web/modules/history_checker.cpp describes. */
  bytes: ArrayBuffer;
}

export interface Result {
  verdict: "holds" | "violated" | "undecided" | "invalid";
  text: string;
  svg?: string;
  nothing_checked?: boolean;
}

/** A string is the name of a phase that has begun. */
export type Update = string | Result;

const send = (update: Update) => postMessage(update);

self.onmessage = ({ data: { module, args, bytes } }: MessageEvent<Job>) => {
  const output = new File([]);
  const streams = [new OpenFile(new File(bytes)), new OpenFile(output), ConsoleStdout.lineBuffered(send)];
  const wasi = new WASI(["checker", ...args], [], streams, { debug: false });
  const { exports } = new WebAssembly.Instance(module, { wasi_snapshot_preview1: wasi.wasiImport });
  wasi.start({ exports: exports as { memory: WebAssembly.Memory; _start: () => void } });
  const [json, ...svg] = new TextDecoder().decode(output.data).split("\n");
  send({ ...JSON.parse(json), svg: svg.join("\n") });
};
