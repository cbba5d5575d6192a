"""Which files each part depends on, and the hash under which its result is remembered."""

import hashlib
import os
import subprocess
import sys
from collections.abc import Iterable
from fnmatch import fnmatchcase
from functools import cache, cached_property
from pathlib import Path

from build_graph import BuildGraph
from cache import hash_of
from parts import Part, UsageError, files_of_parts
from topics import Topic
from versions import versions_of

EVERYTHING = "*"
# These make a test do less, or test something else than this checkout.
VARIABLES_THAT_CHANGE_TESTS = ("GTEST_", "LAB_REWRITE", "LAB_PACKAGE", "LAB_TOPICS")


def git(*arguments: str) -> str:
    try:
        done = subprocess.run(["git", *arguments], capture_output=True, text=True, check=False)
    except FileNotFoundError:
        raise UsageError("this needs Git, which is not installed.") from None
    if done.returncode != 0:
        raise UsageError(f"git {arguments[0]} failed: {done.stderr.strip()}")
    return done.stdout


def listed_by_git(command: str, *arguments: str) -> set[str]:
    return set(git(command, "-z", *arguments).split("\0")) - {""}


def changed_since(revision: str) -> set[str]:
    """Including deleted, uncommitted and untracked files."""
    tracked = listed_by_git("diff", "--name-only", "--no-renames", "--end-of-options", revision, "--")
    return tracked | listed_by_git("ls-files", "--others", "--exclude-standard")


def digest_of(file: Path) -> str:
    return hashlib.sha256(file.read_bytes()).hexdigest() + ("x" if os.access(file, os.X_OK) else "")


def matches(path: str, patterns: list[str]) -> bool:
    def matches_one(pattern: str) -> bool:
        return fnmatchcase(path, pattern + "*" if pattern.endswith("/") else pattern)

    excluded = any(matches_one(pattern[1:]) for pattern in patterns if pattern.startswith("!"))
    return not excluded and any(map(matches_one, patterns))


class Inputs:
    """The parts' inputs in the checkout that is the working directory."""

    def __init__(self, parts: list[Part]) -> None:
        self._parts = {part.name: part for part in parts}
        self._definitions = {str(file) for file in files_of_parts(Path())}
        self._claims = cache(self._is_claimed)
        self._reads = cache(self._is_read)
        self.reread()

    def reread(self) -> None:
        files = map(Path, listed_by_git("ls-files", "--cached", "--others", "--exclude-standard"))
        self._digests = {str(file): digest_of(file) for file in sorted(files) if file.is_file()}
        self._versions: dict[str, list[str]] = {}

    @cached_property
    def _built_from(self) -> dict[str, set[str] | None]:
        """None stands for unknown: CMake fails, or lacks a library that a target needs."""
        parts = self._parts.values()
        built: dict[str, set[str] | None] = {part.name: None if part.targets else set() for part in parts}
        try:
            graph = BuildGraph()
        except (OSError, subprocess.CalledProcessError):
            print("CMake cannot configure the build, so any file may affect a part that compiles.", file=sys.stderr)
            return built
        for part in parts:
            try:
                built[part.name] = set(map(str, graph.files_of(part.targets))) if part.targets else set()
            except subprocess.CalledProcessError:
                continue
        return built

    def _is_claimed(self, name: str, path: str) -> bool:
        part = self._parts[name]
        lines = [line for line in part.inputs if EVERYTHING not in line]
        return any(matches(path, line) for line in lines) or path in (self._built_from[name] or ())

    def _is_read(self, name: str, path: str) -> bool:
        part = self._parts[name]
        if matches(path, part.ignores):
            return False
        if not (part.inputs or part.targets) or self._built_from[name] is None or self._claims(name, path):
            return True
        if any(matches(path, line) for line in (part.release, *part.inputs)):
            return True
        return not any(self._claims(other, path) for other in self._parts)

    def files_among(self, part: Part, paths: Iterable[str]) -> list[str]:
        """Those that `part` depends on. A file that one of its topics owns counts only for that topic."""
        prefixes = [prefix for topic in part.topics if topic.name not in part.chosen for prefix in topic.prefixes]
        others = Topic("others", tuple(prefixes))
        return [path for path in paths if not others.owns(path) and self._reads(part.name, path)]

    def is_affected(self, part: Part, changed: set[str]) -> bool:
        return bool(changed & self._definitions or self.files_among(part, changed))

    def fingerprint(self, part: Part, since: str) -> str:
        """Of parts.txt only the part's own commands count, so editing one part leaves the others' passes valid."""
        paths = self.files_among(part, self._digests)
        files = [(path, self._digests[path]) for path in paths if path not in self._definitions]
        variables = sorted(item for item in os.environ.items() if item[0].startswith(VARIABLES_THAT_CHANGE_TESTS))
        if part.name not in self._versions:
            self._versions[part.name] = versions_of(part.needs, part.programs)
        return hash_of(part.label, part.command_lines(since), files, variables, self._versions[part.name])
