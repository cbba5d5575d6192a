"""The small host in C++, built in an exported project as a reader builds it."""

import json
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from cluster import ROOT, run
from homework_suite import HomeworkTests, solution_in
from raft_suite import RaftHostTests


class Cpp(RaftHostTests, HomeworkTests, unittest.TestCase):
    oversized_message = bytes.fromhex("4c4142570100000000001001000000000ddb2814")  # a header that announces 17 MiB

    @classmethod
    def setUpClass(cls):
        home = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        answer, cls.project = home / "raft", home / "my project"
        (answer / "util").mkdir(parents=True)
        shutil.copy(ROOT / "exercises/raft/node.cpp", answer / "node_old.cpp")  # must not be compiled
        (answer / "util/quorum.hpp").write_text("int quorum();\n")
        (answer / "util/quorum.cpp").write_text('#include "util/quorum.hpp"\nint quorum() { return 2; }\n')
        uses_helper = '#include "util/quorum.hpp"\nint needed = quorum();\n'
        (answer / "node.cpp").write_text(uses_helper + (answer / "node_old.cpp").read_text())
        subprocess.run([ROOT / "tools/exercise/exercise", "project", answer, cls.project], check=True)
        subprocess.run("cmake -B build -G Ninja && cmake --build build", shell=True, cwd=cls.project, check=True)
        cls.command = [shutil.copy(cls.project / "build/node", home)]
        (cls.project / "node.cpp").write_text(uses_helper + solution_in("cpp"))
        subprocess.run(["cmake", "--build", "build"], cwd=cls.project, check=True)
        cls.homework_command = [cls.project / "build/node"]

    def test_the_project_passes_its_test(self):
        done = run("ctest", "--verbose", cwd=self.project / "build", env=os.environ | {"TMPDIR": "/dev/shm"})
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("is the leader", done.stdout)

    def test_the_default_build_has_symbols_warnings_and_optimization(self):
        for entry in json.loads((self.project / "build/compile_commands.json").read_text()):
            self.assertLessEqual({"-g", "-Wall", "-O2"}, set(entry["command"].split()))

    def test_the_project_uses_every_header_that_it_has_and_none_from_the_checkout(self):
        used = run("ninja", "-C", "build", "-t", "deps", cwd=self.project).stdout
        headers = [str(header.relative_to(self.project)) for header in self.project.rglob("*.hpp")]
        self.assertEqual([header for header in headers if header not in used], [])
        for folder in ("lib", "examples", "exercises"):
            self.assertNotIn(str(ROOT / folder), used)
