"""The base of tests that edit an answer in a temporary folder and run ./lab exercise on it."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from labtest import ROOT

TOOL = ROOT / "tools/exercise/exercise"
sys.path.append(str(TOOL.parent))
import commands  # noqa: E402


class AnswerTest(unittest.TestCase):
    def setUp(self):
        self.mine = Path(self.enterContext(tempfile.TemporaryDirectory())) / "my"
        self.env = {**os.environ, "LAB_MINE": str(self.mine)}

    def answer(self, name, language, *edits, solved=True):
        """Writes it with these replacements in its last file, which is returned."""
        exercise = commands.in_language(name, language)
        shutil.rmtree(self.mine / name, ignore_errors=True)
        commands.write_files(exercise.solved() if solved else exercise.starter(), self.mine / name)
        file = self.mine / name / exercise.files[-1]
        text = file.read_text()
        for old, new in edits:
            self.assertIn(old, text)
            text = text.replace(old, new, 1)
        file.write_text(text)
        return file

    def run_tool(self, *words, status, **options):
        done = subprocess.run([TOOL, *words], env=self.env, text=True, capture_output=True, check=False, **options)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        self.assertNotIn("Traceback", done.stderr)
        return done.stdout + done.stderr

    def check(self, name, status, *words, **options):
        return self.run_tool("check", name, "--seeds", "2", *words, status=status, **options)

    def line_of(self, file, text):
        number = next(at for at, line in enumerate(file.read_text().split("\n"), start=1) if text in line)
        return f"my/{file.parent.name}/{file.name}:{number}: "
