"""The task queue's core in Python: what the broker decides, in memory alone.

queue_support.py sets the clocks (self.mono and self.wall) and calls step() for each event.
"""

import bisect
import heapq
import sys
from collections import Counter
from dataclasses import dataclass, field

from queue_support import MS, Core, Json, serve


@dataclass
class Task:
    id: int
    queue: str
    payload: str  # base64, as received
    max_attempts: int
    enqueued_at: int
    state: str = "pending"  # then "processing"; in the end "failed": a dead letter
    attempts: int = 0
    until: int | None = None  # when its lease or its pause is over
    lease: Json | None = None  # the token of who holds it
    told: Json = field(default_factory=dict)  # what else there is to say about it in this state


class Queue(Core):
    def __init__(self, config: Json, seed: int) -> None:
        super().__init__(config, seed)
        self.last_task = self.last_lease = 0
        self.tasks: dict[int, Task] = {}  # but those that are done
        self.timers: list[tuple[int, int]] = []  # a heap of (until, task ID)
        self.available: dict[str, list[int]] = {}  # by queue, a heap: the oldest comes next
        self.dead: dict[str, list[int]] = {}  # by queue, sorted
        self.counts: dict[str, Counter[str]] = {}  # by queue and state
        self.waiting: list[tuple[int, Json]] = []  # requests that found no task, and until when

    def next_timeout(self) -> int | None:
        times = [until for until, _ in self.waiting]
        if self.next_timed():
            times.append(self.timers[0][0])
        return min(times, default=None)

    def next_timed(self) -> Task | None:
        """The task whose timer ends first. An ack or an extension leaves an outdated timer, which is dropped here."""
        while self.timers:
            until, id = self.timers[0]
            if id in self.tasks and self.tasks[id].until == until:
                return self.tasks[id]
            heapq.heappop(self.timers)
        return None

    def step(self, event: Json) -> None:
        self.end_what_is_over()  # judged by the time, whether or not a timeout was told
        if event["type"] == "request":
            self.on_request(event, event["command"])
        elif event["type"] == "closed":
            gone = event["session"]
            self.waiting = [one for one in self.waiting if one[1]["session"] != gone]
        self.end_what_is_over()  # what was enqueued or given back without a pause is there at once
        self.serve_waiting()

    def on_request(self, asked: Json, command: Json) -> None:
        result: Json = {"type": "refused", "reason": "bad_request"}
        if command["type"] == "lease":
            return self.waiting.append((self.mono + command["wait_ms"] * MS, asked))
        if command["type"] == "enqueue":
            result = self.on_enqueue(command["queue"], command["tasks"])
        elif command["type"] in ("ack", "nack", "extend"):
            good = self.on_held(command, command["held"])
            result = {"type": "done"} if good else {"type": "refused", "reason": "stale_lease"}
        elif command["type"] == "ack_many":
            done = [one["task"] for one in command["held"] if self.on_held(command, one)]
            stale = [{"task": one["task"], "reason": "stale_lease"} for one in command["held"]
                     if one["task"] not in done]
            result = {"type": "acked", "done": done, "refused": stale}
        elif command["type"] == "list_dead":
            result = self.on_list_dead(command["queue"], int(command["after"]), command["max"])
        self.reply(asked, result)

    def on_enqueue(self, queue: str, new: list[Json]) -> Json:
        counts = self.counts.get(queue, Counter())
        if counts.total() - counts["completed"] + len(new) > self.config["max_queue_length"]:
            return {"type": "refused", "reason": "queue_full"}
        self.counts[queue] = counts
        counts["pending"] += len(new)
        ids = []
        for one in new:
            self.last_task += 1
            attempts = one["max_attempts"] or self.config["default_attempts"]
            task = Task(self.last_task, queue, one["payload"], attempts, self.wall)
            self.tasks[task.id] = task
            self.put(task, "pending", one["delay_ms"], "not_before")
            ids.append(str(task.id))
        return {"type": "enqueued", "tasks": ids}

    def hand_out(self, command: Json) -> list[Json]:
        available = self.available.get(command["queue"], [])
        leased: list[Json] = []
        while available and len(leased) < command["max"]:
            task = self.tasks[heapq.heappop(available)]
            task.attempts += 1
            self.last_lease += 1
            task.lease = {"incarnation": self.incarnation, "number": str(self.last_lease)}
            self.put(task, "processing", command["visibility_ms"], "expires_at")
            leased.append({"task": str(task.id), "lease": task.lease, "attempt": task.attempts,
                           "max_attempts": task.max_attempts, "payload": task.payload,
                           "expires_at": task.told["expires_at"]})
        return leased

    def on_held(self, command: Json, held: Json) -> bool:
        """Only who holds the task now, under its last token, may do anything to it."""
        task = self.tasks.get(int(held["task"]))
        if task is None or task.queue != command["queue"] or task.lease != held["lease"]:
            return False
        if command["type"] == "nack":
            self.give_back(task, "nacked")
        elif command["type"] == "extend":
            self.put(task, "processing", command["visibility_ms"], "expires_at")
        else:
            self.set_state(task, "completed")
            del self.tasks[task.id]
        return True

    def set_state(self, task: Task, state: str) -> None:
        self.counts[task.queue][task.state] -= 1
        self.counts[task.queue][state] += 1
        task.state, task.until = state, None

    def put(self, task: Task, state: str, for_ms: int, until: str) -> None:
        self.set_state(task, state)
        task.until = self.mono + for_ms * MS
        task.told = {until: str(self.wall + for_ms * MS)}
        heapq.heappush(self.timers, (task.until, task.id))

    def give_back(self, task: Task, reason: str) -> None:
        """After a pause, which doubles with each attempt and is half by chance, somebody else gets
        it; after the last attempt nobody does."""
        task.lease = None
        if task.attempts < task.max_attempts:
            grown = self.config["backoff_ms"] << task.attempts - 1
            most = min(grown, self.config["max_backoff_ms"])
            return self.put(task, "pending", self.random.randint(most // 2, most), "not_before")
        self.set_state(task, "failed")
        task.told = {"ended_at": str(self.wall), "reason": reason}
        bisect.insort(self.dead.setdefault(task.queue, []), task.id)

    def end_what_is_over(self) -> None:
        while (task := self.next_timed()) and self.timers[0][0] <= self.mono:
            if task.state == "processing":
                self.give_back(task, "expired")
            else:
                task.until = None
                heapq.heappush(self.available.setdefault(task.queue, []), task.id)

    def serve_waiting(self) -> None:
        """Who came first is served first; who may wait no longer is told that there is none."""
        waiting, self.waiting = self.waiting, []
        for until, asked in waiting:
            leased = self.hand_out(asked["command"])
            if leased or until <= self.mono:
                self.reply(asked, {"type": "leased", "tasks": leased})
            elif len(self.waiting) >= self.config["max_waiting"]:
                self.reply(asked, {"type": "refused", "reason": "too_many_waiting"})
            else:
                self.waiting.append((until, asked))

    def on_list_dead(self, queue: str, after: int, most: int) -> Json:
        ids = self.dead.get(queue, [])
        first = bisect.bisect_right(ids, after)
        page = [self.tasks[id] for id in ids[first : first + most]]
        dead = [{"task": str(task.id), "queue": task.queue, "state": task.state,
                 "attempts": task.attempts, "max_attempts": task.max_attempts,
                 "enqueued_at": str(task.enqueued_at), "payload": task.payload, **task.told}
                for task in page]
        return {"type": "dead_letters", "tasks": dead, "more": len(ids) > first + most}

    def queue_infos(self) -> list[Json]:
        infos = []
        for queue, by_state in sorted(self.counts.items()):
            counts = {"delayed": "0", "dropped": "0", "waiting": "0", "oldest_ms": "0"}
            counts |= {state: str(by_state[state]) for state in ("pending", "processing", "failed", "completed")}
            settings = {"max_length": 0, "max_attempts": 0, "dead_letters_to": ""}
            infos.append({"queue": queue, "settings": settings, "counts": counts})
        return infos


if __name__ == "__main__":
    if len(sys.argv) > 1:
        print("This queue keeps its tasks in memory only. The queue in stages/4-log keeps them across restarts.")
        sys.argv.insert(1, "--data-dir=data/queue-python-in-memory")  # a default, which a later flag overrides
    serve(Queue)
