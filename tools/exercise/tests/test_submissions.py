"""Which code counts as the answer in a file from "Export my work"."""

import json
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from exercises import read_exercises
from stages import ROOT
from submissions import EXPORT_FORMAT, Submission, export_in, last_pass


def version(reason, files):
    return json.dumps({"files": files, "start": 1, "reason": reason})


class Exports(unittest.TestCase):
    def test_an_export_of_a_release_has_its_answers_and_not_its_backups(self):
        export = export_in((ROOT / "web/tests/released/export-8610f87.json").read_bytes())
        self.assertEqual((len(export.answers), export.language, export.passed), (5, "c++", [("relay", 1)]))
        self.assertIn(b"# second attempt", export.answers["relay/node.py"])

    def test_the_fallback_is_the_latest_own_code_that_passed_this_step_or_a_later_one(self):
        raft = read_exercises("python")["raft"]
        items = {
            "course-version/raft/py/1": version("passed step 2", {"node.py": "two"}),
            "course-version/raft/py/2": version("passed step 3", {"node.py": "three", "../other.py": ""}),
            "course-version/raft/py/3": version("passed step 1", {"node.py": "one"}),
            "course-version/raft/py/4": version("before Reset", {"node.py": "broken"}),
            "course-version/raft/py/5": version("passed step 3", raft.at_step(4).start.files),
            "course-version/raft/py/6": "damaged",
            "course-version/raft/ts/7": version("passed step 5", {"node.ts": "five"}),
        }
        export = export_in(json.dumps({"format": EXPORT_FORMAT, "items": items}).encode())
        found = [last_pass(Submission(exports={Path("ann.json"): export}), raft.at_step(step)) for step in (1, 2, 4)]
        self.assertEqual([one and one.files for one in found], [{"node.py": b"one"}, {"node.py": b"three"}, None])
