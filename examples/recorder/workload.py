# ANCHOR: all
"""Concurrent clients that read and write a few keys at random."""

import itertools
import random
import threading
import time
import uuid
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial

from recorder import Recorder

CLIENTS = 4
OPERATIONS_PER_KEY = 40

Read = Callable[[int, str], "str | None"]  # client, key; None if the key doesn't exist
Write = Callable[[int, str, str], None]  # client, key, value


@contextmanager
def clients(recorder: Recorder, read: Read, write: Write, f: str) -> Iterator[None]:
    """They run until the block ends. `f` says what `write` does: "put" or "append"."""
    run = uuid.uuid4().hex[:6]  # so that every key starts empty
    numbers, keys, stop = itertools.count(), set[str](), threading.Event()

    def work(client: int) -> None:
        while not stop.wait(random.uniform(0, 0.02)):
            number = next(numbers)
            key, value = f"{run}-{number // OPERATIONS_PER_KEY}", f"{number};"
            keys.add(key)
            if random.random() < 0.5:
                recorder.call(client, "get", key, None, partial(read, client, key))
            else:
                recorder.call(client, f, key, value, partial(write, client, key, value))

    def supervise(client: int) -> None:
        try:
            work(client)
        except Exception as error:  # such as a result in bytes, which JSON cannot hold
            recorder.report(client, error)
            recorder.crash = error

    with ThreadPoolExecutor(CLIENTS) as pool:
        for client in range(CLIENTS):
            pool.submit(supervise, client)
        try:
            yield
        finally:
            stop.set()
    if recorder.crash:
        raise recorder.crash
    for key in sorted(keys):
        recorder.call(0, "get", key, None, partial(read, 0, key))


def wait_for(recorder: Recorder, successes: int, timeout_s: float = 120) -> None:
    """Returns once that many more operations have succeeded."""
    goal, deadline = recorder.counts["ok"] + successes, time.monotonic() + timeout_s
    while recorder.counts["ok"] < goal:
        if recorder.crash:
            raise recorder.crash
        if time.monotonic() > deadline:
            raise TimeoutError(f"{recorder.summary()}: see the errors in the history")
        time.sleep(0.05)
# ANCHOR_END: all
