"""Which code counts as the answer in a file from "Export my work"."""

import json
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from stages import ROOT
from submissions import EXPORT_FORMAT, export_in


def version(reason, files):
    return json.dumps({"files": files, "start": 1, "reason": reason})


class Exports(unittest.TestCase):
    def test_an_export_of_a_release_has_its_answers_and_not_its_backups(self):
        export = export_in((ROOT / "web/tests/released/export-8610f87.json").read_bytes())
        self.assertEqual((len(export.answers), export.language, export.passed), (5, "c++", [("relay", 1)]))
        self.assertIn(b"# second attempt", export.answers["relay/node.py"])

    def test_the_pass_of_the_highest_step_counts_only_where_no_file_of_the_answer_is_left(self):
        items = {
            "course-version/raft/py/1": version("passed step 2", {"node.py": "two"}),
            "course-version/raft/py/2": version("passed step 1", {"node.py": "one"}),
            "course-version/raft/py/3": version("before Reset", {"node.py": "broken"}),
            "course-version/retry/py/4": version("before Reset", {"queue.py": "broken"}),
            "course-version/hand-out/cpp/5": version("passed", {"queue.hpp": "earlier", "queue.cpp": "earlier"}),
            "course-answer/hand-out/queue.cpp": "current",
        }
        export = export_in(json.dumps({"format": EXPORT_FORMAT, "items": items}).encode())
        self.assertEqual(export.answers, {"raft/node.py": b"two", "hand-out/queue.cpp": b"current"})
