// The broker's core, stage 2: a worker holds a task for a while, under a lease. If it has not said
// by then that the task is done, somebody else gets it.
//
// queue_support.ts sets the clocks (this.mono and this.wall) and calls step() for each event.
import { type Command, Core, type Event, type Json, MS, refused, serve } from "./queue_support.ts";

type Task = {
  queue: string;
  payload: string; // base64, as received
  heldUntil: number; // by `mono`; before that nobody else gets it
  attempts: number; // number of deliveries so far
};

class Queue extends Core {
  private tasks = new Map<number, Task>(); // the oldest first
  private lastTask = 0;
  private lastLease = 0;

  step(event: Event): void {
    if (event.type === "request") this.reply(event, this.answerTo(event.command));
  }

  private answerTo(command: Command): Json {
    switch (command.type) {
      case "enqueue":
        return this.onEnqueue(command);
      case "lease":
        return this.onLease(command);
      case "ack":
        return this.onAck(command);
      default:
        return refused("bad_request");
    }
  }

  private onEnqueue({ queue, tasks }: Command): Json {
    const ids: string[] = [];
    for (const { payload } of tasks) {
      this.tasks.set(++this.lastTask, { queue, payload, heldUntil: 0, attempts: 0 });
      ids.push(String(this.lastTask));
    }
    return { type: "enqueued", tasks: ids };
  }

  private onLease({ queue, max, visibility_ms }: Command): Json {
    const leased: Json[] = [];
    for (const [id, task] of this.tasks) {
      if (leased.length === max) break;
      if (task.queue !== queue || this.mono < task.heldUntil) continue;
      task.heldUntil = this.mono + visibility_ms * MS;
      const attempt = ++task.attempts;
      const lease = { incarnation: "1", number: String(++this.lastLease) };
      const expires_at = String(this.wall + visibility_ms * MS);
      leased.push({ task: String(id), lease, attempt, max_attempts: attempt, expires_at,
        payload: task.payload });
    }
    return { type: "leased", tasks: leased };
  }

  private onAck({ held }: Command): Json {
    return this.tasks.delete(Number(held.task)) ? { type: "done" } : refused("no_such_task");
  }
}

serve(Queue);
