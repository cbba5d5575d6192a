// ANCHOR: all
// The broker's core, stage 4: every change goes into a write-ahead log, and replies wait until it is durable.
//
// queue_support.ts defines the commands and results, and calls one handler for each request.
import type * as q from "./queue_support.ts";
import type { LeasedTask, LeaseToken, Result } from "./queue_support.ts";
import { Broker, leaseToken, serve } from "./queue_support.ts";

type Task = {
  queue: string;
  payload: Uint8Array;
  enqueuedAt: number;
  maxAttempts: number;
  attempts: number; // number of deliveries so far
  state: "pending" | "processing" | "failed"; // failed: a dead letter
  token?: LeaseToken; // of its last lease
  until: number; // pending: nobody gets it before; processing: the lease ends
};

class Queue extends Broker {
  private tasks = new Map<number, Task>(); // the oldest first
  private ids = { pending: new Set<number>(), processing: new Set<number>(), failed: new Set<number>() };
  private lastTask = 0;
  private lastLease = 0;
  private records: q.Change[] = []; // the changes of this request
  private lastWrite = 0;
  private persisted = 0;
  private heldReplies: { after: number; caller: q.Caller; result: Result }[] = [];

  // ANCHOR: onStart
  onStart(saved: q.Saved): void {
    this.lastWrite = this.persisted = saved.lastWrite;
    for (const record of saved.records) this.apply(record);
  }
  // ANCHOR_END: onStart

  // ANCHOR: inputs
  onRequest(caller: q.Caller, command: q.AnyCommand): void {
    this.endLeases();
    this.finish(caller, this.answerTo(command));
  }

  onPersisted(number: number): void {
    this.persisted = number;
    this.releaseReplies();
  }
  // ANCHOR_END: inputs

  // ANCHOR: finish
  // One write holds all of a request's changes, so a crash keeps all or none. Even a rejection
  // waits, because it may depend on a change that is not durable yet.
  private finish(caller: q.Caller, result: Result): void {
    if (this.records.length > 0) this.write(++this.lastWrite, this.records.splice(0));
    this.heldReplies.push({ after: this.lastWrite, caller, result });
    this.releaseReplies();
  }
  // ANCHOR_END: finish

  // ANCHOR: release
  private releaseReplies(): void {
    for (const { after, caller, result } of this.heldReplies) {
      if (after <= this.persisted) this.reply(caller, result);
    }
    this.heldReplies = this.heldReplies.filter(({ after }) => after > this.persisted);
  }
  // ANCHOR_END: release

  // ANCHOR: onEnqueue
  onEnqueue({ queue, tasks }: q.Enqueue): Result {
    const ids: number[] = [];
    for (const { payload, maxAttempts, delayMs } of tasks) {
      this.change({ type: "task_enqueued", task: this.lastTask + 1, at: this.wallClock(), queue,
        payload, delayMs, maxAttempts: maxAttempts || this.config.defaultAttempts });
      ids.push(this.lastTask);
    }
    return { type: "enqueued", tasks: ids };
  }
  // ANCHOR_END: onEnqueue

  onLease({ queue, worker, max, visibilityMs }: q.LeaseCommand): Result {
    const leased: LeasedTask[] = [];
    const expiresAt = this.wallClock() + visibilityMs;
    for (const [id, task] of this.tasks) {
      if (leased.length === max) break;
      if (task.queue !== queue || task.state !== "pending" || this.now() < task.until) continue;
      const token = leaseToken(this.incarnation, ++this.lastLease);
      const attempt = task.attempts + 1;
      this.change({ type: "task_leased", task: id, at: this.wallClock(), token, worker, attempt, visibilityMs });
      leased.push({ task: id, payload: task.payload, expiresAt, attempt, maxAttempts: task.maxAttempts, token });
    }
    return { type: "leased", tasks: leased };
  }

  onAck(command: q.Ack): Result {
    if (!this.isHeld(command)) return { type: "refused", reason: "stale_lease" };
    this.change({ type: "task_completed", task: command.task, at: this.wallClock() });
    return { type: "done" };
  }

  onNack(command: q.Nack): Result {
    if (!this.isHeld(command)) return { type: "refused", reason: "stale_lease" };
    this.giveBack(command.task, "nacked");
    return { type: "done" };
  }

  onExtend(command: q.Extend): Result {
    if (!this.isHeld(command)) return { type: "refused", reason: "stale_lease" };
    const { task, visibilityMs } = command;
    this.change({ type: "lease_extended", task, at: this.wallClock(), visibilityMs });
    return { type: "done" };
  }

  // An earlier holder of the task has a different token.
  private isHeld(held: q.Holding): boolean {
    const task = this.tasks.get(held.task);
    return task?.state === "processing" && task.token === held.token;
  }

  private endLeases(): void {
    for (const [id, task] of this.tasksIn("processing")) {
      if (task.until <= this.now()) this.giveBack(id, "expired");
    }
  }

  // After a failed attempt, retries the task after a backoff or makes it a dead letter.
  private giveBack(id: number, reason: "nacked" | "expired"): void {
    const { attempts, maxAttempts } = this.task(id);
    const fields = { task: id, at: this.wallClock(), reason };
    if (attempts === maxAttempts) this.change({ type: "task_failed", ...fields });
    else this.change({ type: "task_returned", ...fields, delayMs: this.backoffMs(attempts) });
  }

  // Doubles with each attempt, to spare what is broken. Half of it is random, so that tasks which
  // failed together don't come back together.
  private backoffMs(attempts: number): number {
    const pause = Math.min(this.config.backoffMs * 2 ** (attempts - 1), this.config.maxBackoffMs);
    return this.random(pause / 2, pause);
  }

  onListDead({ queue, after, max }: q.ListDead): Result {
    const dead = this.tasksIn("failed")
      .filter(([id]) => this.isDead(queue, id) && id > after)
      .map(([id, { payload, attempts, maxAttempts, enqueuedAt }]) => (
        { task: id, queue, payload, attempts, maxAttempts, enqueuedAt }));
    return { type: "dead_letters", tasks: dead.slice(0, max), more: dead.length > max };
  }

  onRetryDead(command: q.RetryDead): Result {
    if (!this.isDead(command.queue, command.task)) return { type: "refused", reason: "not_failed" };
    this.change({ type: "task_retried", task: command.task });
    return { type: "done" };
  }

  onDropDead(command: q.DropDead): Result {
    if (!this.isDead(command.queue, command.task)) return { type: "refused", reason: "not_failed" };
    this.change({ type: "task_dropped", task: command.task });
    return { type: "done" };
  }

  private isDead(queue: string, id: number): boolean {
    const task = this.tasks.get(id);
    return task?.queue === queue && task.state === "failed";
  }

  private tasksIn(state: Task["state"]): [number, Task][] {
    return [...this.ids[state]].sort((a, b) => a - b).map((id) => [id, this.task(id)]);
  }

  // For an ID that is known to exist.
  private task(id: number): Task {
    return this.tasks.get(id) as Task;
  }

  // ANCHOR: change
  private change(record: q.Change): void {
    this.apply(record);
    this.records.push(record);
  }
  // ANCHOR_END: change

  // The only function that modifies tasks, both now and during recovery.
  private apply(record: q.Change): void {
    const update = (fields: Partial<Task>) => Object.assign(this.task(record.task), fields);
    for (const ids of Object.values(this.ids)) ids.delete(record.task);
    switch (record.type) {
      case "task_enqueued":
        this.lastTask = record.task;
        this.tasks.set(record.task, { queue: record.queue, payload: record.payload, enqueuedAt: record.at,
          maxAttempts: record.maxAttempts, attempts: 0, state: "pending",
          until: this.endOf(record.at, record.delayMs) });
        break;
      case "task_leased":
        update({ state: "processing", token: record.token, attempts: record.attempt,
          until: this.endOf(record.at, record.visibilityMs) });
        break;
      case "lease_extended":
        update({ until: this.endOf(record.at, record.visibilityMs) });
        break;
      case "task_returned":
        update({ state: "pending", until: this.endOf(record.at, record.delayMs) });
        break;
      case "task_failed":
        update({ state: "failed" });
        break;
      case "task_retried":
        update({ state: "pending", attempts: 0, until: 0 });
        break;
      case "task_completed":
      case "task_dropped":
        this.tasks.delete(record.task);
        return;
    }
    this.ids[this.task(record.task).state].add(record.task);
  }

  // When a period ends, by now(). Only the wall clock survives a restart, and it may have jumped,
  // so the remaining time is clamped.
  private endOf(since: number, ms: number): number {
    return this.now() + Math.max(0, Math.min(ms - (this.wallClock() - since), ms));
  }
}

serve(Queue);
// ANCHOR_END: all
