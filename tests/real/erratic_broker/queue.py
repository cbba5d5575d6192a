"""A correct broker that only enqueues. The environment variable BASE chooses its base class.

At random, it rejects requests, and defers, reorders, splits and combines writes.
"""

import os

import queue_support as q


class Schedule:
    """Decides when the records are written. A reply waits until its own records are durable."""

    def __init__(self, write, random, last_write, stored_ids):
        self.write, self.random = write, random
        self.last_write = self.durable = last_write
        self.last_task = max(stored_ids, default=0)
        self.unwritten = []  # each task's ID and record
        self.written = {}  # by task: the number of its write
        self.replies = []  # the IDs that each waits for, and the function that sends it

    def accept(self, tasks, record_of):
        """Returns the IDs, which are none after a rejection."""
        ids = [] if self.random(0, 3) == 0 else [self.last_task + 1 + index for index in range(len(tasks))]
        self.last_task += len(ids)
        self.unwritten += [(id, record_of(id, task)) for id, task in zip(ids, tasks, strict=False)]
        self.advance()
        return ids

    def advance(self):
        while self.unwritten and (self.durable == self.last_write or self.random(0, 3) == 0):
            count = self.random(1, len(self.unwritten))
            chosen = dict(self.unwritten.pop(self.random(0, len(self.unwritten) - 1)) for _ in range(count))
            self.last_write += 1
            self.written |= dict.fromkeys(chosen, self.last_write)
            self.write(self.last_write, list(chosen.values()))
        for ids, send in list(self.replies):
            is_durable = all(self.written.get(id, self.durable + 1) <= self.durable for id in ids)
            if is_durable and (self.durable == self.last_write or self.random(0, 1) == 0):
                self.replies.remove((ids, send))
                send()


class OnBroker(q.Broker):
    def on_start(self, saved):
        self.schedule = Schedule(self.write, self.random, saved.last_write, [one.task for one in saved.records])

    def on_enqueue(self, command):
        ids = self.schedule.accept(
            command.tasks, lambda id, task: q.TaskEnqueued(id, 0, command.queue, task.payload, task.delay_ms, 5))
        return q.Enqueued(ids) if ids else q.Refused("queue_full")

    def on_request(self, caller, command):
        result = self.answer_to(command)
        self.schedule.replies.append((getattr(result, "tasks", []), lambda: self.reply(caller, result)))
        self.schedule.advance()

    def on_persisted(self, number):
        self.schedule.durable = number
        self.schedule.advance()


class OnCore(q.Core):
    def step(self, event):
        if event["type"] == "start":
            ids = [int(one["task"]) for write in event["recovered"]["log"] for one in write["records"]]
            self.schedule = Schedule(self.write, self.random.randint, int(event["recovered"]["last_control"]), ids)
            self.gone = set()
        elif event["type"] == "request":
            self.enqueue(event, event["command"])
        elif event["type"] == "persisted":
            self.schedule.durable = int(event["seq"])
        elif event["type"] == "closed":
            self.gone.add(event["session"])
        self.schedule.advance()

    def enqueue(self, request, command):
        fixed = {"type": "task_enqueued", "at": "0", "queue": command["queue"], "max_attempts": 5, "hops": 0}
        ids = self.schedule.accept(command["tasks"], lambda id, task: fixed | {
            "task": str(id), "payload": task["payload"], "delay_ms": task["delay_ms"]})
        refused = {"type": "refused", "reason": "queue_full"}
        result = {"type": "enqueued", "tasks": list(map(str, ids))} if ids else refused
        self.schedule.replies.append((ids, lambda: request["session"] in self.gone or self.reply(request, result)))


q.serve(OnBroker if os.environ["BASE"] == "Broker" else OnCore)
