"""Correct answers that the first release left in my/, with their copies of its tests, still pass."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from labtest import ROOT

RELEASE = "7ce8c08"
# Runs in that release's tools/exercise.
SOLVE_ALL = """
import commands, exercises, pathlib, stages, sys
for language in stages.LANGUAGES:
    for name, exercise in exercises.read_exercises(language).items():
        commands.write_files(exercise.solved(), pathlib.Path(sys.argv[1], language, name))
"""
# One exercise for each fixture or header that the old tests include.
CHECKED = {
    "c++": ["log", "thumbnail", "fourth-node", "leader-dies", "six-cases", "old-answer", "comes-back", "slow-line",
            "two-answers", "two-clocks", "lost-change"],
    "python": ["retry"],
    "typescript": ["retry"],
}


class ReleasedAnswers(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        archive = subprocess.check_output(["git", "archive", RELEASE], cwd=ROOT)
        subprocess.run(["tar", "-x"], input=archive, cwd=cls.folder, check=True)
        subprocess.run(["python3", "-c", SOLVE_ALL, cls.folder], cwd=cls.folder / "tools/exercise", check=True)

    def check(self, language, name):
        return subprocess.run([ROOT / "tools/exercise/exercise", "check", name], text=True, check=False,
                              env={**os.environ, "LAB_MINE": str(self.folder / language)},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout

    def test_each_still_passes(self):
        for language, names in CHECKED.items():
            for name in names:
                with self.subTest(name, language=language):
                    output = self.check(language, name)
                    self.assertRegex(output, r"\nPASSED(, with a warning: .*)?\n$")
                    self.assertEqual("your own tests passed" in output, language == "c++")

    def test_a_test_that_the_reader_added_counts(self):
        with open(self.folder / "c++/albums/store_test.cpp", "a") as tests:
            tests.write("TEST(Mine, NeedsTheClass) { EXPECT_EQ(sizeof(store::Store), 0U); }\n")
        output = self.check("c++", "albums")
        self.assertIn("failed  NeedsTheClass", output)
        self.assertTrue(output.endswith("\nFAILED\n"), output)
