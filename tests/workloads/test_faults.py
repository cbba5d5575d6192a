"""Aimed faults, faults per role, links that keep order, and plans that replace a seed."""

import json
import re
import tempfile
import tomllib
import unittest
from pathlib import Path

from support import ROOT, first_violations, simulator

NOTES = f"python3 {ROOT}/tests/workloads/protocols/notes.py"
KIND_OF_AIM = {"restart": "crash", "pair": "crash", "isolate": "partition", "mute": "one-way", "deafen": "one-way"}


def as_seed(fault: str, options: str = "") -> list[str]:
    """The flags that make seed 7 a plan with this one fault."""
    header = f"sim-plan 1\nsystem custom\nseed 7\noptions{{{options}}}\nconditions{{peer_min=5ms peer_max=5ms}}"
    return ["--set", f"plan={header}\n100ms #1 {fault}\n2s #2 heal{{nodes=[1 2] rest_down=false}}\n"]


def notes_after(fault: str, options: str = "") -> list[int]:
    found = first_violations("custom", NOTES, "7..7", *as_seed(fault, options))
    return json.loads(found["check"]["what"].removeprefix("got ")) if found else list(range(10))


def plan_of(workload: str, seed: int, setting: str) -> str:
    done = simulator(workload, "true", "plan", "--seed", str(seed), "--set", setting)
    return done.stdout + done.stderr


class Aims(unittest.TestCase):
    def test_messages_in_flight_survive_a_restart_of_their_sender(self) -> None:
        self.assertEqual(notes_after("client 1: aim{fault=restart nodes=[1]}"), [0, 1, 2, 3, 4, *range(10)])

    def test_an_aim_hits_only_as_often_as_it_says(self) -> None:
        self.assertEqual(notes_after("client 1: aim{fault=drop times=2}"), list(range(2, 10)))

    def test_an_aim_ignores_other_nodes_and_later_messages(self) -> None:
        self.assertEqual(notes_after("client 1: aim{fault=drop nodes=[2]}"), list(range(10)))
        self.assertEqual(notes_after("client 1: aim{fault=drop for=100ms}"), list(range(10)))

    def test_an_aim_at_one_type_leaves_all_others_alone(self) -> None:
        self.assertEqual(notes_after('client 1: aim{fault=drop times=2 only="note"}'), list(range(2, 10)))
        self.assertEqual(notes_after('client 1: aim{fault=drop times=2 only="notes"}'), list(range(10)))

    def test_a_held_message_arrives_when_the_faults_end(self) -> None:
        self.assertEqual(sorted(notes_after("client 1: aim{fault=hold lasts=60s times=10}")), list(range(10)))

    def test_an_exact_aim_holds_a_message_although_later_ones_arrive(self) -> None:
        self.assertEqual(notes_after("client 1: aim{fault=hold lasts=1500ms exact=true}"), [*range(1, 10), 0])

    def test_an_aim_can_hit_another_node_than_the_sender(self) -> None:
        self.assertEqual(notes_after("client 1: aim{fault=deafen nodes=[1] lasts=1500ms}"), list(range(10)))
        self.assertEqual(notes_after("client 1: aim{fault=deafen nodes=[1] lasts=1500ms victim=2}"), [])

    def test_an_aim_and_the_options_may_have_any_order_and_commas(self) -> None:
        aim = "client 1: aim{times=2, fault=drop}  // the first two"
        self.assertEqual(notes_after(aim, "nodes=1, timeout_ms = 1000, nodes=2"), list(range(2, 10)))
        done = simulator("custom", NOTES, "replay", "--seed", "7", *as_seed(aim, "nodes 2"))
        self.assertRegex(done.stderr, r"expected '=' .* Example: options\{")

    def test_a_wrong_aim_is_rejected(self) -> None:
        done = simulator("custom", NOTES, "replay", "--seed", "7", *as_seed("client 1: aim{percent=101}"))
        self.assertIn("percent= is from 0 to 100", done.stderr)

    def test_the_summary_counts_the_faults_of_a_quiet_protocol(self) -> None:
        done = simulator("custom", NOTES, "sim", "--seeds", "7..7", *as_seed("client 1: aim{fault=drop times=2}"))
        self.assertIn(", 2 faults, ", done.stdout)


class OrderedLinks(unittest.TestCase):
    def test_no_fault_reorders_or_repeats_a_message(self) -> None:
        for fault in ("delay{from=1 to=2 lane=control number=1 by=500ms}", "reorder{ppm=500000 delay=400ms for=1s}",
                      "duplicate{ppm=1000000 for=1s}", "client 1: aim{fault=hold lasts=1s}"):
            with self.subTest(fault):
                self.assertNotEqual(notes_after(fault), list(range(10)))
                self.assertEqual(notes_after(fault, "ordered=1"), list(range(10)))

    def test_a_lost_message_holds_back_no_other(self) -> None:
        self.assertEqual(notes_after("drop{from=1 to=2 lane=control number=0}", "ordered=1"), list(range(1, 10)))


class Seeds(unittest.TestCase):
    def test_every_fault_is_of_a_listed_kind_and_role(self) -> None:
        plans = "".join(plan_of("saga", seed, "faults=crash@credits,partition@printer") for seed in range(0, 44, 2))
        faults = re.findall(r"(?m) #\d+ (?:client 1: aim\{fault=)?(?!client|heal)([\w-]+)[{ ]\w+=\[?([\d ]*\d)", plans)
        self.assertIn("aim{", plans)
        self.assertEqual({(KIND_OF_AIM.get(kind, kind), node) for kind, node in faults},
                         {("crash", "2"), ("partition", "3")})

    def test_seeds_catch_a_message_that_is_sent_before_its_save(self) -> None:
        exercise = ROOT / "workloads/two-phase-commit/atomic-order"
        answers = {one["name"]: one for one in tomllib.loads((exercise / "exercise.toml").read_text())["wrong"]}
        code = (exercise / "solution/node.py").read_text()
        for old, new in answers["confirms-before-saving"]["edits"]:
            code = code.replace(old, new)
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "node.py").write_text(code)
            self.assertIn("atomic", first_violations("two-phase-commit", f"python3 {folder}/node.py", "0..199"))

    def test_a_role_must_exist_and_fit_its_kind(self) -> None:
        self.assertIn("no node has this role", plan_of("saga", 0, "faults=crash@cache"))
        self.assertIn("affects the whole network", plan_of("saga", 0, "faults=loss@shop"))

    def test_some_seeds_get_extra_nodes(self) -> None:
        plans = "".join(plan_of("lin-kv", seed, "extra_nodes=2") for seed in range(20))
        self.assertEqual(set(re.findall(r"options\{nodes=(\d)", plans)), {"3", "4", "5"})
