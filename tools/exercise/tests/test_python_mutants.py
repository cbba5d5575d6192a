"""Each of a reader's mistakes is made where it fits, and does what it says."""

import sys
import unittest
from pathlib import Path
from types import SimpleNamespace

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from python_mutants import LIMIT, mutants_of

SOURCE = '''
class Relay:
    def __init__(self):
        self.seen, self.calls = set(), []
        self.save = lambda *_: self.calls.append("save")
        self.set_timer = lambda *_: self.calls.append("timer")
        self.now, self.wall_clock = lambda: "mönotonic", lambda: "wall"

    def on_message(self, number):
        self.seen.add(number)
        self.save("seen", self.seen)
        return number < 5, self.now()

    def on_timer(self, name):
        if name == "retry":
            self.set_timer("retry", 100)

class Check(Problem):
    def check(self):
        return 1 < 2
'''
MUTANTS = {mutant.what: mutant.applied_to(SOURCE) for mutant in mutants_of(SOURCE)}
LOG = '''
class Log:
    def on_start(self, saved):
        for record in saved:
            self.apply(record)

    def apply(self, record):
        self.owner, self.size = record.owner, record.size
'''


def mutated(source, what, name, original=""):
    mutant = next(one for one in mutants_of(source) if one.what == what and one.place.endswith(original))
    names = {}
    exec(mutant.applied_to(source), names)
    return names[name]


def relay_with(mistake):
    names = {"Problem": object}
    exec(MUTANTS[mistake], names)
    return names["Relay"]()


class Mistakes(unittest.TestCase):
    def test_a_problem_and_a_comparison_of_names_are_left_alone(self):
        self.assertEqual(set(MUTANTS), {"keeps the last 100", "not saved", "number <= 5", "wall clock", "timer not set",
                                        "at most 100 retries", "not called", "always"})

    def test_an_expression_is_replaced_in_place(self):
        self.assertEqual(relay_with("wall clock").on_message(5), (False, "wall"))
        self.assertEqual(relay_with("number <= 5").on_message(5), (True, "mönotonic"))

    def test_a_set_forgets_its_oldest_items(self):
        relay = relay_with("keeps the last 100")
        for number in range(LIMIT + 2):
            relay.on_message(number)
        self.assertEqual(relay.seen, set(range(2, LIMIT + 2)))

    def test_retries_end_at_the_limit_until_a_message_arrives(self):
        relay = relay_with("at most 100 retries")
        for _ in range(LIMIT + 5):
            relay.on_timer("retry")
        relay.on_message(1)
        relay.on_timer("retry")
        self.assertEqual(relay.calls, ["timer"] * LIMIT + ["save", "timer"])

    def test_every_form_of_loop_stops_early(self):
        for body in ("for item in items: found.append(item)", "found = [item for item in items]",
                     "while items: found.append(items.pop(0))"):
            source = f"def copy(items):\n    found = []\n    {body}\n    return found"
            for count in (2, LIMIT):
                copy = mutated(source, f"stops after {count} items", "copy")
                self.assertEqual(copy(list(range(200))), list(range(count)), body)
                self.assertEqual(copy([7]), [7], body)

    def test_a_loop_skips_every_second_item(self):
        copy = mutated("def copy(items): return [item for item in items]", "skips every second item", "copy")
        self.assertEqual(copy("abcde"), ["a", "c", "e"])

    def test_a_field_is_dropped_only_during_replay(self):
        for what, original, replayed in (("self.size not set in replay", "", None), ("lost in replay", ".size", 0)):
            log = mutated(LOG, what, "Log", original)()
            log.on_start([SimpleNamespace(owner="ann", size=3)])
            self.assertEqual((log.owner, vars(log).get("size")), ("ann", replayed))
            log.apply(SimpleNamespace(owner="bob", size=4))
            self.assertEqual((log.owner, log.size), ("bob", 4))

    def test_a_term_is_dropped_from_a_condition(self):
        both = mutated("def both(a, b): return a and b", "without b", "both")
        self.assertEqual((both(True, False), both(False, True)), (True, False))
