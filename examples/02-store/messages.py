"""Versions, entries and disk positions for node.py. core/messages.hpp describes them in full."""

import json
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

Json = dict[str, Any]


@dataclass(frozen=True, order=True)
class Version:
    """Which of two values is newer: by the leader's epoch, then by the leader's count of writes."""

    epoch: int = 0
    number: int = 0


NEVER = Version()  # of a key that nobody has written
Entry = Json  # one write: key, version and value, in base64. Without a value the key was deleted
UNSEEN = {"incarnation": "0", "run": "0", "recovered": "0", "acknowledged": "0"}  # the position of a disk
BANNED = {**UNSEEN, "incarnation": str(2**64 - 1)}  # of a rolled-back disk: no position can follow it


def can_follow(later: Json, earlier: Json) -> bool:
    """Whether a disk can get from one position to the other without losing anything."""
    if int(later["incarnation"]) > int(earlier["incarnation"]):
        return int(later["recovered"]) >= int(earlier["acknowledged"])
    is_same_run = (later["incarnation"], later["run"]) == (earlier["incarnation"], earlier["run"])
    return is_same_run and int(later["acknowledged"]) >= int(earlier["acknowledged"])


def size_of(entry: Entry) -> int:
    return 64 + len(entry.get("key", "")) + len(entry.get("value", "")) * 3 // 4  # about, in bytes


def fingerprint_of(entry: Entry) -> int:
    """Of its key and version."""
    key, version = entry["key"].encode(), entry["version"]
    words = [int.from_bytes(key[at : at + 8], "big") for at in range(0, len(key), 8)]
    fingerprint = 0
    for word in (len(key), *words, version.epoch, version.number):
        fingerprint = mix(fingerprint ^ word)
    return fingerprint


def mix(number: int) -> int:
    """Scrambles 64 bits (the finalizer of SplitMix64)."""
    most = 2**64 - 1
    number = number + 0x9E3779B97F4A7C15 & most
    number = (number ^ number >> 30) * 0xBF58476D1CE4E5B9 & most
    number = (number ^ number >> 27) * 0x94D049BB133111EB & most
    return number ^ number >> 31


def from_line(told: Json) -> Any:
    is_version = told.keys() == {"epoch", "number"}
    return Version(int(told["epoch"]), int(told["number"])) if is_version else told


def to_line(version: Version) -> Json:
    return {"epoch": str(version.epoch), "number": str(version.number)}


def with_plain_json(answer: Callable[[Json], Json]) -> Callable[[Json], Json]:
    """Wraps a node for the small host, which passes plain JSON and knows nothing of the class Version."""
    def step(line: Json) -> Any:
        result = answer(json.loads(json.dumps(line), object_hook=from_line))
        return json.loads(json.dumps(result, default=to_line))

    return step
