#!/usr/bin/env python3
# ANCHOR: all
"""A worker in Python: leases tasks from a queue, one at a time, processes them and acks."""

import argparse
import sys
import threading
import time

from client import NOT_A_BROKER, Broker, address, stop_event

WAIT_MS = 1000  # long-polling timeout; stopping an idle worker can take this long
IDLE_MS = 100  # the minimum time between requests that find no task


def is_thumbnail(payload) -> bool:
    return (isinstance(payload, dict) and isinstance(payload.get("photo"), str)
            and isinstance(payload.get("width"), int))


def work(payload, work_ms: int, lost: threading.Event):
    """Simulates work by waiting. Real work should also stop when the lease is lost."""
    if not is_thumbnail(payload):
        raise ValueError("the payload is not a thumbnail")
    if lost.wait(work_ms / 1000):
        raise RuntimeError("the lease could not be extended")


class Worker:
    def __init__(self, flags, stopping: threading.Event):
        self.flags = flags
        self.stopping = stopping
        self.broker = Broker(flags.server, flags.queue, stopping)

    def run(self) -> int:
        request = {"worker": self.flags.name, "visibility_ms": self.flags.visibility_ms}
        while not self.stopping.is_set():
            asked_at = time.monotonic()
            answered = self.broker.ask("/leases", {**request, "wait_ms": WAIT_MS})
            if answered is None:
                break
            status, answer = answered
            if status != 200 or "tasks" not in answer:
                print(f"no tasks: {answer.get('detail', NOT_A_BROKER)}", file=sys.stderr)
                return 1
            for task in answer["tasks"]:
                self.do(task)
            if not answer["tasks"]:  # a broker without long polling replies at once
                self.stopping.wait(asked_at + IDLE_MS / 1000 - time.monotonic())
        return 0

    def do(self, task: dict):
        begun = time.monotonic()
        ended, lost = threading.Event(), threading.Event()
        keeper = threading.Thread(target=self.keep, args=(task, ended, lost))
        keeper.start()
        try:
            work(task["payload"], self.flags.work_ms, lost)
            verb, words = "ack", "done in"
        except Exception as error:  # whatever the cause, another attempt may succeed
            verb, words = "nack", f"not done ({error}), nacked after"
        ended.set()
        keeper.join()
        answered = self.tell(task, verb)
        if answered is None:
            words = "no reply from the broker (it is redelivered if its lease expires) after"
        elif answered[0] != 204:  # 409: the lease expired, or an earlier ack already arrived
            words = "no longer this worker's after"
        print(f"task {task['id']}  {words} {1000 * (time.monotonic() - begun):.0f} ms", flush=True)

    def keep(self, task: dict, ended: threading.Event, lost: threading.Event):
        """While the work runs, extends the lease each time a third of it has passed."""
        while not lost.is_set() and not ended.wait(self.flags.visibility_ms / 3000):
            answered = self.tell(task, "extend", visibility_ms=self.flags.visibility_ms)
            if answered and answered[0] != 204:
                lost.set()  # another worker may hold the task, so stop working on it

    def tell(self, task: dict, verb: str, **more):
        return self.broker.ask(f"/tasks/{task['id']}/{verb}", {"lease": task["lease"], **more})


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--server", default="127.0.0.1:4100", type=address, metavar="HOST:PORT")
    parser.add_argument("--queue", default="demo", metavar="NAME")
    parser.add_argument("--name", default="worker-1", help="this worker's name")
    parser.add_argument("--work-ms", default=300, type=int, metavar="MS")
    parser.add_argument("--visibility-ms", default=10_000, type=int, metavar="MS")
    flags = parser.parse_args()
    if not 0 <= flags.work_ms < 10**9:
        parser.error("--work-ms must be between 0 and 999999999")
    return Worker(flags, stop_event()).run()


if __name__ == "__main__":
    sys.exit(main())
# ANCHOR_END: all
