"""The store's stages in Python and TypeScript run from their own folders."""

import os
import subprocess
import sys
import unittest

from realtest import BUILD
from test_other_clients import find_node
from test_store import EXAMPLE


def cores(stage):
    return [f"'{interpreter}' '{EXAMPLE}/stages/{stage}/{name}'"
            for interpreter, name in ((sys.executable, "store.py"), (find_node(), "store.ts"))]


class Stages(unittest.TestCase):
    def expect(self, stage, verdict, *flags):
        for core in cores(stage):
            with self.subTest(core, flags=flags):
                done = subprocess.run([BUILD / "examples/02-store/store_promises", "sim", "--core", core, *flags],
                                      capture_output=True, text=True)
                self.assertEqual(done.returncode, int("broken" in verdict), done.stdout + done.stderr)
                self.assertIn(verdict, done.stdout)

    def test_the_first_keeps_all_promises_on_one_node_and_breaks_one_on_three(self):
        self.expect("1-one-node", "promises kept: 5 of 5", "--seeds", "0..5", "--set", "nodes=1")
        self.expect("1-one-node", "broken  values-as-written", "--seeds", "0..5", "--set", "nodes=3")

    def test_the_scripted_scenarios_tell_the_later_ones_apart(self):
        self.expect("2-copies", "kept    values-as-written\nbroken  never-older", "--seeds", "8..8")
        self.expect("3-bully", "broken  values-as-written", "--seeds", "1..1")
        self.expect("3-epochs", "promises kept: 5 of 5", "--seeds", "1..1")
        self.expect("3-epochs", "broken  never-older", "--seeds", "8..8")
        self.expect("4-quorum", "promises kept: 5 of 5", "--seeds", "0..10")

    def test_a_finding_says_what_happened_instead_of_what_its_scenario_had_planned(self):
        flags = ["--seeds", "0..0", "--set", "nodes=5", "--set", "read_percent=0"]
        done = subprocess.run([BUILD / "exercises/exercise_store", "--core", cores("2-copies")[0], "sim", *flags],
                              capture_output=True, text=True)
        self.assertIn("seed 0: writes-served: no node acts as the leader", done.stdout, done.stderr)

    def test_in_a_terminal_a_stage_prints_how_to_run_it(self):
        ours, terminal = os.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, terminal)
        for core in cores("4-quorum"):
            said = subprocess.check_output(core, shell=True, text=True, stdin=terminal)
            self.assertEqual(said.count("./lab up store --core"), 1, said)
