"""Stages: how a system's core grows. Each is a folder with whole files; what is made of them, such as a
wrong answer, is kept as a difference."""

import difflib
import subprocess
import tempfile
import tomllib
from dataclasses import dataclass, replace
from pathlib import Path

import steps

ROOT = Path(__file__).resolve().parents[2]
SYSTEMS = ROOT / "exercises"
CPP = "c++"
LANGUAGES = (CPP, "python", "typescript")


class Broken(Exception):
    """Something in exercises/ or in a stage is not as it should be."""


@dataclass(frozen=True)
class Stage:
    name: str
    title: str
    keeps: tuple[str, ...]  # the promises that hold
    breaks: str  # the first that does not; empty for the last stage
    seed: int  # breaks it
    folder: str  # where it is in the repository
    files: dict[str, str]  # by name
    settings: tuple[str, ...] = ()  # of the simulator, the same in every run: "nodes=1"


@dataclass(frozen=True)
class System:
    name: str
    simulator: str  # the system whose simulator judges it
    test: str  # the name of an exercise's unit tests
    stages: tuple[Stage, ...]  # the first one first
    any_core: dict[str, str]  # the programs that take a process for their core, below a build folder
    language: str = CPP
    run: str = ""  # the command that is a core, with {folder} in it; empty: it is compiled
    process_seeds: int | None = None  # how many seeds check a process, where the default is too slow

    @property
    def files(self) -> tuple[str, ...]:
        """Of which each stage consists."""
        return tuple(self.stages[0].files) if self.stages else ()

    def stage(self, name: str) -> Stage:
        for stage in self.stages:
            if stage.name == name:
                return stage
        raise Broken(f"{self.name} has no stage {name} in {self.language}")


def read_system(name: str, language: str = CPP, folder: Path = SYSTEMS) -> System:
    """Reads exercises/NAME/stages.toml and the stages that there are in this language, maybe none.
    Raises Broken."""
    file = folder / name / "stages.toml"
    try:
        told = tomllib.loads(file.read_text())
        own = told if language == CPP else told.get("in", {}).get(language, {"files": []})
        stages = []
        for one in told["stage"]:
            stage = read_stage(one, own.get("folder", told["folder"]), own["files"], folder.parent)
            if "begins" in one and stage.files:
                begins = starter_diff(folder / name / one["begins"], language)
                stage = replace(stage, files=patched(stage, begins))
            stages.append(stage)
        return System(name, told["system"], told["test"], tuple(stage for stage in stages if stage.files),
                      told.get("any-core", {}), language, own.get("run", ""), told.get("process-seeds"))
    except OSError as error:
        raise Broken(str(error)) from error
    except (tomllib.TOMLDecodeError, KeyError) as error:
        raise Broken(f"{file}: {error!r}") from error


def starter_diff(exercise: Path, language: str) -> Path:
    """Where an exercise in this folder begins, if not with a whole stage."""
    return exercise / ("starter.diff" if language == CPP else f"starter.{language}.diff")


def read_stage(told: dict, home: str, names: list[str], root: Path) -> Stage:
    """In its own folder below `home`, unless it says where else. Without files when it has none of
    these names."""
    folder = told.get("folder", home if "step" in told else f"{home}/{told['name']}")
    there = any((root / folder / name).exists() for name in names)
    files = {name: (root / folder / name).read_text() for name in names} if there else {}
    if "step" in told:
        files = {name: steps.up_to(told["step"], text) for name, text in files.items()}
    return Stage(told["name"], told["title"], tuple(told["keeps"]), told.get("breaks", ""),
                 told.get("seed", -1), folder, files, tuple(told.get("set", [])))


def patched(stage: Stage, diff: Path) -> dict[str, str]:
    """The files of the stage with a difference applied, which names them as the repository does.
    Raises Broken."""
    with tempfile.TemporaryDirectory() as place:
        home = Path(place) / stage.folder
        home.mkdir(parents=True)
        for name, text in stage.files.items():
            (home / name).write_text(text)
        done = subprocess.run(
            ["patch", "-p1", "-f", "-s", "-N", "-F0", "-i", diff.resolve()],
            cwd=place, capture_output=True, text=True, check=False,
        )
        if done.returncode != 0:
            raise Broken(f"{diff} does not apply:\n{done.stdout}{done.stderr}")
        return {name: (home / name).read_text() for name in stage.files}


def difference(before: dict[str, str], after: dict[str, str], folder: str) -> str:
    """As `git diff` would write it."""
    parts = []
    for name, text in before.items():
        path = f"{folder}/{name}"
        lines = difflib.unified_diff(
            text.splitlines(keepends=True), after[name].splitlines(keepends=True),
            f"a/{path}", f"b/{path}",
        )
        parts.append("".join(lines))
    return "".join(parts)
