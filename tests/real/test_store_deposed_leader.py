"""A case that the simulator reaches too rarely, for the Python and TypeScript stores, through their line protocol."""

import base64
import json
import subprocess
import sys
import unittest

from test_other_clients import find_node
from test_store import EXAMPLE

CONFIG = {"self": 2, "members": [{"id": 1, "address": "a"}, {"id": 2, "address": "b"}], "heartbeat_ms": 100,
          "silence_ms": 500, "steady_ms": 2000, "request_timeout_ms": 5000, "max_key_bytes": 100,
          "max_value_bytes": 100, "max_stored_bytes": "10000", "max_waiting": 10, "max_unsaved_bytes": "10000",
          "max_piece_keys": 10, "max_piece_bytes": 10000, "snapshot_bytes": 10000}
EMPTY_DISK = {"snapshot": [], "covered": "0", "log": [], "last_control": "0", "last_bulk": "0"}


def encoded(photo):
    return base64.b64encode(photo.encode()).decode()


class Leader:
    """Node 2 of two, whose disk is durable at once. Node 1 promises whatever it is asked."""

    def __init__(self, process):
        self.process, self.now_us, self.results, self.saved = process, 0, [], []
        self.step({"type": "start", "recovered": EMPTY_DISK, "incarnation": "1"}, config=CONFIG, seed="1")
        for _ in range(10):
            self.now_us += 100_000
            self.receive(type="heartbeat", epoch="0", leader=0, hears_majority=False, copies="0")
            self.step({"type": "timeout"})

    def step(self, given, **more):
        line = {"now": {"mono": str(self.now_us), "wall": "0"}, "input": given, **more}
        print(json.dumps(line), file=self.process.stdin, flush=True)
        ready = json.loads(self.process.stdout.readline())["ready"]
        self.results += [reply["result"]["type"] for reply in ready["replies"]]
        for write in ready["writes"]:
            self.saved += [record.get("value") for record in write["records"]]
            self.step({"type": "persisted", "lane": write["lane"], "seq": write["seq"]})
        for sent in ready["messages"]:
            if sent["message"]["type"] == "stand":
                self.receive(type="promised", epoch=sent["message"]["epoch"], copies="0")

    def receive(self, **message):
        self.step({"type": "receive", "from": 1, "message": message})

    def put(self, photo):
        """Returns whether the put was acknowledged, and whether it was saved."""
        put = {"type": "put", "key": "alps", "value": encoded(photo), "level": "one",
               "at_least": {"epoch": "0", "number": "0"}}
        self.step({"type": "request", "session": "1", "request": "1", "command": put})
        return self.results.pop() == "written", encoded(photo) in self.saved


class DeposedLeader(unittest.TestCase):
    def test_a_put_after_a_repair_from_a_later_epoch_is_acknowledged_only_if_it_is_saved(self):
        later = {"key": "alps", "version": {"epoch": "3", "number": "1"}, "value": encoded("peak.jpg")}
        for core in ("node.py", "node.ts", "stages/4-quorum/store.py", "stages/4-quorum/store.ts"):
            command = [sys.executable, "-B"] if core.endswith(".py") else [find_node()]
            pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
            with self.subTest(core), subprocess.Popen([*command, EXAMPLE / core], text=True, **pipes) as process:
                leader = Leader(process)
                self.assertEqual(leader.put("lake.jpg"), (True, True))
                leader.receive(type="repair", number="1", entry=later)
                is_acknowledged, is_saved = leader.put("sunset.jpg")
                self.assertEqual(is_acknowledged, is_saved)
