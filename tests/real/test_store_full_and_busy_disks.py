"""The Python and TypeScript stores with a full or a busy disk, through their line protocol and on a virtual clock.

The scenarios in examples/02-store/proof test the same for the C++ core.
"""

import json
import subprocess
import sys
import unittest
from collections import deque

from test_other_clients import find_node
from test_store import EXAMPLE
from test_store_deposed_leader import CONFIG, EMPTY_DISK, encoded


class Cluster:
    """Three nodes, of which node 3 leads. Without anti-entropy, only a read can repair a replica."""

    def __init__(self, processes):
        self.processes, self.now_us, self.results = processes, 0, []
        self.held_writes = {}  # by node, while its disk is busy
        members = [{"id": node, "address": str(node)} for node in processes]
        for node in processes:
            config = {**CONFIG, "self": node, "members": members, "max_unsaved_bytes": "150"}
            self.run(node, {"type": "start", "recovered": EMPTY_DISK, "incarnation": "1"}, config=config, seed="1")
        self.wait(1000)

    def run(self, first, first_input, **more):
        inputs = deque([(first, first_input)])
        while inputs:
            node, given = inputs.popleft()
            line = {"now": {"mono": str(self.now_us), "wall": "0"}, "input": given, **more}
            print(json.dumps(line), file=self.processes[node].stdin, flush=True)
            ready = json.loads(self.processes[node].stdout.readline())["ready"]
            self.results += [reply["result"] for reply in ready["replies"]]
            self.held_writes.get(node, inputs).extend(
                (node, {"type": "persisted", "lane": write["lane"], "seq": write["seq"]}) for write in ready["writes"])
            inputs += [(sent["to"], {"type": "receive", "from": node, "message": sent["message"]})
                       for sent in ready["messages"]
                       if sent["to"] in self.processes and sent["message"]["type"] != "compare"]

    def wait(self, ms):
        for _ in range(ms // CONFIG["heartbeat_ms"]):
            self.now_us += CONFIG["heartbeat_ms"] * 1000
            for node in self.processes:
                self.run(node, {"type": "timeout"})

    def ask(self, node, **command):
        command |= {"level": "quorum", "at_least": {"epoch": "0", "number": "0"}}
        self.results.clear()
        self.run(node, {"type": "request", "session": "1", "request": "1", "command": command})
        return self.outcome()

    def outcome(self):
        result = self.results[0] if self.results else {"type": "pending"}
        return result.get("value") or result.get("reason") or result["type"]


class Python(unittest.TestCase):
    def command(self):
        return [sys.executable, "-B", EXAMPLE / "node.py"]

    def setUp(self):
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
        self.cluster = Cluster({node: self.enterContext(subprocess.Popen(self.command(), **pipes))
                                for node in (1, 2, 3)})

    def put(self, key, photo):
        return self.cluster.ask(3, type="put", key=key, value=encoded(photo))

    def test_a_put_changes_nothing_while_one_follower_is_full_and_the_other_is_down(self):
        self.assertEqual(self.put("alps", "lake.jpg"), "written")
        self.cluster.run(1, {"type": "room", "available": False})
        del self.cluster.processes[2]
        self.cluster.wait(CONFIG["silence_ms"])
        self.assertEqual(self.put("alps", "peak.jpg"), "no_room")
        self.assertEqual(self.cluster.ask(3, type="get", key="alps"), encoded("lake.jpg"))

    def test_a_read_repeats_a_write_back_that_its_busy_disk_dropped(self):
        self.cluster.held_writes[1] = []
        self.assertEqual([self.put("rome", "x" * 100), self.put("alps", "lake.jpg")], ["written", "written"])
        self.cluster.ask(1, type="get", key="alps")
        for node, persisted in self.cluster.held_writes.pop(1):
            self.cluster.run(node, persisted)
        self.assertEqual(self.cluster.outcome(), "pending")
        self.cluster.wait(CONFIG["silence_ms"])
        self.assertEqual(self.cluster.outcome(), encoded("lake.jpg"))


class TypeScript(Python):
    def command(self):
        return [find_node(), EXAMPLE / "node.ts"]
