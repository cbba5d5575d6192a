// The TypeScript version of queue.py.
import * as q from "./queue_support.ts";

/** Decides when the records are written. A reply waits until its own records are durable. */
class Schedule {
  unwritten = []; // each task's ID and record
  written = new Map(); // by task: the number of its write
  replies = []; // the IDs that each waits for, and the function that sends it

  constructor(write, random, lastWrite, storedIds) {
    Object.assign(this, { write, random, lastWrite, durable: lastWrite, lastTask: Math.max(0, ...storedIds) });
  }

  /** Returns the IDs, which are none after a rejection. */
  accept(tasks, recordOf) {
    const ids = this.random(0, 3) === 0 ? [] : tasks.map(() => ++this.lastTask);
    this.unwritten.push(...ids.map((id, index) => [id, recordOf(id, tasks[index])]));
    this.advance();
    return ids;
  }

  advance() {
    while (this.unwritten.length > 0 && (this.durable === this.lastWrite || this.random(0, 3) === 0)) {
      const takeOne = () => this.unwritten.splice(this.random(0, this.unwritten.length - 1), 1)[0];
      const chosen = new Map(Array.from({ length: this.random(1, this.unwritten.length) }, takeOne));
      this.write(++this.lastWrite, [...chosen.values()]);
      for (const id of chosen.keys()) this.written.set(id, this.lastWrite);
    }
    for (const [ids, send] of this.replies.splice(0)) {
      const isDurable = ids.every((id) => this.written.get(id) <= this.durable);
      if (isDurable && (this.durable === this.lastWrite || this.random(0, 1) === 0)) send();
      else this.replies.push([ids, send]);
    }
  }
}

const FULL = { type: "refused", reason: "queue_full" };

class OnBroker extends q.Broker {
  onStart({ lastWrite, records }) {
    const ids = records.map(({ task }) => task);
    this.schedule = new Schedule(this.write.bind(this), this.random.bind(this), lastWrite, ids);
  }

  onEnqueue({ queue, tasks }) {
    const fixed = { type: "task_enqueued", at: 0, queue, maxAttempts: 5 };
    const ids = this.schedule.accept(tasks, (task, { payload, delayMs }) => ({ ...fixed, task, payload, delayMs }));
    return ids.length > 0 ? { type: "enqueued", tasks: ids } : FULL;
  }

  onRequest(caller, command) {
    const result = this.answerTo(command);
    this.schedule.replies.push([result.tasks ?? [], () => this.reply(caller, result)]);
    this.schedule.advance();
  }

  onPersisted(number) {
    this.schedule.durable = number;
    this.schedule.advance();
  }
}

class OnCore extends q.Core {
  gone = new Set();

  step(event) {
    if (event.type === "start") {
      const ids = event.recovered.log.flatMap(({ records }) => records.map(({ task }) => Number(task)));
      const random = (low, high) => low + Math.floor(this.random() * (high - low + 1));
      this.schedule = new Schedule(this.write.bind(this), random, Number(event.recovered.last_control), ids);
    }
    if (event.type === "request") this.enqueue(event, event.command);
    if (event.type === "persisted") this.schedule.durable = Number(event.seq);
    if (event.type === "closed") this.gone.add(event.session);
    this.schedule.advance();
  }

  enqueue(request, { queue, tasks }) {
    const fixed = { type: "task_enqueued", at: "0", queue, max_attempts: 5, hops: 0 };
    const recordOf = (id, { payload, delay_ms }) => ({ ...fixed, task: String(id), payload, delay_ms });
    const ids = this.schedule.accept(tasks, recordOf);
    const result = ids.length > 0 ? { type: "enqueued", tasks: ids.map(String) } : FULL;
    this.schedule.replies.push([ids, () => this.gone.has(request.session) || this.reply(request, result)]);
  }
}

q.serve(process.env.BASE === "Broker" ? OnBroker : OnCore);
