#!/usr/bin/env python3
# ANCHOR: all
"""A producer in Python: enqueues tasks one at a time."""

import argparse
import secrets
import sys

from client import NOT_A_BROKER, Broker, address, stop_event


def read_flags():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--server", default="127.0.0.1:4100", type=address, metavar="HOST:PORT")
    parser.add_argument("--queue", default="demo", metavar="NAME")
    parser.add_argument("--count", default=10, type=int, metavar="N", help="tasks, at least 1")
    parser.add_argument("--rate", default=1000, type=int, metavar="N", help="most tasks per second")
    flags = parser.parse_args()
    if flags.count < 1:
        parser.error("--count must be 1 or more")
    if flags.rate < 1:
        parser.error("--rate must be 1 or more")
    return flags


def main() -> int:
    flags = read_flags()
    stopping = stop_event()
    broker = Broker(flags.server, flags.queue, stopping)
    # Unique per run. If a new run reused the keys, the broker would drop its tasks as duplicates.
    run = secrets.token_hex(8)
    for number in range(1, flags.count + 1):
        if stopping.is_set():
            break
        # Every retry carries the same key, so the broker stores the task only once.
        task = {"payload": {"photo": f"photo-{number}.jpg", "width": 320},
                "idempotency_key": f"{run}-{number}"}
        answered = broker.ask("/tasks", task)
        if answered is None:
            print(f"job {number}  stopped without a reply: it may or may not be stored")
            break
        status, answer = answered
        if status != 201 or not answer.get("ids"):
            print(f"job {number}  not stored: {answer.get('detail', NOT_A_BROKER)}", file=sys.stderr)
            return 1
        print(f"task {answer['ids'][0]}  stored", flush=True)
        stopping.wait(1 / flags.rate)
    return 0


if __name__ == "__main__":
    sys.exit(main())
# ANCHOR_END: all
