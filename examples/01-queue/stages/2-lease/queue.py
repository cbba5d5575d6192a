"""The broker's core, stage 2: a worker holds a task for a while, under a lease. If it has not said
by then that the task is done, somebody else gets it.

queue_support.py sets the clocks (self.mono and self.wall) and calls step() for each event.
"""

from dataclasses import dataclass

from queue_support import MS, Core, Json, serve


@dataclass
class Task:
    queue: str
    payload: str  # base64, as received
    held_until: int = 0  # by `mono`; before that nobody else gets it
    attempts: int = 0  # number of deliveries so far


class Queue(Core):
    def __init__(self, config: Json, seed: int) -> None:
        super().__init__(config, seed)
        self.tasks: dict[int, Task] = {}  # the oldest first
        self.last_task = self.last_lease = 0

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
                return self.on_ack(command)
            case _:
                return {"type": "refused", "reason": "bad_request"}

    def on_enqueue(self, command: Json) -> Json:
        ids = []
        for sent in command["tasks"]:
            self.last_task += 1
            self.tasks[self.last_task] = Task(command["queue"], sent["payload"])
            ids.append(str(self.last_task))
        return {"type": "enqueued", "tasks": ids}

    def on_lease(self, command: Json) -> Json:
        leased: list[Json] = []
        visibility = command["visibility_ms"] * MS
        for id, task in self.tasks.items():
            if len(leased) == command["max"]:
                break
            if task.queue != command["queue"] or self.mono < task.held_until:
                continue
            task.held_until = self.mono + visibility
            task.attempts += 1
            self.last_lease += 1
            lease = {"incarnation": "1", "number": str(self.last_lease)}
            leased.append({"task": str(id), "lease": lease, "attempt": task.attempts,
                           "max_attempts": task.attempts, "payload": task.payload,
                           "expires_at": str(self.wall + visibility)})
        return {"type": "leased", "tasks": leased}

    def on_ack(self, command: Json) -> Json:
        if self.tasks.pop(int(command["held"]["task"]), None) is None:
            return {"type": "refused", "reason": "no_such_task"}
        return {"type": "done"}


if __name__ == "__main__":
    serve(Queue)
