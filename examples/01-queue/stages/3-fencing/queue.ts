// The broker's core, stage 3: a lease has a token, so a worker that lost its task cannot end it.
// A task that fails is tried again, later each time, and in the end put aside as a dead letter.
//
// queue_support.ts sets the clocks (this.mono and this.wall) and calls step() for each event.
import { isDeepStrictEqual } from "node:util";
import { type Command, Core, type Event, type Json, MS, refused, serve } from "./queue_support.ts";

type Task = {
  queue: string;
  payload: string; // base64, as received
  enqueued_at: string;
  max_attempts: number;
  attempts: number; // number of deliveries so far
  state: "pending" | "processing" | "failed"; // failed: a dead letter
  lease?: Json; // the token of its last lease
  until: number; // pending: nobody gets it before; processing: the lease ends
  ended?: Json; // failed: when, and why
};

class Queue extends Core {
  private tasks = new Map<number, Task>(); // the oldest first
  private lastTask = 0;
  private lastLease = 0;

  step(event: Event): void {
    this.endLeases();
    if (event.type === "request") this.reply(event, this.answerTo(event.command));
  }

  private answerTo(command: Command): Json {
    switch (command.type) {
      case "enqueue":
        return this.onEnqueue(command);
      case "lease":
        return this.onLease(command);
      case "ack":
      case "nack":
      case "extend":
        return this.onHeld(command);
      case "list_dead":
        return this.onListDead(command);
      case "retry_dead":
      case "drop_dead":
        return this.onDead(command);
      default:
        return refused("bad_request");
    }
  }

  private onEnqueue({ queue, tasks }: Command): Json {
    const ids: string[] = [];
    for (const { payload, max_attempts, delay_ms } of tasks) {
      this.tasks.set(++this.lastTask, { queue, payload, enqueued_at: String(this.wall),
        max_attempts: max_attempts || this.config.default_attempts, attempts: 0,
        state: "pending", until: this.mono + delay_ms * MS });
      ids.push(String(this.lastTask));
    }
    return { type: "enqueued", tasks: ids };
  }

  private onLease({ queue, max, visibility_ms }: Command): Json {
    const leased: Json[] = [];
    for (const [id, task] of this.tasks) {
      if (leased.length === max) break;
      if (task.queue !== queue || task.state !== "pending" || this.mono < task.until) continue;
      task.state = "processing";
      task.until = this.mono + visibility_ms * MS;
      task.lease = { incarnation: this.incarnation, number: String(++this.lastLease) };
      const attempt = ++task.attempts;
      const expires_at = String(this.wall + visibility_ms * MS);
      const { lease, max_attempts, payload } = task;
      leased.push({ task: String(id), lease, attempt, max_attempts, expires_at, payload });
    }
    return { type: "leased", tasks: leased };
  }

  // An earlier holder of the task has a different token.
  private onHeld({ type, held, visibility_ms }: Command): Json {
    const task = this.tasks.get(Number(held.task));
    const isHeld = task?.state === "processing" && isDeepStrictEqual(task.lease, held.lease);
    if (!isHeld) return refused("stale_lease");
    if (type === "ack") this.tasks.delete(Number(held.task));
    if (type === "nack") this.giveBack(task, "nacked");
    if (type === "extend") task.until = this.mono + visibility_ms * MS;
    return { type: "done" };
  }

  private endLeases(): void {
    for (const task of this.tasks.values()) {
      const isOver = task.state === "processing" && task.until <= this.mono;
      if (isOver) this.giveBack(task, "expired");
    }
  }

  // After a failed attempt, retries the task after a backoff or makes it a dead letter.
  private giveBack(task: Task, reason: string): void {
    if (task.attempts === task.max_attempts) {
      task.state = "failed";
      task.ended = { ended_at: String(this.wall), reason };
      return;
    }
    task.state = "pending";
    task.until = this.mono + this.backoffMs(task.attempts) * MS;
  }

  // Doubles with each attempt, to spare what is broken. Half of it is random, so that tasks which
  // failed together don't come back together.
  private backoffMs(attempts: number): number {
    const { backoff_ms, max_backoff_ms } = this.config;
    const halfMs = Math.min(backoff_ms * 2 ** (attempts - 1), max_backoff_ms) / 2;
    return Math.ceil(halfMs + halfMs * this.random());
  }

  private onListDead({ queue, after, max }: Command): Json {
    const dead = [...this.tasks]
      .filter(([id, task]) => this.isDead(queue, task) && id > Number(after))
      .map(([id, { state, attempts, max_attempts, enqueued_at, payload, ended }]) => (
        { task: String(id), queue, state, attempts, max_attempts, enqueued_at, payload, ...ended }));
    return { type: "dead_letters", tasks: dead.slice(0, max), more: dead.length > max };
  }

  private onDead({ type, queue, task: id }: Command): Json {
    const task = this.tasks.get(Number(id));
    if (!this.isDead(queue, task)) return refused("not_failed");
    if (type === "drop_dead") this.tasks.delete(Number(id));
    else Object.assign(task, { state: "pending", attempts: 0, until: 0 });
    return { type: "done" };
  }

  private isDead(queue: string, task: Task | undefined): task is Task {
    return task?.queue === queue && task.state === "failed";
  }
}

serve(Queue);
