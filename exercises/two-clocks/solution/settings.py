"""The club's settings. Each node applies the same entries in the same order. Times are minutes since midnight."""

from dataclasses import dataclass
from typing import Literal


@dataclass
class Request:
    kind: Literal["photo_mb", "close_uploads", "open_uploads"]
    number: int  # megabytes, or for how many minutes to close uploads


@dataclass
class Entry:
    """What the leader appends to the log."""

    request: Request
    # ANCHOR: exercise-two-clocks-Entry
    closed_until: int
    # ANCHOR_END: exercise-two-clocks-Entry


@dataclass
class Settings:
    photo_mb: int = 10
    closed_until: int = 0


# ANCHOR: to_entry
def to_entry(request: Request, now: int) -> Entry:
    """Runs once, on the leader."""
    # ANCHOR: exercise-two-clocks-to_entry
    return Entry(request, now + request.number)
    # ANCHOR_END: exercise-two-clocks-to_entry
# ANCHOR_END: to_entry


# ANCHOR: apply
def apply(entry: Entry, now: int, settings: Settings) -> None:
    """Runs on every node. `now` is that node's clock."""
    match entry.request.kind:
        case "photo_mb":
            settings.photo_mb = entry.request.number
        case "close_uploads":
            # ANCHOR: exercise-two-clocks-apply
            settings.closed_until = entry.closed_until
            # ANCHOR_END: exercise-two-clocks-apply
        case "open_uploads":
            settings.closed_until = 0
# ANCHOR_END: apply
