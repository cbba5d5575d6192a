"""Stages are whole files; a starter replaces regions of them."""

import unittest

from sample import MARKED, STARTER, TEXT, Sample

import diffs
import stages
from exercises import read_exercise


class Stages(Sample):
    def test_a_stage_has_the_files_of_its_folder(self):
        first, second = self.exercise().stages
        self.assertEqual(first.files, {"toy.hpp": TEXT, "toy.cpp": TEXT})
        self.assertEqual(second.files, {"toy.hpp": TEXT, "toy.cpp": TEXT.replace("two", "2")})

    def test_the_last_may_be_the_shipped_code(self):
        self.change("exercises/harness/toy/stages.toml", 'name = "2-second"',
                    'name = "2-second"\nfolder = "examples/toy/core"')
        self.write("examples/toy/core/toy.hpp", "shipped\n")
        self.write("examples/toy/core/toy.cpp", "")
        self.assertEqual(self.exercise().solution.files, {"toy.hpp": "shipped\n", "toy.cpp": ""})

    def test_a_stage_that_lacks_a_file_is_named(self):
        (self.root / "examples/toy/stages/2-second/toy.cpp").unlink()
        with self.assertRaisesRegex(stages.Broken, "2-second/toy.cpp"):
            self.exercise()

    def test_an_exercise_may_add_a_stage_of_its_own(self):
        self.extend('[[stage]]\nname = "own"\ntitle = ""\nkeeps = ["more"]\nfolder = "examples/toy/stages/2-second"')
        self.change("exercises/more/exercise.toml", 'to = "2-second"', 'to = "own"')
        self.assertEqual((self.exercise().start.name, self.exercise().solution.name), ("1-first", "own"))

    def test_a_list_of_stages_that_cannot_be_read_is_named(self):
        for old, new in [("[[stage]]", "[[stage"), ('title = "the first"', "")]:
            with self.subTest(old):
                self.change("exercises/harness/toy/stages.toml", old, new)
                with self.assertRaisesRegex(stages.Broken, "stages.toml"):
                    self.exercise()
                self.setUp()


def region(name: str, text: str) -> str:
    return f"  # ANCHOR: {name}\n{text}  # ANCHOR_END: {name}\n"


class Starters(Sample):
    def stage(self, solution: str, starter: str | None, begins: str = '"more"') -> str:
        """The header of the second stage, when it begins these exercises."""
        self.setUp()
        self.write("examples/toy/stages/2-second/toy.hpp", solution)
        if starter is not None:
            self.write("exercises/more/starter/toy.hpp.txt", starter)
        self.write("exercises/more-yet/exercise.toml", "")
        self.write("exercises/more-yet/starter/toy.hpp.txt", region("exercise-more-yet-a", MARKED))
        self.change("exercises/harness/toy/stages.toml", 'name = "2-second"', f'name = "2-second"\nbegins = [{begins}]')
        return read_exercise(self.exercises / "more", stages.CPP).solution.files["toy.hpp"]

    def test_a_stage_may_be_where_an_exercise_begins(self):
        self.assertEqual(self.stage(MARKED, STARTER, begins=""), TEXT)
        self.assertEqual(self.stage(MARKED, STARTER), TEXT.replace("four", "4"))

    def test_a_starter_keeps_its_indentation_and_blank_lines(self):
        solution = "a\n\n" + region("exercise-more-b", "\n  b\n") + "g\n"
        self.assertEqual(self.stage(solution, region("exercise-more-b", "  if c:\n      \\1\n\n")),
                         "a\n\n  if c:\n      \\1\n\ng\n")
        self.assertEqual(self.stage(solution, None, begins=""), "a\n\n\n  b\ng\n")

    def test_regions_are_matched_by_name_and_may_be_empty(self):
        solution = region("book", region("exercise-more-a", region("inner", "a\n")) + region("exercise-more-a_2", ""))
        starter = region("exercise-more-a_2", "2\n") + "\n" + region("exercise-more-a", "")
        self.assertEqual((self.stage(solution, starter), self.stage(solution, starter, begins="")), ("2\n", "a\n"))

    def test_a_starter_may_be_the_solution_of_an_earlier_exercise(self):
        solution = region("exercise-more-yet-a", "last\n")
        versions = [self.stage(solution, STARTER, begins) for begins in ('"more-yet", "more"', '"more-yet"', "")]
        self.assertEqual(versions, [TEXT.replace("four", "4"), TEXT, "last\n"])

    def test_a_faulty_region_is_reported_with_both_files(self):
        begin, _, end = STARTER.splitlines(keepends=True)
        other = region("exercise-more-other", "")
        for solution, starter, message in [
            (MARKED, None, "the starter lacks the region exercise-more-count"),
            (MARKED + other, STARTER, "the starter lacks the region exercise-more-other"),
            (MARKED, STARTER + other, "exercise-more-other is unused"),
            (TEXT, STARTER, "exercise-more-count is unused"),
            (MARKED * 2, STARTER, "in the solution, exercise-more-count must begin once"),
            (MARKED, STARTER * 2, "in the starter, exercise-more-count must begin once"),
            (MARKED.replace(end, ""), STARTER, "in the solution, exercise-more-count must begin once"),
            (MARKED.replace(begin, ""), STARTER, "in the solution, exercise-more-count must begin once"),
            (begin + other + end, STARTER + other, "exercise-more-other must .* outside other regions"),
            (MARKED, STARTER + "lost\n", "in no region of more: lost"),
        ]:
            files = "2-second/toy.hpp and its starter .*/more/starter/toy.hpp.txt"
            with self.subTest(message), self.assertRaisesRegex(stages.Broken, f"{files}: .*{message}"):
                self.stage(solution, starter)

    def test_an_unknown_exercise_is_named(self):
        with self.assertRaisesRegex(stages.Broken, "exercise-mroe-count in .*/toy.hpp .* unknown exercise 'mroe'"):
            self.stage(MARKED.replace("more", "mroe"), STARTER, begins="")
        with self.assertRaisesRegex(stages.Broken, "the stage 2-second names the unknown exercise 'mroe'"):
            self.stage(MARKED, STARTER, begins='"mroe"')


class Difference(unittest.TestCase):
    def test_it_is_as_git_would_write_it(self):
        before, after = {"a": "1\n2\n", "b": "same\n"}, {"a": "1\n3\n", "b": "same\n"}
        self.assertEqual(
            diffs.between(before, after, "my/x"),
            "--- a/my/x/a\n+++ b/my/x/a\n@@ -1,2 +1,2 @@\n 1\n-2\n+3\n",
        )
