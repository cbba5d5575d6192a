"""Names an answer's mistakes in its language, as opposed to its algorithm. None of them decides a verdict.

web/editor/mistakes.ts does the same in the book's editor.
"""

import contextlib
import json
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import TextIO

import commands
import crashes
import shared_state
import sources
import waiting
from answers import Answer
from editors import DIAGNOSTICS, TEMPLATES
from interpreters import IGNORED_FIELDS
from stages import ROOT

TSC = ROOT / "node_modules" / ".bin" / "tsc"
TSC_TIMEOUT_S = 60
SHOWN_LINES = 5
SHOWN_FIELDS = 20


def warn_of_plain_node(answer: Answer, file: TextIO) -> None:
    """Prints a warning if the answer loads only with Sucrase."""
    error = answer.node_load_error
    if not error or not answer.can_load:
        return
    places = crashes.places(error, answer.folder)[:1] or [f"  {crashes.exception_in(error)}"]
    print("warning: the checks accept this code, but plain `node` will not run it.", *places,
          commands.filled(DIAGNOSTICS["plain_node_remedy"]), "", sep="\n", file=file, flush=True)


@contextlib.contextmanager
def recording_ignored_fields() -> Iterator[None]:
    with tempfile.NamedTemporaryFile() as file:
        os.environ[IGNORED_FIELDS] = file.name
        try:
            yield
        finally:
            del os.environ[IGNORED_FIELDS]


def type_errors(answer: Answer, files: list[Path]) -> list[str]:
    """Uses our options, whatever the answer's tsconfig.json says. A prebuilt package has no compiler, and a graded
    answer could make it quote any file."""
    if answer.exercise.language != "typescript" or not TSC.exists() or answer.sandbox:
        return []
    with tempfile.TemporaryDirectory() as project:
        shutil.copy(TEMPLATES / "node.d.ts.txt", Path(project, "node.d.ts"))
        config = {"extends": str(TEMPLATES / "tsconfig.json"), "include": [], "files": ["node.d.ts", *map(str, files)]}
        Path(project, "tsconfig.json").write_text(json.dumps(config))
        try:
            output = subprocess.run([TSC, "--pretty", "false", "-p", project], cwd=answer.folder, capture_output=True,
                                    text=True, errors="replace", timeout=TSC_TIMEOUT_S, check=False).stdout
        except subprocess.TimeoutExpired:
            return []
    errors = []
    for name, line, code, message in re.findall(r"(?m)^(\S.*?)\((\d+),\d+\): error TS(\d+): (.*(?:\n .*)*)", output):
        if int(code) in DIAGNOSTICS["plain_node_codes"] or re.search(DIAGNOSTICS["missing_annotation"], message):
            continue
        if Path(name).name not in answer.exercise.support:
            summary, *reasons = (part.strip()[:300] for part in message.split("\n"))
            errors.append("\n    ".join([f"{name}:{line}: {summary}", *reasons[-1:]]))  # the last is the most specific
    return errors


def listed(lines: list[str], answer: Answer) -> list[str]:
    return [f"  {commands.shown_answer(answer.folder)}/{line}" for line in lines[:SHOWN_LINES]]


def tell_shared_state(answer: Answer) -> None:
    """Follows the explanation of a failure, because such variables are often harmless."""
    if variables := shared_state.variables_of(answer):
        advice = shared_state.ADVICE_IF_RELOADED if answer.reloads else shared_state.ADVICE
        print("\nYour code has global or static variables:", *listed(variables, answer), commands.filled(advice),
              sep="\n")


def explain_failure(answer: Answer) -> None:
    """Prints what may explain a failure better than the failed test or run does."""
    files = [file for file in answer.files if file.name not in answer.exercise.support]
    rule = waiting.rule_for(answer.exercise)
    if waits := [f"{file.name}:{number}: {line[:100]}"
                 for file in files for number, line in rule.lines_in(sources.text_of(file))]:
        print("Your code seems to wait or schedule work outside the host:", *listed(waits, answer),
              commands.filled(rule.advice), "", sep="\n")
    if errors := type_errors(answer, files):
        count = "a mistake" if len(errors) == 1 else f"{len(errors)} mistakes"
        print(f"TypeScript found {count}:", *listed(errors, answer), "", sep="\n")
    recorded = os.environ.get(IGNORED_FIELDS)
    if recorded and (fields := sorted(set(sources.text_of(Path(recorded)).splitlines()))):
        print(commands.filled(f"{DIAGNOSTICS['ignored_fields']}: {', '.join(fields[:SHOWN_FIELDS])}."), end="\n\n")
