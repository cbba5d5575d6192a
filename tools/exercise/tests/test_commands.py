"""./lab exercise list, start, hint, solution, reset, with the course's own exercises."""

import os
import re
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest import TestCase

from sample import words_of

import commands
import stages
from exercises import read_exercises

EXERCISES = read_exercises()
WORKER_DIES = EXERCISES["worker-dies"]


class Commands(TestCase):
    def setUp(self):
        folder = TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.mine = Path(folder.name) / "my"
        self.place = self.mine / "worker-dies"

    def start(self) -> tuple:
        return words_of(lambda: commands.start(WORKER_DIES, self.mine))

    def test_list_names_each_and_tells_which_is_begun(self):
        _, before = words_of(lambda: commands.show_list(EXERCISES, self.mine))
        for name, exercise in EXERCISES.items():
            self.assertRegex(before, rf"(?m)^{name} +{exercise.level} +{exercise.minutes} minutes")
        self.assertNotIn("started", before)
        self.start()
        _, after = words_of(lambda: commands.show_list(EXERCISES, self.mine))
        self.assertEqual([line.split()[0] for line in after.splitlines() if line.endswith("started")],
                         ["worker-dies"])

    def test_list_names_only_the_exercises_that_a_language_lacks(self):
        listed = {**EXERCISES, "worker-dies": replace(WORKER_DIES, languages=(stages.CPP, "python"))}
        _, said = words_of(lambda: commands.show_list(listed, self.mine))
        self.assertIn("python: all exercises.\nWith --in typescript: all exercises except worker-dies.", said)

    def test_start_writes_the_starter_and_tells_where_the_task_is(self):
        status, said = self.start()
        self.assertEqual(status, 0)
        for name, text in WORKER_DIES.starter().items():
            self.assertEqual((self.place / name).read_text(), text)
        self.assertIn('on the page "Building the queue"', said)
        self.assertIn("./lab exercise check worker-dies", said)

    def test_start_leaves_alone_what_is_there(self):
        self.start()
        (self.place / "queue.cpp").write_text("mine")
        status, said = self.start()
        self.assertEqual(status, 1)
        self.assertIn("./lab exercise reset worker-dies", said)
        self.assertEqual((self.place / "queue.cpp").read_text(), "mine")

    def test_reset_keeps_what_was_there_under_a_free_name(self):
        for number in (1, 2):
            self.start()
            (self.place / "queue.cpp").write_text(f"answer {number}")
            status, said = words_of(lambda: commands.reset(WORKER_DIES, self.mine))
            self.assertEqual(status, 0)
            kept = self.mine / f"worker-dies.{number}"
            self.assertIn(kept.name, said)
            self.assertEqual((kept / "queue.cpp").read_text(), f"answer {number}")
            self.assertEqual((self.place / "queue.cpp").read_text(),
                             WORKER_DIES.starter()["queue.cpp"])
        self.assertEqual((self.mine / "worker-dies.1" / "queue.cpp").read_text(), "answer 1")

    def test_reset_begins_where_nothing_was(self):
        status, said = words_of(lambda: commands.reset(WORKER_DIES, self.mine))
        self.assertEqual(status, 0)
        self.assertNotIn("Your previous code", said)
        self.assertTrue(self.place.is_dir())

    def next(self, language=None, dropped=()) -> tuple:
        names = ["hand-out", "worker-dies", "late-worker", "retry"]
        exercise, _ = words_of(lambda: commands.next_exercise(names, language, self.mine, dropped))
        return exercise and (exercise.name, exercise.language)

    def solve(self, name, language):
        for earlier in self.mine.rglob("*"):
            os.utime(earlier, (0, 0))
        exercise = commands.in_language(name, language)
        words_of(lambda: commands.start(exercise, self.mine))
        commands.remember_check(exercise, True, self.mine)

    def test_next_follows_the_latest_work_and_then_returns_to_what_was_skipped(self):
        self.assertEqual(self.next(), ("hand-out", "c++"))
        self.solve("retry", "c++")
        self.solve("worker-dies", "python")
        self.assertEqual(self.next(), ("late-worker", "python"))
        self.assertEqual(self.next("typescript"), ("late-worker", "typescript"))
        self.assertEqual(self.next(dropped=["late-worker"]), ("hand-out", "python"))
        self.solve("late-worker", "typescript")
        self.assertEqual(self.next(), ("hand-out", "typescript"))
        self.solve("hand-out", "c++")
        self.assertIsNone(self.next())

    def test_next_returns_to_a_started_exercise_in_its_own_language(self):
        self.start()
        self.solve("hand-out", "python")
        self.assertEqual(self.next(), ("worker-dies", "c++"))

    def test_clangd_is_told_where_every_header_of_a_fresh_starter_is(self):
        for exercise in {(one.binding, one.links): one for one in EXERCISES.values()}.values():
            words_of(lambda exercise=exercise: commands.start(exercise, self.mine))
            place = self.mine / exercise.name
            folders = [place / path for path in re.findall(r'"-I(.*?)"', (place / ".clangd").read_text())]
            files = list(place.glob("*pp"))
            for file in files:
                for header in re.findall(r'(?m)^#include "(.*?)"', file.read_text()):
                    found = [(one / header).resolve() for one in (file.parent, *folders) if (one / header).exists()]
                    self.assertTrue(found, f"{file}: {header}")
                    if found[0] not in files:
                        files.append(found[0])

    def test_hints_tell_more_one_after_the_other(self):
        said = [words_of(lambda n=n: commands.hint(WORKER_DIES, n))[1] for n in (1, 2, 3)]
        self.assertIn("What must the broker remember", said[0])
        self.assertIn("Next hint: ./lab exercise hint worker-dies 2", said[0])
        self.assertIn("worker-dies 3", said[1])
        self.assertNotIn("Next hint", said[2])
        self.assertEqual(["std::map" in words for words in said], [False, True, False])

    def test_what_is_begun_is_known_by_its_files(self):
        self.assertEqual(commands.begun("worker-dies", self.mine).language, "c++")
        for language in ("python", "typescript", "c++"):
            begun = commands.in_language("worker-dies", language)
            words_of(lambda begun=begun: commands.reset(begun, self.mine))
            found = commands.begun("worker-dies", self.mine)
            self.assertEqual(found.language, language)
            self.assertEqual(found.hints, begun.hints)

    def test_what_cannot_be_done_in_a_language_is_rejected(self):
        with self.assertRaisesRegex(stages.Broken, "log is not available in rust"):
            commands.in_language("log", "rust")

    def test_solution_is_what_had_to_be_written_and_no_test(self):
        _, said = words_of(lambda: commands.solution(WORKER_DIES))
        self.assertIn("+++ b/my/worker-dies/queue.cpp", said)
        self.assertNotIn("queue_test", said)
        added = [line for line in said.splitlines() if line.startswith("+")]
        self.assertTrue(any("held_until" in line for line in added))

    def test_no_starter_or_solution_shows_a_marker(self):
        for language in stages.LANGUAGES:
            for name, exercise in read_exercises(language).items():
                for step in exercise.all_steps():
                    code = "".join([*step.starter().values(), *step.solved().values()])
                    self.assertNotRegex(code, r"ANCHOR|SOLUTION|STARTER|Since step|(#|//)\|", name)

    def test_each_numbered_item_of_a_hint_begins_a_line(self):
        self.assertEqual(commands.filled("Do\nthis:\n1. One\n   thing.\n2. Two."), "Do this:\n1. One thing.\n2. Two.")

    def test_a_file_that_is_the_same_is_not_written_again(self):
        self.start()
        file = self.place / "queue.cpp"
        before = file.stat().st_mtime_ns
        commands.write_files(WORKER_DIES.starter(), self.place)
        self.assertEqual(file.stat().st_mtime_ns, before)
        commands.write_files({"queue.cpp": "other"}, self.place)
        self.assertEqual(file.read_text(), "other")
