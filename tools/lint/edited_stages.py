"""Lints the exercises' solutions that are stored as edits, and so are in no source file."""

import json
import shlex
import subprocess
import tomllib
from collections.abc import Iterator
from pathlib import Path

import clang_tidy
import linters

FOLDER = Path("build/edited-stages")


def write_solutions() -> Iterator[tuple[Path, Path]]:
    """Writes each beside its support files. Yields the file, and its exercise's folder."""
    exercises = {one["name"]: one for one in json.loads(subprocess.check_output(["tools/exercise/exercise", "export"]))}
    for description in sorted(Path("exercises").glob("*/exercise.toml")):
        stages = tomllib.loads(description.read_text()).get("stage", [])
        for stage in (stage for stage in stages if "edits" in stage):
            folder = FOLDER / stage["name"]
            folder.mkdir(parents=True, exist_ok=True)
            for version in exercises[description.parent.name]["languages"].values():
                solution = version["steps"][stage["step"] - 1]["solution"]
                for name, text in {"package.json": '{"type": "module"}', **version["support"], **solution}.items():
                    (folder / name).write_text(text)
                yield from ((folder / name, description.parent) for name in solution)


def check(with_cpp: bool) -> Iterator[str]:
    solutions = dict(write_solutions())
    for linter in linters.CHECKS_OF_NEW_FILES:
        yield from linter(set(solutions))
    for file, exercise in solutions.items():
        if with_cpp and file.suffix == ".cpp":
            unit = next(unit for unit in clang_tidy.read_units() if exercise / file.name in unit.sources)
            flags = [word for word in shlex.split(unit.command)[1:] if word != str(unit.main)]
            yield linters.findings_of(clang_tidy.PROGRAM, "--quiet", file, "--", *flags)
