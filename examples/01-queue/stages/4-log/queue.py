# ANCHOR: all
"""The broker's core, stage 4: every change goes into a write-ahead log, and replies wait until it is durable.

queue_support.py defines the commands and results, and calls one handler for each request.
"""

from collections import deque
from dataclasses import dataclass

import queue_support as q
from queue_support import Done, LeasedTask, LeaseToken, Refused, Result


@dataclass
class Task:
    queue: str
    payload: bytes
    enqueued_at: float
    max_attempts: int
    attempts: int = 0  # number of deliveries so far
    state: str = "pending"  # then "processing"; in the end "failed": a dead letter
    token: LeaseToken | None = None  # of its last lease
    until: float = 0  # pending: nobody gets it before; processing: the lease ends


class Queue(q.Broker):
    def __init__(self) -> None:
        self.tasks: dict[int, Task] = {}  # the oldest first
        self.ids: dict[str, set[int]] = {"pending": set(), "processing": set(), "failed": set()}  # by state
        self.last_task = self.last_lease = 0
        self.records: list[q.Change] = []  # the changes of this request
        self.last_write = self.persisted = 0
        self.held_replies: deque[tuple[int, q.Caller, Result]] = deque()  # each with the write that it waits for

    # ANCHOR: on_start
    def on_start(self, saved: q.Saved) -> None:
        self.last_write = self.persisted = saved.last_write
        for record in saved.records:
            self.apply(record)
    # ANCHOR_END: on_start

    # ANCHOR: inputs
    def on_request(self, caller: q.Caller, command: q.Command) -> None:
        self.end_leases()
        self.finish(caller, self.answer_to(command))

    def on_persisted(self, number: int) -> None:
        self.persisted = number
        self.release_replies()
    # ANCHOR_END: inputs

    # ANCHOR: finish
    def finish(self, caller: q.Caller, result: Result) -> None:
        """One write holds all of a request's changes, so a crash keeps all or none. Even a
        rejection waits, because it may depend on a change that is not durable yet."""
        if self.records:
            self.last_write += 1
            self.write(self.last_write, self.records)
            self.records = []
        self.held_replies.append((self.last_write, caller, result))
        self.release_replies()
    # ANCHOR_END: finish

    # ANCHOR: release
    def release_replies(self) -> None:
        while self.held_replies and self.held_replies[0][0] <= self.persisted:
            _, caller, result = self.held_replies.popleft()
            self.reply(caller, result)
    # ANCHOR_END: release

    # ANCHOR: on_enqueue
    def on_enqueue(self, command: q.Enqueue) -> Result:
        ids = []
        for sent in command.tasks:
            attempts = sent.max_attempts or self.config.default_attempts
            self.change(q.TaskEnqueued(self.last_task + 1, self.wall_clock(), command.queue, sent.payload,
                                       sent.delay_ms, attempts))
            ids.append(self.last_task)
        return q.Enqueued(ids)
    # ANCHOR_END: on_enqueue

    def on_lease(self, command: q.Lease) -> Result:
        leased: list[LeasedTask] = []
        now, expires_at = self.now(), self.wall_clock() + command.visibility_ms
        for id, task in self.tasks.items():
            if len(leased) == command.max:
                break
            if task.queue != command.queue or task.state != "pending" or now < task.until:
                continue
            self.last_lease += 1
            token = LeaseToken(self.incarnation, self.last_lease)
            self.change(q.TaskLeased(id, self.wall_clock(), token, command.worker, task.attempts + 1,
                                     command.visibility_ms))
            leased.append(LeasedTask(id, task.payload, expires_at,
                                     task.attempts, task.max_attempts, task.token))
        return q.Leased(leased)

    def on_ack(self, command: q.Ack) -> Result:
        if not self.is_held(command):
            return Refused("stale_lease")
        self.change(q.TaskCompleted(command.task, self.wall_clock()))
        return Done()

    def on_nack(self, command: q.Nack) -> Result:
        if not self.is_held(command):
            return Refused("stale_lease")
        self.give_back(command.task, "nacked")
        return Done()

    def on_extend(self, command: q.Extend) -> Result:
        if not self.is_held(command):
            return Refused("stale_lease")
        self.change(q.LeaseExtended(command.task, self.wall_clock(), command.visibility_ms))
        return Done()

    def is_held(self, held: q.Holding) -> bool:
        """An earlier holder of the task has a different token."""
        task = self.tasks.get(held.task)
        return task is not None and task.state == "processing" and task.token == held.token

    def end_leases(self) -> None:
        now = self.now()
        for id in sorted(self.ids["processing"]):
            if self.tasks[id].until <= now:
                self.give_back(id, "expired")

    def give_back(self, id: int, reason: str) -> None:
        """After a failed attempt, retries the task after a backoff or makes it a dead
        letter."""
        task = self.tasks[id]
        if task.attempts == task.max_attempts:
            self.change(q.TaskFailed(id, self.wall_clock(), reason))
        else:
            self.change(q.TaskReturned(id, self.wall_clock(), reason, self.backoff_ms(task.attempts)))

    def backoff_ms(self, attempts: int) -> int:
        """Doubles with each attempt, to spare what is broken. Half of it is random, so that tasks
        which failed together don't come back together."""
        pause = min(self.config.backoff_ms << attempts - 1, self.config.max_backoff_ms)
        return self.random(pause // 2, pause)

    def on_list_dead(self, command: q.ListDead) -> Result:
        failed = {id: self.tasks[id] for id in sorted(self.ids["failed"])}
        dead = [q.DeadLetter(id, task.queue, task.payload, task.attempts, task.max_attempts, task.enqueued_at)
                for id, task in failed.items() if self.is_dead(command.queue, id) and id > command.after]
        return q.DeadLetters(dead[: command.max], more=len(dead) > command.max)

    def on_retry_dead(self, command: q.RetryDead) -> Result:
        if not self.is_dead(command.queue, command.task):
            return Refused("not_failed")
        self.change(q.TaskRetried(command.task))
        return Done()

    def on_drop_dead(self, command: q.DropDead) -> Result:
        if not self.is_dead(command.queue, command.task):
            return Refused("not_failed")
        self.change(q.TaskDropped(command.task))
        return Done()

    def is_dead(self, queue: str, id: int) -> bool:
        task = self.tasks.get(id)
        return task is not None and task.queue == queue and task.state == "failed"

    # ANCHOR: change
    def change(self, record: q.Change) -> None:
        self.apply(record)
        self.records.append(record)
    # ANCHOR_END: change

    def apply(self, record: q.Change) -> None:
        """The only function that modifies tasks, both now and during recovery."""
        if isinstance(record, q.TaskEnqueued):
            self.tasks[record.task] = Task(record.queue, record.payload, record.at, record.max_attempts)
            self.last_task = record.task
        task = self.tasks[record.task]
        self.ids[task.state].discard(record.task)
        match record:
            case q.TaskEnqueued() | q.TaskReturned():
                task.state, task.until = "pending", self.end_of(record.at, record.delay_ms)
            case q.TaskLeased():
                task.token, task.attempts = record.token, record.attempt
                task.state, task.until = "processing", self.end_of(record.at, record.visibility_ms)
            case q.LeaseExtended():
                task.until = self.end_of(record.at, record.visibility_ms)
            case q.TaskFailed():
                task.state = "failed"
            case q.TaskRetried():
                task.state, task.attempts, task.until = "pending", 0, 0
            case q.TaskCompleted() | q.TaskDropped():
                del self.tasks[record.task]
                return
        self.ids[task.state].add(record.task)

    def end_of(self, since: float, ms: int) -> float:
        """When a period ends, by now(). Only the wall clock survives a restart, and it may have
        jumped, so the remaining time is clamped."""
        return self.now() + max(0, min(ms - (self.wall_clock() - since), ms))


if __name__ == "__main__":
    q.serve(Queue)
# ANCHOR_END: all
