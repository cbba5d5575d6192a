// The simulator in a page. See ../README.md.
import { fetchAsset } from "./assets.ts";
import type { Command, Output } from "./command.ts";
import type { Run } from "./events.ts";
import { type CallOptions, Remote } from "./remote.ts";
import { type RunRequest, replay } from "./replay.ts";

export { isUpdate, NotBuilt, NotDownloaded } from "./assets.ts";
export type { Core } from "./command.ts";
export { type Data, type Event, type Finding, type Message, parseRun, type Run } from "./events.ts";
export { Stalled } from "./remote.ts";
export { MAX_PLAN_LENGTH, type RunRequest, replayCommand } from "./replay.ts";

// A reader's code has its own Workers, so that a long check does not block the playgrounds.
const stages = new Remote<Command, Output>("worker.js");
const answers: Remote<Command, Output>[] = [];

/** Commands for a reader's code run at the same time if their `worker`, a small number, differs. */
export function execute(command: Command, options: CallOptions & { worker?: number } = {}): Promise<Output> {
  if (command.core.flags.includes("--stage")) return stages.call(command, options);
  const { worker = 0 } = options;
  answers[worker] ??= new Remote("worker.js");
  return answers[worker].call(command, options);
}

/** Runs a plan from its start. Rejects with a message for the reader, or with NotBuilt. */
export function run(request: RunRequest): Promise<Run> {
  return replay(execute, async (name) => (await fetchAsset(name)).text(), request);
}
