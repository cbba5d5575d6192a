"""An exercise's check tries what its page states, and nothing else. These tests read only the printed plans."""

import functools
import json
import re
import subprocess
import sys
import tempfile
import unittest
from dataclasses import dataclass
from pathlib import Path

from support import ROOT, WORKLOADS, simulator

sys.path.append(str(ROOT / "tools/exercise"))
import commands
from answers import Answer
from exercises import read_exercises

ALL = "crash,pause,clock-rate,clock-jump,cut,loss,duplicate,reorder,partition,one-way,bridge"
UNTIMED = ("clock-rate", "clock-jump", "cut")
OF_NETWORK = ("loss", "duplicate", "reorder", "bridge")
KIND_OF_AIM = {"restart": "crash", "pair": "crash", "isolate": "partition", "mute": "one-way", "deafen": "one-way",
               "drop": "loss", "delay": "reorder", "hold": "reorder", "repeat": "duplicate"}
STATED_ON = {"cut-over": "moving/02-dual-writes.md"}  # its own page says that the faults are the same
TEN_MINUTES = 600
FOLDER = tempfile.TemporaryDirectory()


def seconds(text):
    number, unit = re.fullmatch(r"(-?\d+)(us|ms|s)", text).groups()
    return int(number) / {"us": 1e6, "ms": 1e3, "s": 1}[unit]


@dataclass
class Fault:
    at: float
    kind: str
    nodes: list
    length: float
    fields: dict

    @property
    def end(self):
        return self.at + self.length


def parse(plan):
    """A plan's faults, and the times of its requests and its heal."""
    faults, requests = [], []
    for at, action in re.findall(r"(?m)^(\S+) #\d+ (?:client \d+: )?(.*)", plan):
        kind, fields = action.split("{")[0], dict(re.findall(r"(\w+)=(\[.*?\]|[^ }]+)", action))
        if kind in ("", "ask", "heal"):
            requests.append(seconds(at))
        else:
            names = ["lasts"] if kind == "aim" else ["down", "delay", "for"]
            length = next((seconds(fields[name]) for name in names if name in fields), 0)
            nodes = next((fields[name] for name in ("victim", "node", "nodes", "left", "client") if name in fields), "")
            kind = KIND_OF_AIM.get(fields["fault"], fields["fault"]) if kind == "aim" else kind
            faults.append(Fault(seconds(at), kind, list(map(int, re.findall(r"\d+", nodes))), length, fields))
    return faults, requests


class Check:
    """The generated runs of an exercise's check in Python that have random faults."""

    def __init__(self, exercise):
        folder = Path(FOLDER.name, exercise.name)
        commands.write_files(exercise.solved(), folder)
        self.exercise, self.command = exercise, Answer(exercise, folder).simulator()
        self.told = json.loads(self.output("faults"))
        self.settings, self.roles = self.told["settings"], self.told["roles"]
        self.sweep = range(self.told["first_seed"], self.told["first_seed"] + self.told["seeds"])
        seeds = [seed for seed in (*range(min(exercise.seeds, 60)), *self.sweep) if seed not in exercise.plans]
        plans = {seed: self.output("plan", "--seed", str(seed)) for seed in seeds if self.declared()}
        self.runs = {seed: parse(plan) for seed, plan in plans.items() if "faults=none" not in plan}
        self.faults = [fault for faults, _ in self.runs.values() for fault in faults]

    def output(self, *words):
        return subprocess.run([*self.command, *words], capture_output=True, text=True, check=True).stdout

    def declared(self):
        """The kind, role, least length and limit of each. Without a role, a fault of nodes is for every role."""
        text = {"all": ALL, "none": ""}.get(self.settings["faults"], self.settings["faults"])
        items = re.findall(r"([a-z-]+)(?:@(\w+))?(?::(?:(\w+)-)?(\w+))?", text)
        return [(kind, one, seconds(least or "0s"), seconds(limit) if limit else None)
                for kind, role, least, limit in items if kind != "bridge" or len(self.roles) > 2
                for one in ([role] if role or kind in OF_NETWORK else sorted(set(self.roles)))]

    def role_of(self, node):
        return self.roles[min(node, len(self.roles)) - 1]

    def hits(self, fault, kind, role):
        return fault.kind == kind and (not role or role in map(self.role_of, fault.nodes))

    def timed(self):
        return [one for one in self.declared() if one[0] not in UNTIMED]


@functools.cache
def checks():
    exercises = [one for one in read_exercises("python").values() if one.system in WORKLOADS]
    return [Check(one.at_step(one.required_steps) if one.step else one) for one in exercises]


def for_each_check(test):
    def run(self):
        for check in checks():
            with self.subTest(check.exercise.name):
                test(self, check)
    return run


class Exercises(unittest.TestCase):
    @for_each_check
    def test_the_page_states_the_declared_faults(self, check):
        page = (ROOT / "src" / STATED_ON.get(check.exercise.name, check.exercise.page)).read_text()
        if "node-api.md#every-kind-of-fault" in page:
            page += (ROOT / "src/reference/node-api.md").read_text()
        table = check.told["statement"]
        self.assertTrue(re.search(re.escape(table) + r"(?!\n\|)", page), f"{check.exercise.page} must say:\n{table}")

    @for_each_check
    def test_no_fault_is_undeclared(self, check):
        for fault in check.faults:
            nodes = [None] if fault.kind in OF_NETWORK else fault.nodes
            for node in nodes:
                self.assertTrue(any(
                    kind == fault.kind and (node is None or check.role_of(node) == role)
                    and least <= fault.length <= (limit or fault.length)
                    for kind, role, least, limit in check.declared()), fault)

    @for_each_check
    def test_exclusive_faults_are_apart(self, check):
        for faults, _ in check.runs.values():
            exclusive = [fault for fault in faults if fault.kind in check.settings["exclusive"].split(",")]
            for first, second in zip(exclusive, exclusive[1:], strict=False):
                self.assertGreaterEqual(second.at - first.end + 1e-6, int(check.settings["apart_ms"]) / 1000)

    @for_each_check
    def test_each_fault_is_short_middling_and_at_its_limit(self, check):
        for kind, role, least, limit in check.timed():
            lengths = [fault.length for fault in check.faults if check.hits(fault, kind, role)]
            span = min(limit or 6, 6 + least) - least
            self.assertTrue(any(length <= least + span / 5 for length in lengths), (kind, role))
            self.assertTrue(any(least + span / 10 < length < least + span for length in lengths), (kind, role))
            self.assertGreaterEqual(max(lengths), limit or TEN_MINUTES, (kind, role))

    @for_each_check
    def test_partitions_and_clock_jumps_go_both_ways(self, check):
        for kind, role, _, _ in check.declared():
            fields = [fault.fields for fault in check.faults if check.hits(fault, kind, role)]
            if kind == "one-way":
                self.assertEqual({one["hears"] for one in fields if "hears" in one}, {"true", "false"}, role)
            if kind == "clock-jump":
                self.assertEqual({seconds(one["by"]) > 0 for one in fields}, {True, False}, role)

    @for_each_check
    def test_a_long_one_way_partition_has_few_requests_because_every_retry_is_executed(self, check):
        for faults, times in check.runs.values():
            for fault in faults:
                if fault.kind == "one-way" and fault.length >= TEN_MINUTES:
                    self.assertLessEqual(sum(time < fault.end for time in times), 20)

    @for_each_check
    def test_each_role_restarts_repeatedly_during_each_other_fault(self, check):
        exclusive = check.settings["exclusive"].split(",")
        for role in (role for kind, role, _, _ in check.timed() if kind == "crash"):
            for kind in {kind for kind, _, _, _ in check.timed()} - {"crash", *exclusive}:
                restarts = (sum(check.hits(one, "crash", role) and fault.at <= one.at <= fault.end for one in faults)
                            for faults, _ in check.runs.values() for fault in faults if fault.kind == kind)
                self.assertGreaterEqual(max(restarts), 2, (role, kind))

    @for_each_check
    def test_some_burst_of_requests_is_followed_by_silence(self, check):
        def has_burst(times):
            return any(third - first < 0.5 and after - third > 2
                       for first, third, after in zip(times, times[2:], times[3:], strict=False))
        self.assertTrue(not check.runs or any(has_burst(times) for _, times in check.runs.values()))

    @for_each_check
    def test_a_duplicate_arrives_after_a_thousand_other_messages(self, check):
        if ("duplicate", "", 0, None) not in check.declared():
            return
        sent, lateness = {}, 0
        for line in check.output("replay", "--seed", str(check.sweep[-1])).splitlines():
            if found := re.search(r"node (\d+) +sends +send\{to=(\d+) .*message=(.*)\}$", line):
                sent["all"] = sent[found.groups()] = sent.get("all", 0) + 1
            elif re.search(r"takes +request", line):
                sent["all"] = sent.get("all", 0) + 1
            elif found := re.search(r"node (\d+) +takes +receive\{from=(\d+) .*message=(.*)\}$", line):
                lateness = max(lateness, sent["all"] - sent[found[2], found[1], found[3]])
        self.assertGreaterEqual(lateness, 1000)


class Declarations(unittest.TestCase):
    def told(self, *settings):
        done = simulator("saga", "true", "faults", *(word for one in settings for word in ("--set", one)))
        return json.loads(done.stdout)["statement"] if done.returncode == 0 else done.stderr

    def test_a_statement_groups_faults_by_limit_and_role(self):
        self.assertEqual(self.told("faults=crash@shop:2s,pause@shop:2s,loss,cut"),
                         "| what can go wrong | where | when |\n|---|---|---|\n"
                         "| message loss | the network | for any length of time |\n"
                         "| crashes and pauses | the shop node | for up to 2 s |\n"
                         "| broken client connections | clients | at any time |")

    def test_every_fault_lasts_as_long_as_declared_and_ends_before_the_heal(self):
        for declared in ({"crash": (20, 60)}, {"partition": (60, 120), "crash": (40, 41)}, {"loss": (50, 600)},
                         {"pause": (16, 18), "crash": (2, 3)}, {"reorder": (20, 30), "duplicate": (1, 2)}):
            setting = "faults=" + ",".join(f"{kind}:{least}s-{limit}s" for kind, (least, limit) in declared.items())
            told = json.loads(simulator("lin-kv", "true", "faults", "--set", setting).stdout)
            lengths = set()
            for seed in (*range(6), *range(told["first_seed"], told["first_seed"] + told["seeds"])):
                faults, times = parse(simulator("lin-kv", "true", "plan", "--seed", str(seed), "--set", setting).stdout)
                for fault in faults:
                    least, limit = declared[fault.kind]
                    self.assertTrue(least <= fault.length <= limit and fault.end <= max(times), (setting, seed, fault))
                    lengths.add(fault.length)
            self.assertGreater(len(lengths), 2 * len(declared), setting)

    def test_a_wrong_limit_is_rejected(self):
        for wrong in ("loss:", "loss:soon", "loss:3s-2s", "loss:0s", "loss:-1s", "loss:601s"):
            self.assertIn("a limit looks like", self.told(f"faults={wrong}"), wrong)
        self.assertIn("has no length", self.told("faults=cut:1s"))
        self.assertIn("exclusive needs", self.told("exclusive=often"))
