"""tools/lab/turns: the order in which continuous integration runs the parts of ./lab test."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from labtest import ROOT

PARTS = """
part quick always
run true
rest
part old of what has not changed
of lib/old
part one of what has changed
of lib/new
part two of the same
of docs lib/new
part other of a folder whose name begins alike
of lib/ne
"""


class Turns(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name)
        (self.root / "tools/lab").mkdir(parents=True)
        (self.root / "tools/lab/parts.txt").write_text(PARTS)
        (self.root / "tools/lab/turns").write_bytes((ROOT / "tools/lab/turns").read_bytes())
        self.git("init", "--quiet")
        self.commit("lib/old/a", "2026-01-01T00:00:00Z")
        self.commit("lib/new/a", "2026-01-05T00:00:00Z")

    def git(self, *arguments, **more):
        names = {"GIT_AUTHOR_NAME": "a", "GIT_AUTHOR_EMAIL": "a@example.org"}
        names |= {"GIT_COMMITTER_NAME": "a", "GIT_COMMITTER_EMAIL": "a@example.org"}
        subprocess.run(["git", *arguments], cwd=self.root, env={**os.environ, **names, **more}, check=True)

    def commit(self, path: str, date: str):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(date)
        self.git("add", path)
        self.git("commit", "--quiet", "-m", "a change", GIT_COMMITTER_DATE=date, GIT_AUTHOR_DATE=date)

    def turns(self) -> list[str]:
        command = ["bash", self.root / "tools/lab/turns"]
        return subprocess.run(command, capture_output=True, text=True, check=True).stdout.split()

    def test_what_has_changed_comes_after_the_quick_parts_and_before_the_rest(self):
        turns = self.turns()
        self.assertEqual(turns[0], "quick")
        self.assertEqual(set(turns[1:3]), {"one", "two"})
        self.assertEqual(set(turns[3:]), {"old", "other"})

    def test_an_urgent_part_is_first_whenever_it_has_changed(self):
        with (self.root / "tools/lab/parts.txt").open("a") as parts:
            parts.write("\npart bare\nof cmake\nurgent\n")
        self.assertIn("bare", self.turns()[3:])
        for minute in (1, 2, 3):
            self.commit("cmake/a", f"2026-01-05T00:0{minute}:00Z")
            self.assertEqual(self.turns()[1], "bare")

    def test_a_first_part_always_leads_and_slices_rotate(self):
        with (self.root / "tools/lab/parts.txt").open("a") as parts:
            parts.write("\npart lint\nfirst\npart long\nslices 3\n")
        slices = set()
        for minute in (1, 2, 3):
            self.commit("cmake/a", f"2026-01-05T00:0{minute}:00Z")
            self.assertEqual(self.turns()[:2], ["lint", "quick"])
            slices |= {turn for turn in self.turns() if turn.startswith("long")}
        self.assertEqual(slices, {"long:1/3", "long:2/3", "long:3/3"})

    def test_another_part_is_the_first_after_each_commit(self):
        firsts = {self.turns()[1]}
        self.commit("lib/new/b", "2026-01-05T00:01:00Z")
        firsts.add(self.turns()[1])
        self.assertEqual(firsts, {"one", "two"})


if __name__ == "__main__":
    unittest.main()
