"""What is read out of the words of compilers, tests and simulators; how a long build is shown."""

import ast
import io
import json
import os
import signal
import subprocess
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest import TestCase, mock

import sample

import build
import progress
from answers import Answer
from exercises import read_exercises

ENTRY = Path(sample.__file__).resolve().parents[1] / "exercise"

GCC = """[1/3] Building CXX object x.o
FAILED: x.o
/usr/bin/c++ -Wall -o x.o -c ../../my/x/queue.cpp
../../my/x/queue.cpp: In function 'int f()':
../../my/x/queue.cpp:3:5: error: 'a' was not declared
    3 |     a = b;
      |     ^
../../my/x/queue.cpp:3:9: error: 'b' was not declared
    3 |     a = b;
      |         ^
ninja: build stopped: subcommand failed.
"""


class Words(TestCase):
    def program(self, script: str) -> Path:
        folder = TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        file = Path(folder.name) / "program"
        file.write_text(f"#!/bin/sh\n{script}\n")
        file.chmod(0o755)
        return file

    def with_program(self, script: str, call):
        return call([str(self.program(script))])

    def simulated(self, script: str) -> build.Verdict:
        return build.simulate([str(self.program(script))], 2, 0, 9)

    def test_the_first_error_alone_with_its_place(self):
        self.assertEqual(
            build.first_error(GCC),
            "my/x/queue.cpp:3:5: error: 'a' was not declared\n    3 |     a = b;\n      |     ^",
        )

    def test_an_error_in_a_header_of_the_system_is_told_with_the_line_that_led_there(self):
        header = "/usr/include/c++/12/variant:1762:5: error: static assertion failed\n"
        led = "../../my/x/queue.cpp:19:20:   required from here\n"
        other = "/usr/include/c++/12/variant:1800:9:   required from 'visit'\n"
        self.assertEqual(build.first_error(f"[1/3] Building\n{other}{led}{header}", [Path("my/x/queue.cpp")]),
                         (led + header).replace("../../", "").strip())
        self.assertEqual(build.first_error(header), header.strip())

    def test_the_nested_notes_of_gcc_16_name_the_readers_line(self):
        output = Path(__file__).with_name("gcc-16-error.txt").read_text()
        self.assertRegex(build.first_error(output, [Path("my/relay/node.cpp")]),
                         r"my/relay/node.cpp:60:8: note: candidate 1: .*\n +60 \|   void on_message")

    def test_a_linkers_error_is_one(self):
        words = "[2/2] Linking\nqueue.cpp:(.text+0x1): undefined reference to `f()'\ncollect2: ld\n"
        self.assertEqual(build.first_error(words),
                         "queue.cpp:(.text+0x1): undefined reference to `f()'")
        words = "ld: cannot open link.d: Permission denied\ncollect2: error: ld returned 1 exit status\n"
        self.assertEqual(build.first_error(words), "ld: cannot open link.d: Permission denied")

    def test_without_an_error_the_end_is_shown(self):
        words = "".join(f"line {number}\n" for number in range(30))
        self.assertEqual(build.first_error(words).splitlines()[0], "line 20")

    def test_unit_tests_are_counted_from_their_results_and_not_from_prints(self):
        cases = [{"name": "A", "progress": "ended"}, {"name": "B", "progress": "ended", "failures": [{}]},
                 {"name": "C", "progress": "started"}, {"name": "D"}]
        results = {"testsuites": [{"testsuite": [case | {"classname": "Q", "result": "COMPLETED"} for case in cases]}]}
        said = f"echo '[       OK ] Q.B (0 ms)'; echo '{json.dumps(results)}' >\"${{1#*json:}}\"; exit 1"
        tests = self.with_program(said, build.run_tests)
        self.assertEqual((tests.passed, tests.failed, tests.unfinished, tests.total), (1, ["B"], "C", 4))

    def test_the_first_failure_is_told_with_its_place(self):
        words = ("[ RUN      ] Queue.B\n../my/x/queue_test.cpp:7: Failure\nExpected: one\n  Which is: two\n"
                 "\n../my/x/queue_test.cpp:9: Failure\nExpected: three\n[  FAILED  ] Queue.B (0 ms)\n")
        self.assertEqual(build.first_failure(words),
                         "queue_test.cpp:7\nExpected: one\n  Which is: two")
        self.assertEqual(build.first_failure("[       OK ] Queue.A (0 ms)\n"), "")

    def test_a_second_failure_of_the_same_test_is_not_told(self):
        words = "/my/x/queue_test.cpp:7: Failure\nExpected: one\n/my/x/queue_test.cpp:9: Failure\n"
        self.assertEqual(build.first_failure(words), "queue_test.cpp:7\nExpected: one")

    def test_unit_tests_that_die_are_told(self):
        tests = self.with_program("echo 'a reason' >&2; kill -SEGV $$",
                                  build.run_tests)
        self.assertEqual(tests.crashed, "a reason")
        self.assertFalse(tests.good)

    def test_a_program_that_runs_no_test_or_exits_midway_does_not_pass(self):
        for script in ("exit 0", "echo '[       OK ] Queue.A (0 ms)'"):
            self.assertFalse(self.with_program(script, build.run_tests).good)

    def test_a_campaign_is_read(self):
        said = ("""echo '{"seed":3,"checker":"kept","what":"one"}'
                echo '{"seed":5,"checker":"kept","what":"two"}'
                echo '{"seed":4,"checker":"crash","what":"signal 11"}'
                echo '{"seeds_that_broke":{"kept":2,"more":0}}'; exit 1""")
        verdict = self.simulated(said)
        self.assertEqual((verdict.broken(), verdict.kept()), (["kept", "crash"], []))
        self.assertEqual(verdict.first["kept"]["seed"], 3)

    def test_a_campaign_that_dies_is_told(self):
        self.assertEqual(self.simulated("echo 'out of it' >&2; exit 3").crashed, "out of it")

    def test_a_core_that_dies_is_reported_by_its_exception_or_else_by_the_host(self):
        host = """echo 'error: the core `x` exited with status 1' >&2; echo '  input: {}' >&2; exit 3"""
        stack = r"printf 'seed 2: a print\nstack trace:\nSyntaxError: no\n    at load (node:1)\n\n' >&2;"
        self.assertEqual(self.simulated(stack + host).crashed, "SyntaxError: no")
        self.assertEqual(self.simulated(host).crashed, "it exited with status 1\n  input: {}")

    def test_the_first_failure_has_its_own_story_and_only_the_last_prints(self):
        prints = "".join(f"|     printed: x.cpp:{number}: Failure\n" for number in range(35))
        words = (f"[ RUN      ] Q.A\n| passes\n[       OK ] Q.A\n[ RUN      ] Q.B\n| sent\n{prints}"
                 "story.cpp:7: Failure\nFailed\nexpected: 1\nbut got:  2\n| later\n")
        lines = build.first_failure(words).splitlines()
        self.assertEqual(lines[:3], ["sent", "    (5 earlier printed lines omitted)", "    printed: x.cpp:5: Failure"])
        self.assertEqual(lines[-4:], ["    printed: x.cpp:34: Failure", "", "expected: 1", "but got:  2"])

    def test_a_readers_debugging_output_is_skipped(self):
        verdict = self.simulated("""printf 'term 3\\nhalf a li{"seeds_that_broke":{"kept":1}}'""")
        self.assertEqual(verdict.broken(), ["kept"])

    def test_a_campaign_that_stops_early_says_how_many_seeds_ran(self):
        self.assertEqual(self.simulated("""echo '{"seeds":4,"seeds_that_broke":{"kept":1}}'""").seeds, 4)


class Building(TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(TemporaryDirectory()))
        self.enterContext(mock.patch.object(build, "BUILD", self.folder))
        self.enterContext(mock.patch.object(build, "HOMES", self.folder / "homes"))
        self.enterContext(mock.patch("answers.HOMES", self.folder / "homes"))
        (self.folder / "exercises/checked_headers").mkdir(parents=True)
        (self.folder / "exercises/checked_headers/undetected.txt").touch()
        (self.folder / "exercises/mine_a").write_text("first")
        self.compiled = self.enterContext(mock.patch.object(build, "compiled", return_value=(0, "")))
        self.enterContext(mock.patch.object(build, "can_sanitize", return_value=True))
        self.cpp = Answer(read_exercises()["retry"], self.folder / "a")
        self.python = Answer(read_exercises("python")["retry"], self.folder / "b")

    def test_answers_are_built_together_and_known_targets_need_no_cmake(self):
        (self.folder / "build.ninja").write_text("\nbuild exercises/mine_a: x\nbuild exercises/exercise_queue: x")
        with mock.patch.object(build, "ALONE", "/no/such/program"):
            self.assertEqual(build.build([self.cpp, self.python, self.python]).error, "")
        self.compiled.assert_called_once_with(["exercises/mine_a", "exercises/exercise_queue"], 3)

    def test_an_answer_keeps_its_program_when_a_namesake_is_built_until_its_folder_is_deleted(self):
        ann, bob = (Answer(self.cpp.exercise, self.folder / name / "a") for name in ("ann", "bob"))
        self.enterContext(mock.patch.object(build, "configured", return_value=""))
        for answer, text in (ann, "first"), (bob, "second"), (bob, "third"):
            answer.folder.mkdir(parents=True, exist_ok=True)
            (self.folder / "exercises/mine_a").unlink()
            (self.folder / "exercises/mine_a").write_text(text)
            build.build([answer])
        self.assertEqual([Path(one.command()[0]).read_text() for one in (ann, bob)], ["first", "third"])
        ann.folder.rmdir()
        build.build([bob])
        self.assertEqual([one.home.exists() for one in (ann, bob)], [False, True])

    def test_what_cmake_says_is_told(self):
        with mock.patch.object(build, "configured", lambda targets: "CMake Error: no compiler"):
            self.assertIn("no compiler", build.build([self.cpp]).error)

    def test_a_tool_that_fails_is_quoted_without_ninjas_progress(self):
        self.compiled.return_value = (1, "[0/2]\n[1/2] Building x.o\nFAILED: x.o\nc++ -c x.cpp\n\nsort panicked\n")
        with mock.patch.object(build, "configured", return_value=""):
            self.assertEqual(build.build([self.cpp]).error, "sort panicked")

    def test_a_prebuilt_package_builds_nothing_and_rejects_cpp(self):
        (self.folder / "PREBUILT").touch()
        self.assertEqual(build.build([self.python], ["a/node"]).error, "")
        self.assertIn("source checkout with a compiler", build.build([self.cpp]).error)
        self.compiled.assert_not_called()


class Shown(TestCase):
    def shown(self, steps: int, is_terminal: bool = False) -> str:
        out = io.StringIO()
        out.isatty = lambda: is_terminal
        shown = progress.Shown(6, out)
        for step in range(1, steps + 1):
            shown.take(f"[{step}/{steps}] Building CXX object x.o\n")
        shown.take("a warning\n")
        shown.end()
        return out.getvalue()

    def test_a_long_build_says_that_it_is_one_and_how_far_it_is(self):
        lines = self.shown(100).splitlines()
        self.assertIn("also builds the checker: 100 steps", lines[0])
        self.assertEqual(lines[1:4], ["  step 10 of 100", "  step 20 of 100", "  step 30 of 100"])
        self.assertEqual(len(lines), 11)

    def test_a_short_build_says_nothing(self):
        self.assertEqual(self.shown(6), "")

    def test_at_a_terminal_one_line_changes(self):
        self.assertIn("\r\033[K  step 6 of 6", self.shown(6, is_terminal=True))

    def test_at_a_terminal_the_seconds_of_a_long_step_pass(self):
        out = io.StringIO()
        out.isatty = lambda: True
        shown = progress.Shown(6, out)
        shown.take("[0/6]\n")
        shown.begun -= 17
        shown.tick()
        self.assertIn("step 0 of 6 ... 17 s", out.getvalue())

    def test_other_work_is_shown_until_it_ends(self):
        out = io.StringIO()
        out.isatty = lambda: True
        with mock.patch("sys.stderr", out), progress.showing("simulating") as shown:
            shown.tick()
        self.assertRegex(out.getvalue(), r"simulating \.\.\. \d+ s\r\033\[K$")

    def test_a_log_gets_no_count_of_smaller_runs(self):
        out = io.StringIO()
        for line in ("shrinking: 5 smaller runs tried", "shrinking: stopped after 600 s"):
            progress.Shown(6, out).report(line)
        self.assertEqual(out.getvalue(), "  shrinking: stopped after 600 s\n")

    def test_who_is_in_the_way_is_told(self):
        out = io.StringIO()
        progress.Shown(6, out).take("Waiting for another ./lab (pid 7) to finish.\n")
        self.assertIn("(pid 7)", out.getvalue())

    def test_a_build_gives_its_words_and_its_status(self):
        status, words = progress.run(["sh", "-c", "echo '[1/1] x'; echo bad >&2; exit 3"],
                                     Path("/"), 6)
        self.assertEqual((status, words), (3, "[1/1] x\nbad\n"))


class Entry(TestCase):
    def test_who_reads_the_first_lines_alone_gets_no_error(self):
        read, write = os.pipe()
        os.close(read)
        done = subprocess.run([ENTRY, "list"], stdout=write, stderr=subprocess.PIPE, text=True,
                              check=False)
        os.close(write)
        self.assertEqual((done.returncode, done.stderr), (-signal.SIGPIPE, ""))

    def test_an_older_python_can_read_it(self):
        ast.parse(ENTRY.read_text(), feature_version=(3, 4))
        modules = [node for node in ast.parse(ENTRY.read_text()).body
                   if isinstance(node, (ast.Import, ast.ImportFrom))]
        self.assertEqual([name.name for node in modules for name in node.names], ["signal", "sys"])
