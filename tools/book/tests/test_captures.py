"""Transcripts: what differs from a fresh run is found, and what varies is masked in the comparison."""

import os
import re
import subprocess
from unittest import mock

from book_check import captures, capturing, sessions

from .sample import ROOT, SampleChapter

PAGE = "src/first.md"
COMPOSE = "$ docker compose -f examples/01-queue/docker-compose.yml ps"
SPEC = "tools/book/captures/greeting.txt"
KEPT = "src/generated/greeting.txt"


class Transcripts(SampleChapter):
    def show(self, text: str) -> None:
        self.append(PAGE, f'\n<div class="on-machine">\n{text}\n</div>\n')

    def test_one_that_a_fresh_run_does_not_print(self):
        self.replace(KEPT, "hello\nworld", "hello\nmoon")
        self.assert_finds("capture", "a fresh run says 'world' here")

    def test_one_that_has_a_line_too_few(self):
        self.replace(KEPT, "hello\nworld\n", "hello\n")
        self.assert_finds("capture", "a fresh run says 'world' here")

    def test_progress_on_a_slow_machine_is_left_out(self):
        lines = [
            "progress: 2 of 50 seeds",
            "  building sim: 3 of 9 ... 10 s",
            "The first run also builds the checker: 9 steps.",
            "  step 3 of 9",
            "shrinking: 5 smaller runs tried",
            "done",
        ]
        self.write(SPEC, "print " + "; ".join(f"echo '{line}'" for line in lines) + "\n")
        self.assertEqual(capturing.fresh(self.root, captures.read(self.root, "greeting")).text, "done\n")

    def test_cd_lasts_and_the_home_folder_is_not_the_real_one(self):
        self.write(SPEC, 'unseen test ~/ != "$HOME/" && mkdir -p ~/project\nrun cd ~/project\nprint pwd\n')
        text = capturing.fresh(self.root, captures.read(self.root, "greeting")).text
        self.assertEqual(text, "$ cd ~/project\n~/project\n")

    def test_one_that_is_not_there(self):
        self.write("tools/book/captures/other.txt", "run echo\n")
        self.assert_finds("capture", "is not there")

    def test_one_that_nothing_describes(self):
        self.write("src/generated/other.txt", "typed\n")
        self.assert_finds("capture", "nothing describes this file")

    def test_a_command_that_fails(self):
        self.write(SPEC, "run echo hello; echo world\nrun echo broken; exit 3\n")
        self.assert_finds("capture", "ended with 3, and said at last: broken")

    def test_a_description_that_is_not_understood(self):
        for line, words in [
            ("first", "invalid literal"),
            ("lines", "a pattern is wanted"),
            ("lines [", "unterminated"),
            ("mask \\d+ => 17", "<such a word>"),
            ("mask \\d+ => \\1<n>", "invalid group reference"),
            ("until echo", "=> between them"),
            ("part late", "begins before the first command"),
            ("walk", "not understood"),
        ]:
            with self.subTest(line):
                self.write(SPEC, f"run echo hello; echo world\n{line}\n")
                self.assert_finds("capture", words)
        self.write(SPEC, "first 3\n")
        self.assert_finds("capture", "stands below no run")
        self.write(SPEC, "live\n")
        self.assert_finds("capture", "nothing is run")

    def test_those_of_running_systems_are_compared_when_asked_for(self):
        self.write(SPEC, "live\nrun echo hello; echo moon\n")
        self.write(KEPT, "$ echo hello; echo moon\nhello\nsun\n")
        self.assertEqual(self.problems(), [])
        self.assert_found(self.problems(live=True), "capture", "a fresh run says 'moon' here")

    def test_a_part_that_is_not_named(self):
        self.write(SPEC, "part one\nrun echo hello; echo world\n")
        text = "$ echo hello; echo world\nhello\nworld\n"
        self.write(KEPT, f"# ANCHOR: one\n{text}# ANCHOR_END: one\n")
        self.assert_finds("transcript", "greeting has parts")
        self.replace(PAGE, "greeting.txt", "greeting.txt:one")
        self.assertEqual(self.problems(), [])

    def test_a_typed_command_of_lab(self):
        for block in ("console\n$ ./lab up", "sh\n./lab up", "text\n  ./lab up"):
            with self.subTest(block):
                text = (self.root / PAGE).read_text(encoding="utf-8")
                self.show(f"\n```{block}\n```\n")
                self.assert_finds("transcript", "captured, not typed")
                self.write(PAGE, text)

    def test_a_command_in_a_list_is_not_output(self):
        self.show(f"\n- so\n\n  ```console\n  {COMPOSE}\n  ```\n")
        self.assertEqual(self.problems(), [])

    def test_typed_output(self):
        self.show(f"\n```console\n{COMPOSE}\nnothing\n```\n")
        self.assert_finds("transcript", "their output are captured")

    def test_a_typed_command_that_no_check_runs(self):
        self.show("\n```console\n$ curl http://127.0.0.1:4100\n```\n")
        self.assert_finds("transcript", "captured, not typed")

    def test_a_compose_command_that_the_compose_tests_would_not_run(self):
        self.show("\n```console\n$ docker compose ps\n```\n")
        self.assert_finds("transcript", "captured, not typed")

    def test_a_continuation_prompt_on_any_page(self):
        self.append("src/folder/second.md", "\n```console\n$ worker \\\n> --work-ms 1\n```\n")
        self.assert_finds("transcript", "must not begin with a > prompt")

    def test_docker_compose_may_be_typed_and_lab_may_be_on_pages_beside_the_sessions(self):
        self.append("src/folder/second.md", "\n```console\n$ ./lab up\nThe book\n```\n")
        self.show(f"\n```console\n{COMPOSE}\n```\n")
        self.assertEqual(self.problems(), [])

    def test_a_listing_that_a_command_prints_needs_no_anchor(self):
        self.write("tools/book/captures/stage.txt", "print echo 'int a();'\n")
        self.write("src/generated/stage.txt", "int a();\n")
        self.append(PAGE, "\n```cpp\n{{#include generated/stage.txt}}\n```\n")
        self.assertEqual(self.problems(), [])


class Capturing(SampleChapter):
    def text(self, spec: str) -> str:
        self.write(SPEC, spec)
        return capturing.fresh(self.root, captures.read(self.root, "greeting")).text

    def test_the_lines_that_are_asked_for_with_a_mark_for_the_others(self):
        for shown, wanted in [
            ("", "1 2 3 4 5 6"),
            ("first 2", "1 2 [...]"),
            ("last 2", "[...] 5 6"),
            ("first 1\nlast 1", "1 [...] 6"),
            ("first 9", "1 2 3 4 5 6"),
            ("lines [35]", "[...] 3 [...] 5 [...]"),
            ("between 2 => 4", "[...] 2 3 4 [...]"),
            ("once .", "[...] 1 [...]"),
            ("once 6", "[...] 6 [...]"),
            ("first 1\nonce 2", "1 [...] 2 [...]"),
            ("once 2\nonce [135]", "[...] 2 [...] 3 [...]"),
        ]:
            with self.subTest(shown):
                text = self.text(f"print seq 6\n{shown}\n")
                self.assertEqual(" ".join(text.split()), wanted)

    def test_lines_that_are_not_there(self):
        for shown in ("lines 7", "once 7", "between 7 => 1", "between 2 => 1", "once 2\nonce 1"):
            with self.subTest(shown), self.assertRaisesRegex(capturing.Failed, "no line is shown"):
                self.text(f"print seq 6\n{shown}\n")

    def test_a_long_line_is_folded_or_cut_with_a_mark(self):
        words = "word " * 30
        folded = self.text(f"run echo {words}\n").splitlines()[1:]
        self.assertEqual(" ".join(" ".join(folded).split()), words.strip())
        self.assertLessEqual(max(map(len, folded)), captures.TRANSCRIPT_WIDTH)
        cut = self.text(f"run echo {words}\ncut\n").splitlines()[1:]
        self.assertEqual([len(line) for line in cut], [captures.TRANSCRIPT_WIDTH])
        self.assertTrue(cut[0].endswith(" [...]"))

    def test_what_is_unseen_is_run_and_an_end_comes_in_any_case(self):
        end = f"after touch {self.root}/ended\n"
        text = self.text(f"unseen touch {self.root}/begun\nrun ls {self.root}/begun\n{end}")
        self.assertIn("<course>/begun\n", text)
        self.assertTrue((self.root / "ended").exists())
        (self.root / "ended").unlink()
        with self.assertRaises(capturing.Failed):
            self.text(f"run false\n{end}")
        self.assertTrue((self.root / "ended").exists())

    def test_it_waits_until_something_is_said(self):
        count = f"{self.root}/count"
        text = self.text(f"until echo x >>{count}; wc -l <{count} => ^3\nprint wc -l <{count}\n")
        self.assertEqual(text, "3\n")

    def test_an_until_has_its_own_timeout_and_shows_the_last_output(self):
        with (
            mock.patch.object(capturing, "UNTIL_TIMEOUT_S", 2),
            self.assertRaisesRegex(capturing.Failed, "did not print leader .*follower"),
        ):
            self.text("until echo follower => leader\nrun true\n")

    def test_hidden_output_still_has_its_exit_status_checked(self):
        self.assertEqual(self.text("run seq 3\nhide\n"), "$ seq 3\n")
        with self.assertRaises(capturing.Failed):
            self.text("run false\nhide\n")

    def test_a_command_to_interrupt_must_still_be_running(self):
        self.assertEqual(self.text("run sleep 1000\ninterrupt 0.5\n"), "$ sleep 1000\n")
        with self.assertRaisesRegex(capturing.Failed, "before Ctrl-C"):
            self.text("run true\ninterrupt 60\n")

    def test_what_a_command_leaves_running_is_not_waited_for(self):
        self.assertEqual(
            self.text(f"print sleep 1000 & echo $! >{self.root}/pid; echo on\n"), "on\n"
        )
        os.kill(int((self.root / "pid").read_text()), 15)

    def test_an_expected_failure(self):
        self.assertEqual(self.text("run exit 3\nexit 3\n"), "$ exit 3\n")

    def test_systems_run_apart_from_those_of_the_reader_and_look_the_same(self):
        self.write("examples/queue/system.toml", 'name = "queue"\nport = 4100\n')
        text = self.text(
            "run cat $LAB_SYSTEMS/*/*/*; echo http://127.0.0.1:4100 port 4101\n"
            "print echo $LAB_STATE; grep -c '= 4100' $LAB_SYSTEMS/*/*/*\nexit 1\n"
        )
        self.assertIn("http://127.0.0.1:4100 port 4101\n<course>/.lab\n0\n", text)

    def test_the_time_is_measured_and_compared_with_nothing(self):
        self.write(SPEC, "run sleep 0.3; echo hello; echo world\n")
        taken = capturing.write(self.root, "greeting")
        self.assertGreaterEqual(taken["greeting"], 0.3)
        self.assertEqual(captures.read_times(self.root), {"greeting": round(taken["greeting"], 1)})
        captures.write_times(self.root, {"greeting": 20.0})
        self.assertEqual(self.problems(), [])


class MaskedValues(SampleChapter):
    LONG = " and so on" * 12

    def prints(self, output: str, modifiers: str = "") -> None:
        self.write("output", f"{output}\n")
        self.write(SPEC, f"run cat output\n{modifiers}\nmask \\(pid \\d+\\) => (pid <number>)\n")

    def captured(self) -> str:
        capturing.write(self.root, "greeting")
        return captures.transcript(self.root, "greeting")

    def differences(self) -> list[int]:
        return [problem.line for problem in capturing.check_one(self.root, "greeting", live=False)]

    def test_the_page_shows_the_real_value(self):
        self.prints("runs (pid 17)")
        self.assertEqual(self.captured(), "$ cat output\nruns (pid 17)\n")

    def test_only_a_change_outside_the_masks_is_reported_and_rewritten(self):
        for line, modifier in [
            ("runs (pid 17)", ""),
            (f"runs (pid 17){self.LONG}", ""),
            (f"runs (pid 17){self.LONG}", "cut"),
            (f"runs (pid 17) {'x' * 68}", ""),  # only the longer value makes it wrap
            (f"runs (pid 17) {'x' * 68}", "cut"),
        ]:
            for old, new in [("17", "1234567"), ("1234567", "17")]:
                with self.subTest(line=line, modifier=modifier, old=old):
                    self.write(KEPT, "")
                    self.prints(f"{line.replace('17', old)}\n    indented", modifier)
                    first = self.captured()
                    self.prints(f"{line.replace('17', new)}\n    indented", modifier)
                    self.assertEqual(self.differences(), [])
                    self.assertEqual(self.captured(), first)
                    self.prints(f"{line.replace('runs', 'dies')}\n    indented", modifier)
                    self.assertEqual(self.differences(), [2])
                    self.assertIn("dies (pid 17)", self.captured())

    def test_a_change_in_a_continuation_or_an_extra_line_is_reported(self):
        self.prints(f"runs (pid 17){self.LONG} today\nend")
        self.captured()
        self.prints(f"runs (pid 17){self.LONG} tomorrow\nend")
        self.assertEqual(self.differences(), [2])
        self.prints(f"runs (pid 17){self.LONG} today")
        self.assertEqual(self.differences(), [4])

    def test_a_stored_placeholder_is_rejected_and_capturing_replaces_it(self):
        self.prints("runs (pid 17)")
        self.write(KEPT, "$ cat output\nruns (pid <number>)\n")
        self.assertEqual(self.differences(), [0])
        self.assertIn("(pid 17)", self.captured())

    def test_a_cut_through_a_masked_value_is_rejected(self):
        self.prints(f"{'x' * 70} (pid 1234567) and more", "cut")
        with self.assertRaisesRegex(capturing.Failed, "masks no longer match"):
            self.captured()


class ThePrograms(SampleChapter):
    def output(self, *command: str, status: int = 0) -> str:
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout

    def test_capture_refuses_a_name_that_is_not_described(self):
        said = self.output(f"{ROOT}/tools/book/capture", "nothing", status=2)
        self.assertIn("there is no tools/book/captures/nothing.txt", said)

    def test_times_prints_every_session(self):
        said = self.output(f"{ROOT}/tools/book/times")
        printed = [int(number) for number in re.findall(r"(?m)^session (\d+) ", said)]
        self.assertEqual(printed, sorted(sessions.read(ROOT).pages))
