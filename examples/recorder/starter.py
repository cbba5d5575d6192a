#!/usr/bin/env python3
"""A complete test to copy. Replace the bodies of read and write with requests to your service."""

# ANCHOR: script
import time
from pathlib import Path

from recorder import Recorder
from workload import clients, wait_for

stored: dict[str, str] = {}  # stands in for your service


def read(client: int, key: str) -> str | None:
    return stored.get(key)


def write(client: int, key: str, value: str) -> None:
    loaded = read(client, key) or ""
    time.sleep(0.01)
    stored[key] = loaded + value


history = Path("history.jsonl").resolve()
with history.open("w") as file:
    recorder = Recorder(file)
    with clients(recorder, read, write, "append"):
        wait_for(recorder, 200)
print(f"{recorder.summary()}\n{history}")
# ANCHOR_END: script
