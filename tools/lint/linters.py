"""The linters and type checkers for Python, TypeScript, JavaScript and shell.

Each takes any files, picks those it understands, and yields the tool's findings: an empty string if there are none.
"""

import json
import re
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from files import is_test, written_in

ROOT = Path(__file__).resolve().parents[2]
PYTHON_TOOLS = ROOT / ".lab/tests/bin"
BIOME = ROOT / "tools/lint/node_modules/.bin/biome"
TSC = ROOT / "node_modules/.bin/tsc"
# The environment in .lab that has the libraries of a directory.
LIBRARIES = {"engines": "engines", "recipes": "recipes", "recipes/obvious": "recipes", "tools/recipe": "recipes",
             "bench/recipes": "recipes", "tools/setup": "installer"}


def findings_of(*command: str | Path) -> str:
    try:
        done = subprocess.run(command, capture_output=True, text=True, check=False)
    except FileNotFoundError:
        return f"{command[0]} is missing; ./lab test lint installs it"
    if done.returncode == 0:
        return ""
    return done.stdout + done.stderr or f"{command[0]} exited with {done.returncode}"


def sources(paths: set[Path], *languages: str) -> list[Path]:
    return [path for path in written_in(paths, *languages) if not is_test(path)]


def shellcheck(paths: set[Path]) -> Iterator[str]:
    if chosen := written_in(paths, "shell"):
        yield findings_of("shellcheck", "-x", *chosen)


def ruff(paths: set[Path]) -> Iterator[str]:
    if chosen := written_in(paths, "python"):
        yield findings_of(PYTHON_TOOLS / "ruff", "check", "--config", ROOT / "ruff.toml", *chosen)


def biome(paths: set[Path]) -> Iterator[str]:
    if chosen := written_in(paths, "typescript", "javascript"):
        yield findings_of(BIOME, "lint", "--error-on-warnings", "--colors=off", *chosen)


def mypy(paths: set[Path]) -> Iterator[str]:
    """One run per directory, because module names repeat. Imported files may be exempt and untyped."""
    chosen = sources(paths, "python")
    for directory in sorted({path.parent for path in chosen}):
        group = [path for path in chosen if path.parent == directory]
        environment = LIBRARIES.get(str(directory))
        libraries = [f"--python-executable={ROOT}/.lab/{environment}/bin/python"] if environment else []
        yield findings_of(PYTHON_TOOLS / "mypy", "--config-file", ROOT / "mypy.ini", *libraries, *group)


def tsc(paths: set[Path]) -> Iterator[str]:
    """JavaScript is checked through its JSDoc types."""
    chosen = sources(paths, "typescript", "javascript")
    if not chosen:
        return
    files = [str(path.absolute()) for path in (*chosen, ROOT / "workloads/node_support.d.ts")]
    with tempfile.TemporaryDirectory() as directory:
        project = Path(directory) / "tsconfig.json"
        project.write_text(json.dumps({"extends": str(ROOT / "tsconfig.json"), "include": [], "files": files}))
        output = findings_of(TSC, "--pretty", "false", "-p", project)
    # tsc also reports on imported files, which may be exempt.
    for finding in re.split(r"\n(?=\S)", output):
        place = re.match(r"(.+?\.[cm]?[jt]s)\(\d+,\d+\): ", finding)
        if not place or Path(place[1]) in chosen:
            yield finding


CHECKS_OF_NEW_FILES = (ruff, biome, mypy, tsc)
