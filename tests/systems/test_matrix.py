"""Every command works for every system, with a core in every language."""

import json
import os
import pty
import shlex
import shutil
import subprocess
import sys
import tomllib
import urllib.request
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[2] / folder) for folder in ("tests", "tests/lab", "tools/exercise")]
from chosen import is_chosen
from exercises import read_exercises
from labtest import ROOT, LabTest, free_port
from stages import CPP, LANGUAGES

FOREIGN_CORE = "the core is another process"  # in the log of a node
INTERPRETED = [language for language in LANGUAGES if language != CPP]
# For each system, its last C++ stage, and any of its records.
LAST_STAGES = {"queue": ("01-queue/stages/4-log", {"type": "task_dropped", "task": "1"}),
               "store": ("02-store/stages/4-quorum", {"type": "promise", "epoch": "1"}),
               "chat": ("03-chat/stages/3-history", {"type": "opened", "log": 1}),
               "consensus": ("04-consensus/stages/3-disk", {"type": "log_from", "first": "1", "entries": []})}


class EveryCommand:
    """The tests of one system. `system` is its system.toml."""

    def setUp(self):
        super().setUp()
        self.name = self.system["name"]
        self.addCleanup(self.lab, "down")

    def exercises(self, language):
        return [one for one in read_exercises(language).values() if one.system == self.name]

    def solve(self, language):
        """Writes the solution that keeps the most promises on a whole cluster to my/, and returns its name."""
        cores = [one.all_steps()[one.required_steps - 1] for one in self.exercises(language) if one.node]
        exercise = max(cores, key=lambda one: (not one.solution.settings, len(one.solution.keeps)))
        self.environment["LAB_MINE"] = str(self.state / f"my-{LANGUAGES.index(language)}")
        folder = Path(self.environment["LAB_MINE"]) / exercise.name
        folder.mkdir(parents=True)
        for file, text in exercise.solved().items():
            (folder / file).write_text(text)
        return folder.name

    def check_every_command(self, *flags):
        with self.subTest("sim", flags=flags):
            output = self.lab_ok("sim", self.name, *flags, "--seeds", "0..2", "--jobs", "1")
            self.assertRegex(output, r"promises kept: (\d+) of \1\n")
        with self.subTest("replay", flags=flags):
            self.assertRegex(self.lab_ok("replay", self.name, *flags, "--seed", "0"), "node 1")
        with self.subTest("up", flags=flags):
            port = free_port()
            self.lab_ok("up", self.name, *flags, "-d", "--fresh", f"--port={self.name}={port}")
            with urllib.request.urlopen(f"http://127.0.0.1:{port}/") as dashboard:
                self.assertEqual(dashboard.headers.get_content_type(), "text/html")
            with urllib.request.urlopen(f"http://127.0.0.1:{port}/state") as state:
                self.assertEqual(state.headers.get_content_type(), "application/json")
            self.assertIn(FOREIGN_CORE, self.lab_ok("logs", self.system["server"][0]["name"], "-n9999"))
        self.lab_ok("down")
        with self.subTest("torture", flags=flags):
            output = self.lab_ok("torture", self.name, *flags, "--rounds", "1", "--seed", "3", "--keep")
            self.assertRegex(output, r"passed: [1-9][\d,]* succeeded")
            log = max(self.state.glob("torture/*/round-1/node-1.log"), key=os.path.getmtime)
            self.assertIn(FOREIGN_CORE, log.read_text())

    def test_every_command_takes_a_core_in_python_and_typescript(self):
        for language in INTERPRETED:
            self.check_every_command("--core", self.system["cores"][language])

    def test_every_command_takes_an_answer_in_every_language(self):
        for language in LANGUAGES:
            self.check_every_command("--mine", self.solve(language))

    def test_a_cpp_stage_refuses_the_snapshot_of_another_core(self):
        stage, record = LAST_STAGES[self.name]
        first_line, command = self.state / "first-line", self.state / "command"
        self.lab("sim", self.name, "--core", f"head -n 1 >'{first_line}'", "--seeds", "0..0", "--jobs", "1")
        start = json.loads(first_line.read_text())
        start["input"]["recovered"]["snapshot"] = [record]
        self.environment["LAB_MINE"] = str(self.state / "my")
        scripts = shutil.ignore_patterns("*.py", "*.ts")
        shutil.copytree(ROOT / "examples" / stage, self.state / "my/stage", ignore=scripts)
        make = [ROOT / "tools/exercise/exercise", "make", "core", command, "stage"]
        subprocess.run(make, env=self.environment, check=True)
        core, line = command.read_text().splitlines()[0], json.dumps(start) + "\n"
        done = subprocess.run(core, shell=True, input=line, capture_output=True, text=True, check=False)
        self.assertEqual(done.stdout, "")
        self.assertIn("cannot read a snapshot", done.stderr)

    def test_mutants_of_the_shipped_core_are_listed(self):
        self.assertRegex(self.lab_ok("mutants", self.name, "--list"), r"(?m)^ *100 \w+\.cpp:\d+: ")

    def test_every_stage_and_exercise_exists_in_every_language(self):
        """The part `exercises` proves that they behave as declared."""
        exercises = self.exercises(CPP)
        stages = {stage.name for one in exercises for stage in one.stages if "/stages/" in stage.folder}
        self.assertTrue(stages)
        for language in INTERPRETED:
            ported = self.exercises(language)
            self.assertEqual({one.name for one in ported}, {one.name for one in exercises})
            self.assertLessEqual(stages, {stage.name for one in ported for stage in one.stages})

    def test_a_core_started_from_a_terminal_prints_the_command_that_runs_it(self):
        terminal = pty.openpty()
        for end in terminal:
            self.addCleanup(os.close, end)
        for language in INTERPRETED:
            command = shlex.split(self.system["cores"][language])
            done = subprocess.run(command, stdin=terminal[1], cwd=ROOT, capture_output=True, text=True, check=False)
            self.assertIn(f"./lab up {self.name} --core ", done.stdout + done.stderr)
            self.assertEqual(done.returncode, 1 if self.name in ("queue", "store") else 0)


for declaration in ROOT.glob("examples/*/system.toml"):
    declared = tomllib.loads(declaration.read_text())
    title = declared["name"].title()
    if is_chosen(declared["name"]):
        globals()[title] = type(title, (EveryCommand, LabTest), {"system": declared})
