"""A directory with an answer to an exercise, and the commands that run it."""

import shlex
from dataclasses import dataclass
from pathlib import Path

from exercises import Exercise
from stages import CPP, ROOT

BUILD = ROOT / "build" / "release"
# A simulated crash starts a new interpreter, which takes half as long with a cache.
NODE_ENVIRONMENT = ["/usr/bin/env", f"NODE_COMPILE_CACHE={ROOT / '.lab' / 'node-cache'}"]
INTERPRETERS = {"python": "python3", "typescript": "node"}


@dataclass(frozen=True)
class Answer:
    exercise: Exercise
    folder: Path

    @property
    def is_compiled(self) -> bool:
        return self.exercise.language == CPP

    @property
    def program(self) -> str:
        """Checks it. Relative to BUILD, where it is also a Ninja target."""
        name = f"mine_{self.folder.name}" if self.is_compiled else f"exercise_{self.exercise.harness}"
        return f"exercises/{name}"

    @property
    def own_tests(self) -> list[Path]:
        return sorted(self.folder.glob("[!.]*_test.cpp")) if self.is_compiled else []

    @property
    def own_test_programs(self) -> list[str]:
        return [f"{self.program}_own"] if self.own_tests else []

    @property
    def core(self) -> str:
        """The shell command that runs it as a process."""
        if self.is_compiled:
            return shlex.join(["exec", str(BUILD / self.program), "core"])
        return shlex.join([INTERPRETERS[self.exercise.language], str(self.folder / self.exercise.main)])

    def command(self) -> list[str]:
        core = [] if self.is_compiled else ["--core", self.core]
        environment = NODE_ENVIRONMENT if self.exercise.language == "typescript" else []
        return [*environment, str(BUILD / self.program), *core, "--mine", self.folder.name]

    def tests(self) -> list[str]:
        return [*self.command(), "test", f"--gtest_filter={self.exercise.test_filter}"]

    def simulator(self) -> list[str]:
        return self.command() + [word for setting in self.exercise.solution.settings for word in ("--set", setting)]

    def cmake(self) -> str:
        """Declares a C++ answer's targets. See lab_answer in exercises/CMakeLists.txt."""
        exercise = self.exercise
        sources = [self.folder / name for name in (*exercise.files, *exercise.support) if name.endswith(".cpp")]
        words = [self.folder.name, exercise.harness, self.folder, "SOURCES", *sources, exercise.binding,
                 "OWN_TESTS", *self.own_tests, "LINKS", *exercise.links]
        return f"lab_answer({' '.join(f'[==[{word}]==]' for word in words)})\n"
