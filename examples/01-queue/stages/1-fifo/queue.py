"""The broker's core, stage 1: a queue in memory. A worker gets the oldest task, and the broker
forgets it.

queue_support.py sets the clocks (self.mono and self.wall) and calls step() for each event.
"""

from collections import deque
from dataclasses import dataclass

from queue_support import MS, Core, Json, serve


@dataclass
class Task:
    id: int
    payload: str  # base64, as received


class Queue(Core):
    def __init__(self, config: Json, seed: int) -> None:
        super().__init__(config, seed)
        self.queues: dict[str, deque[Task]] = {}  # oldest task first
        self.last_task = 0

    def step(self, event: Json) -> None:
        if event["type"] == "request":
            self.reply(event, self.answer_to(event["command"]))

    def answer_to(self, command: Json) -> Json:
        match command["type"]:
            case "enqueue":
                return self.on_enqueue(command)
            case "lease":
                return self.on_lease(command)
            case "ack":
                return {"type": "done"}  # the task is already gone
            case _:
                return {"type": "refused", "reason": "bad_request"}

    def on_enqueue(self, command: Json) -> Json:
        ids = []
        tasks = self.queues.setdefault(command["queue"], deque())
        for sent in command["tasks"]:
            self.last_task += 1
            tasks.append(Task(self.last_task, sent["payload"]))
            ids.append(str(self.last_task))
        return {"type": "enqueued", "tasks": ids}

    def on_lease(self, command: Json) -> Json:
        leased: list[Json] = []
        tasks = self.queues.get(command["queue"], deque())
        expires_at = str(self.wall + command["visibility_ms"] * MS)
        while tasks and len(leased) < command["max"]:
            oldest = tasks.popleft()
            lease = {"incarnation": "1", "number": str(oldest.id)}
            leased.append({"task": str(oldest.id), "lease": lease, "attempt": 1, "max_attempts": 1,
                           "expires_at": expires_at, "payload": oldest.payload})
        return {"type": "leased", "tasks": leased}


if __name__ == "__main__":
    serve(Queue)
