"""Picks the first error from the output of a build, with the reader's lines that led to it."""

import re
from collections.abc import Sequence
from itertools import takewhile
from pathlib import Path

from editors import DIAGNOSTICS
from sources import text_of
from stages import ROOT

ERROR = r"\b(fatal )?error: |undefined reference"
LINKER_FAILED = r"error: (ld returned|linker command failed)"
# g++ 16 prints a note as a bullet, with its place on the next line.
NESTED_NOTE = re.compile(r"^ +[•*] (.*)\n +(\S.*:\d+:\d+):$", re.MULTILINE)
SHOWN_NOTES = 3
NO_LINE = ("The error is in code that follows or uses yours. Look for a missing } or ; at the end of your file, and\n"
           "for a class or function of the starter that was renamed or removed.")


def first_error(output: str, files: Sequence[Path] = ()) -> str:
    """`files` are the reader's. The error comes first, unless a line of theirs instantiated its template."""
    lines = NESTED_NOTE.sub(r"\2: note: \1", output).splitlines()
    at = next((at for at, line in enumerate(lines) if re.search(ERROR, line)), None)
    if at is None:
        return "\n".join(lines[-10:])
    if at and re.search(LINKER_FAILED, lines[at]):
        at -= 1  # the linker's own message lacks the word "error"

    def is_own(index: int) -> bool:
        return any(re.search(rf"{re.escape(f'{file.parent.name}/{file.name}')}:\d", lines[index]) for file in files)

    def with_source(index: int) -> list[str]:
        return [lines[index], *takewhile(re.compile(r"\s+(\d+ )?\|").match, lines[index + 1 : index + 4])]

    def is_detail(index: int) -> bool:
        return not re.search(": (warning|error): ", lines[index])

    shown, advice = with_source(at), []
    if files and not is_own(at):
        before = list(takewhile(is_detail, reversed(range(at))))
        callers = [lines[index] for index in before if is_own(index) and "required from" in lines[index]][-1:]
        later = [index for index in range(at + 1, len(lines)) if is_own(index) and len(with_source(index)) > 1]
        notes = [index for index in takewhile(is_detail, range(at + 1, len(lines)))
                 if index in later and " note: " in lines[index]][:SHOWN_NOTES]
        shown = [*callers, lines[at], *rejected_type([lines[index] for index in before])]
        shown += [line for index in (notes if notes or callers else later[:1]) for line in with_source(index)]
        advice = [] if notes or callers else [NO_LINE]
    if means_either_queue("\n".join(shown), files):
        advice = [DIAGNOSTICS["plain_queue_remedy"]]
    return "\n".join(shown + advice).replace(f"{ROOT}/", "").replace("../../", "")


def means_either_queue(error: str, files: Sequence[Path]) -> bool:
    """For an ambiguous `queue`, g++ often says only that a template argument is invalid."""
    return bool(re.search(DIAGNOSTICS["plain_queue"], error)
                and any(re.search(DIAGNOSTICS["uses_std_queue"], text_of(file)) for file in files))


def rejected_type(context: list[str]) -> list[str]:
    """A static_assert of lib/node/fields.hpp cannot name the type that it rejects."""
    found = re.search(r"In instantiation of '\S+ lab::(?:to_json|read)\(.*\[with T = ([^;\n]*)\]", "\n".join(context))
    return [f"  The type is {found[1][:200]}."] if found else []
