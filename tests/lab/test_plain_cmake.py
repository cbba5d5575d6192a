"""CMake without a preset, checked from its build graph."""

import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from labtest import ROOT


class PlainCMake(unittest.TestCase):
    def test_the_default_target_builds_what_ctest_runs(self):
        build = self.enterContext(tempfile.TemporaryDirectory())
        subprocess.check_output(["cmake", "-S", ROOT, "-B", build, "-G", "Ninja"])
        commands = subprocess.check_output(["ninja", "-C", build, "-t", "commands", "all"], text=True)
        tests = "".join(file.read_text() for file in Path(build).rglob("CTestTestfile.cmake"))
        programs = re.findall(rf'add_test\(\S+ "{build}/(.+?)"', tests)
        self.assertTrue(programs)
        self.assertEqual([program for program in programs if f" -o {program} " not in commands], [])
        self.assertEqual(re.findall(r"add_test.*(?:run_unittest|--gtest_brief|/bench_)", tests), [])

    def test_a_library_beside_the_path_is_ignored_even_if_it_was_cached(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        conda = folder / "conda"
        (conda / "lib/cmake/fmt").mkdir(parents=True)
        (conda / "lib/cmake/fmt/fmt-config.cmake").write_text(
            "if(NOT TARGET fmt::fmt)\n  add_library(fmt::fmt INTERFACE IMPORTED)\nendif()\n")

        def uses_conda(**variables):
            subprocess.check_output(["cmake", "-S", ROOT, "-B", folder / "build", "-DLAB_PROGRAMS_ONLY=ON"],
                                    env=os.environ | variables)
            return f"fmt_DIR:PATH={conda}" in (folder / "build/CMakeCache.txt").read_text()

        self.assertTrue(uses_conda(CMAKE_PREFIX_PATH=f"{conda}:{os.environ.get('CMAKE_PREFIX_PATH', '')}"))
        self.assertFalse(uses_conda(PATH=f"{conda}/bin:{os.environ['PATH']}"))
