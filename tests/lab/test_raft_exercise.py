"""The exercise `raft` as a reader goes through it: from a failing step to five real nodes under torture."""

import shutil
import urllib.error
import urllib.request

from labtest import ROOT, LabTest, free_port, wait_for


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
