"""The broker's core, stage 4: every change goes into a write-ahead log, and replies wait until it is durable.

queue_support.py sets the clocks (self.mono and self.wall) and calls step() for each event.
"""

from collections import deque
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
        self.records: list[Json] = []  # the changes of this step
        self.last_write = self.persisted = 0
        self.held_replies: deque[tuple[int, Json, Json]] = deque()  # the awaited write, request, result

    def step(self, event: Json) -> None:
        self.end_leases()
        result = None
        match event["type"]:
            case "start":
                self.on_start(event["recovered"])
            case "request":
                result = self.answer_to(event["command"])
            case "persisted":
                self.persisted = int(event["seq"])
            case "closed":
                self.held_replies = deque(one for one in self.held_replies if one[1]["session"] != event["session"])
        self.finish(event, result)

    def on_start(self, recovered: Json) -> None:
        self.last_write = self.persisted = int(recovered["last_control"])
        for write in recovered["log"]:
            for record in write["records"]:
                self.apply(record)

    def finish(self, event: Json, result: Json | None) -> None:
        """One write holds all of a step's changes, so a crash keeps all or none. Even a rejection
        waits, because it may depend on a change that is not durable yet."""
        if self.records:
            self.last_write += 1
            self.write(self.last_write, self.records)
            self.records = []
        if result is not None:
            self.held_replies.append((self.last_write, event, result))
        while self.held_replies and self.held_replies[0][0] <= self.persisted:
            _, request, result = self.held_replies.popleft()
            self.reply(request, result)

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
            attempts = sent["max_attempts"] or self.config["default_attempts"]
            self.change("task_enqueued", self.last_task + 1, at=str(self.wall), queue=command["queue"],
                        payload=sent["payload"], delay_ms=sent["delay_ms"], max_attempts=attempts, hops=0)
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
            self.last_lease += 1
            lease = {"incarnation": self.incarnation, "number": str(self.last_lease)}
            self.change("task_leased", id, at=str(self.wall), lease=lease, worker=command["worker"],
                        attempt=task.attempts + 1, visibility_ms=command["visibility_ms"])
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
            self.change("task_completed", id, at=str(self.wall))
        elif command["type"] == "nack":
            self.give_back(id, "nacked")
        else:
            self.change("lease_extended", id, at=str(self.wall), visibility_ms=command["visibility_ms"])
        return {"type": "done"}

    def end_leases(self) -> None:
        for id, task in self.tasks.items():
            if task.state == "processing" and task.until <= self.mono:
                self.give_back(id, "expired")

    def give_back(self, id: int, reason: str) -> None:
        """After a failed attempt, retries the task after a backoff or makes it a dead
        letter."""
        task = self.tasks[id]
        if task.attempts == task.max_attempts:
            self.change("task_failed", id, at=str(self.wall), reason=reason)
        else:
            self.change("task_returned", id, at=str(self.wall), reason=reason, delay_ms=self.backoff_ms(task.attempts))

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
        self.change("task_dropped" if command["type"] == "drop_dead" else "task_retried", id)
        return {"type": "done"}

    def is_dead(self, command: Json, id: int) -> bool:
        task = self.tasks.get(id)
        return task is not None and task.queue == command["queue"] and task.state == "failed"

    def change(self, kind: str, id: int, **fields: object) -> None:
        record = {"type": kind, "task": str(id), **fields}
        self.apply(record)
        self.records.append(record)

    def apply(self, record: Json) -> None:
        """The only function that modifies tasks, both now and during recovery."""
        id = int(record["task"])
        if record["type"] == "task_enqueued":
            self.tasks[id] = Task(record["queue"], record["payload"], int(record["at"]), record["max_attempts"])
            self.last_task = id
        task = self.tasks[id]
        match record["type"]:
            case "task_enqueued" | "task_returned":
                task.state, task.until = "pending", self.end_of(record["at"], record["delay_ms"])
            case "task_leased":
                task.lease, task.attempts = record["lease"], record["attempt"]
                task.state, task.until = "processing", self.end_of(record["at"], record["visibility_ms"])
            case "lease_extended":
                task.until = self.end_of(record["at"], record["visibility_ms"])
            case "task_failed":
                task.state, task.ended = "failed", {"ended_at": record["at"], "reason": record["reason"]}
            case "task_retried":
                task.state, task.attempts, task.until = "pending", 0, 0
            case "task_completed" | "task_dropped":
                del self.tasks[id]

    def end_of(self, since: str, ms: int) -> int:
        """When a period ends, by `mono`. Only the wall clock survives a restart, and it may have
        jumped, so the remaining time is clamped."""
        return self.mono + max(0, min(int(since) + ms * MS - self.wall, ms * MS))


if __name__ == "__main__":
    serve(Queue)
