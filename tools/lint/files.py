"""Which files to check, according to Git. Paths are relative to the working directory."""

import re
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path

from older_files import older_files

# The part `lint` runs clang-tidy on what has changed since this commit, and the part `tidy` on everything.
RELEASE = "472160cf"

LANGUAGES = {
    ".py": "python",
    ".sh": "shell",
    ".cpp": "c++",
    ".hpp": "c++",
    ".ts": "typescript",
    ".mts": "typescript",
    ".js": "javascript",
    ".mjs": "javascript",
    ".cjs": "javascript",
}
INTERPRETERS = {b"python3": "python", b"bash": "shell", b"sh": "shell"}


def git(*arguments: str) -> str:
    done = subprocess.run(["git", *arguments], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"{done.stderr}lint needs Git to list the files. In a copy without it, run: git init")
    return done.stdout


def listed(command: str, *arguments: str) -> set[Path]:
    return {path for path in map(Path, git(command, "-z", *arguments).split("\0")) if path.is_file()}


def present() -> set[Path]:
    return listed("ls-files", "--cached", "--others", "--exclude-standard")


def new() -> set[Path]:
    return present() - set(map(Path, older_files()))


def changed_since(commit: str) -> set[Path]:
    """In a copy whose history lacks that commit, all new files."""
    if subprocess.run(["git", "cat-file", "-e", commit], capture_output=True, check=False).returncode != 0:
        return new()
    return listed("diff", "--name-only", commit) | listed("ls-files", "--others", "--exclude-standard")


def language(path: Path) -> str | None:
    if path.suffix:
        return LANGUAGES.get(path.suffix)
    with path.open("rb") as file:
        shebang = re.match(rb"#!\S*/(?:env )?(\w+)", file.readline(100))
    return INTERPRETERS.get(shebang[1]) if shebang else None


def written_in(paths: Iterable[Path], *languages: str) -> list[Path]:
    return sorted(path for path in paths if language(path) in languages)


def is_test(path: Path) -> bool:
    return "tests" in path.parts or bool(re.search(r"^test_|[._]test\.", path.name))
