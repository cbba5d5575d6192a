"""Picks the warnings about a reader's own lines from the output of g++."""

import re
from pathlib import Path

import commands
import sources

SHOWN_WARNINGS = 5
SCALARS = r"bool|char|short|int|long|unsigned|float|double|size_t|u?int\d+_t|Index|Number|Role"
POINTER = r"\n(?!\s*return\b)[\w:<>, \t]+\*"  # a line that begins with a type, and not an expression with *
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
        if message.endswith("[-Weffc++]"):
            found |= uninitialized_members(message, code)
        else:
            found.setdefault((at[1], int(at[2])), re.sub(r"^'.*' is deprecated: | \[-W\S+\]$", "", message))
    shown = [f"warning: {message[:300]}\n  at {commands.shown_answer(folder)}/{name.partition('/')[2]}:{number}: "
             + "".join(code[name][number - 1 : number]).strip()[:100] for (name, number), message in found.items()]
    omitted = len(shown) - SHOWN_WARNINGS
    return shown[:SHOWN_WARNINGS] + ([f"and {omitted} more"] if omitted > 0 else [])


def uninitialized_members(message: str, code: dict[str, list[str]]) -> dict[tuple[str, int], str]:
    """-Weffc++ names every member that a constructor omits, but only a number, enum or pointer then holds garbage."""
    member = re.match(r"'.*?(\w+)::(\w+)' should be initialized", message)
    if not member:
        return {}
    owner, name = member.groups()
    texts = {file: "\n".join(lines) for file, lines in code.items()}
    has_integer_terms = any("raft_support.hpp" in text for text in texts.values())  # elsewhere, Term is a class
    scalar = rf"(?:\b(?:{SCALARS}{'|Term' if has_integer_terms else ''})\s|{POINTER})"
    declared = rf"(?s)\b(?:class|struct) {owner}\b[^;]*\{{(?:(?!\n\}};).)*?{scalar}\s*(?:\w+, *)*{name}(?:, *\w+)*;"
    assigned = rf"\b{owner}\([^;]*\{{[^}}]*\b{name} *=[^=]"  # in the body of a constructor
    if any(re.search(assigned, text) for text in texts.values()):
        return {}
    return {(file, text.count("\n", 0, match.end()) + 1): f"'{name}' has no initial value, so it starts with garbage"
            for file, text in texts.items() if (match := re.search(declared, text))}
