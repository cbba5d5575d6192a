"""`./lab exercise project`: writes the reader's answer and a small host as a project that needs no checkout.

The rest of the project is in the exercise's folder: project/common, and project/LANGUAGE. In the latter, files.txt
lists what to add from the repository, as a glob and a destination folder on each line.
"""

import os
import shlex
import sys
from pathlib import Path

import commands
import markers
import stages
from answers import Answer
from exercises import Exercise
from stages import CPP, ROOT, Broken

Files = dict[Path, bytes]  # by path in the project
LIST = Path("files.txt")


def without_markers(file: Path) -> bytes:
    return markers.for_reader(file.read_text("utf-8")).encode()


def course_files(templates: Path, language: str) -> Files:
    files = {Path("LICENSE"): (ROOT / "LICENSE").read_bytes()}
    for folder in (templates / "common", templates / ("cpp" if language == CPP else language)):
        found = [file for file in folder.rglob("*") if file.is_file() and "__pycache__" not in file.parts]
        files |= {file.relative_to(folder): without_markers(file) for file in found}
    for line in files.pop(LIST).decode().splitlines():
        if line.strip() and not line.startswith("#"):
            pattern, destination = line.split()
            if not (found := sorted(ROOT.glob(pattern))):
                raise Broken(f"the project needs {pattern}, which this checkout lacks. Nothing was written.")
            files |= {Path(destination, file.name): without_markers(file) for file in found}
    return files


def answer_files(exercise: Exercise, place: Path) -> Files:
    """The reader's files and those that they import, byte for byte."""
    files = {Path(name): text.encode() for name, text in exercise.support.items()}
    for file in Answer(exercise, place).files:
        path, content = file.relative_to(place), file.read_bytes()
        if ".." in path.parts:
            raise Broken(f"your answer includes {path}. Move that file into {commands.shown(place)}, and try again.")
        if b"small_host" in files.get(path, b"") and b"small_host" not in content:
            print(f"note: {commands.shown(file)} cannot start the small host, so the project gets the current "
                  "version. If you changed that file, repeat your changes in the project.", file=sys.stderr)
        else:
            files[path] = content
    return files


def write(exercise: Exercise, place: Path, target: Path) -> int:
    """`place` has the answer. `target` must be new or empty, apart from a .git folder. Raises Broken."""
    templates = stages.folder_of(exercise.name) / "project"
    if not templates.is_dir():
        raise Broken(f"{exercise.name} has no project. Only Raft has one: ./lab exercise project raft FOLDER")
    if not (place / exercise.files[0]).is_file():
        raise Broken(f"there is no answer in {commands.shown(place)} yet. Run: ./lab exercise start {exercise.name}")
    if target.exists() and (not target.is_dir() or any(path.name != ".git" for path in target.iterdir())):
        raise Broken(f"{target} already exists and is not an empty folder. Nothing was written; name a new folder.")
    ours, theirs = course_files(templates, exercise.language), answer_files(exercise, place)
    if clashes := ours.keys() & theirs.keys():
        raise Broken(f"the project has its own {min(clashes)}. Nothing was written; rename your file.")
    for path, content in (ours | theirs).items():
        (target / path).parent.mkdir(parents=True, exist_ok=True)
        with (target / path).open("xb") as file:
            file.write(content)

    shown = os.environ.get("LAB_HOST_PROJECT", str(target))  # ./lab copies the project out of its container
    print(f"Wrote a project with a copy of {commands.shown(place / exercise.files[0])}. "
          f"Its README.md says how to run and test it:\n  cd {shlex.quote(shown)}")
    if not (place / commands.SOLVED).exists():
        print(f"note: your answer has not passed every step of ./lab exercise check {exercise.name}, "
              "so the project's test may fail.", file=sys.stderr)
    return 0
