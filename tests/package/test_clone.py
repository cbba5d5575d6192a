"""A clone of the last commit works outside this checkout, without any of its untracked files."""

import os
import subprocess
import sys
import tempfile
import unittest
import urllib.request
from pathlib import Path

from sandbox import ROOT

sys.path.append(str(ROOT / "tests"))
from processes import free_port, wait_for


class Clone(unittest.TestCase):
    def lab(self, *arguments: str) -> str:
        environment = {name: value for name, value in os.environ.items() if not name.startswith("LAB_")}
        done = subprocess.run(["./lab", "--yes", *arguments], cwd=self.clone, env=environment, text=True, check=False,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout

    def setUp(self):
        self.clone = Path(self.enterContext(tempfile.TemporaryDirectory())) / "the course"

    def test_it_builds_and_serves_the_queue(self):
        subprocess.run(["git", "clone", "--quiet", ROOT.as_uri(), self.clone], check=True)
        self.assertRegex(self.lab("--version"), r"^lab \d+\.\d+\.\d+\n$")
        port = free_port()
        self.addCleanup(self.lab, "down")
        self.lab("up", "queue", "--detach", f"--port=queue={port}")
        with urllib.request.urlopen(f"http://127.0.0.1:{port}/health") as response:
            self.assertEqual(response.status, 200)
        wait_for(lambda: "completed by" in self.lab("logs", "broker"), "a completed task")
