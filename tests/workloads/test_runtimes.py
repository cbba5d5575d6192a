"""Ordinary code on the Python and TypeScript runtimes, which these tests drive through lib/node's lines."""

import json
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from support import ROOT

PYTHON = """from dataclasses import make_dataclass
import typing, node_support as lab
Take = make_dataclass("Take", [])
{}
lab.run(N, globals().get("P"))"""
TYPESCRIPT = 'import {{ Node, Problem, run }} from "./node_support.ts";\nlet P;\n{}\nrun(N, P);'
START = {"event": "start", "id": "n1", "role": "web", "nodes": ["n1", "n2"], "roles": ["web", "db"], "seed": 1,
         "saved": {}}
TAKE = {"event": "request", "client": "c1", "id": 1, "body": {"type": "take"}}
TYPES = """from collections import *
from collections.abc import Mapping, Sequence, Set
from dataclasses import dataclass, field
from enum import Enum, IntEnum
from typing import Any, Literal, NamedTuple, NewType, TypedDict
Id, Pair, Role, Level = NewType("Id", int), namedtuple("Pair", "a b"), Enum("Role", "x"), IntEnum("Level", "x")
class Job(NamedTuple): id: Id; tags: set[str]; next: "Job | None" = None
class Row(TypedDict): id: int; tags: set[str]
class Plain: pass
@dataclass
class Box:
  loose: dict
  counts: Counter[int]
  starts: defaultdict[int, int] = field(default_factory=lambda: defaultdict(lambda: 7))
  size: int = field(init=False, default=0)
@dataclass
class Backlog: items: deque[int]
box = Box({1: (2, 3)}, Counter([4, 4]))
box.size = 5"""


def last_response(suffix, code, *lines):
    """A host stops at the first error."""
    with tempfile.TemporaryDirectory() as folder:
        shutil.copy(ROOT / f"lib/node/node_support.{suffix}", folder)
        file = Path(folder, f"node.{suffix}")
        file.write_text((PYTHON if suffix == "py" else TYPESCRIPT).format(code))
        text = "".join(json.dumps({"allowance": 99, "view": True} | line) + "\n" for line in lines or (START, TAKE))
        done = subprocess.run([sys.executable if suffix == "py" else "node", file], input=text, capture_output=True,
                              text=True, check=False, timeout=60)
    responses = [json.loads(line) for line in done.stdout.splitlines()]
    if done.returncode != 0:
        responses.append({"error": done.stderr})
    return next((one for one in responses if "error" in one), responses[-1])


def python(handler, members="", before=""):
    return "py", f"{before}\nclass N(lab.Node):\n  def on_request(self, caller, request): {handler}\n  {members}"


def typescript(handler, members=""):
    return "ts", f"class N extends Node {{ onRequest(caller) {{ {handler} }}\n {members} }}"


class Runtimes(unittest.TestCase):
    def test_a_readers_names_keep_their_meaning_and_any_view_can_be_shown(self):
        own_error = "Error = make_dataclass('Error', ['why']); Caller = make_dataclass('Caller', ['name'])"
        cases = [
            (python("self._state = self._lab = 5; self.random(1, 6); self.save('k', 1); self.x = self._state"),
             {"x": 5}),
            (python("self.role = 'leader'"), {"role": "leader"}),
            (python("self.x = [self.role, self.id()]", "role = 'follower'; id = lambda self: 7"),
             {"x": ["follower", 7]}),
            (python("self.x = [self.id, self.peers]", "id = ''; peers = []"), {"x": ["n1", ["n2"]]}),
            (python("self.x = self.view", "view = 3"), {"x": 3}),
            (python("self.save('k', [caller, lab.Error(11), Error('no'), Caller('a')]); "
                    "self.x = [type(one) in (Error, Caller) for one in self.load('k', list, [])]", before=own_error),
             {"x": [False, False, True, True]}),
            (python("self.save('k', {'type': 'take', 'n': 1}); self.x = self.load('k', dict, {})['n']"), {"x": 1}),
            (python("self.x = Job('a')", before="Job = make_dataclass('Job', ['type_'])"),
             {"x": {"type": "job", "type_": "a"}}),
            (python("self.a = self.b = [1]; self.ring = [self]; self.ring.append(self.ring)"),
             {"a": [1], "b": [1], "ring": ["<cycle>", "<cycle>"]}),
            (python("self.all = [[] for _ in range(30)]; [one.extend(self.all) for one in self.all]"), None),
            (python("self.x = []; exec('for _ in range(5000): self.x = [self.x]')"), None),
            (typescript("this.role = 'leader';"), {"role": "leader"}),
            (typescript("this.x = [this.role, this.id()];", "get role() { return 'leader'; } id() { return 7; }"),
             {"x": ["leader", 7]}),
            (typescript("this.x = this.view;", "get view() { return 3; }"), {"x": 3}),
            (typescript("", "view = () => ({ mine: 1 });"), {"mine": 1}),
            (typescript("this.a = this.b = [1]; this.ring = new Set([this]); this.ring.add(this.ring);"),
             {"a": [1], "b": [1], "ring": ["<cycle>", "<cycle>"]}),
            (typescript("this.x = []; for (let i = 0; i < 5000; i++) this.x = [this.x];"), None),
            (typescript("", "async onStart() { this.x = 1; }"), {"x": 1}),
            (typescript("class A { id = 1; } class B { toJSON() { return 2; } } this.save('k', [new A(), new B()]); "
                        "this.x = this.load('k');"), {"x": [{"id": 1}, 2]}),
        ]
        for program, view in cases:
            with self.subTest(program):
                response = last_response(*program)
                self.assertNotIn("error", response)
                if view is not None:  # the others only have to end
                    self.assertEqual(response["view"], view)

    def test_python_loads_what_was_saved_also_after_a_crash_and_in_a_message(self):
        cases = [
            ("OrderedDict[int, int]", "OrderedDict({2: 1, 1: 2})"), ("Counter[Id]", "Counter([1, 1])"),
            ("defaultdict[int, set[int]]", "defaultdict(set, {1: {2}})"), ("list[Pair]", "[Pair((1,), Role.x)]"),
            ("Job", "Job(1, {'a'}, Job(2, set()))"), ("Box", "box"), ("Row", "{'id': 1, 'tags': {'a'}}"),
            ("dict", "{'1': 2, 'true': [3]}"), ("dict", "{1: {None: 2}, '1': 3}"), ("list", "[(1, 2), {3}, box]"),
            ("dict[tuple[int, str], Level]", "{(1, 'a'): Level.x}"), ("dict[Level, Literal['a']]", "{Level.x: 'a'}"),
            ("dict[lab.Caller, int]", "{lab.Caller('c1', 1): 2}"), ("Sequence[int]", "[1]"), ("Set[int]", "{1}"),
            ("Mapping[int, Any]", "{1: Role.x}"), ("int | tuple[int, int]", "(1, 2)"), ("list[int] | None", "None"),
            ("frozendict[int, int]", "frozendict({7: 1})"), ("Mapping[int, int]", "frozendict({7: 1})"),
            ("list", "[frozendict({7: frozendict(a=1)})]"),
        ]
        kinds = ", ".join(f"({kind}, {value})" for kind, value in cases)
        before = f"{TYPES}\nCASES = [{kinds}]\nAll = make_dataclass('All', [(f'f{{at}}', kind) for at, (kind, _) in " \
                 "enumerate(CASES)])\n" \
                 "def same(a, b): return a == b and repr(a).split('defaultdict')[0] == repr(b).split('defaultdict')[0]"
        save = "[self.save(str(at), value) for at, (_, value) in enumerate(CASES)]; " \
               "self.send('n2', All(*(value for _, value in CASES)))"
        load = "[self.load(str(at), kind, 0) for at, (kind, _) in enumerate(CASES)]"
        compare = "self.wrong = [repr(got) for got, (_, value) in zip({}, CASES, strict=True) if not same(got, value)]"
        on_message = f"def on_message(self, sender, all): {compare.format('vars(all).values()')}"
        reader = python(compare.format(load), on_message, before)
        for first in (load, "pass"):  # a key may be saved before any load has named its type
            *saves, send = last_response(*python(f"{first}; {save}", before=before), START, TAKE)["actions"]
            restart = START | {"saved": {key: value for _, key, value in saves}}
            for event in (TAKE, {"event": "message", "from": "n2", "body": send[2]}):
                self.assertEqual(last_response(*reader, restart, event).get("view"), {"wrong": []})

    def test_a_message_may_be_imported_lazily(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        Path(folder, "messages.py").write_text("from dataclasses import dataclass\n@dataclass\nclass Spread: tag: str")
        before = f"import sys; sys.path.append({folder!r})\nlazy from messages import Spread"
        response = last_response(*python("self.send('n2', Spread('alps'))", before=before))
        self.assertEqual(response.get("actions"), [["send", "n2", {"type": "spread", "tag": "alps"}]])

    def test_a_restored_defaultdict_has_a_factory_and_replies_are_plain_json(self):
        saved = {"k": {"1": {"2": 3}}, "box": {"type": "box", "loose": {}, "counts": {}, "starts": {}}}
        response = last_response(*python(
            "kind = defaultdict[int, defaultdict[int, int]]; nines = defaultdict(lambda: defaultdict(lambda: 9)); "
            "self.x = [self.load('k', kind, None)[0][0], self.load('k', kind, nines)[1][0], "
            "self.load('box', Box, None).starts[0]]; self.reply(caller, box)", before=TYPES),
            START | {"saved": saved}, TAKE)
        self.assertEqual(response["view"], {"x": [0, 9, 7]})
        self.assertEqual(response["actions"][0][3]["loose"], {"1": [2, 3]})

    def test_what_cannot_work_is_named(self):
        twins = "ReadOk = make_dataclass('ReadOk', []); Read_ok = make_dataclass('read_ok', [])"
        cases = [
            (python("pass", "async def on_start(self): pass"), "N.on_start did not run: handlers cannot be async"),
            (python("yield"), "N.on_request did not run"),
            (python("self.later()", "async def later(self): pass"), r"'N.later' was never awaited \(node.py:6\)"),
            (python("pass", "def view(self): return self.missing"), r"view\(\) failed.*missing.*node.py:7"),
            (python("self.reply(caller, Read_ok())", before=twins), "both have the message type read_ok"),
            (python("self.load('k', list[Plain], [])", before=TYPES), "the type Plain cannot be restored.*self.load"),
            (python("self.load('k', Backlog, None)", before=TYPES), "the type deque cannot be restored.*self.load"),
            *((typescript(f"class Job {{ {member} }} class Own extends Job {{}} this.save('k', [new Own()]);"),
               "Own cannot be saved.*plain object.*node.ts:3") for member in ("run() {}", "#id = 1;")),
            (typescript("this.save('k', { at: new Date(0) });"), "Date cannot be saved"),
            # conda-forge's Node lacks Temporal, so this has the same tag and toJSON().
            (typescript("class Instant { get [Symbol.toStringTag]() { return 'Temporal.Instant'; } "
                        "toJSON() { return '1970'; } } this.save('k', [new Instant()]);"), "Instant cannot be saved"),
            (typescript("", "async onStart() { await 1; this.save('k', 1); }"), "onStart is async"),
            (typescript("", "*onStart() {}"), "onStart is a generator"),
            (typescript("this.later();", "async later() { await 1; this.save('k', 1); }"),
             "after its handler had returned"),
            (typescript("setTimeout(() => {}, 5);"), r"real clock.*setTimer\(\), at node.ts:3"),
            (typescript("", "view() { return this.missing.x; }"), r"view\(\) failed.*node.ts:4"),
        ]
        for program, words in cases:
            with self.subTest(program):
                self.assertRegex(last_response(*program).get("error", ""), words)

    def test_a_problem_cannot_be_async(self):
        check = {"event": "problem", "call": "check", "history": [], "views": {}}
        for program in (python("pass", before="class P(lab.Problem):\n  async def check(self, history, views): pass"),
                        ("ts", "class N extends Node {}\nP = class extends Problem { async check() {} };")):
            self.assertIn("async", last_response(*program, check)["error"])


if __name__ == "__main__":
    unittest.main()
