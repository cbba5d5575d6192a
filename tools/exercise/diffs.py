"""Applies and generates changes to a set of files, given as texts by name."""

import difflib
import re
from collections.abc import Iterable, Sequence


def apply(diff: str, files: dict[str, str]) -> dict[str, str]:
    """Applies a unified diff, ignoring the directories in its paths. A hunk may have moved, but its context must
    match exactly. This does not call `patch`, which a prebuilt package cannot count on. Raises ValueError."""
    _, *parts = re.split(r"(?m)^--- .*\n\+\+\+ (?:\S*/)?(\S+).*\n", diff)
    if not parts:
        raise ValueError("it is not a unified diff")
    files = dict(files)
    for name, hunks in zip(parts[::2], parts[1::2], strict=True):
        if name not in files:
            raise ValueError(f"there is no file {name}")
        files[name] = "\n".join(apply_hunks(hunks, files[name].split("\n"), name))
    return files


def apply_hunks(hunks: str, lines: list[str], name: str) -> list[str]:
    _, *parts = re.split(r"(?m)^@@ -(\d+)(?:,(\d+))? \+\d+(?:,(\d+))? @@.*\n", hunks)
    shift = 0
    for at in range(0, len(parts), 4):
        start, old_count, new_count = (int(number or 1) for number in parts[at : at + 3])
        body = re.findall(r"(?m)^(?!diff |index )(.?)(.*)\n", parts[at + 3])
        old = [text for mark, text in body if mark != "+"]
        new = [text for mark, text in body if mark != "-"]
        if (len(old), len(new)) != (old_count, new_count):
            raise ValueError(f"the hunk at line {start} of {name} has the wrong number of lines")
        places = [place for place in range(len(lines)) if lines[place : place + len(old)] == old]
        if not places:
            raise ValueError(f"the hunk at line {start} of {name} matches nowhere")
        declared = start - 1 if old else start
        _, place = min((abs(place - declared - shift), place) for place in places)
        lines[place : place + len(old)] = new
        shift = place - declared + len(new) - len(old)
    return lines


def edit(edits: Iterable[Sequence[str]], files: dict[str, str]) -> dict[str, str]:
    """Replaces each old text, which must occur exactly once, with its new one. Raises ValueError."""
    for old, new in edits:
        if (count := sum(text.count(old) for text in files.values())) != 1:
            raise ValueError(f"{old!r} occurs {count} times")
        files = {name: text.replace(old, new) for name, text in files.items()}
    return files


def between(before: dict[str, str], after: dict[str, str], folder: str) -> str:
    """The unified diff, as Git would write it."""
    lines: list[str] = []
    for name, text in before.items():
        lines += difflib.unified_diff(text.splitlines(keepends=True), after[name].splitlines(keepends=True),
                                      f"a/{folder}/{name}", f"b/{folder}/{name}")
    return "".join(lines)
