// ANCHOR: exercise-retry-intro
// The broker's core, stage 3: a lease has a token, so a worker that lost its task cannot end it.
// A task that fails is tried again, later each time, and in the end put aside as a dead letter.
// ANCHOR_END: exercise-retry-intro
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
  // ANCHOR: exercise-late-worker-Task
  token?: LeaseToken; // of its last lease
  // ANCHOR_END: exercise-late-worker-Task
  until: number; // pending: nobody gets it before; processing: the lease ends
};

class Queue extends Broker {
  private tasks = new Map<number, Task>(); // the oldest first
  private lastTask = 0;
  private lastLease = 0;

  onRequest(caller: q.Caller, command: q.AnyCommand): void {
    this.endLeases();
    this.reply(caller, this.answerTo(command));
  }

  onEnqueue({ queue, tasks }: q.Enqueue): Result {
    const ids: number[] = [];
    for (const { payload, maxAttempts, delayMs } of tasks) {
      this.tasks.set(++this.lastTask, { queue, payload, enqueuedAt: this.wallClock(),
        maxAttempts: maxAttempts || this.config.defaultAttempts, attempts: 0,
        state: "pending", until: this.now() + delayMs });
      ids.push(this.lastTask);
    }
    return { type: "enqueued", tasks: ids };
  }

  // ANCHOR: onLease
  onLease({ queue, max, visibilityMs }: q.LeaseCommand): Result {
    const leased: LeasedTask[] = [];
    const expiresAt = this.wallClock() + visibilityMs;
    for (const [id, task] of this.tasks) {
      if (leased.length === max) break;
      if (task.queue !== queue || task.state !== "pending" || this.now() < task.until) continue;
      task.state = "processing";
      task.until = this.now() + visibilityMs;
      // ANCHOR: exercise-late-worker-onLease
      task.token = leaseToken(this.incarnation, ++this.lastLease);
      const { payload, maxAttempts, token } = task;
      // ANCHOR_END: exercise-late-worker-onLease
      leased.push({ task: id, payload, expiresAt, attempt: ++task.attempts, maxAttempts, token });
    }
    return { type: "leased", tasks: leased };
  }
  // ANCHOR_END: onLease

  onAck(command: q.Ack): Result {
    if (!this.isHeld(command)) return { type: "refused", reason: "stale_lease" };
    this.tasks.delete(command.task);
    return { type: "done" };
  }

  onNack(command: q.Nack): Result {
    if (!this.isHeld(command)) return { type: "refused", reason: "stale_lease" };
    this.giveBack(this.task(command.task));
    return { type: "done" };
  }

  onExtend(command: q.Extend): Result {
    if (!this.isHeld(command)) return { type: "refused", reason: "stale_lease" };
    this.task(command.task).until = this.now() + command.visibilityMs;
    return { type: "done" };
  }

  // ANCHOR: exercise-late-worker-isHeld
  // An earlier holder of the task has a different token.
  private isHeld(held: q.Holding): boolean {
    const task = this.tasks.get(held.task);
    return task?.state === "processing" && task.token === held.token;
  }
  // ANCHOR_END: exercise-late-worker-isHeld

  private endLeases(): void {
    for (const task of this.tasks.values()) {
      if (task.state === "processing" && task.until <= this.now()) this.giveBack(task);
    }
  }

  // ANCHOR: exercise-retry-giveBack
  // After a failed attempt, retries the task after a backoff or makes it a dead letter.
  private giveBack(task: Task): void {
    if (task.attempts === task.maxAttempts) {
      task.state = "failed";
      return;
    }
    task.state = "pending";
    task.until = this.now() + this.backoffMs(task.attempts);
  }
  // ANCHOR_END: exercise-retry-giveBack

  // Doubles with each attempt, to spare what is broken. Half of it is random, so that tasks which
  // failed together don't come back together.
  private backoffMs(attempts: number): number {
    const pause = Math.min(this.config.backoffMs * 2 ** (attempts - 1), this.config.maxBackoffMs);
    return this.random(pause / 2, pause);
  }

  onListDead({ queue, after, max }: q.ListDead): Result {
    const dead = [...this.tasks]
      .filter(([id]) => this.isDead(queue, id) && id > after)
      .map(([id, { payload, attempts, maxAttempts, enqueuedAt }]) => (
        { task: id, queue, payload, attempts, maxAttempts, enqueuedAt }));
    return { type: "dead_letters", tasks: dead.slice(0, max), more: dead.length > max };
  }

  onRetryDead(command: q.RetryDead): Result {
    if (!this.isDead(command.queue, command.task)) return { type: "refused", reason: "not_failed" };
    Object.assign(this.task(command.task), { state: "pending", attempts: 0, until: 0 });
    return { type: "done" };
  }

  onDropDead(command: q.DropDead): Result {
    if (!this.isDead(command.queue, command.task)) return { type: "refused", reason: "not_failed" };
    this.tasks.delete(command.task);
    return { type: "done" };
  }

  private isDead(queue: string, id: number): boolean {
    const task = this.tasks.get(id);
    return task?.queue === queue && task.state === "failed";
  }

  // For an ID that is known to exist.
  private task(id: number): Task {
    return this.tasks.get(id) as Task;
  }
}

serve(Queue);
