"""The builds whose hashes must be equal: how each is made, and how its programs are run."""

from __future__ import annotations

import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class BuildFailed(Exception):
    """A build could not be configured or made; the text is the compiler's."""


@dataclass(frozen=True)
class Build:
    """A CMake preset. `needs` holds the programs that it takes from the PATH."""

    name: str
    shows: str
    needs: tuple[str, ...]
    suffix: str = ""


# The first is the one that the others are compared with. Each of them sees what no other does.
BUILDS = (
    Build("debug", "g++, assertions on", ("g++",)),
    Build("release", "g++, optimized", ("g++",)),
    Build("asan", "another memory layout, undefined behaviour stops", ("clang-22",)),
    Build("unsigned-char", "plain char is unsigned, as on ARM", ("g++",)),
    Build("wasm", "clang's order of arguments, 32-bit size_t and long, libc++", ("clang-22", "node"), ".wasm"),
)


def missing(build: Build) -> list[str]:
    """The tools that `build` needs and that are not here."""
    return [name for name in build.needs if not shutil.which(name)]


def folder(build: Build) -> Path:
    return ROOT / "build" / build.name


def make(build: Build, targets: list[str], jobs: int) -> None:
    """Configures the build where that has not been done, and makes only `targets`."""
    if not (folder(build) / "build.ninja").exists():
        run(["cmake", "--preset", build.name])
    # Whoever uses ./lab meanwhile builds in build/release, too.
    alone = [str(ROOT / "tools/setup/alone")] if build.name == "release" else []
    run([*alone, "cmake", "--build", str(folder(build)), "-j", str(jobs), "--target", *targets])


def run(command: list[str]) -> None:
    done = subprocess.run(command, cwd=ROOT, text=True, check=False,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode != 0:
        raise BuildFailed(f"$ {' '.join(command)}\n{done.stdout[-4000:]}")


def command(build: Build, program: Path) -> list[str]:
    """How to run `program`, given by its path below the build folder without a suffix. Paths are
    relative to the root, so that the command can be printed and typed."""
    file = str((folder(build) / program).relative_to(ROOT)) + build.suffix
    if build.name == "wasm":
        return ["node", "tools/wasm/run.mjs", file]
    return [file]
