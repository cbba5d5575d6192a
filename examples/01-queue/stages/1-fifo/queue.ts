// The broker's core, stage 1: a queue in memory. A worker gets the oldest task, and the broker
// forgets it.
//
// queue_support.ts sets the clocks (this.mono and this.wall) and calls step() for each event.
import { type Command, Core, type Event, type Json, MS, refused, serve } from "./queue_support.ts";

type Task = {
  id: number;
  payload: string; // base64, as received
};

class Queue extends Core {
  private queues = new Map<string, Task[]>(); // oldest task first
  private lastTask = 0;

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
        return { type: "done" }; // the task is already gone
      default:
        return refused("bad_request");
    }
  }

  private onEnqueue({ queue, tasks }: Command): Json {
    const waiting = this.queues.get(queue) ?? [];
    this.queues.set(queue, waiting);
    const ids: string[] = [];
    for (const { payload } of tasks) {
      const id = ++this.lastTask;
      waiting.push({ id, payload });
      ids.push(String(id));
    }
    return { type: "enqueued", tasks: ids };
  }

  private onLease({ queue, max, visibility_ms }: Command): Json {
    const oldest = (this.queues.get(queue) ?? []).splice(0, max);
    const expires_at = String(this.wall + visibility_ms * MS);
    const leased = oldest.map(({ id, payload }) => {
      const lease = { incarnation: "1", number: String(id) };
      return { task: String(id), lease, attempt: 1, max_attempts: 1, expires_at, payload };
    });
    return { type: "leased", tasks: leased };
  }
}

serve(Queue);
