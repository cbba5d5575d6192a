"""./lab new, and ./lab sim and replay of a workload, as a reader uses them."""

import re
import shlex
import sys
import unittest
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[2] / folder) for folder in ("tests/lab", "tools/exercise")]
from labtest import LabTest
from support import WORKLOADS
from workloads import FILES

# In the starter of unique-ids.
REPLY = {"python": 'self.reply(caller, GenerateOk(id=""))',
         "typescript": 'this.reply(caller, { type: "generate_ok", id: "" });',
         "c++": 'reply(caller, GenerateOk{.id = ""});'}


class OwnTest(LabTest):
    def setUp(self):
        super().setUp()
        self.mine = self.state.parent / "my"
        self.environment["LAB_MINE"] = str(self.mine)

    def new(self, name, workload, language):
        self.lab_ok("new", name, "--workload", workload, "--in", language)
        return self.mine / name / FILES[language]

    def replying_with(self, name, language, code):
        """A protocol for unique-ids whose handler is `code`. Returns that line as FILE:NUMBER."""
        file = self.new(name, "unique-ids", language)
        before, after = file.read_text().split(REPLY[language])
        file.write_text(before + code + after)
        return f"{file.name}:{len(before.splitlines())}"

    def fails(self, status, *words):
        done = self.lab(*words)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def explained(self, *words):
        """Runs the command that a failing `sim` suggests."""
        command = re.search(r"(?m)^  \./lab (.* --explain)$", self.fails(1, "sim", *words))[1]
        return re.sub(r"(?m)^shrinking: .*\n", "", self.fails(1, *shlex.split(command)))  # progress on a slow machine


class Starting(OwnTest):
    def test_every_starter_runs_and_breaks_a_promise_of_its_workload(self):
        for number, workload in enumerate(WORKLOADS):
            with self.subTest(workload):
                self.new(workload + "1", workload, ("python", "typescript")[number % 2])
                output = self.fails(1, "sim", workload, "--mine", workload + "1")
                self.assertNotRegex(output, r"seed \d+: (error|well-formed)")

    def test_the_printed_command_explains_a_failure_on_one_screen(self):
        self.new("tickets", "custom", "python")
        explanation = self.explained("custom", "--mine", "tickets")
        self.assertLessEqual(len(explanation.splitlines()), 40)
        self.assertRegex(explanation, r"(?s)got take from .* crashed.* got take from .*handed out twice")

    def test_a_name_that_is_taken_changes_nothing(self):
        file = self.new("gossip", "broadcast", "python")
        file.write_text("mine")
        self.assertIn("already exists", self.fails(2, "new", "gossip", "--in", "python"))
        self.assertIn("is the name of an exercise", self.fails(2, "new", "broadcast", "--in", "python"))
        self.assertIn("a name has", self.fails(2, "new", "../up", "--in", "python"))
        self.assertEqual((file.read_text(), [*self.mine.iterdir()]), ("mine", [file.parent]))

    def test_the_wrong_simulator_names_the_right_one(self):
        self.new("gossip", "broadcast", "python")
        self.lab_ok("exercise", "start", "broadcast", "--in", "python")
        for system, name, right in (("g-set", "gossip", "broadcast"), ("chat", "gossip", "broadcast"),
                                    ("broadcast", "broadcast", "chat")):
            self.assertIn(f"./lab sim {right} --mine {name}", self.fails(2, "sim", system, "--mine", name))


class Explanations(OwnTest):
    def explanation(self, code, *words):
        self.replying_with("ids", "python", code)
        return self.explained("unique-ids", "--mine", "ids", "--seeds", "0..9", "--first", *words)

    def test_only_the_save_that_a_crash_lost_is_marked(self):
        text = self.explanation('n = self.load("n", int, 0); self.reply(caller, GenerateOk(f"{self.id}-{n}")); '
                                'self.save("n", n + 1)', "--set", "faults=crash")
        self.assertRegex(text, r"(?s)saved n \(lost in the crash\)[;\n].*crashed.*saved n[;\n]")

    def test_retries_are_numbered_and_errors_are_named(self):
        text = self.explanation("from node_support import Error; self.reply(caller, Error(11))",
                                "--set", "retries=1", "--set", "nodes=1")
        self.assertRegex(text, r"from Ann \(c1\); replied error\{UNAVAILABLE\}\n.*\(c1\) \(retry 1\);.*\n.*\(retry 2\)")


class Runtimes(OwnTest):
    def test_a_seed_gives_the_same_run_in_every_language(self):
        codes = {
            "python": 'self.busy(3); self.save("n", self.load("n", int, 0) + self.random(0, 4000000000)); '
                      'self.reply(caller, GenerateOk(str(self.load("n", int, 0) + self.now())))',
            "typescript": 'this.busy(3); this.save("n", this.load("n", 0) + this.random(0, 4000000000)); '
                          'this.reply(caller, { type: "generate_ok", id: String(this.load("n", 0) + this.now()) });',
            "c++": 'busy(3); save("n", load<std::int64_t>("n") + random(0, 4000000000)); '
                   'reply(caller, GenerateOk{std::to_string(load<std::int64_t>("n") + now())});',
        }
        runs = set()
        for number, (language, code) in enumerate(codes.items()):
            self.replying_with(f"same{number}", language, code)
            runs.add(self.lab_ok("replay", "unique-ids", "--mine", f"same{number}", "--seed", "1",
                                 "--set", "faults=crash"))
        self.assertEqual(len(runs), 1)
        self.assertRegex(runs.pop(), r"(?s)stops .*log=\[[^\n]*saved\{key=")

    def test_large_saves_are_atomic_and_durable_before_the_reply(self):
        code = ('n = self.load("n", int, 0); '
                'assert self.load("large", str, "") == ("é" * 20_000 + str(n) if n else ""); '
                'self.save("n", n + 1); self.save("large", "é" * 20_000 + str(n + 1)); '
                'self.reply(caller, GenerateOk(f"{self.id}-{n}"))')
        self.replying_with("large", "python", code)
        self.lab_ok("sim", "unique-ids", "--mine", "large", "--seeds", "0..7",
                    "--set", "faults=crash", "--set", "nodes=2")

    def test_a_mistake_is_reported_with_its_line(self):
        mistakes = [
            ("python", "{}[request.__class__]", 1, "KeyError"),
            ("python", "self.reply(caller, GenerateOk(b'x'))", 1, "bytes cannot be sent"),
            ("python", "self.save('k', 'x' * 300_000)", 1, "the limit is 256 KiB"),
            ("python", "while True: self.send('n1', Ping(1))", 1, "a storm"),
            ("python", "self.send('n9', Ping(1))", 1, "there is no node 'n9'"),
            ("python", "while True: pass", 3, "endless loop"),
            ("typescript", "this.nodes[7].length;", 1, "TypeError"),
            ("typescript", "this.save('k', new Set());", 1, "a Set cannot be sent"),
            ("typescript", "this.save('k', 'x'.repeat(300_000));", 1, "the limit is 256 KiB"),
            ("typescript", "for (;;) this.send('n1', { type: 'ping', number: 1 });", 1, "a storm"),
            ("c++", "send(nodes[7], Ping{});", 1, "an index that is out of range"),
        ]
        for number, (language, code, status, words) in enumerate(mistakes):
            with self.subTest(code):
                place = self.replying_with(f"wrong{number}", language, code)
                output = self.fails(status, "sim", "unique-ids", "--mine", f"wrong{number}", "--jobs", "1")
                self.assertIn(words, output)
                self.assertIn(place, re.sub(r'", line ', ":", output))

    def test_a_real_clock_is_reported_as_nondeterminism(self):
        code = "import time; self.reply(caller, GenerateOk(str(time.time_ns())))"
        place = self.replying_with("clock", "python", code)
        self.assertRegex(self.fails(3, "sim", "unique-ids", "--mine", "clock"), f"(?s)not deterministic.*{place}")


if __name__ == "__main__":
    unittest.main()
