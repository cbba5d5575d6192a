"""Where `grade` checks an answer, and the commands that confine the answer and its compiler to that place."""

import json
import os
import shutil
import subprocess
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

from exercises import Exercise
from stages import CPP, ROOT, Broken

LAUNCHER = "tools/confine/confine"  # below the build
VARIABLE = "LAB_SANDBOX"  # passes a sandbox from `grade` to its checks
SYSTEM = [Path("/"), Path("/usr"), Path("/usr/local")]
SYSTEM_FILES = ["/etc/ld.so.cache", "/dev/urandom"]
FOR_SANITIZERS = [f"/proc/self/{name}" for name in ("maps", "environ", "cmdline")]
HEADERS = ["lib/**/*.hpp", "exercises/harness/**/*.hpp", "examples/*/*.hpp", "examples/*/core/**/*.hpp",
           "examples/*/proof/*.hpp", "examples/*/programs/*.hpp"]
PROBE = 'for path; do if true <"$path"; then echo "$path"; fi; done'


@dataclass(frozen=True)
class Sandbox:
    """Everything that an answer reads is in `folder` or is installed, because Landlock's rules do not work on the
    files that Docker Desktop shares with a container."""

    folder: Path
    launcher: str  # empty for --unconfined
    python: str
    node: str
    compilers: Sequence[str]  # the build's compiler, which may be a wrapper, and the program that it runs

    @staticmethod
    def inherited() -> Sandbox | None:
        """None unless `grade` started this check."""
        folder, *programs = json.loads(os.environ.get(VARIABLE, "[null]"))
        return Sandbox(Path(folder), *programs) if folder else None

    @property
    def environment(self) -> dict[str, str]:
        return {VARIABLE: json.dumps([str(self.folder), self.launcher, self.python, self.node, self.compilers])}

    @property
    def answers(self) -> Path:
        """Has the copy that the checker and the compiler read, which the answer cannot change."""
        return self.folder / "answer"

    @property
    def course(self) -> Path:
        """Has copies of the course's files that the answer needs, under their usual paths."""
        return self.folder / "course"

    @property
    def scratch(self) -> Path:
        """The answer's home and working directory. Only confined programs may start here or read from here."""
        return self.folder / "scratch"

    def running_copy(self, exercise: Exercise) -> Path:
        """The copy that runs. Its path from the working directory is the same as in a student's own check."""
        return self.scratch / "my" / exercise.name

    @property
    def package_file(self) -> Path:
        """Ends Node's search for a package.json, which would otherwise reach the course's unreadable one."""
        return self.folder / "package.json"

    def copy_of(self, file: Path) -> Path:
        return self.course / file.relative_to(ROOT)

    def clear(self) -> None:
        """An answer may leave folders without permissions, or too deep for shutil.rmtree."""
        if entries := list(self.folder.iterdir()):
            subprocess.run(["chmod", "-R", "u+rwx", *entries], check=False)
            subprocess.run(["rm", "-rf", *entries], check=False)

    def fill(self, exercise: Exercise) -> None:
        """Prepares it for the next answer. A header that is named like the answer's could be a solution."""
        self.clear()
        self.package_file.write_text('{"type": "module"}')
        files = list(ROOT.glob("tools/exercise/preload/*.*"))
        if exercise.language == CPP:
            files = [*(file for pattern in HEADERS for file in ROOT.glob(pattern)), *exercise.folder.glob("*.hpp"),
                     exercise.binding, ROOT / "exercises/harness/compile-answer"]
        for file in files:
            if file.name not in exercise.files:
                self.copy_of(file).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(file, self.copy_of(file))

    def confining(self, reads: Iterable[Path | str], writes: Iterable[Path | str], variables: Iterable[str],
                  directory: Path | None = None, may_spawn: bool = False) -> list[str]:
        """The words before a command. A variable is NAME=VALUE, or the NAME of one to inherit."""
        variables = [f"HOME={self.scratch}", f"TMPDIR={self.scratch}", "OPENSSL_CONF=/dev/null", "LAB_GRADED=1",
                     *variables]
        if not self.launcher:
            return ["env", *(["-C", str(directory)] if directory else []), *(one for one in variables if "=" in one)]
        values: dict[str, Iterable[Path | str]] = {
            "--read": [self.answers, self.course, self.package_file, *SYSTEM_FILES, *reads],
            "--write": [self.scratch, "/dev/null", *writes],
            "--env": variables,
            "--directory": [directory] if directory else [],
        }
        return [self.launcher, *(["--spawn"] if may_spawn else []),
                *(word for option in values for value in values[option] for word in (option, str(value))), "--"]

    def for_answer(self, program: str, variables: Sequence[str]) -> list[str]:
        """The words before an interpreter or a compiled answer."""
        reads = installation_of([program] if program in (self.python, self.node) else self.compilers, "share/zoneinfo")
        reads += [ROOT / "node_modules"] if program == self.node else []
        return self.confining([program, *FOR_SANITIZERS, *reads], [], variables, self.scratch)

    def for_compiler(self, reads: Iterable[Path] = (), writes: Iterable[Path] = ()) -> list[str]:
        """The words before the compiler, or before any other tool that reads what it wrote."""
        installed = installation_of(self.compilers, "bin", "include", "libexec", "*-linux-gnu")
        variables = ["PATH", "CCACHE_DISABLE=1", f"LAB_ROOT={ROOT}", f"LAB_COPIES={self.course}"]
        return self.confining([*installed, *reads], writes, variables, may_spawn=True)

    def prove(self, private: Sequence[Path]) -> None:
        """Raises Broken unless a program runs, and can read its own file but no marker and no `private` path.
        That program is the shell, so that one language's broken interpreter does not stop the other languages."""
        own, marker = self.answers / "own", self.folder / "marker"
        self.answers.mkdir()
        own.touch()
        marker.touch()
        words = self.for_compiler(installation_of([self.python, self.node]))
        done = subprocess.run([*words, "/bin/sh", "-c", PROBE, "probe", own, marker, *private],
                              capture_output=True, text=True, errors="replace", check=False)
        readable = done.stdout.splitlines()
        if done.returncode or readable[:1] != [str(own)]:
            raise cannot_confine(done.stderr.strip() or "a confined program cannot read its own files")
        if readable[1:]:
            raise cannot_confine(f"a confined program could read {readable[1]}")


def cannot_confine(why: str) -> Broken:
    return Broken(f"nothing was graded, because answers cannot be confined here: {why}\n"
                  "     Use Linux 5.13 or newer with Landlock, and keep the course and the answers outside /usr.\n"
                  "     On a disposable machine that holds nothing else, you can add --unconfined.")


def installation_of(programs: Sequence[str], *more: str) -> list[Path]:
    """Their libraries and the system's, and `more` beside them. A virtual environment's Python is a link to another."""
    prefixes = [*SYSTEM, *(path.parents[1] for one in programs if one for path in (Path(one), Path(one).resolve()))]
    patterns = ["lib", "lib64", "pyvenv.cfg", *more]
    return sorted({path for prefix in prefixes for pattern in patterns for path in prefix.glob(pattern)})
