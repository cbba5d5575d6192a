"""The cost table has the true figures, also for a design that does its work late or not at all."""

import re
import shlex
import unittest

from support import ROOT, simulator


def cost_of(workload, name, nodes):
    """The heading, and the figures by their labels."""
    core = shlex.join(["python3", str(ROOT / "tests/workloads/protocols/costs.py"), name])
    done = simulator(workload, core, "cost", "--set", f"nodes={nodes}")
    assert done.returncode == 0, done.stderr
    figures = {label: float(value) for label, value in re.findall(r"(?m)^  (.*?) +([\d.]+)$", done.stdout)}
    return done.stdout.splitlines()[0], figures


class Cost(unittest.TestCase):
    def test_a_slow_timer_has_its_true_idle_rate(self):
        heading, figures = cost_of("echo", "Polls", nodes=7)
        self.assertEqual(heading, "Cost in one run without faults:")
        self.assertAlmostEqual(figures["messages per idle second"], 7 * 6 / 7, delta=0.4)

    def test_refused_requests_improve_no_figure(self):
        heading, figures = cost_of("echo", "Refuses", nodes=1)
        self.assertIn("served only 25 of 100 requests", heading)
        self.assertEqual(figures["saves per served request"], 1)
        self.assertGreaterEqual(figures["median response time (ms)"], 100)

    def test_a_value_that_is_held_back_shows_in_place_of_the_response_time(self):
        _, figures = cost_of("broadcast", "HoldsBack", nodes=3)
        self.assertAlmostEqual(figures["longest time to reach all nodes (ms)"], 300 + 10, delta=10)
        self.assertNotIn("median response time (ms)", figures)
