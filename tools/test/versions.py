"""The versions of the tools on this machine. Those from PyPI and npm are pinned in tracked files instead."""

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path

PACKAGES = Path(__file__).resolve().parents[1] / "setup/packages.txt"


def versions_of(sets: Iterable[str], programs: Iterable[str] = ()) -> list[str]:
    """Lines that change when one of these programs, or a package in these sets of packages.txt, is replaced."""
    wanted = set(sets)
    rows = [row for row in map(str.split, PACKAGES.read_text().splitlines()) if row and row[0] in wanted]
    found = [sys.version, *sorted(file.name for file in Path(".lab/conda/toolchain/conda-meta").glob("*.json"))]
    if rows and shutil.which("dpkg-query"):
        packages = sorted({name.partition(">=")[0] for row in rows for name in row[1].split("|")})
        query = ["dpkg-query", "--show", "--showformat=${db:Status-Abbrev}${Package} ${Version}\n", *packages]
        listed = subprocess.run(query, capture_output=True, text=True, check=False).stdout
        found += [line for line in listed.splitlines() if line.startswith("ii")]
    probes = {row[2] for row in rows if row[2] != "version" and re.fullmatch(r"\w[\w+-]*", row[2])}
    probes |= {row[1].partition(">=")[0] for row in rows if row[2] == "version"}
    for name in sorted({os.environ.get("CXX", "g++"), "cmake", *probes, *programs}):
        if path := shutil.which(name):
            file = os.stat(path)
            found.append(f"{os.path.basename(name)} {file.st_size} {int(file.st_mtime)}")
    return found
