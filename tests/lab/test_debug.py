"""./lab exercise debug, with each language's debugger in a terminal."""

import json
import os
import pty
import re
import select
import subprocess

from answer_test import TOOL, AnswerTest
from labtest import ROOT

# What the debugger prints when it stops, and how to evaluate an expression and to leave.
DEBUGGERS = {"c++": (r"queue\.cpp:\d+.*\(gdb\) ", "print", "quit"),
             "python": (r"queue\.py\(\d+\).*\(Pdb\) ", "p", "quit"),
             "typescript": (r"queue\.ts:\d+.*debug> ", "exec", ".exit")}


class Debug(AnswerTest):
    def start(self, *words):
        self.terminal, other_end = pty.openpty()
        self.addCleanup(os.close, self.terminal)
        self.debugger = self.enterContext(subprocess.Popen(
            [TOOL, "debug", *words], env=self.env | {"TERM": "dumb"}, preexec_fn=lambda: os.login_tty(other_end)))
        self.addCleanup(self.debugger.kill)
        self.addCleanup(os.close, other_end)

    def expect(self, pattern, typed=""):
        os.write(self.terminal, f"{typed}\n".encode() if typed else b"")
        seen, silent_seconds = "", 0
        while not re.search(pattern, seen, re.DOTALL):
            if select.select([self.terminal], [], [], 1)[0]:
                seen += os.read(self.terminal, 65536).decode(errors="replace")
            else:
                silent_seconds += 1
                self.assertTrue(self.debugger.poll() is None and silent_seconds < 300, f"no {pattern} in:\n{seen}")

    def test_it_stops_in_the_handlers_of_the_failing_test(self):
        for language, (stop, show, leave) in DEBUGGERS.items():
            with self.subTest(language):
                self.answer("hand-out", language, solved=False)
                report = self.check("hand-out", 1)
                self.assertIn("\n  ./lab exercise debug hand-out\n", report)
                failed = re.search(r"failed  (\w+)", report)[1]
                self.start("hand-out")
                self.expect(f"the test {failed}.*{stop}")
                self.expect(stop, "c")  # the test enqueues twice
                self.expect(stop, "c")
                self.expect("Ann", f"{show} command.worker")
                if language == "c++":
                    self.expect('std::deque = .*payload = "owl.jpg".*payload = "wren.jpg"', "print queues_")
                self.expect(leave, leave)
                self.assertEqual(self.debugger.wait(), 0)

    def test_it_stops_in_an_answer_that_plain_node_rejects(self):
        self.answer("hand-out", "typescript", ("class Queue", "enum State { Pending = 4242 }\nclass Queue"),
                    ("    return { type", "    void State;\n    return { type"))
        self.start("hand-out", "--seed", "0")
        self.expect(r"break in .*queue\.ts:\d+.*debug> ")
        self.expect("4243", "exec State.Pending + 1")
        self.expect(".exit", ".exit")
        self.assertEqual(self.debugger.wait(), 0)

    def test_the_session_in_the_book_is_what_gdb_prints(self):
        session = (ROOT / "src/reference/debugging.md").read_text().split("```console")[1].split("```")[0]
        self.answer("hand-out", "c++", solved=False)
        self.start("hand-out")
        self.expect(r"\(gdb\) ")
        for exchange in session.split("(gdb) ")[1:]:
            typed, *printed = exchange.splitlines()
            self.expect(".*".join(re.escape(line) for line in [*printed, "(gdb) "] if line != "[...]"), typed)

    def test_it_stops_in_one_node_of_the_shrunk_run(self):
        self.answer("spread-tags", "python", solved=False)
        self.start("spread-tags", "--node", "2")
        self.expect(r"the shrunk run of seed \d+.*node\.py\(\d+\)on_.*\(Pdb\) ")
        self.expect("'n2'", "p self.id")
        self.assertIn("has no node 99", self.run_tool("debug", "spread-tags", "--node", "99", status=1))

    def test_a_static_variable_of_a_cpp_protocol_is_erased_as_in_the_check(self):
        self.answer("relay", "c++", ("class Shop", "int starts = 0;\nclass Shop"),
                    ("    orders_ = load", "    ++starts;\n    orders_ = load"), ('save("outbox", outbox_);', ""))
        self.start("relay", "--node", "1")
        self.expect(r"the shrunk run of seed \d+.*Shop::on_start.*\(gdb\) ")
        self.expect(r"Breakpoint \d+ at.*\(gdb\) ", "delete\nbreak Shop::on_start")
        self.expect(r"executing new program.*Shop::on_start.*\(gdb\) ", "c")
        self.expect(r"= 0\s", "print starts")

    def test_a_check_rejects_a_breakpoint_and_the_debugger_stops_only_there(self):
        file = self.answer("hand-out", "python", ("        leased: list", "        breakpoint()\n        leased: list"))
        self.assertRegex(self.check("hand-out", 1),
                         rf"exercise debug hand-out\n  at {self.line_of(file, 'breakpoint')}")
        self.start("hand-out", "--seed", "0")
        self.expect(r"on_lease\(\).*\(Pdb\) ")

    def test_the_configuration_for_vscode_runs_the_answer(self):
        self.answer("hand-out", "typescript", ("const oldest", "console.log(command.worker); const oldest"))
        printed = self.run_tool("debug", "hand-out", "--seed", "0", "--vscode", status=0)
        [launch] = json.JSONDecoder().raw_decode(printed, printed.index("{"))[0]["configurations"]
        done = subprocess.run([launch["runtimeExecutable"], *launch["runtimeArgs"], launch["program"]],
                              env=launch["env"], capture_output=True, text=True, check=True)
        self.assertIn("worker-1", done.stderr)
