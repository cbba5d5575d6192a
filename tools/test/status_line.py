"""Shows how far a running part is, from the counts that its commands write to its log."""

import re
import shutil
import sys
import time
from pathlib import Path

SECONDS_BETWEEN_LINES = 20  # without a terminal
LOG_COLUMNS = 120  # a command may name every chapter
COUNTS = {
    r"\[(\d+)/(\d+)\] (?:Building|Linking|Generating) ": r"compiling, \1 of \2",  # Ninja
    r" *(\d+)/(\d+) Test +#": r"testing, \1 of \2",  # ctest
    r"([a-z]+) (\d+) of (?!1:)(\d+): ": r"\1 \2 of \3",  # our own tools
    r" *✔ (.+) \([\d.]+ms\)": r"passed: \1",  # Node, which does not know how many tests there are
}


def duration(seconds: float) -> str:
    minutes, rest = divmod(int(seconds), 60)
    return f"{minutes} min {rest:02} s" if minutes else f"{rest} s"


def printable(line: str) -> str:
    return re.sub(r"[\x00-\x08\x0a-\x1f\x7f]", "?", line)


def last_lines(log: Path, size: int = 2**20) -> list[str]:
    """Those in the last `size` bytes."""
    with log.open("rb") as file:
        file.seek(max(0, log.stat().st_size - size))
        return file.read().decode(errors="replace").splitlines()


def say(text: str, end: str = "\n") -> None:
    """Replaces a terminal's progress line. One write keeps the lines of different threads apart."""
    print(("\r\033[K" if sys.stdout.isatty() else "") + text + end, end="", flush=True)


def count_in(log: Path) -> str:
    """The latest of the running command, or an empty string."""
    for line in reversed(last_lines(log, 2**14)):
        if line.startswith("$ "):
            break
        for pattern, template in COUNTS.items():
            if found := re.match(pattern, line):
                return found.expand(template)
    return ""


class Progress:
    def __init__(self, name: str, log: Path) -> None:
        self._name = name
        self._log = log
        self._started = self._shown = time.monotonic()
        self._has_counted = False

    def show(self, command: str) -> None:
        now, count = time.monotonic(), count_in(self._log)
        line = printable(f"  {self._name:<14} running  {duration(now - self._started):>12}  {count or command}")
        if sys.stdout.isatty():
            say(line[: shutil.get_terminal_size().columns - 1], end="")
        elif now - self._shown >= SECONDS_BETWEEN_LINES or (count and not self._has_counted):
            say(line[:LOG_COLUMNS])
            self._shown = now
            self._has_counted |= bool(count)
