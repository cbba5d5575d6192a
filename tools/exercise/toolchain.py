"""Says where this machine's interpreters and compiler differ from those in the book's editor."""

import functools
import re
import shutil
import subprocess
from collections.abc import Iterable

import interpreters
from answers import BUILD
from stages import CPP

PAGE_PYTHON = (3, 14)  # that of Pyodide in web/package.json
IN_PAGE = {CPP: "clang 22 with libc++", "python": f"Python {PAGE_PYTHON[0]}.{PAGE_PYTHON[1]}",
           "typescript": "the browser's JavaScript"}
NEWER_HERE = {CPP: "with a newer g++", "python": f"in an active environment with {IN_PAGE['python']}"}
# The standard headers that libstdc++ 12 lacks, in the error of g++ or of clang.
MISSING_HEADER = r"fatal error: '?(format|print|mdspan|flat_map|flat_set|generator|stdfloat)(?:: No such|' file not)"


def output_of(*command: str, given: str = "") -> list[str]:
    return subprocess.run(command, input=given, capture_output=True, text=True, check=False).stdout.split()


def compiler() -> str:
    """Empty if the build has no compiler, as in a prebuilt package."""
    cache = BUILD / "CMakeCache.txt"
    path = re.search(r"(?m)^CMAKE_CXX_COMPILER:\w+=(.+)", cache.read_text(errors="replace") if cache.exists() else "")
    probe = "#include <version>\n__clang_major__ __GNUC__ _GLIBCXX_RELEASE"
    words = output_of(path[1], "-E", "-P", "-x", "c++", "-", given=probe) if path and shutil.which(path[1]) else []
    if not words:
        return ""
    clang, gcc, library = words[-3:]
    if not clang.isdigit():
        return f"g++ {gcc}"
    return f"clang {clang} with {f'libstdc++ {library}' if library.isdigit() else 'libc++'}"


@functools.cache
def on_machine(language: str) -> str:
    """Empty if this machine's version accepts whatever the editor's does."""
    if language == CPP:
        return compiler()
    if language == "typescript":
        return f"Node {''.join(output_of('node', '-p', 'process.versions.node'))}"
    major, minor = map(int, output_of(interpreters.python(), "-c", "import sys; print(*sys.version_info[:2])")[-2:])
    return f"Python {major}.{minor}" if (major, minor) < PAGE_PYTHON else ""


def difference(languages: Iterable[str]) -> str:
    """A clause with both sets of versions. Empty if none of these languages differs."""
    differing = list(filter(on_machine, languages))
    page, here = " and ".join(IN_PAGE[one] for one in differing), " and ".join(map(on_machine, differing))
    return f"the book's editor has {page}, but this machine has {here}" if differing else ""


def missing_header_note(build_error: str) -> str:
    header = re.search(MISSING_HEADER, build_error)
    return f"note: {difference([CPP])}, which has no <{header[1]}>." if header else ""


def load_error_note() -> str:
    """For a Python answer that raised an exception while it was loading."""
    return (clause := difference(["python"])) and f"note: {clause}, so code that loads there may not load here."


def may_explain(language: str, result: str, exception: str | None) -> bool:
    """Whether a check can have failed only because of a version. Node lacks some of a browser's newest methods."""
    if language == CPP:
        return result == "build-error"
    return bool(exception and on_machine(language) and (language == "python" or "is not a function" in exception))


def advice(language: str) -> str:
    """For a teacher whose student once passed in the book."""
    again = f"grade again {NEWER_HERE[language]}, or " if language in NEWER_HERE else ""
    return (f"this step passed in the book, though the code may have changed since; {difference([language])}. "
            f"For a verdict, {again}import the export into the book and check it there (see src/teachers.md)")
