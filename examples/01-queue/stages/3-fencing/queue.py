"""The broker's core, stage 3: a lease has a token, so a worker that lost its task cannot end it.
A task that fails is tried again, later each time, and in the end put aside as a dead letter.

queue_support.py sets the clocks (self.mono and self.wall) and calls step() for each event.
"""

from dataclasses import dataclass, field

from queue_support import MS, Core, Json, serve


@dataclass
class Task:
    queue: str
    payload: str  # base64, as received
    enqueued_at: int
    max_attempts: int
    attempts: int = 0  # number of deliveries so far
    state: str = "pending"  # then "processing"; in the end "failed": a dead letter
    lease: Json = field(default_factory=dict)  # the token of its last lease
    until: int = 0  # pending: nobody gets it before; processing: the lease ends
    ended: Json = field(default_factory=dict)  # failed: when, and why


class Queue(Core):
    def __init__(self, config: Json, seed: int) -> None:
        super().__init__(config, seed)
        self.tasks: dict[int, Task] = {}  # the oldest first
        self.last_task = self.last_lease = 0

    def step(self, event: Json) -> None:
        self.end_leases()
        if event["type"] == "request":
            self.reply(event, self.answer_to(event["command"]))

    def answer_to(self, command: Json) -> Json:
        match command["type"]:
            case "enqueue":
                return self.on_enqueue(command)
            case "lease":
                return self.on_lease(command)
            case "ack" | "nack" | "extend":
                return self.on_held(command, int(command["held"]["task"]))
            case "list_dead":
                return self.on_list_dead(command)
            case "retry_dead" | "drop_dead":
                return self.on_dead(command, int(command["task"]))
            case _:
                return {"type": "refused", "reason": "bad_request"}

    def on_enqueue(self, command: Json) -> Json:
        ids = []
        for sent in command["tasks"]:
            self.last_task += 1
            attempts = sent["max_attempts"] or self.config["default_attempts"]
            task = Task(command["queue"], sent["payload"], self.wall, attempts)
            task.until = self.mono + sent["delay_ms"] * MS
            self.tasks[self.last_task] = task
            ids.append(str(self.last_task))
        return {"type": "enqueued", "tasks": ids}

    def on_lease(self, command: Json) -> Json:
        leased: list[Json] = []
        visibility = command["visibility_ms"] * MS
        for id, task in self.tasks.items():
            if len(leased) == command["max"]:
                break
            if task.queue != command["queue"] or task.state != "pending" or self.mono < task.until:
                continue
            task.state = "processing"
            task.until = self.mono + visibility
            task.attempts += 1
            self.last_lease += 1
            task.lease = {"incarnation": self.incarnation, "number": str(self.last_lease)}
            leased.append({"task": str(id), "lease": task.lease, "attempt": task.attempts,
                           "max_attempts": task.max_attempts, "payload": task.payload,
                           "expires_at": str(self.wall + visibility)})
        return {"type": "leased", "tasks": leased}

    def on_held(self, command: Json, id: int) -> Json:
        """An earlier holder of the task has a different token."""
        task = self.tasks.get(id)
        if task is None or task.state != "processing" or task.lease != command["held"]["lease"]:
            return {"type": "refused", "reason": "stale_lease"}
        if command["type"] == "ack":
            del self.tasks[id]
        elif command["type"] == "nack":
            self.give_back(task, "nacked")
        else:
            task.until = self.mono + command["visibility_ms"] * MS
        return {"type": "done"}

    def end_leases(self) -> None:
        for task in self.tasks.values():
            if task.state == "processing" and task.until <= self.mono:
                self.give_back(task, "expired")

    def give_back(self, task: Task, reason: str) -> None:
        """After a failed attempt, retries the task after a backoff or makes it a dead
        letter."""
        if task.attempts == task.max_attempts:
            task.state = "failed"
            task.ended = {"ended_at": str(self.wall), "reason": reason}
            return
        task.state = "pending"
        task.until = self.mono + self.backoff_ms(task.attempts) * MS

    def backoff_ms(self, attempts: int) -> int:
        """Doubles with each attempt, to spare what is broken. Half of it is random, so that tasks
        which failed together don't come back together."""
        pause = min(self.config["backoff_ms"] << attempts - 1, self.config["max_backoff_ms"])
        return self.random.randint(pause // 2, pause)

    def on_list_dead(self, command: Json) -> Json:
        dead = [{"task": str(id), "queue": task.queue, "state": task.state,
                 "attempts": task.attempts, "max_attempts": task.max_attempts,
                 "enqueued_at": str(task.enqueued_at), "payload": task.payload, **task.ended}
                for id, task in self.tasks.items()
                if self.is_dead(command, id) and id > int(command["after"])]
        most = command["max"]
        return {"type": "dead_letters", "tasks": dead[:most], "more": len(dead) > most}

    def on_dead(self, command: Json, id: int) -> Json:
        if not self.is_dead(command, id):
            return {"type": "refused", "reason": "not_failed"}
        if command["type"] == "drop_dead":
            del self.tasks[id]
        else:
            task = self.tasks[id]
            task.state, task.attempts, task.until = "pending", 0, 0
        return {"type": "done"}

    def is_dead(self, command: Json, id: int) -> bool:
        task = self.tasks.get(id)
        return task is not None and task.queue == command["queue"] and task.state == "failed"


if __name__ == "__main__":
    serve(Queue)
