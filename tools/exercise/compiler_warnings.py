"""Picks the warnings about a reader's own lines from the output of g++."""

import re
from pathlib import Path

import commands
import sources

SHOWN_WARNINGS = 5
HARMLESS = r"around '&&' within '\|\|'|\[-Wdangling-reference\]"  # g++ 13 and 14 report many valid references


def warnings_in(output: str, folder: Path, files: list[Path]) -> list[str]:
    """Each warning has its message and then its place. `files` are the reader's, in `folder`."""
    code = {f"{folder.name}/{file.relative_to(folder)}": sources.text_of(file).split("\n")
            for file in files if file.is_relative_to(folder)}
    place = rf"/({'|'.join(map(re.escape, code))}):(\d+):\d+: (?:warning: |note: in expansion of macro)"
    found: dict[tuple[str, int], str] = {}
    for warning in re.split(r"(?m)^(?=\S.*: warning: )", output)[1:]:
        message = warning.partition("\n")[0].partition(": warning: ")[2]
        if not (at := re.search(place, warning)) or re.search(HARMLESS, message):
            continue
        found.setdefault((at[1], int(at[2])), re.sub(r"^'.*' is deprecated: | \[-W\S+\]$", "", message))
    shown = [f"warning: {message[:300]}\n  at {commands.shown_answer(folder)}/{name.partition('/')[2]}:{number}: "
             + "".join(code[name][number - 1 : number]).strip()[:100] for (name, number), message in found.items()]
    omitted = len(shown) - SHOWN_WARNINGS
    return shown[:SHOWN_WARNINGS] + ([f"and {omitted} more"] if omitted > 0 else [])
