"""The oldest C library that the tarball runs with, as docs/packaging.md states it."""

import os
import platform
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

NEWEST_GLIBC = (2, 34)
SYSTEM_LIBRARIES = r"ld-linux.*|lib(c|m|dl|rt|pthread|util)\.so\.\d+"


def is_program(file):
    with file.open("rb") as content:
        return content.read(4) == b"\x7fELF"


@unittest.skipIf(platform.libc_ver()[1] != "2.36", "the limit holds for a package that was built on Debian 12")
class Runtimes(unittest.TestCase):
    def test_no_program_needs_a_newer_runtime_or_another_library(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run(["tar", "-xf", os.environ["LAB_PACKAGE"], "-C", folder], check=True)
        programs = [file for file in folder.rglob("*") if file.is_file() and is_program(file)]
        bundled = {file.name for file in programs}
        self.assertLessEqual({"lab", "broker", "mdbook"}, bundled)
        for program in programs:
            with self.subTest(program.name):
                headers = subprocess.check_output(["objdump", "--private-headers", program], text=True)
                needs = headers.partition("Version References:")[2]
                for version in re.findall(r"\bGLIBC_([\d.]+)", needs):
                    self.assertLessEqual(tuple(map(int, version.split("."))), NEWEST_GLIBC)
                for library in set(re.findall(r"NEEDED +(\S+)", headers)) - bundled:
                    self.assertRegex(library, f"^({SYSTEM_LIBRARIES})$")
