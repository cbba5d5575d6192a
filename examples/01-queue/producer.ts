// ANCHOR: all
// A producer in TypeScript: enqueues tasks one at a time.
//
//   ./lab run node examples/01-queue/producer.ts [--server HOST:PORT] [--queue NAME] [--count N] [--rate PER_SECOND]
import { randomUUID } from "node:crypto";
import { ask, notABroker, pause, readFlags, stopping } from "./client.ts";

const flags = readFlags({ server: "127.0.0.1:4100", queue: "demo", count: 10, rate: 1000 });
const url = `http://${flags.server}/queues/${encodeURIComponent(flags.queue)}/tasks`;
// Unique per run. If a new run reused the keys, the broker would drop its tasks as duplicates.
const run = randomUUID();

for (let number = 1; number <= flags.count && !stopping(); ++number) {
  // Every retry carries the same key, so the broker stores the task only once.
  const payload = { photo: `photo-${number}.jpg`, width: 320 };
  const task = { payload, idempotency_key: `${run}-${number}` };
  const answer = await ask(url, task);
  if (answer === undefined) {
    console.log(`job ${number}  stopped without a reply: it may or may not be stored`);
  } else if (answer.status !== 201 || !answer.body.ids?.length) {
    console.error(`job ${number}  not stored: ${answer.body.detail ?? notABroker}`);
    process.exitCode = 1;
    break;
  } else {
    console.log(`task ${answer.body.ids[0]}  stored`);
    await pause(1000 / flags.rate);
  }
}
// ANCHOR_END: all
