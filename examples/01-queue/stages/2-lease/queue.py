"""The broker's core, stage 2: a worker holds a task for a while, under a lease. If it has not said
by then that the task is done, somebody else gets it.

queue_support.py defines the commands and results, and calls one handler for each request.
"""

from dataclasses import dataclass

from queue_support import Ack, Broker, Done, Enqueue, Enqueued, Lease, Leased, LeasedTask, Refused, Result, serve


# ANCHOR: Task-to-Queue
@dataclass
class Task:
    queue: str
    payload: bytes
    held_until: float = 0  # by now(); before that nobody else gets it
    attempts: int = 0  # number of deliveries so far


class Queue(Broker):
    def __init__(self) -> None:
        self.tasks: dict[int, Task] = {}  # the oldest first
        self.last_task = 0

    def on_enqueue(self, command: Enqueue) -> Result:
        ids = []
        for sent in command.tasks:
            self.last_task += 1
            self.tasks[self.last_task] = Task(command.queue, sent.payload)
            ids.append(self.last_task)
        return Enqueued(ids)

    def on_lease(self, command: Lease) -> Result:
        leased: list[LeasedTask] = []
        expires_at = self.wall_clock() + command.visibility_ms
        for id, task in self.tasks.items():
            if len(leased) == command.max:
                break
            if task.queue != command.queue or self.now() < task.held_until:
                continue
            task.held_until = self.now() + command.visibility_ms
            task.attempts += 1
            leased.append(LeasedTask(id, task.payload, expires_at,
                                     attempt=task.attempts, max_attempts=task.attempts))
        return Leased(leased)

    def on_ack(self, command: Ack) -> Result:
        if self.tasks.pop(command.task, None) is None:
            return Refused("no_such_task")
        return Done()
# ANCHOR_END: Task-to-Queue


if __name__ == "__main__":
    serve(Queue)
