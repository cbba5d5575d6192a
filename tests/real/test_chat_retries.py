"""A client retries a message with the same `seen`, or with 0 after a reset. A scripted server plays the reset."""

import json
import subprocess
import sys
import unittest
from pathlib import Path

from realtest import GIVE_UP_AFTER_S, ROOT
from test_other_clients import find_node

HERE = Path(__file__).resolve().parent
PYTHON = ROOT / ".lab/tests/bin/python"
CHAT = ROOT / "examples/03-chat"


class PythonClient(unittest.TestCase):
    def program(self):
        return [sys.executable, "-B", CHAT / "client.py"]

    def seen_after(self, *joins):
        """The `seen` of each attempt, if each connection is told one of these pairs of log and last number."""
        self.assertTrue(PYTHON.exists(), f"{PYTHON} is missing; ./lab test real installs it")
        command = [PYTHON, "-B", HERE / "chat_scripted_server.py", json.dumps(joins), *self.program()]
        done = subprocess.run(command, capture_output=True, text=True, timeout=GIVE_UP_AFTER_S, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        attempts = json.loads(done.stdout)
        self.assertEqual(len({say["id"] for say in attempts}), 1, attempts)
        return [say["seen"] for say in attempts]

    def test_keeps_seen_until_the_room_has_a_new_log(self):
        self.assertEqual(self.seen_after((7, 40), (7, 50), (8, 60)), [40, 40, 0])

    def test_lowers_seen_when_the_same_log_has_become_shorter(self):
        self.assertEqual(self.seen_after((7, 40), (7, 30)), [40, 0])


class TypeScriptClient(PythonClient):
    def program(self):
        return [find_node(), CHAT / "client.ts"]


class PageClient(PythonClient):
    def program(self):
        return [find_node(), HERE / "chat_page_client.mjs"]


if __name__ == "__main__":
    unittest.main()
