"""Open-loop loads: a line of a plan that stands for many requests."""

import re
import tempfile
import unittest

from support import ROOT, simulator

WEB = f"python3 {ROOT}/workloads/overload/contest-night/solution/node.py"


def replay(repeat, *words):
    with tempfile.NamedTemporaryFile("w") as plan:
        plan.write(f"""sim-plan 1
system overload
seed 1
options{{}}
conditions{{}}
100ms #1 client 1: {{"type":"thumbnail","photo":7,"repeat":{repeat}}}
9s #2 end
""")
        plan.flush()
        return simulator("overload", WEB, "replay", "--plan", plan.name, *words)


class Loads(unittest.TestCase):
    def test_the_field_counts_up_as_often_as_asked(self):
        shown = replay('{"per_second":2,"times":3,"field":"photo"}').stdout
        self.assertEqual([photo for photo in range(20) if f"thumbnail{{photo={photo}}}" in shown], [7, 8, 9])

    def test_without_a_field_the_requests_are_equal(self):
        shown = replay('{"per_second":2,"times":3}').stdout
        self.assertEqual(re.findall(r" calls .*thumbnail\{photo=(\d+)", shown), ["7", "7", "7"])

    def test_a_load_without_a_rate_is_rejected(self):
        done = replay('{"times":3,"field":"photo"}')
        self.assertIn('repeat needs "per_second" from 1 to 1000', done.stderr)
