"""./lab isolation: the file formats, the verdicts and the exit codes."""

import json
import tempfile
from pathlib import Path
from xml.etree import ElementTree

from labtest import ROOT, LabTest

SKEW = (ROOT / "tools/isolation/write-skew.jsonl").read_text()
EDN = """
{:index 7, :type :invoke, :process 0, :f :txn, :value [[:append :x 1]]}
{:index 8, :type :info, :process :nemesis, :f :kill}
{:index 9, :type :fail, :process 0, :f :txn, :value [[:append :x 1]]}
{:index 10, :type :ok, :process 1, :f :txn, :value [[:r :x [1]] [:r 5 nil]]}
"""


def events(*transactions):
    """One after the other. Each is its ending and its steps."""
    return "\n".join(json.dumps({"process": 1, "type": kind, "value": steps})
                     for ending, steps in transactions for kind in ("invoke", ending))


def request(number, steps, outcome="ok", final=False):
    """A line of the history of ./lab maelstrom."""
    reply = {"type": "txn_ok", "txn": steps} if outcome == "ok" else {"type": "error"}
    return json.dumps({"called_us": 10 * number, "returned_us": 10 * number + 1, "final": final, "outcome": outcome,
                       "request": {"type": "txn", "txn": steps}, "reply": reply}) + "\n"


class Isolation(LabTest):
    def assert_says(self, status, words, content, *flags):
        file = Path(self.enterContext(tempfile.TemporaryDirectory())) / "history"
        file.write_bytes(content if isinstance(content, bytes) else content.encode())
        done = self.lab("isolation", str(file), *flags)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        self.assertIn(words, done.stdout + done.stderr)
        return done.stdout

    def test_the_help_has_the_levels_and_the_format(self):
        self.lab("isolation")  # builds ./lab, which has the help
        self.assertRegex(self.lab_ok("isolation", "--help"), r"(?s)read-uncommitted.*strict-serializable.*EDN")

    def test_a_history_without_evidence_does_not_pass(self):
        append, read = [["append", "x", 1]], [["r", "x", None]]
        for ending in ("fail", "info"):
            self.assert_says(2, "no transaction committed", events((ending, append), (ending, read)))
            self.assert_says(2, "no transaction that reads committed", events(("ok", append), (ending, read)))
            self.assert_says(2, "no append committed or was read", events((ending, append), ("ok", read)))
        self.assert_says(0, "holds", events(("info", append), ("ok", [["r", "x", [1]]])))
        self.assert_says(0, "nothing was checked", events(("ok", append)))
        self.assert_says(0, '"nothing_checked":true', events(("ok", append)), "--json")

    def test_a_write_that_vanished_is_reported_although_the_level_holds(self):
        lost = [("ok", [["append", "x", 1]]), ("ok", [["r", "x", []]])]
        self.assert_says(0, "1 acknowledged write has vanished from later reads.\n  T1 appended 1 to x", events(*lost))
        self.assert_says(1, "strict-serializable  violated", events(*lost), "--level", "strict-serializable")
        self.assertNotIn("vanished", self.assert_says(0, "holds", events(*lost, ("ok", [["r", "x", [1]]]))))
        self.assertNotIn("vanished", self.assert_says(0, "holds", events(*reversed(lost))))

    def test_a_run_of_maelstrom_can_be_judged_again(self):
        append, read = [["append", 1, 5]], request(2, [["r", 1, [5]]])
        repeated = "".join(request(number, [["append", 2, 1]], "info", final=True) for number in (3, 4))
        self.assert_says(0, "strict-serializable  holds", request(1, append) + read + repeated)
        self.assert_says(0, "strict-serializable  holds", request(1, append, "info") + read)
        self.assert_says(1, "T2 read key 1 as [5], but T1", request(1, append, "fail") + read)
        self.assert_says(0, "vanished", request(1, append) + request(2, [["r", 1, []]]))
        self.assert_says(3, "only -w txn-list-append", request(1, [["w", 1, 5]]))

    def test_the_level_decides_the_exit_code(self):
        self.assert_says(1, "rw: Pat read ann without the 1 that Ann appended.", SKEW)
        self.assert_says(0, "violated: G2-item", SKEW, "--level", "snapshot-isolation")
        self.assert_says(3, "the levels are", SKEW, "--level", "repeatable-read")

    def test_the_cycle_is_in_the_json_and_in_the_picture(self):
        picture = self.state.parent / "cycle.svg"
        report = json.loads(self.assert_says(1, "violated", SKEW.replace("Pat", "<b>"), "--json", "--svg", picture))
        (anomaly,) = report["anomalies"]
        self.assertEqual((anomaly["name"], anomaly["violates"]), ("G2-item", "serializable"))
        self.assertCountEqual([step["transaction"] for step in anomaly["cycle"]], ["<b>", "Ann"])
        drawn = "".join(text.text for text in ElementTree.parse(picture).iterfind("{*}text"))
        for step in anomaly["cycle"]:
            self.assertIn(step["reason"], drawn)
        for words in ("checked with --level", "This violates serializable", "lines 1 and 3", "lines 2 and 4"):
            self.assertIn(words, drawn)
        self.assert_says(1, "G1a", EDN, "--svg", picture)
        self.assertIn("(aborted)", picture.read_text())

    def test_every_format_gives_the_verdict(self):
        array = json.dumps([json.loads(line) for line in SKEW.splitlines()], indent=1)
        for content in (array, "\ufeff" + SKEW.replace("\n", "\r\n\r\n"), SKEW.replace("\n", "\r")):
            self.assert_says(1, "G2-item", content)
        self.assert_says(1, "T10 read x as [1], but T9, which appended 1, aborted.", EDN)
        self.assert_says(1, "G1a", EDN.replace("\n", "; a comment\r"))

    def test_an_invocation_may_leave_out_a_read_s_list(self):
        self.assert_says(1, "G2-item", SKEW.replace(", null]", "]"))
        self.assert_says(3, "line 3: each step must be", SKEW.replace(", []]", "]"))

    def test_an_invalid_file_gets_no_verdict(self):
        self.assert_says(3, "has no transactions", "\n")
        self.assert_says(3, "UTF-16", SKEW.encode("utf-16"))
        self.assert_says(3, "line 4", SKEW[:-9])
        self.assert_says(3, "line 1: each step must be", SKEW.replace("append", "w"))
        self.assert_says(3, "line 2: process 1 already has", SKEW.replace('"process": 2', '"process": 1'))
        self.assert_says(3, "both append 1 to pat", SKEW.replace('"append", "ann"', '"append", "pat"'))
