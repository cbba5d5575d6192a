"""The store's nodes in Python and TypeScript answer as those in C++ do, and keep its promises."""

import subprocess
import sys
import unittest

import test_store
import test_store_operations
from realtest import BUILD
from test_other_clients import find_node

PYTHON = f"'{sys.executable}' -B '{test_store.EXAMPLE}/node.py'"


def typescript() -> str:
    return f"'{find_node()}' '{test_store.EXAMPLE}/node.ts'"


class InPython(test_store.Copies, test_store_operations.Procedures):
    flags = ("--core", PYTHON)


class InTypeScript(test_store.Copies, test_store_operations.Procedures):
    def setUp(self):
        self.flags = ("--core", typescript())
        super().setUp()


class InTheSimulator(unittest.TestCase):
    def test_they_keep_all_promises(self):
        for core in (PYTHON, typescript()):
            with self.subTest(core):
                simulator = BUILD / "examples/02-store/store_promises"
                done = subprocess.run(
                    [simulator, "sim", "--core", core, "--seeds", "0..5"],
                    capture_output=True,
                    text=True,
                    check=False,
                )
                self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
                self.assertIn("promises kept: 5 of 5", done.stdout)


if __name__ == "__main__":
    unittest.main()
