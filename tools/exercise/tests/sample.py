"""A small system with two stages and one exercise, in a folder of its own."""

import contextlib
import io
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from exercises import Exercise, read_exercises

TEXT = "one\ntwo\nthree\nfour\nfive\nsix\nseven\n"
STARTER = "// ANCHOR: exercise-more-count\n4\n// ANCHOR_END: exercise-more-count\n"
MARKED = TEXT.replace("four\n", STARTER.replace("4", "four"))
STAGES = """
folder = "examples/toy/stages"

[[stage]]
name = "1-first"
title = "the first"
keeps = ["kept"]
breaks = "more"
seed = 7

[[stage]]
name = "2-second"
title = "the second"
keeps = ["kept", "more"]
"""
EXERCISE = '''
title = "Do more"
system = "toy"
files = ["toy.hpp", "toy.cpp"]
tests = "toy_test.cpp"
from = "1-first"
to = "2-second"
where = "toy.cpp"
lines = 3
minutes = 5
level = "basic"
breaks = "more"
page = "page.md"
done = "Done."
hints = ["small", "larger", "all of it"]

[[wrong]]
name = "lazy"
about = "does nothing"
breaks = "more"
passes_unit_tests = true
edits = [["2", "nothing"]]

[[wrong]]
name = "hasty"
about = "does too much"
breaks = "kept"
passes_unit_tests = false
edits = [["2", "too much"]]
'''


class Sample(unittest.TestCase):
    """self.root is a checkout with nothing but the system "toy" and its exercise "more"."""

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name)
        self.exercises = self.root / "exercises"
        self.write("exercises/harness/toy/stages.toml", STAGES)
        self.write("exercises/more/exercise.toml", EXERCISE)
        self.write("exercises/more/toy_test.cpp", "TEST(More, A) {}\nTEST(More, B) {}\nTEST_F(Most, C) {}\n")
        self.write("src/SUMMARY.md", "page.md")
        self.write("src/page.md", "exercise check more, exercise check a-later-one")
        self.write("examples/toy/stages/1-first/toy.hpp", TEXT)
        self.write("examples/toy/stages/1-first/toy.cpp", TEXT)
        self.write("examples/toy/stages/2-second/toy.hpp", TEXT)
        self.write("examples/toy/stages/2-second/toy.cpp", TEXT.replace("two", "2"))

    def write(self, name: str, text: str) -> None:
        file = self.root / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)

    def change(self, name: str, old: str, new: str) -> None:
        text = (self.root / name).read_text()
        self.assertIn(old, text)
        self.write(name, text.replace(old, new))

    def extend(self, text: str) -> None:
        self.write("exercises/more/exercise.toml", EXERCISE + text)

    def exercise(self, language: str = "c++") -> Exercise:
        return read_exercises(language, self.exercises)["more"]


def words_of(call) -> tuple:
    """What the call gave, and what it printed."""
    said = io.StringIO()
    with contextlib.redirect_stdout(said), contextlib.redirect_stderr(said):
        result = call()
    return result, said.getvalue()
