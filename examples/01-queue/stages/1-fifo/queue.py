# ANCHOR: all
# ANCHOR: exercise-hand-out-intro
"""The broker's core, stage 1: a queue in memory. A worker gets the oldest task, and the broker
forgets it.

queue_support.py defines the commands and results, and calls one handler for each request.
"""
# ANCHOR_END: exercise-hand-out-intro

from collections import deque
from dataclasses import dataclass

from queue_support import Ack, Broker, Done, Enqueue, Enqueued, Lease, Leased, LeasedTask, Refused, Result, serve


@dataclass
class Task:
    id: int
    payload: bytes


class Queue(Broker):
    def __init__(self) -> None:
        self.queues: dict[str, deque[Task]] = {}  # oldest task first
        self.last_task = 0

    def on_enqueue(self, command: Enqueue) -> Result:
        ids = []
        tasks = self.queues.setdefault(command.queue, deque())
        for sent in command.tasks:
            self.last_task += 1
            tasks.append(Task(self.last_task, sent.payload))
            ids.append(self.last_task)
        return Enqueued(ids)

    # ANCHOR: on_lease
    def on_lease(self, command: Lease) -> Result:
        leased: list[LeasedTask] = []
        tasks = self.queues.get(command.queue, deque())
        expires_at = self.wall_clock() + command.visibility_ms
        # ANCHOR: exercise-hand-out-on_lease
        while tasks and len(leased) < command.max:
            oldest = tasks.popleft()
            leased.append(LeasedTask(oldest.id, oldest.payload, expires_at))
        # ANCHOR_END: exercise-hand-out-on_lease
        return Leased(leased)
    # ANCHOR_END: on_lease

    def on_ack(self, command: Ack) -> Result:
        # ANCHOR: exercise-hand-out-on_ack
        return Done()  # the task is already gone
        # ANCHOR_END: exercise-hand-out-on_ack


if __name__ == "__main__":
    serve(Queue)
# ANCHOR_END: all
