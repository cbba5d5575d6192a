// ANCHOR: all
// ANCHOR: exercise-hand-out-intro
// The broker's core, stage 1: a queue in memory. A worker gets the oldest task, and the broker
// forgets it.
// ANCHOR_END: exercise-hand-out-intro
//
// queue_support.ts defines the commands and results, and calls one handler for each request.
import type { Ack, Enqueue, LeaseCommand, Result } from "./queue_support.ts";
import { Broker, serve } from "./queue_support.ts";

type Task = { id: number; payload: Uint8Array };

class Queue extends Broker {
  private queues = new Map<string, Task[]>(); // oldest task first
  private lastTask = 0;

  onEnqueue(command: Enqueue): Result {
    const tasks = this.queues.get(command.queue) ?? [];
    this.queues.set(command.queue, tasks);
    const ids: number[] = [];
    for (const { payload } of command.tasks) {
      tasks.push({ id: ++this.lastTask, payload });
      ids.push(this.lastTask);
    }
    return { type: "enqueued", tasks: ids };
  }

  // ANCHOR: onLease
  onLease(command: LeaseCommand): Result {
    // ANCHOR: exercise-hand-out-onLease
    const oldest = (this.queues.get(command.queue) ?? []).splice(0, command.max);
    // ANCHOR_END: exercise-hand-out-onLease
    const expiresAt = this.wallClock() + command.visibilityMs;
    const leased = oldest.map(({ id, payload }) => ({ task: id, payload, expiresAt }));
    return { type: "leased", tasks: leased };
  }
  // ANCHOR_END: onLease

  onAck(command: Ack): Result {
    // ANCHOR: exercise-hand-out-onAck
    return { type: "done" }; // the task is already gone
    // ANCHOR_END: exercise-hand-out-onAck
  }
}

serve(Queue);
// ANCHOR_END: all
