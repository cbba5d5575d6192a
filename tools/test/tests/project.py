"""A small project of its own for each test, with its own remembered results."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]


class Project(unittest.TestCase):
    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.root = self.home / "a project"
        self.variables = {}

    def write(self, texts):
        for name, text in texts.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)

    def start(self, *arguments, program=ROOT / "tools/test/run"):
        environment = {name: value for name, value in os.environ.items() if name not in ("LAB_STATE", "LAB_RESULTS")}
        environment |= {"LAB_ROOT": str(self.root), "XDG_CACHE_HOME": str(self.home / "cache")}
        return subprocess.Popen([program, *arguments], env=environment | self.variables, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def run_parts(self, *arguments):
        with self.start(*arguments) as running:
            shown = running.stdout.read()
        return running.returncode, shown

    def git(self, *arguments):
        identity = ["-c", "user.name=a", "-c", "user.email=a@example.org"]
        subprocess.run(["git", *identity, *arguments], cwd=self.root, check=True, capture_output=True)

    def commit(self, texts):
        self.write({".gitignore": "/.lab/\n/build/\n", "lab": "#!/bin/sh\n"} | texts)
        (self.root / "lab").chmod(0o755)
        self.git("init")
        self.git("add", ".")
        self.git("commit", "--allow-empty", "-m", "a change")
