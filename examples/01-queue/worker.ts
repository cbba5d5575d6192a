// ANCHOR: all
// A worker in TypeScript: leases tasks from a queue, one at a time, processes them and acks.
//
//   ./lab run node examples/01-queue/worker.ts [--server HOST:PORT] [--queue NAME] [--name NAME] [--work-ms N]
//                  [--visibility-ms N]
import { ask, notABroker, pause, readFlags, stopping } from "./client.ts";

const waitMs = 1_000; // long-polling timeout; stopping an idle worker can take this long
const idleMs = 100; // the minimum time between requests that find no task

type Task = { id: string; lease: string; payload: any };

const flags = readFlags({
  server: "127.0.0.1:4100",
  queue: "demo",
  name: "worker-1",
  "work-ms": 300,
  "visibility-ms": 10_000,
});
const queue = `http://${flags.server}/queues/${encodeURIComponent(flags.queue)}`;
const visibility_ms = flags["visibility-ms"];

// Simulates work by waiting. Real work should also stop when the lease is lost.
async function work(payload: any, lost: AbortSignal): Promise<void> {
  const isThumbnail = typeof payload?.photo === "string" && Number.isInteger(payload.width);
  if (!isThumbnail) throw new Error("the payload is not a thumbnail");
  await pause(flags["work-ms"], lost);
  if (lost.aborted) throw new Error("the lease could not be extended");
}

function tell(task: Task, verb: string, more = {}) {
  return ask(`${queue}/tasks/${task.id}/${verb}`, { lease: task.lease, ...more });
}

// While the work runs, extends the lease each time a third of it has passed.
async function keep(task: Task, ended: AbortSignal, lost: AbortController): Promise<void> {
  while (!lost.signal.aborted) {
    await pause(visibility_ms / 3, ended);
    if (ended.aborted) return;
    const answer = await tell(task, "extend", { visibility_ms });
    // Another worker may hold the task, so stop working on it.
    if (answer !== undefined && answer.status !== 204) lost.abort();
  }
}

async function doTask(task: Task): Promise<void> {
  const begun = performance.now();
  const ended = new AbortController();
  const lost = new AbortController();
  const keeping = keep(task, ended.signal, lost);
  let verb = "ack";
  let words = "done in";
  try {
    await work(task.payload, lost.signal);
  } catch (error) {
    verb = "nack"; // another attempt may succeed
    words = `not done (${(error as Error).message}), nacked after`;
  }
  ended.abort();
  await keeping;
  const answer = await tell(task, verb);
  if (answer === undefined) {
    words = "no reply from the broker (it is redelivered if its lease expires) after";
  } else if (answer.status !== 204) {
    words = "no longer this worker's after"; // 409: lease expired, or already acked
  }
  console.log(`task ${task.id}  ${words} ${Math.round(performance.now() - begun)} ms`);
}

while (!stopping()) {
  const request = { worker: flags.name, visibility_ms, wait_ms: waitMs };
  const askedAt = performance.now();
  const answer = await ask(`${queue}/leases`, request);
  if (answer === undefined) break;
  if (answer.status !== 200 || !Array.isArray(answer.body.tasks)) {
    console.error(`no tasks: ${answer.body.detail ?? notABroker}`);
    process.exitCode = 1;
    break;
  }
  for (const task of answer.body.tasks) await doTask(task);
  // A broker without long polling replies at once.
  if (answer.body.tasks.length === 0) await pause(Math.max(0, askedAt + idleMs - performance.now()));
}
// ANCHOR_END: all
