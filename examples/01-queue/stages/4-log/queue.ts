// The broker's core, stage 4: every change goes into a write-ahead log, and replies wait until it is durable.
//
// queue_support.ts sets the clocks (this.mono and this.wall) and calls step() for each event.
import { isDeepStrictEqual } from "node:util";
import type { Command, Event, Json, LogRecord, Recovered, Request } from "./queue_support.ts";
import { Core, MS, refused, serve } from "./queue_support.ts";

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
  private records: LogRecord[] = []; // the changes of this step
  private lastWrite = 0;
  private persisted = 0;
  private heldReplies: { after: number; request: Request; result: Json }[] = [];

  step(event: Event): void {
    this.endLeases();
    if (event.type === "start") this.onStart(event.recovered);
    if (event.type === "persisted") this.persisted = Number(event.seq);
    if (event.type === "closed") {
      this.heldReplies = this.heldReplies.filter(({ request }) => request.session !== event.session);
    }
    this.finish(event.type === "request" ? { request: event, result: this.answerTo(event.command) } : undefined);
  }

  private onStart({ log, last_control }: Recovered): void {
    this.lastWrite = this.persisted = Number(last_control);
    for (const { records } of log) {
      for (const record of records) this.apply(record);
    }
  }

  // One write holds all of a step's changes, so a crash keeps all or none. Even a rejection waits,
  // because it may depend on a change that is not durable yet.
  private finish(reply?: { request: Request; result: Json }): void {
    if (this.records.length > 0) this.write(++this.lastWrite, this.records.splice(0));
    if (reply) this.heldReplies.push({ after: this.lastWrite, ...reply });
    for (const { after, request, result } of this.heldReplies) {
      if (after <= this.persisted) this.reply(request, result);
    }
    this.heldReplies = this.heldReplies.filter(({ after }) => after > this.persisted);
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
      this.change({ type: "task_enqueued", task: String(this.lastTask + 1), at: String(this.wall), queue,
        payload, delay_ms, max_attempts: max_attempts || this.config.default_attempts, hops: 0 });
      ids.push(String(this.lastTask));
    }
    return { type: "enqueued", tasks: ids };
  }

  private onLease({ queue, worker, max, visibility_ms }: Command): Json {
    const leased: Json[] = [];
    for (const [id, task] of this.tasks) {
      if (leased.length === max) break;
      if (task.queue !== queue || task.state !== "pending" || this.mono < task.until) continue;
      const lease = { incarnation: this.incarnation, number: String(++this.lastLease) };
      const attempt = task.attempts + 1;
      this.change({ type: "task_leased", task: String(id), at: String(this.wall), lease, worker, attempt,
        visibility_ms });
      const expires_at = String(this.wall + visibility_ms * MS);
      const { max_attempts, payload } = task;
      leased.push({ task: String(id), lease, attempt, max_attempts, expires_at, payload });
    }
    return { type: "leased", tasks: leased };
  }

  // An earlier holder of the task has a different token.
  private onHeld({ type, held, visibility_ms }: Command): Json {
    const task = this.tasks.get(Number(held.task));
    const isHeld = task?.state === "processing" && isDeepStrictEqual(task.lease, held.lease);
    if (!isHeld) return refused("stale_lease");
    const at = String(this.wall);
    if (type === "ack") this.change({ type: "task_completed", task: held.task, at });
    if (type === "nack") this.giveBack(held.task, task, "nacked");
    if (type === "extend") this.change({ type: "lease_extended", task: held.task, at, visibility_ms });
    return { type: "done" };
  }

  private endLeases(): void {
    for (const [id, task] of this.tasks) {
      const isOver = task.state === "processing" && task.until <= this.mono;
      if (isOver) this.giveBack(String(id), task, "expired");
    }
  }

  // After a failed attempt, retries the task after a backoff or makes it a dead letter.
  private giveBack(id: string, task: Task, reason: string): void {
    const fields = { task: id, at: String(this.wall), reason };
    if (task.attempts === task.max_attempts) this.change({ type: "task_failed", ...fields });
    else this.change({ type: "task_returned", ...fields, delay_ms: this.backoffMs(task.attempts) });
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
    this.change({ type: type === "drop_dead" ? "task_dropped" : "task_retried", task: id });
    return { type: "done" };
  }

  private isDead(queue: string, task: Task | undefined): task is Task {
    return task?.queue === queue && task.state === "failed";
  }

  private change(record: LogRecord): void {
    this.apply(record);
    this.records.push(record);
  }

  // The only function that modifies tasks, both now and during recovery.
  private apply(record: LogRecord): void {
    const id = Number(record.task);
    const update = (fields: Partial<Task>) => Object.assign(this.tasks.get(id) as Task, fields);
    switch (record.type) {
      case "task_enqueued":
        this.lastTask = id;
        this.tasks.set(id, { queue: record.queue, payload: record.payload, enqueued_at: record.at,
          max_attempts: record.max_attempts, attempts: 0, state: "pending",
          until: this.endOf(record.at, record.delay_ms) });
        break;
      case "task_leased":
        update({ state: "processing", lease: record.lease, attempts: record.attempt,
          until: this.endOf(record.at, record.visibility_ms) });
        break;
      case "lease_extended":
        update({ until: this.endOf(record.at, record.visibility_ms) });
        break;
      case "task_returned":
        update({ state: "pending", until: this.endOf(record.at, record.delay_ms) });
        break;
      case "task_failed":
        update({ state: "failed", ended: { ended_at: record.at, reason: record.reason } });
        break;
      case "task_retried":
        update({ state: "pending", attempts: 0, until: 0 });
        break;
      case "task_completed":
      case "task_dropped":
        this.tasks.delete(id);
    }
  }

  // When a period ends, by `mono`. Only the wall clock survives a restart, and it may have jumped,
  // so the remaining time is clamped.
  private endOf(since: string, ms: number): number {
    return this.mono + Math.max(0, Math.min(Number(since) + ms * MS - this.wall, ms * MS));
  }
}

serve(Queue);
