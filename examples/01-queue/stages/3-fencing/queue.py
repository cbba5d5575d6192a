# ANCHOR: exercise-retry-intro
"""The broker's core, stage 3: a lease has a token, so a worker that lost its task cannot end it.
A task that fails is tried again, later each time, and in the end put aside as a dead letter.

queue_support.py defines the commands and results, and calls one handler for each request.
"""
# ANCHOR_END: exercise-retry-intro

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
    # ANCHOR: exercise-late-worker-Task
    token: LeaseToken | None = None  # of its last lease
    # ANCHOR_END: exercise-late-worker-Task
    until: float = 0  # pending: nobody gets it before; processing: the lease ends


class Queue(q.Broker):
    def __init__(self) -> None:
        self.tasks: dict[int, Task] = {}  # the oldest first
        self.last_task = self.last_lease = 0

    def on_request(self, caller: q.Caller, command: q.Command) -> None:
        self.end_leases()
        self.reply(caller, self.answer_to(command))

    def on_enqueue(self, command: q.Enqueue) -> Result:
        ids = []
        for sent in command.tasks:
            self.last_task += 1
            attempts = sent.max_attempts or self.config.default_attempts
            task = Task(command.queue, sent.payload, self.wall_clock(), attempts)
            task.until = self.now() + sent.delay_ms
            self.tasks[self.last_task] = task
            ids.append(self.last_task)
        return q.Enqueued(ids)

    # ANCHOR: on_lease
    def on_lease(self, command: q.Lease) -> Result:
        leased: list[LeasedTask] = []
        now, expires_at = self.now(), self.wall_clock() + command.visibility_ms
        for id, task in self.tasks.items():
            if len(leased) == command.max:
                break
            if task.queue != command.queue or task.state != "pending" or now < task.until:
                continue
            task.state = "processing"
            task.until = now + command.visibility_ms
            task.attempts += 1
            self.last_lease += 1
            # ANCHOR: exercise-late-worker-on_lease
            task.token = LeaseToken(self.incarnation, self.last_lease)
            leased.append(LeasedTask(id, task.payload, expires_at,
                                     task.attempts, task.max_attempts, task.token))
            # ANCHOR_END: exercise-late-worker-on_lease
        return q.Leased(leased)
    # ANCHOR_END: on_lease

    def on_ack(self, command: q.Ack) -> Result:
        if not self.is_held(command):
            return Refused("stale_lease")
        del self.tasks[command.task]
        return Done()

    def on_nack(self, command: q.Nack) -> Result:
        if not self.is_held(command):
            return Refused("stale_lease")
        self.give_back(self.tasks[command.task])
        return Done()

    def on_extend(self, command: q.Extend) -> Result:
        if not self.is_held(command):
            return Refused("stale_lease")
        self.tasks[command.task].until = self.now() + command.visibility_ms
        return Done()

    # ANCHOR: is_held
    def is_held(self, held: q.Holding) -> bool:
        # ANCHOR: exercise-late-worker-is_held
        """An earlier holder of the task has a different token."""
        task = self.tasks.get(held.task)
        return task is not None and task.state == "processing" and task.token == held.token
        # ANCHOR_END: exercise-late-worker-is_held
    # ANCHOR_END: is_held

    def end_leases(self) -> None:
        now = self.now()
        for task in self.tasks.values():
            if task.state == "processing" and task.until <= now:
                self.give_back(task)

    # ANCHOR: give_back
    def give_back(self, task: Task) -> None:
        # ANCHOR: exercise-retry-give_back
        """After a failed attempt, retries the task after a backoff or makes it a dead
        letter."""
        if task.attempts == task.max_attempts:
            task.state = "failed"
            return
        task.state = "pending"
        task.until = self.now() + self.backoff_ms(task.attempts)
        # ANCHOR_END: exercise-retry-give_back
    # ANCHOR_END: give_back

    def backoff_ms(self, attempts: int) -> int:
        """Doubles with each attempt, to spare what is broken. Half of it is random, so that tasks
        which failed together don't come back together."""
        pause = min(self.config.backoff_ms << attempts - 1, self.config.max_backoff_ms)
        return self.random(pause // 2, pause)

    def on_list_dead(self, command: q.ListDead) -> Result:
        dead = [q.DeadLetter(id, task.queue, task.payload, task.attempts, task.max_attempts, task.enqueued_at)
                for id, task in self.tasks.items() if self.is_dead(command.queue, id) and id > command.after]
        return q.DeadLetters(dead[: command.max], more=len(dead) > command.max)

    def on_retry_dead(self, command: q.RetryDead) -> Result:
        if not self.is_dead(command.queue, command.task):
            return Refused("not_failed")
        task = self.tasks[command.task]
        task.state, task.attempts, task.until = "pending", 0, 0
        return Done()

    def on_drop_dead(self, command: q.DropDead) -> Result:
        if not self.is_dead(command.queue, command.task):
            return Refused("not_failed")
        del self.tasks[command.task]
        return Done()

    def is_dead(self, queue: str, id: int) -> bool:
        task = self.tasks.get(id)
        return task is not None and task.queue == queue and task.state == "failed"


if __name__ == "__main__":
    q.serve(Queue)
