"""The exercise `raft` as a reader goes through it: from a failing step to five real nodes under torture."""

import re
import shutil
import urllib.error
import urllib.request

from labtest import ROOT, LabTest, free_port, wait_for

# By language: a line in the class Node, and edits that give a node with five steps the names that steps 6 and 7 use.
OWN_NAMES = {
    "cpp": ("  Index last_log_index()", [
        ("struct Node", "struct Snapshot { Term term; };\n"
                        "Term restore_state(Snapshot own) { return own.term; }\nstruct Node"),
        ("current_term = saved.current_term;",
         "const auto& [term, vote, entries] = saved; current_term = restore_state(Snapshot{term});")]),
    "py": ("    def last_log_index", [("commit_up_to", "execute"), ("put_entry", "save_snapshot"),
                                      ("self.votes", "self.saved_snapshot")]),
    "ts": ("  lastLogIndex():", [("commitUpTo", "execute"), ("putEntry", "saveSnapshot"), ("votes", "savedSnapshot")]),
}


class RaftExercise(LabTest):
    def setUp(self):
        super().setUp()
        self.environment["LAB_MINE"] = str(self.state / "my")

    def test_a_step_fails_until_it_is_written(self):
        self.lab_ok("exercise", "start", "raft", "--step", "2")
        failed = self.lab("exercise", "check", "raft")
        self.assertEqual(failed.returncode, 1, failed.stdout + failed.stderr)
        self.assertIn("Expected success with match_index 2", failed.stdout)
        shutil.copy(ROOT / "exercises/raft/node.cpp", self.state / "my/raft")
        self.assertIn("promises kept: 2 of 2", self.lab_ok("exercise", "check", "raft"))
        self.assertIn("Step 3 of 5", self.lab_ok("exercise", "hint", "raft"))
        self.assertIn(": passed: ", self.lab_ok("torture", "consensus", "--mine", "raft", "--rounds", "1"))

    def start_at(self, step, language, edits):
        self.lab_ok("exercise", "reset", "raft", "--in", language, "--step", str(step))
        file = self.state / f"my/raft/node.{language}"
        for old, new in edits:
            self.assertIn(old, file.read_text())
            file.write_text(file.read_text().replace(old, new))

    def test_raft_names_the_system_and_a_crash_on_real_nodes_leads_to_its_line(self):
        up = ("up", "raft", "--mine", "raft", "-d", "--port", f"raft={free_port()}")
        self.addCleanup(self.lab, "down")
        self.start_at(2, "py", [("self.votes.add(", "self.votes.append(")])
        failed = self.lab(*up)
        self.assertEqual(failed.returncode, 1, failed.stdout)
        self.assertRegex(failed.stderr, r"(?s)node\.py.*AttributeError")
        self.start_at(6, "py", [("def on_client_request(self, command: Command)", "def on_client_request(self)")])
        address = re.search(r"http://\S+", self.lab_ok(*up))[0]
        self.assertRaises(OSError, urllib.request.urlopen, f"{address}/kv/a")
        wait_for(lambda: "./lab logs node-1" in self.lab_ok("status"), "the name of the log")
        self.assertIn("TypeError", self.lab_ok("logs", "raft", "-n", "500"))

    def test_restart_never_runs_an_older_build(self):
        self.addCleanup(self.lab, "down")
        self.start_at(2, "cpp", [])
        self.lab_ok("up", "consensus", "--mine", "raft", "-d", f"--port=raft={free_port()}")
        before = self.processes()["node-1"]["pid"]
        self.start_at(2, "cpp", [("struct Node", "misspelled struct Node")])
        self.assertRegex(self.lab("restart", "node-1").stderr, "(?s)misspelled.*nothing was restarted")
        self.start_at(2, "py", [])
        self.assertIn("./lab down consensus", self.lab("restart", "raft").stderr)
        self.assertEqual(self.processes()["node-1"]["pid"], before)

    def test_five_steps_may_use_the_names_of_later_steps(self):
        for language, (_, edits) in OWN_NAMES.items():
            self.start_at(6, language, edits)
            self.lab_ok("exercise", "check", "raft", "--step", "5", "--seeds", "1")

    def test_a_misspelled_handler_is_reported_by_its_right_name(self):
        for language in OWN_NAMES:
            name = "onInstallSnapshot" if language == "ts" else "on_install_snapshot"
            self.start_at(7, language, [(name, "misspelled"), *([(" override", "")] if language == "cpp" else [])])
            self.assertIn(f"{name} is missing", self.lab("exercise", "check", "raft", "--step", "6").stdout)

    def test_the_printed_stubs_fit_the_solution_of_step_5(self):
        stubs = (ROOT / "exercises/raft/stubs.txt").read_text()
        for language, (line, _) in OWN_NAMES.items():
            pasted = "".join(re.findall(rf"(?s)ANCHOR: {language}-\d\n(.*?)ANCHOR_END", stubs))
            base = [(": Server {", ": figure13::Server {")] if language == "cpp" else []
            call = ("apply(", "applyOnce(" if language == "ts" else "apply_once(")
            self.start_at(6, language, [*base, call, (line, pasted + line)])
            self.lab_ok("exercise", "check", "raft", "--step", "5", "--seeds", "1")

    def test_snapshots_in_many_chunks_survive_the_simulators_faults(self):
        for language in OWN_NAMES:
            self.start_at(7, language, [])
            flags = ("consensus", "--mine", "raft", "--set", "sessions=0", "--set", "max_message_bytes=100")
            self.assertIn("promises kept: 5 of 5", self.lab_ok("sim", *flags, "--seeds", "9..14"))

    def test_five_real_nodes_serve_requests_before_they_have_persistence(self):
        self.lab_ok("exercise", "start", "raft", "--in", "python", "--step", "5")
        self.addCleanup(self.lab, "down")
        port = f"--port=consensus={free_port()}"
        self.assertIn("in a browser", self.lab_ok("up", "consensus", "--mine", "raft", "-d", port))
        nodes = self.processes()

        def request(node, path, method="GET", body=None):
            try:
                url = nodes[node]["address"] + path
                with urllib.request.urlopen(urllib.request.Request(url, body, method=method)) as response:
                    return response.read()
            except urllib.error.HTTPError:
                return None

        wait_for(lambda: request("node-1", "/kv/alps", "PUT", b"lake") == b"", "a write")
        for node in nodes:
            wait_for(lambda node=node: b"alps = lake" in request(node, "/log"), "the entry on every dashboard")
        wait_for(lambda: request("node-5", "/kv/alps") == b"lake", "a read")
        self.lab_ok("isolate", "node-5")
        self.assertIsNone(request("node-5", "/kv/alps"))
        self.lab_ok("heal")
        wait_for(lambda: request("node-5", "/kv/alps") == b"lake", "a read after the partition")

    def test_it_is_not_run_as_another_system(self):
        self.lab_ok("exercise", "start", "raft")
        done = self.lab("torture", "store", "--mine", "raft")
        self.assertEqual(done.returncode, 2)
        self.assertIn("belongs to consensus", done.stderr)
