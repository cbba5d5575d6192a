"""One build at a time in build/release: tools/setup/alone."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from labtest import ROOT


class Alone(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        setup = Path(folder.name) / "tools" / "setup"
        setup.mkdir(parents=True)
        for name in ("alone", "build.sh", "path.sh", "say.sh"):
            shutil.copy(ROOT / "tools" / "setup" / name, setup)
        self.script = setup / "alone"
        self.lock = Path(folder.name) / ".lab" / "setup.lock"

    def start(self, *command) -> subprocess.Popen:
        return subprocess.Popen([self.script, *command], text=True, stdin=subprocess.PIPE,
                                stdout=subprocess.PIPE, stderr=subprocess.PIPE)

    def test_the_commands_exit_status_is_its_own_and_the_lock_is_free_again(self):
        running = self.start("sh", "-c", "exit 7")
        running.communicate()
        self.assertEqual(running.returncode, 7)
        self.assertFalse(self.lock.is_symlink())

    def test_a_second_one_waits_for_the_first_and_says_so(self):
        first = self.start("sh", "-c", "echo runs; cat")
        self.assertEqual(first.stdout.readline(), "runs\n")
        second = self.start("test", "-L", self.lock)
        self.assertIn(f"Waiting for another ./lab (pid {first.pid})", second.stderr.readline())
        self.assertIsNone(second.poll())
        first.communicate()
        second.communicate()
        self.assertEqual((first.returncode, second.returncode), (0, 0))

    def test_what_a_killed_one_has_left_behind_keeps_nobody_waiting(self):
        dead = subprocess.Popen([sys.executable, "-c", ""])
        dead.wait()
        self.lock.parent.mkdir()
        os.symlink(str(dead.pid), self.lock)
        _, said = self.start("true").communicate()
        self.assertEqual(said, "")
