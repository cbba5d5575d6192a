"""Which mutants an exercise gets, what is recorded about them, and what the sample may draw."""

import contextlib
import io
import sys
import tempfile
import unittest
from dataclasses import replace
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

import exercise_mutants
from exercise_mutants import choose, chosen_mutants, killed_ids, python_exercises, sample_of, solution_of
from stages import ROOT

STARTER = "def serve(log, items):\n    log.open()\n"
SOLUTION = STARTER + "    log.a()\n    log.b()\n    log.c()\n    return sorted(items)\n"
EXERCISES = python_exercises()


class Choice(unittest.TestCase):
    def test_given_code_is_left_alone(self):
        self.assertEqual({one.place.split(" | ")[2] for one in choose(STARTER, SOLUTION, 20)},
                         {"log.a()", "log.b()", "log.c()", "sorted(items)"})

    def test_a_rare_kind_gets_its_turn(self):
        self.assertEqual({one.what for one in choose(STARTER, SOLUTION, 2)}, {"not called", "without sorted()"})

    def test_an_unrelated_edit_keeps_the_ids(self):
        moved = choose(STARTER, "import os\n\n" + SOLUTION.replace("log.a()", "log.a(  )  # first"), 3)
        self.assertEqual([one.id for one in moved], [one.id for one in choose(STARTER, SOLUTION, 3)])

    def test_every_chosen_mutant_is_valid_python(self):
        for exercise in EXERCISES.values():
            for mutant in chosen_mutants(exercise):
                compile(mutant.applied_to(solution_of(exercise)), mutant.place, "exec")


class Records(unittest.TestCase):
    def setUp(self):
        (ROOT / ".lab").mkdir(exist_ok=True)
        folder = Path(self.enterContext(tempfile.TemporaryDirectory(dir=ROOT / ".lab")))
        self.exercise = replace(EXERCISES["hand-out"], folder=folder)
        self.mutants = chosen_mutants(self.exercise)
        self.enterContext(contextlib.redirect_stdout(io.StringIO()))

    def test_a_result_replaces_the_earlier_one_and_reasons_stay(self):
        first, second, third = (one.id for one in self.mutants[:3])
        file = self.exercise.folder / "mutants.txt"
        file.write_text(f"killed: {first} {second} gone\nplace => reason\n")
        exercise_mutants.record(self.exercise, {second: "", third: "seed 1"})
        self.assertEqual(killed_ids(self.exercise), {first, third})
        self.assertIn("\nplace => reason\n", file.read_text())

    def test_the_sample_draws_only_killed_mutants(self):
        exercise_mutants.record(self.exercise, {self.mutants[1].id: "seed 1"})
        drawn = [(number, mutant.id) for _, number, mutant in sample_of([self.exercise], "commit")]
        self.assertEqual(drawn, [(2, self.mutants[1].id)])
