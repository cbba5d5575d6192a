// The broker's core, stage 2: a worker holds a task for a while, under a lease. If it has not said
// by then that the task is done, somebody else gets it.
//
// queue_support.ts defines the commands and results, and calls one handler for each request.
// ANCHOR: imports-to-Queue
import type { Ack, Enqueue, LeaseCommand, LeasedTask, Result } from "./queue_support.ts";
import { Broker, serve } from "./queue_support.ts";

type Task = {
  queue: string;
  payload: Uint8Array;
  heldUntil: number; // by now(); before that nobody else gets it
  attempts: number; // number of deliveries so far
};

class Queue extends Broker {
  private tasks = new Map<number, Task>(); // the oldest first
  private lastTask = 0;

  onEnqueue(command: Enqueue): Result {
    const ids: number[] = [];
    for (const { payload } of command.tasks) {
      this.tasks.set(++this.lastTask, { queue: command.queue, payload, heldUntil: 0, attempts: 0 });
      ids.push(this.lastTask);
    }
    return { type: "enqueued", tasks: ids };
  }

  onLease(command: LeaseCommand): Result {
    const leased: LeasedTask[] = [];
    const expiresAt = this.wallClock() + command.visibilityMs;
    for (const [id, task] of this.tasks) {
      if (leased.length === command.max) break;
      if (task.queue !== command.queue || this.now() < task.heldUntil) continue;
      task.heldUntil = this.now() + command.visibilityMs;
      const attempt = ++task.attempts;
      leased.push({ task: id, payload: task.payload, expiresAt, attempt, maxAttempts: attempt });
    }
    return { type: "leased", tasks: leased };
  }

  onAck(command: Ack): Result {
    if (!this.tasks.delete(command.task)) return { type: "refused", reason: "no_such_task" };
    return { type: "done" };
  }
}
// ANCHOR_END: imports-to-Queue

serve(Queue);
