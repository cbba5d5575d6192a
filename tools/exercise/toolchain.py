"""Says where this machine's interpreters and compiler differ from those in the book's editor."""

import functools
import os
import re
import shutil
import subprocess

import interpreters
from answers import BUILD
from stages import CPP, ROOT

PAGE_PYTHON = (3, 14)  # that of Pyodide in web/package.json
IN_PAGE = {CPP: "clang 22 with libc++", "python": f"Python {PAGE_PYTHON[0]}.{PAGE_PYTHON[1]}",
           "typescript": "the browser's JavaScript"}
OWN_PYTHON = ROOT / ".lab/page-python/bin/python3"
# The standard headers that libstdc++ 12 lacks, in the error of g++ or of clang.
MISSING_HEADER = r"fatal error: '?(format|print|mdspan|flat_map|flat_set|generator|stdfloat)(?:: No such|' file not)"


def output_of(*command: str, given: str = "") -> list[str]:
    return subprocess.run(command, input=given, capture_output=True, text=True, check=False).stdout.split()


def compiler_path() -> str:
    """Empty if the build has no compiler, as in a prebuilt package."""
    cache = BUILD / "CMakeCache.txt"
    path = re.search(r"(?m)^CMAKE_CXX_COMPILER:\w+=(.+)", cache.read_text(errors="replace") if cache.exists() else "")
    return (path and shutil.which(path[1])) or ""


def behind_wrapper(compiler: str) -> list[str]:
    """This compiler's path, and the path that g++ or clang reports as its own. They differ for a script or ccache."""
    if not compiler:
        return []
    banner = subprocess.run([compiler, "-v"], capture_output=True, text=True, check=False).stderr
    reported = re.findall(r"(?m)^COLLECT_GCC=(.+)", banner)
    reported += [f"{folder}/clang" for folder in re.findall(r"(?m)^InstalledDir: (.+)", banner)]
    return [compiler, *filter(None, map(shutil.which, reported))]


def compiler() -> str:
    probe = "#include <version>\n__clang_major__ __GNUC__ _GLIBCXX_RELEASE"
    words = output_of(path, "-E", "-P", "-x", "c++", "-", given=probe) if (path := compiler_path()) else []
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
    version = version_of(interpreters.python())
    return "Python {}.{}".format(*version) if version < PAGE_PYTHON else ""


def version_of(python: str) -> tuple[int, ...]:
    return tuple(map(int, output_of(python, "-c", "import sys; print(*sys.version_info[:2])")[-2:]))


def python_for_grading(may_install: bool) -> str:
    """The path of the first Python that is as new as the page's, or else of the usual one."""
    on_path = (shutil.which("python3", path=folder) for folder in os.get_exec_path())  # ./lab puts its own first
    usual = [interpreters.python(), *filter(None, on_path)]
    chosen = next((python for python in usual if version_of(python) >= PAGE_PYTHON), "")
    if not chosen and may_install:
        installing = subprocess.run([ROOT / "tools/setup/page-python", "{}.{}".format(*PAGE_PYTHON)], check=False)
        chosen = str(OWN_PYTHON) if installing.returncode == 0 else ""
    return path_of(chosen or usual[0], "-c", "import sys; print(sys.executable)")


def path_of(*command: str) -> str:
    """What an interpreter prints as its own path. The program on the PATH may be a script of a version manager."""
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout.removesuffix("\n")


def difference(language: str) -> str:
    """A clause with both versions. Empty if they do not differ."""
    here = on_machine(language)
    return here and f"the book's editor has {IN_PAGE[language]}, but this machine has {here}"


def missing_header_note(build_error: str) -> str:
    header = re.search(MISSING_HEADER, build_error)
    return f"note: {difference(CPP)}, which has no <{header[1]}>." if header else ""


def load_error_note() -> str:
    """For a Python answer that raised an exception while it was loading."""
    return (clause := difference("python")) and f"note: {clause}, so code that loads there may not load here."


def doubt(language: str, result: str, exception: str | None, may_have_passed: bool) -> str:
    """For a teacher: why a failure may be due only to a version. Empty if it cannot be. Node lacks some of a browser's
    newest methods."""
    if language == "python":
        is_doubtful = bool(exception)
    else:
        is_doubtful = may_have_passed and (result == "build-error" or "is not a function" in (exception or ""))
    if not is_doubtful or not difference(language):
        return ""
    remedy = "let grade install that Python" if language == "python" else "check the code in the book"
    return f"it may pass in the book: {difference(language)}. For a verdict, {remedy} (see src/teachers.md)"
