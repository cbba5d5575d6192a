"""./lab test on parts that pass, fail and cannot run: what it says and how it exits."""

from project import ROOT, Project

PARTS = """
part good that which passes
run true
rest
part bad that which fails
run echo the reason of the failure
run false
run echo never reached
part absent that which cannot run here
run ./absent
part missing a program that is not there
run no-such-program
"""


class Summary(Project):
    def setUp(self):
        super().setUp()
        absent = "#!/bin/sh\necho needs a thing that is not here\nexit 77\n"
        self.write({"tools/test/parts.txt": PARTS, "absent": absent})
        (self.root / "absent").chmod(0o755)

    def test_all_that_passes_passes(self):
        status, shown = self.run_parts("good")
        self.assertEqual(status, 0)
        self.assertTrue(shown.endswith("\n1 passed, 0 failed, 0 skipped\n"))

    def test_without_a_word_the_quick_parts_run(self):
        status, shown = self.run_parts()
        self.assertEqual(status, 0)
        self.assertTrue(shown.endswith("\n1 passed, 0 failed, 0 skipped\n"))

    def test_the_processor_time_of_a_commands_orphans_is_shown_and_remembered(self):
        self.commit({"tools/test/parts.txt": "part busy\nrun sh busy.sh\npart idle\nrun sleep 1\n",
                     "busy.sh": "(python3 spin.py &) | cat; sleep 1",
                     "spin.py": "import time\nwhile time.process_time() < 1.1: pass\n"})
        for flags in ([], ["--list"]):
            self.assertRegex(self.run_parts(*flags)[1], r"busy +passed .* 1 s CPU.*\n +idle +passed .* 0 s CPU")

    def test_the_summary_counts_each_test_once_and_names_the_next_command(self):
        self.write({
            "tools/test/parts.txt": "part a\nrun cat ctest\nrun cat unittest\npart b\nrun cat node\nrun cat gtest\n",
            "ctest": "Ran 1 test in 0.1s\n50% tests passed, 1 tests failed out of 2\n",
            "unittest": "Ran 30 tests in 0.1s\n",
            "node": "\N{INFORMATION SOURCE} tests 200\n" * 2,
            "gtest": "[==========] 5000 tests from 3 test suites ran. (1 ms total)\n",
        })
        self.assertRegex(self.run_parts()[1], r"(?s)Summary.* 32 tests\n.* 5432 tests in 2 parts\n.*test --required")

    def test_transcripts_that_get_no_time_are_named_and_fail_nothing(self):
        script = f"echo tools/book/captures/late.txt | PYTHONPATH='{ROOT}/tools/book' python3 -m book_check.changes 0 0"
        self.write({"tools/test/parts.txt": f'part a x\nrun sh -c "{script}"\n', "tools/book/captures/late.txt": ""})
        status, shown = self.run_parts("--fail-on-skip")
        self.assertEqual(status, 0, shown)
        self.assertIn("skipped late: not started, for lack of time: run ./lab test book", shown)

    def test_a_system_adds_commands_to_a_part(self):
        (self.root / "examples/01-toy").mkdir(parents=True)
        (self.root / "examples/01-toy/parts.txt").write_text("part good\nrun false\n")
        status, shown = self.run_parts("good")
        self.assertEqual(status, 1)
        self.assertIn("that which passes", shown)

    def test_named_parts_run_in_that_order(self):
        _, shown = self.run_parts("bad", "good")
        self.assertLess(shown.index("that which fails"), shown.index("that which passes"))

    def test_a_failure_shows_its_output_and_where_all_of_it_is(self):
        status, shown = self.run_parts("bad")
        self.assertEqual(status, 1)
        self.assertIn("the reason of the failure", shown)
        self.assertIn("test-bad.log", shown)
        self.assertNotIn("never reached", shown)
        self.assertTrue(shown.endswith("\n0 passed, 1 failed, 0 skipped\n"))

    def test_a_failure_is_not_hidden_by_the_tests_that_pass_after_it(self):
        passed = "      Start 2: next\n2/99 Test #2: next ......   Passed    0.01 sec\n"
        (self.root / "said").write_text("the reason of the failure\n" + passed * 98)
        (self.root / "tools/test/parts.txt").write_text("part long many tests\nrun cat said\nrun false\n")
        self.assertIn("the reason of the failure", self.run_parts("long")[1])

    def test_what_cannot_run_is_named_with_the_reason(self):
        status, shown = self.run_parts("good", "absent")
        self.assertEqual(status, 0)
        self.assertRegex(shown, r"absent +skipped .* needs a thing that is not here")
        self.assertTrue(shown.endswith("\n1 passed, 0 failed, 1 skipped\n"))

    def test_a_skipped_part_can_count_as_failed(self):
        status, _ = self.run_parts("good", "absent", "--fail-on-skip")
        self.assertEqual(status, 1)

    def test_a_part_may_be_excused_by_name(self):
        strict = ("good", "absent", "--fail-on-skip", "--may-skip")
        status, shown = self.run_parts(*strict, "absent")
        self.assertEqual(status, 0)
        self.assertTrue(shown.endswith("\n1 passed, 0 failed, 1 skipped\n"))
        self.assertEqual(self.run_parts(*strict, "good")[0], 1)
        self.assertEqual(self.run_parts(*strict, "no-such-part")[0], 2)

    def test_a_skipped_test_is_listed_and_only_a_named_capability_excuses_it(self):
        (self.root / "sample.py").write_text(
            "import unittest\nclass Sample(unittest.TestCase):\n"
            "    def test_disk(self): self.skipTest('needs tape: no\\ndrive')\n"
        )
        (self.root / "sample.mjs").write_text(
            "import { test } from 'node:test';\ntest('test_disk', (t) => t.skip('needs tape: no\\ndrive'));\n"
        )
        for runner in (
            f'"{ROOT}/tests/run_unittest" sample',
            f'node --test --test-reporter "{ROOT}/tests/report_skips.mjs" sample.mjs',
        ):
            with self.subTest(runner):
                (self.root / "tools/test/parts.txt").write_text(f"part some tests\nrun {runner}\n")
                status, shown = self.run_parts()
                self.assertEqual(status, 0, shown)
                self.assertRegex(shown, r"skipped .*test_disk: needs tape: no drive")
                self.assertEqual(self.run_parts("--fail-on-skip", "--may-lack", "tap")[0], 1)
                self.assertEqual(self.run_parts("--fail-on-skip", "--may-lack", "tape")[0], 0)

    def test_a_sliced_part_runs_in_full_unless_a_slice_is_named(self):
        self.assertEqual(self.run_parts("good:1/2")[0], 2)
        (self.root / "tools/test/parts.txt").write_text("part long\nslices 3\nrun false {slice}\n")
        self.assertIn("$ false 1/1", self.run_parts("long")[1])
        self.assertIn("$ false 2/3", self.run_parts("long:2/3")[1])

    def test_what_would_begin_too_late_is_left_out_by_name(self):
        late = ("--fail-on-skip", "--begin-within", "0")
        status, shown = self.run_parts("good", "bad", *late)
        self.assertEqual(status, 0)
        self.assertRegex(shown, r"bad +skipped .* run ./lab test bad")
        self.assertTrue(shown.endswith("\n1 passed, 0 failed, 1 skipped\n"))
        self.assertEqual(self.run_parts("bad", *late)[0], 1)
        self.assertEqual(self.run_parts("good", "bad", "--begin-within", "9")[0], 1)

    def test_a_quick_part_is_never_too_late(self):
        _, shown = self.run_parts("bad", "good", "--begin-within", "0")
        self.assertTrue(shown.endswith("\n1 passed, 1 failed, 0 skipped\n"))

    def test_a_required_part_is_never_too_late_and_fails_if_it_cannot_run(self):
        with (self.root / "tools/test/parts.txt").open("a") as parts:
            parts.write("part needed by every run\nrequired\nrun ./absent\n")
        status, shown = self.run_parts("good", "needed", "--begin-within", "0", "--may-skip", "needed")
        self.assertEqual(status, 1)
        self.assertRegex(shown, r"needed +failed .* needs a thing that is not here")

    def test_parts_that_wait_run_side_by_side(self):
        meet = "part {0} meets\nwaits\nminutes 0\nrun sh -c 'touch {0}; until test -e {1}; do sleep 0.1; done'\n"
        self.write({"tools/test/parts.txt": meet.format("a", "b") + "part c x\nminutes 0\n" + meet.format("b", "a")})
        self.assertTrue(self.run_parts("--within", "1")[1].endswith("\n3 passed, 0 failed, 0 skipped\n"))

    def test_a_log_shows_how_far_a_build_is_while_it_runs(self):
        build = "echo '[41/180] Building CXX object a.o'; until test -e seen; do sleep 0.1; done"
        self.write({"tools/test/parts.txt": f'part slow builds\nminutes 0\nrun sh -c "{build}"\n'})
        with self.start("--within", "1") as running:
            self.assertTrue(any("compiling, 41 of 180" in line for line in running.stdout))
            self.write({"seen": ""})
            self.assertIn("1 passed", running.stdout.read())

    def test_a_log_names_the_latest_of_nodes_tests(self):
        tests = "echo '✔ the editor opens (12.5ms)'; until test -e seen; do sleep 0.1; done"
        self.write({"tools/test/parts.txt": f'part pages opens\nminutes 0\nrun sh -c "{tests}"\n'})
        with self.start("--within", "0.5") as running:
            self.assertTrue(any(line.endswith("passed: the editor opens\n") for line in running.stdout))
            self.write({"seen": ""})

    def test_a_log_cuts_a_long_progress_line(self):
        tests = f"echo '✔ {'x' * 500} (1ms)'; until test -e seen; do sleep 0.1; done"
        self.write({"tools/test/parts.txt": f'part pages opens\nminutes 0\nrun sh -c "{tests}"\n'})
        with self.start("--within", "0.5") as running:
            shown = next(line for line in running.stdout if "passed: x" in line)
            self.write({"seen": ""})
        self.assertEqual(len(shown.rstrip()), 120)

    def test_a_command_is_shown_as_a_user_would_type_it(self):
        self.write({"tools/test/parts.txt": "part style formats\nrun {lab} fmt --check\n"})
        self.assertIn("of: ./lab fmt --check", self.run_parts()[1])

    def test_a_program_that_is_not_there_is_a_failure(self):
        status, shown = self.run_parts("missing")
        self.assertEqual(status, 1)
        self.assertIn("cannot run no-such-program", shown)

    def test_one_failure_does_not_keep_the_rest_from_running(self):
        status, shown = self.run_parts("--all")
        self.assertEqual(status, 1)
        self.assertTrue(shown.endswith("\n1 passed, 2 failed, 1 skipped\n"))
