// Runs one instance of a WebAssembly module for each node, and answers each line on stdin with one of JSON:
//
//   start NODE SEED                  makes a new instance
//   run NODE NOW WALL [MESSAGE]      runs it until it waits, at these times in microseconds; see Report
//   goroutines [NODE,...]            ends the run, and returns `rows` that show where nodes are stuck.
//                                    The named nodes have left requests unanswered.
//
// A response with a `problem`, or with the rows that describe a `loop`, ends the simulation.
import { readSync, writeSync } from "node:fs";
import { describeStacks, isSuspicious, type Stacks } from "./goroutines.ts";
import { Instance } from "./instance.ts";
import { load } from "./program.ts";

const MAX_GOROUTINES = 3000;

function* lines(): Generator<string> {
  const chunk = Buffer.alloc(1 << 16);
  const decoder = new TextDecoder();
  let rest = "";
  for (let count = readSync(0, chunk); count > 0; count = readSync(0, chunk)) {
    const parts = decoder.decode(chunk.subarray(0, count), { stream: true }).split("\n");
    parts[0] = rest + parts[0];
    rest = parts.pop() ?? "";
    yield* parts;
  }
}

function respond(response: object): void {
  const bytes = Buffer.from(`${JSON.stringify(response)}\n`);
  for (let written = 0; written < bytes.length; ) written += writeSync(1, bytes, written);
}

/** Printing stacks is slow, so the nodes that are known to be at fault come first, and the rest may be left out. */
async function describeStuckNodes(silent: string[]): Promise<string[]> {
  const nodes = Object.keys(instances);
  const faulty = nodes.filter((node) => instances[node].hasCrashed || silent.includes(node));
  const stuck: Stacks[] = [];
  let goroutines = 0;
  for (const node of new Set([...faulty, ...nodes])) {
    const stacks = await instances[node].stacks(node);
    if (!stacks) continue;
    if (faulty.includes(node) || stacks.goroutines.some(isSuspicious)) stuck.push(stacks);
    goroutines += stacks.goroutines.length;
    if (goroutines > MAX_GOROUTINES) return describeStacks(stuck.map((one) => ({ ...one, isIncomplete: true })));
  }
  return describeStacks(stuck);
}

const program = load(process.argv[2], process.argv.slice(3));
let instances: Record<string, Instance> = {};
for (const line of lines()) {
  const words = line.split(" ", 4);
  const [command, node, first, second] = words;
  if (typeof program === "string") {
    respond({ problem: program });
  } else if (command === "goroutines") {
    respond({ rows: await describeStuckNodes(node.split(",")) });
  } else if (command === "start") {
    if (node in instances) {
      for (const instance of Object.values(instances)) await instance.stop(); // a new run begins
      instances = {};
      globalThis.gc?.();
    }
    instances[node] = new Instance(program, Number(first));
    respond({});
  } else {
    const report = await instances[node].run(BigInt(first), BigInt(second), line.slice(words.join(" ").length + 1));
    const stacks = (report.problem || report.isLooping) && (await instances[node].stacks(node));
    const rows = describeStacks(stacks ? [stacks] : []);
    if (report.problem) respond({ problem: [`${node} ${report.problem}`, ...rows].join("\n") });
    else respond(report.isLooping ? { loop: rows } : report);
  }
}
