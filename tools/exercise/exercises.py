"""Exercises: what each asks, where it begins, and how it is told right from wrong."""

import tomllib
from dataclasses import dataclass
from pathlib import Path

import stages
import steps

ROOT = stages.ROOT
LEVELS = ("easy", "moderate", "hard")


@dataclass(frozen=True)
class Wrong:
    """A plausible answer that is wrong: a difference from the solution."""

    name: str
    about: str
    breaks: str  # the promise
    passes_unit_tests: bool
    seed: int | None = None  # that the book names for it


@dataclass(frozen=True)
class Exercise:
    name: str
    system: stages.System
    folder: Path
    title: str
    start: stages.Stage
    solution: stages.Stage
    where: str  # file and function
    lines: int  # about so many are to be written
    minutes: int
    level: str
    breaks: str  # the promise that the starter breaks
    page: str  # of the book, which tells the task
    done: str  # told to whoever has solved it: what was built, and what comes
    hints: tuple[str, ...]
    wrong: tuple[Wrong, ...]  # in C++ alone
    languages: tuple[str, ...]  # in which it can be done
    step: int = 0  # which of its steps this is, from 1; 0 if it has none
    last_step: int = 0

    def at_step(self, step: int) -> "Exercise":
        """Raises Broken if there is no such step."""
        if not 1 <= step <= self.last_step:
            has = f"steps 1 to {self.last_step}" if self.last_step else "no steps; leave out --step"
            raise stages.Broken(f"{self.name} has {has}.")
        return read_exercise(self.system, self.folder / "exercise.toml", step) or self

    @property
    def test_flags(self) -> list[str]:
        """Select the tests of this step and of all earlier ones."""
        suites = ":".join(f"Step{step}.*" for step in range(1, self.step + 1))
        return [f"--gtest_filter={suites}"] if suites else []

    def starter(self) -> dict[str, str]:
        """The stage; or the solution without what is to be written, where that is less than lies
        between the two."""
        own = self.own_starter
        return self._with_test(stages.patched(self.solution, own) if own.exists() else self.start.files)

    @property
    def own_starter(self) -> Path:
        return stages.starter_diff(self.folder, self.system.language)

    def solved(self) -> dict[str, str]:
        return self._with_test(self.solution.files)

    def answered_wrong(self, wrong: Wrong) -> dict[str, str]:
        return self._with_test(stages.patched(self.solution, self.folder / f"{wrong.name}.diff"))

    @property
    def title_of_page(self) -> str:
        return (stages.ROOT / "src" / self.page).read_text().split("\n", 1)[0].removeprefix("# ")

    @property
    def test(self) -> Path:
        """Its unit tests, in C++ for a core in any language."""
        return self.folder / self.system.test

    def _with_test(self, files: dict[str, str]) -> dict[str, str]:
        """Only what is compiled has them beside it, unless it has steps."""
        return files if self.system.run or self.step else {**files, self.test.name: self.test.read_text()}


def read_exercises(language: str = stages.CPP, folder: Path = stages.SYSTEMS) -> dict[str, Exercise]:
    """All of exercises/ that can be done in this language, by name, in the order in which they are
    to be done. Raises Broken."""
    found = []
    for place in sorted(folder.iterdir()):
        if not (place / "stages.toml").exists():
            continue
        system = stages.read_system(place.name, language, folder)
        found += [read_exercise(system, file) for file in sorted(place.glob("*/exercise.toml"))]
    found = [exercise for exercise in found if exercise is not None]
    book = (stages.ROOT / "src" / "SUMMARY.md").read_text()
    found.sort(key=lambda one: (book.find(one.page), one.system.name != one.system.simulator,
                                one.system.stages.index(one.start)))
    return {exercise.name: exercise for exercise in found}


def read_exercise(system: stages.System, file: Path, step: int = 1) -> Exercise | None:
    """None when it cannot be done in the system's language."""
    try:
        told = tomllib.loads(file.read_text())
        languages = (stages.CPP, *told.get("in", {}))
        if system.language not in languages:
            return None
        last_step = len(told.get("step", []))
        if last_step:
            told |= {"wrong": [], "breaks": ""} | told["step"][step - 1]
            if system.language == "typescript":
                told["hints"] = [steps.camel_case(hint) for hint in told["hints"]]
        wrong = told["wrong"] if system.language == stages.CPP else []
        told |= told.get("in", {}).get(system.language, {})
        exercise = Exercise(
            name=file.parent.name, system=system, folder=file.parent, title=told["title"],
            start=system.stage(told["from"]), solution=system.stage(told["to"]),
            where=told["where"], lines=told["lines"], minutes=told["minutes"],
            level=told["level"], breaks=told["breaks"], page=told["page"], done=told["done"].strip(),
            hints=tuple(hint.strip() for hint in told["hints"]),
            wrong=tuple(Wrong(one["name"], one["about"], one["breaks"], one["passes_unit_tests"],
                              one.get("seed"))
                        for one in wrong),
            languages=languages, step=step if last_step else 0, last_step=last_step,
        )
    except (OSError, tomllib.TOMLDecodeError, KeyError) as error:
        raise stages.Broken(f"{file}: {error!r}") from error
    for problem in problems_of(exercise):
        raise stages.Broken(f"{file}: {problem}")
    return exercise


def problems_of(exercise: Exercise) -> list[str]:
    """What the frame of the book asks of every exercise."""
    problems = []
    if exercise.level not in LEVELS:
        problems.append(f"level is one of {', '.join(LEVELS)}")
    if len(exercise.hints) != 3:
        problems.append("there are three hints, each telling more")
    if any(language not in stages.LANGUAGES for language in exercise.languages):
        problems.append(f"a language is one of {', '.join(stages.LANGUAGES)}")
    if exercise.step:  # its scripted tests tell one step from the next, not a promise
        return problems
    if exercise.system.language == stages.CPP:
        problems += problems_of_wrong(exercise.wrong)
    is_kept = exercise.breaks in exercise.start.keeps and not exercise.own_starter.exists()
    if is_kept or exercise.breaks not in exercise.solution.keeps:
        problems.append("the starter breaks a promise that the solution keeps")
    return problems


def problems_of_wrong(wrong: tuple[Wrong, ...]) -> list[str]:
    problems = []
    if len(wrong) < 2:
        problems.append("there are two wrong answers")
    if not any(one.passes_unit_tests for one in wrong):
        problems.append("one of the wrong answers passes the unit tests")
    return problems
