"""Finds the compiler and the interpreters for `grade`, and says where they differ from those in the book's editor."""

import re
import shutil
import subprocess

from answers import BUILD
from stages import CPP

CLANG_IN_PAGE = 22  # that of @yowasp/clang in web/package.json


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


def path_of(*command: str) -> str:
    """What an interpreter prints as its own path. The program on the PATH may be a script of a version manager."""
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout.removesuffix("\n")


def doubt(language: str, result: str, exception: str | None) -> str:
    """For a teacher: why an answer that fails here may pass in the book's editor. Empty if it cannot."""
    if language == CPP and result == "build-error":
        in_page, here = f"clang {CLANG_IN_PAGE} with libc++", compiler()
    elif language == "typescript" and (result == "build-error" or "is not a function" in (exception or "")):
        # Node lacks some of a browser's newest methods.
        in_page, here = "the browser's JavaScript", f"Node {''.join(output_of('node', '-p', 'process.versions.node'))}"
    else:
        return ""
    return (f"it may pass in the book: the book's editor has {in_page}, but grade used {here}. "
            "For a verdict, check the code in the book (see src/teachers.md)")
