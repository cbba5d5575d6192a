"""The files that tell a reader's own editor how an answer is compiled."""

import contextlib
import json
import os
import shutil
import subprocess
from pathlib import Path

from exercises import Exercise
from stages import CPP, ROOT

TEMPLATES = Path(__file__).parent / "editor"
DIAGNOSTICS = json.loads((TEMPLATES / "diagnostics.json").read_text())
SYSTEM_FOLDERS = ("core", "core/machines/kv", "proof", ".", "programs")


def add_files(exercise: Exercise, place: Path) -> None:
    """Keeps a configuration that is already there."""
    with contextlib.suppress(OSError):  # a read-only folder can still be checked
        if exercise.language == "typescript" and not (place / "tsconfig.json").exists():
            (place / "tsconfig.json").write_text((TEMPLATES / "tsconfig.json").read_text())
            (place / ".node.d.ts").write_text((TEMPLATES / "node.d.ts.txt").read_text())
        if exercise.language == CPP and not (place / ".clangd").exists():
            flags = json.dumps(compiler_flags(exercise, place))
            (place / ".clangd").write_text((TEMPLATES / "clangd.txt").read_text().format(flags=flags))


def compiler_flags(exercise: Exercise, place: Path) -> list[str]:
    """CMake may not have run yet. The paths are relative, so they also work outside the course's container."""
    harness = ROOT / "exercises/harness"
    folders = [place, ROOT / "lib"]
    if exercise.is_workload:
        folders.append(ROOT / "lib/node")
    else:
        folders += [exercise.folder, harness, harness / exercise.harness]
        folders += [system / name for system in ROOT.glob(f"examples/*-{exercise.system}") for name in SYSTEM_FOLDERS]
    includes = [f"-I{os.path.relpath(one.resolve(), place.resolve())}" for one in folders if one.is_dir()]
    return ["-std=c++23", *includes, *library_flags()]


def library_flags() -> list[str]:
    """By itself, clangd would take the library of the GCC in /usr, which may be older than the course's."""
    compiler = shutil.which(os.environ.get("CXX", "g++"))
    if not compiler or "LAB_HOST_ROOT" in os.environ:  # an editor outside the container cannot see this compiler
        return []
    libgcc = subprocess.run([compiler, "-print-libgcc-file-name"], capture_output=True, text=True, check=False).stdout
    return [f"--gcc-install-dir={Path(libgcc.strip()).parent}"]
