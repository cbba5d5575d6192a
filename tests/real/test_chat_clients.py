"""The chat's WebSockets, with clients that others have written: Python's `websockets`, Node's own, and a suite of
cases that are hard to get right."""

import json
import subprocess
import unittest
from pathlib import Path

from realtest import ROOT
from test_chat import ChatTest
from test_other_clients import find_node

HERE = Path(__file__).resolve().parent
PYTHON = ROOT / ".lab/tests/bin/python"


class Clients(ChatTest):
    flags = ("--lab",)  # which opens /echo

    def run_client(self, *command) -> list:
        done = subprocess.run(
            [*command, self.one.address], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
        )
        self.assertEqual(done.returncode, 0, done.stderr)
        return [json.loads(line) for line in done.stdout.splitlines()]

    def test_websockets_of_python(self):
        self.assertTrue(PYTHON.exists(), f"{PYTHON} is missing; ./lab test real installs it")
        came = self.run_client(PYTHON, "-B", HERE / "chat_websockets.py")
        for compression in ("deflate", None):
            joined = ["chat.1", "joined", "sockets"]
            self.assertIn([f"in pieces, compression {compression}", joined], came)
        self.assertEqual(came.count(["ping", True]), 2)
        self.assertEqual(came.count(["large", 2000]), 2)
        self.assertEqual(
            came[-5:],
            [
                ["invalid UTF-8", 1007],
                ["too long", 1009],
                ["too long in pieces", 1009],
                ["no text", 1003],
                ["goodbye", 4000],
            ],
        )

    def test_the_websocket_of_node(self):
        came = self.run_client(find_node(), HERE / "chat_websocket.mjs")
        self.assertEqual(
            came,
            [["open", "chat.1", ""], ["message", 1, "Bob", "\N{CAMERA} <b>"], ["close", 1000, True]],
        )

    def test_the_cases_of_autobahn(self):
        cases = self.run_client(PYTHON, "-B", HERE / "chat_echo.py")
        self.assertGreater(len(cases), 500)
        compression = [case for case in cases if case[0].startswith(("12.", "13."))]  # which is offered, and not taken
        self.assertEqual({tuple(verdicts) for _, *verdicts in compression}, {("UNIMPLEMENTED", "OK")})
        well = {("OK", "OK"), ("INFORMATIONAL", "INFORMATIONAL")}
        wrong = [case for case in cases if case not in compression and tuple(case[1:]) not in well]
        self.assertEqual(wrong, [])


if __name__ == "__main__":
    unittest.main()
