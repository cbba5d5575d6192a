"""CMake without a preset, checked from its build graph."""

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
