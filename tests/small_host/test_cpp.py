"""The small host in C++, built in an exported project as a reader builds it."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from cluster import ROOT, run
from raft_suite import RaftHostTests


class Cpp(RaftHostTests, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        home = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        answer, cls.project = home / "raft", home / "my project"
        answer.mkdir()
        shutil.copy(ROOT / "exercises/raft/node.cpp", answer)
        subprocess.run([ROOT / "tools/exercise/exercise", "project", answer, cls.project], check=True)
        subprocess.run("cmake -B build -G Ninja && cmake --build build", shell=True, cwd=cls.project, check=True)
        cls.command = [cls.project / "build/node"]

    def test_the_project_passes_its_test(self):
        done = run(sys.executable, "-m", "unittest", cwd=self.project, env=os.environ | {"TMPDIR": "/dev/shm"})
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("is the leader", done.stdout)

    def test_the_project_uses_every_header_that_it_has_and_none_from_the_checkout(self):
        used = run("ninja", "-C", "build", "-t", "deps", cwd=self.project).stdout
        headers = [str(header.relative_to(self.project)) for header in self.project.rglob("*.hpp")]
        self.assertEqual([header for header in headers if header not in used], [])
        for folder in ("lib", "examples", "exercises"):
            self.assertNotIn(str(ROOT / folder), used)
