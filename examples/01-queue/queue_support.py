"""Connects a queue core to its host, the simulator or a broker, which sends one JSON line per event and reads one
line in return (src/reference/any-language.md). You do not need to change this file."""

import json
import os
import random
import shlex
import sys
from typing import Any

Json = dict[str, Any]  # IDs, times and other 64-bit integers are strings in it
MS = 1000  # times are in microseconds


class Core:
    def __init__(self, config: Json, seed: int) -> None:
        self.config = config
        self.random = random.Random(seed)
        self.incarnation = "0"  # counts the starts of the broker
        self.mono = 0  # the monotonic clock, which is meaningless after a restart
        self.wall = 0  # the wall clock, which may jump
        self._ready: dict[str, list[Json]] = {}

    def step(self, event: Json) -> None:
        """Handles one event. Its "type" determines its other fields:

        start      recovered: {log: [{records}], last_control: the seq of the last write}
        request    session, request, command
        persisted  seq: the writes up to this one are durable
        closed     session: its client has disconnected, and must get no more replies
        timeout
        """
        raise NotImplementedError

    def next_timeout(self) -> int | None:
        """When, by `mono`, the core needs a timeout event."""
        return None

    def queue_infos(self) -> list[Json]:
        """What the dashboard shows."""
        return []

    def reply(self, request: Json, result: Json) -> None:
        self._ready["replies"].append({"session": request["session"], "request": request["request"], "result": result})

    def write(self, seq: int, records: list[Json]) -> None:
        """Appends records to the log, atomically. `seq` is one more than that of the previous write.

        Each record has a "type", the ID of its "task", and exactly these fields, where `at` is str(self.wall):

        task_enqueued   at, queue, payload, delay_ms, max_attempts, hops (0)
        task_leased     at, lease, worker, attempt, visibility_ms
        lease_extended  at, visibility_ms
        task_returned   at, reason, delay_ms
        task_failed     at, reason
        task_completed  at
        task_retried
        task_dropped
        """
        write = {"lane": "control", "seq": str(seq), "kind": "log", "covers": "0"}
        self._ready["writes"].append({**write, "records": list(records)})

    def answer(self, line: Json) -> Json:
        """Maps one parsed input line to its answer, without any I/O."""
        self.mono, self.wall = int(line["now"]["mono"]), int(line["now"]["wall"])
        self._ready = {"replies": [], "writes": [], "loads": [], "messages": [], "pushes": [], "closes": []}
        if line["input"]["type"] == "start":
            self.incarnation = line["input"]["incarnation"]
        self.step(line["input"])
        answer: Json = {"ready": self._ready}
        if (timeout := self.next_timeout()) is not None:
            answer["next_timeout"] = str(timeout)
        if "show" in line:
            answer["queues"] = self.queue_infos()
        return answer


def serve(core_class: type[Core]) -> None:
    """Answers the host's lines on standard input. In a terminal, prints how to start a host instead."""
    if sys.stdin.isatty():
        command = shlex.quote(shlex.join(["python3", os.path.abspath(sys.argv[0])]))
        sys.exit(f"This core needs a host. To run it in a broker, with workers:\n  ./lab up queue --core {command}")
    answers, sys.stdout = sys.stdout, sys.stderr  # print() in a handler must not corrupt the protocol
    for text in sys.stdin.buffer:
        line = json.loads(text)
        if "config" in line:  # the first line, and the first after each crash
            core = core_class(line["config"], int(line["seed"]))
        answers.write(json.dumps(core.answer(line)) + "\n")
        answers.flush()
