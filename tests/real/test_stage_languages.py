"""The store's first stage, which the book prints in Python and TypeScript, runs in the simulator."""

import subprocess
import sys
import unittest

from realtest import BUILD
from test_other_clients import find_node
from test_store import EXAMPLE


class FirstStage(unittest.TestCase):
    def test_it_keeps_all_promises_on_one_node_and_breaks_one_on_three(self):
        for interpreter, name in ((sys.executable, "store.py"), (find_node(), "store.ts")):
            core = f"'{interpreter}' '{EXAMPLE}/stages/1-one-node/{name}'"
            simulator = [BUILD / "examples/02-store/store_promises", "sim", "--core", core, "--seeds", "0..5"]
            for nodes, status, verdict in ((1, 0, "promises kept: 5 of 5"), (3, 1, "broken  values-as-written")):
                with self.subTest(name, nodes=nodes):
                    done = subprocess.run([*simulator, "--set", f"nodes={nodes}"], capture_output=True, text=True)
                    self.assertEqual(done.returncode, status, done.stdout + done.stderr)
                    self.assertIn(verdict, done.stdout)
