"""Picks the warnings about a reader's own lines from the output of g++."""

import re
from itertools import pairwise
from pathlib import Path

import commands
import sources

SHOWN_WARNINGS = 5
HARMLESS = r"around '&&' within '\|\|'"
REWORDINGS = {
    r"^.*First = (.*); Second = (.*)\]' is deprecated: these two types": r"\1 and \2",
    r"^'virtual (.*)' was hidden": r"this function overrides nothing, so the host never calls it. It must match: \1",
    r"^ignoring return value .* 'nodiscard': '(.*)'": r"the result is ignored: \1",
    r"^'.*' is deprecated: | \[-W\S+\]$": "",
}


def warnings_in(output: str, folder: Path, files: list[Path]) -> list[str]:
    """Each warning has its message and then its place. `files` are the reader's, in `folder`."""
    code = {f"{folder.name}/{file.relative_to(folder)}": sources.text_of(file).split("\n")
            for file in files if file.is_relative_to(folder)}
    place = rf"/({'|'.join(map(re.escape, code))}):(\d+):\d+: +"
    found: dict[tuple[str, int], str] = {}
    for before, warning in pairwise(re.split(r"(?m)^(?=\S.*: warning: )", output)):
        message = warning.partition("\n")[0].partition(": warning: ")[2]
        places = re.findall(rf"{place}(?:warning: |note: in expansion of macro|note: +by ')", warning)
        if "have_one_name" in message:  # this warning is inside a template of lib/node/fields.hpp
            places = re.findall(f"{place}required from", before)[-1:]
        if not places or re.search(HARMLESS, message):
            continue
        for pattern, replacement in REWORDINGS.items():
            message = re.sub(pattern, replacement, message)
        found.setdefault((places[0][0], int(places[0][1])), message)
    shown = [f"warning: {message[:300]}\n  at {commands.shown_answer(folder)}/{name.partition('/')[2]}:{number}: "
             + "".join(code[name][number - 1 : number]).strip()[:100] for (name, number), message in found.items()]
    omitted = len(shown) - SHOWN_WARNINGS
    return shown[:SHOWN_WARNINGS] + ([f"and {omitted} more"] if omitted > 0 else [])
