"""The files that a CMake target is built from. Nothing has to be compiled to find them.

Paths are relative to the working directory, which must be the root.
"""

import os
import re
import shlex
import subprocess
from collections.abc import Iterable
from pathlib import Path

BUILD = Path("build/graph")  # configured like build/release, which another command may be building
INCLUDE = re.compile(r'^\s*#\s*include (?:"(.+?)"|([A-Z_]+))', re.MULTILINE)


def relative(path: str | Path) -> Path:
    return Path(os.path.relpath(path))


def output_of(*command: str | Path) -> str:
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


class BuildGraph:
    def __init__(self) -> None:
        output_of("cmake", "--preset", "release", "-B", BUILD)
        self._includes: dict[Path, list[tuple[str, str]]] = {}
        self._read_by: dict[str, set[Path]] = {}
        query = output_of("ninja", "-C", BUILD, "-t", "query", "build.ninja")
        # The CMake files, and the pages and API descriptions that CMake embeds in programs.
        names = re.findall(r"^ +\| (.+)", query, re.MULTILINE)
        # Only the first configuration runs try_compile() and lists its sources, which would change the hashes.
        self._configuration = {relative(BUILD / name) for name in names if not name.endswith(".cpp")}

    def files_of(self, targets: Iterable[str]) -> set[Path]:
        files = set(self._configuration)
        for command in output_of("ninja", "-C", BUILD, "-t", "commands", *targets).splitlines():
            if " -c " in command:
                files |= self.read_by(command)
        return files

    def read_by(self, command: str) -> set[Path]:
        """The file that a compiler's command compiles, and every header of ours that it can reach under any #if."""
        if command not in self._read_by:
            self._read_by[command] = self._follow_includes(shlex.split(command))
        return self._read_by[command]

    def _follow_includes(self, words: list[str]) -> set[Path]:
        directories = [relative(word[2:]) for word in words if word.startswith("-I")]
        macros = dict(word[2:].partition("=")[::2] for word in words if word.startswith("-D"))
        pending = [relative(BUILD / words[words.index("-c") + 1])]
        reached = set(pending)
        while pending:
            file = pending.pop()
            if file not in self._includes:
                self._includes[file] = INCLUDE.findall(file.read_text(errors="replace")) if file.is_file() else []
            for quoted, macro in self._includes[file]:
                name = quoted or macros.get(macro, "").strip('"')
                candidates = (directory / name for directory in (file.parent, *directories))
                found = next(filter(Path.is_file, candidates), None)
                if found and (header := relative(found)) not in reached:
                    reached.add(header)
                    pending.append(header)
        return reached
