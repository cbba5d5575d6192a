// The task queue's core in TypeScript: what the broker decides, in memory alone.
//
// queue_support.ts sets the clocks (this.mono and this.wall) and calls step() for each event.
import { isDeepStrictEqual } from "node:util";
import type { Command, Event, Held, Json, Request } from "./queue_support.ts";
import { Core, MS, refused, serve } from "./queue_support.ts";

type State = "pending" | "processing" | "failed" | "completed"; // failed: a dead letter

type Task = {
  id: number;
  queue: string;
  payload: string; // base64, as received
  max_attempts: number;
  enqueued_at: string;
  state: State;
  attempts: number;
  until?: number; // when its lease or its pause is over
  lease?: Json; // the token of who holds it
  told: Record<string, string>; // what else there is to say about it in this state
};

type Entry = { key: number; id: number };

// A binary heap of task IDs, with the lowest key on top. JavaScript has no heap of its own.
class Heap {
  private entries: Entry[] = []; // no key is lower than its parent's, which is at (index - 1) >> 1

  top(): Entry | undefined {
    return this.entries[0];
  }

  push(entry: Entry): void {
    let at = this.entries.length;
    for (; at > 0 && entry.key < this.entries[(at - 1) >> 1].key; at = (at - 1) >> 1) {
      this.entries[at] = this.entries[(at - 1) >> 1];
    }
    this.entries[at] = entry;
  }

  pop(): Entry {
    const { entries } = this;
    const [top, last] = [entries[0], entries[entries.length - 1]];
    let at = 0;
    for (let child = 1; child < entries.length; at = child, child = 2 * at + 1) {
      if (child + 1 < entries.length && entries[child + 1].key < entries[child].key) child++;
      if (last.key <= entries[child].key) break;
      entries[at] = entries[child];
    }
    entries[at] = last;
    entries.pop();
    return top;
  }
}

class TaskQueue {
  available = new Heap(); // by ID: the oldest comes next
  dead: Task[] = []; // sorted by ID
  counts: Record<State, number> = { pending: 0, processing: 0, failed: 0, completed: 0 };

  // The index of the first dead letter with a higher ID, by binary search.
  deadAfter(id: number): number {
    let [low, high] = [0, this.dead.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.dead[middle].id <= id) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

class Queue extends Core {
  private lastTask = 0;
  private lastLease = 0;
  private tasks = new Map<number, Task>(); // but those that are done; the oldest first
  private timers = new Heap(); // by `until`
  private queues = new Map<string, TaskQueue>();
  private waiting: { until: number; asked: Request }[] = []; // found no task

  step(input: Event): void {
    this.endWhatIsOver(); // judged by the time, whether or not a timeout was told
    if (input.type === "request") this.onRequest(input);
    if (input.type === "closed") {
      this.waiting = this.waiting.filter((one) => one.asked.session !== input.session);
    }
    this.endWhatIsOver(); // what was enqueued or given back without a pause is there at once
    this.serveWaiting();
  }

  nextTimeout(): number {
    return this.waiting.reduce((earliest, { until }) => Math.min(earliest, until), this.nextTimer());
  }

  // When the first timer ends. An ack or an extension leaves an outdated timer, which is dropped here.
  private nextTimer(): number {
    for (let timer = this.timers.top(); timer; timer = this.timers.top()) {
      if (this.tasks.get(timer.id)?.until === timer.key) return timer.key;
      this.timers.pop();
    }
    return Infinity;
  }

  private onRequest(asked: Request, command = asked.command): void {
    let result = refused("bad_request");
    if (command.type === "lease") {
      return void this.waiting.push({ until: this.mono + command.wait_ms * MS, asked });
    } else if (command.type === "enqueue") {
      result = this.onEnqueue(command.queue, command.tasks);
    } else if (["ack", "nack", "extend"].includes(command.type)) {
      result = this.onHeld(command, command.held) ? { type: "done" } : refused("stale_lease");
    } else if (command.type === "ack_many") {
      const all = [command.held].flat();
      const good = all.filter((held) => this.onHeld(command, held));
      const stale = all.filter((held) => !good.includes(held));
      const refused = stale.map(({ task }) => ({ task, reason: "stale_lease" }));
      result = { type: "acked", done: good.map(({ task }) => task), refused };
    } else if (command.type === "list_dead") {
      result = this.onListDead(command.queue, Number(command.after), command.max);
    }
    this.reply(asked, result);
  }

  private onEnqueue(queue: string, tasks: Command["tasks"]): Json {
    const { max_queue_length, default_attempts } = this.config;
    const target = this.queueNamed(queue);
    const { pending, processing, failed } = target.counts;
    if (pending + processing + failed + tasks.length > max_queue_length) return refused("queue_full");
    this.queues.set(queue, target);
    target.counts.pending += tasks.length;
    const ids = tasks.map(({ payload, max_attempts, delay_ms }) => {
      const [id, enqueued_at] = [++this.lastTask, String(this.wall)];
      const task: Task = { id, queue, payload, max_attempts: max_attempts || default_attempts,
        enqueued_at, state: "pending", attempts: 0, told: {} };
      this.tasks.set(id, task);
      this.put(task, "pending", delay_ms, "not_before");
      return String(id);
    });
    return { type: "enqueued", tasks: ids };
  }

  private handOut(command: Command): Json[] {
    const { available } = this.queueNamed(command.queue);
    const oldest: Task[] = [];
    while (available.top() && oldest.length < command.max) oldest.push(this.tasks.get(available.pop().id)!);
    return oldest.map((task) => {
      task.lease = { incarnation: this.incarnation, number: String(++this.lastLease) };
      this.put(task, "processing", command.visibility_ms, "expires_at");
      const { id, payload, max_attempts, lease, told } = task;
      return { task: String(id), lease, attempt: ++task.attempts, max_attempts, payload, ...told };
    });
  }

  // Only who holds the task now, under its last token, may do anything to it.
  private onHeld({ type, queue, visibility_ms }: Command, { task: id, lease }: Held): boolean {
    const task = this.tasks.get(Number(id));
    if (!task?.lease || task.queue !== queue || !isDeepStrictEqual(task.lease, lease)) return false;
    if (type === "extend") {
      this.put(task, "processing", visibility_ms, "expires_at");
    } else if (type === "nack") {
      this.giveBack(task, "nacked");
    } else {
      this.setState(task, "completed");
      this.tasks.delete(task.id);
    }
    return true;
  }

  private setState(task: Task, state: State): void {
    const { counts } = this.queueNamed(task.queue);
    counts[task.state]--;
    counts[state]++;
    task.state = state;
    delete task.until;
  }

  private put(task: Task, state: "pending" | "processing", forMs: number, until: string): void {
    this.setState(task, state);
    task.until = this.mono + forMs * MS;
    task.told = { [until]: String(this.wall + forMs * MS) };
    this.timers.push({ key: task.until, id: task.id });
  }

  // After a pause, which doubles with each attempt and is half by chance, somebody else gets it;
  // after the last attempt nobody does.
  private giveBack(task: Task, reason: string): void {
    delete task.lease;
    if (task.attempts < task.max_attempts) {
      const { backoff_ms, max_backoff_ms } = this.config;
      const halfMs = Math.min(backoff_ms * 2 ** (task.attempts - 1), max_backoff_ms) / 2;
      const pauseMs = halfMs + Math.floor(halfMs * this.random());
      return this.put(task, "pending", pauseMs, "not_before");
    }
    this.setState(task, "failed");
    task.told = { ended_at: String(this.wall), reason };
    const queue = this.queueNamed(task.queue);
    queue.dead.splice(queue.deadAfter(task.id), 0, task);
  }

  private endWhatIsOver(): void {
    while (this.nextTimer() <= this.mono) {
      const task = this.tasks.get(this.timers.pop().id)!;
      delete task.until;
      if (task.state === "processing") this.giveBack(task, "expired");
      else this.queueNamed(task.queue).available.push({ key: task.id, id: task.id });
    }
  }

  // Who came first is served first; who may wait no longer is told that there is none.
  private serveWaiting(): void {
    this.waiting = this.waiting.filter(({ until, asked }) => {
      const tasks = this.handOut(asked.command);
      if (tasks.length === 0 && this.mono < until) return true; // it goes on waiting
      this.reply(asked, { type: "leased", tasks });
      return false;
    });
    for (const { asked } of this.waiting.splice(this.config.max_waiting)) {
      this.reply(asked, refused("too_many_waiting"));
    }
  }

  private onListDead(queue: string, after: number, most: number): Json {
    const first = this.queueNamed(queue).deadAfter(after);
    const dead = this.queueNamed(queue).dead.slice(first, first + most + 1);
    const tasks = dead.slice(0, most).map(({ id, until, lease, told, ...task }) => (
      { task: String(id), ...task, ...told }));
    return { type: "dead_letters", tasks, more: dead.length > most };
  }

  // A queue that does not exist yet is empty.
  private queueNamed(name: string): TaskQueue {
    return this.queues.get(name) ?? new TaskQueue();
  }

  queueInfos(): Json[] {
    return [...this.queues.keys()].sort().map((queue) => {
      const count = (state: State) => String(this.queueNamed(queue).counts[state]);
      const no = { delayed: "0", dropped: "0", waiting: "0", oldest_ms: "0" };
      const counts = { pending: count("pending"), processing: count("processing"),
        failed: count("failed"), completed: count("completed"), ...no };
      const settings = { max_length: 0, max_attempts: 0, dead_letters_to: "" };
      return { queue, settings, counts };
    });
  }
}

if (process.argv.length > 2) {
  console.log("This queue keeps its tasks in memory only. The queue in stages/4-log keeps them across restarts.");
  process.argv.splice(2, 0, "--data-dir=data/queue-typescript-in-memory"); // a default, which a later flag overrides
}
serve(Queue);
