"""The command line: help for every command, exit 2 for what is wrong in it."""

import re

from labtest import ROOT, LabTest

COMMANDS = [
    "up",
    "status",
    "logs",
    "down",
    "kill",
    "pause",
    "resume",
    "restart",
    "partition",
    "isolate",
    "delay",
    "heal",
    "test",
    "sim",
    "replay",
    "torture",
    "maelstrom",
    "linearize",
    "postgres",
    "prometheus",
    "traffic",
    "recipe",
    "hunt",
    "mutants",
    "exercise",
    "fmt",
    "tidy",
    "book",
    "bench",
    "package",
]


class CommandLine(LabTest):
    def test_lab_alone_fits_one_screen_and_has_the_commands_of_sessions_1_to_10(self):
        overview = self.lab_ok()
        for flag in ("--help", "-h", "help"):
            self.assertEqual(self.lab_ok(flag), overview)
        self.assertLess(len(overview.splitlines()), 24)
        self.assertLessEqual(max(map(len, overview.splitlines())), 80)
        self.assertIn("./lab help all", overview)
        sessions = re.findall(r"(?m)^session (?:\d|10) (.*)", (ROOT / "tools/book/sessions.txt").read_text())
        text = "".join((ROOT / "src" / page).read_text() for page in " ".join(sessions).split())
        for command in set(re.findall(r"\./lab ([a-z]+)", text)):
            self.assertRegex(overview, rf"(?m)(^  |; ){command}\b")

    def test_help_all_names_every_command(self):
        everything = self.lab_ok("help", "all")
        for command in COMMANDS + ["doctor"]:
            self.assertRegex(everything, rf"(?m)(^  |; ){command}\b")

    def test_every_command_explains_itself(self):
        for command in COMMANDS:
            self.assertIn("usage", self.lab_ok(command, "--help").lower())

    def test_what_is_wrong_is_named_and_exits_with_2(self):
        for arguments, words in [
            (("frobnicate",), "frobnicate"),
            (("up", "--bogus"), "--bogus"),
            (("up", "--port", "book"), "NAME=PORT"),
            (("up", "--port", "book=80"), "1024"),
            (("up", "--port", "queue=99999"), "65535"),
            (("up", "book", "--port", "queue=4200"), "not being started"),
            (("up", "--port", "book=4100"), "cannot both have port"),
            (("status", "--bogus"), "--bogus"),
            (("kill",), "name"),
            (("partition",), "groups"),
            (("partition", "1,2", "/"), "./lab partition 1,2 / 3,4,5"),
            (("isolate",), "name"),
            (("delay", "1", "2"), "ms"),
            (("delay", "1", "2", "soon"), "ms"),
            (("delay", "1", "2", "60001"), "60000"),
            (("test", "nothing-of-that-name"), "no part"),
            (("sim", "nothing"), "no simulator"),
            (("sim", "shards", "--core", "x", "--seeds", "0..1"), "Choose one of:"),
            (("up", "book", "--core", "x"), "./lab up queue --core"),
            (("sim", "queue", "--mine", "nothing"), "./lab exercise list"),
            (("replay", "queue", "--mine", "../my", "--seed", "0"), "no exercise '../my'"),
            (("sim", "queue", "--mine", "x", "--core", "y"), "--mine excludes --core"),
            (("sim", "queue", "--mine", "x", "--diff", "y"), "excludes"),
            (("sim", "consensus", "--mine", "x"), "./lab exercise list"),
            (("up", "queue", "--mine", "x", "--core", "y"), "excludes"),
            (("up", "book", "--mine", "x"), "./lab up queue --mine"),
            (("exercise", "burn"), "burn"),
            (("exercise", "start", "nothing"), "worker-dies"),
            (("exercise", "hint", "retry", "4"), "4"),
            (("hunt", "queue"), "--diff"),
            (("hunt", "queue", "--diff", "/nonexistent.diff"), "no diff"),
            (("hunt", "queue/nothing"), "no bug"),
            (("hunt", "raft/nothing"), "consensus/nothing"),
            (("hunt", "raft", "--diff", "raft/x.diff"), "raft/x.diff"),
            (("up", "book", "--port=raft=4500"), "'consensus', which is not being started"),
            (("hunt", "queue/nothing", "--diff", "x.diff"), "SYSTEM/NAME"),
            (("hunt", "queue", "--all"), "--all"),
            (("hunt", "queue", "--diff", "x.diff", "--seeds", "9..1"), "A..B"),
            (("hunt", "--all", "--starts", "0"), "--starts"),
            (("hunt", "--all", "--most-seeds", "1000001"), "--most-seeds"),
            (("hunt", "--all", "--starts", "2", "--seeds", "0..9"), "--seeds"),
            (("hunt", "queue/x", "--write", "x.md"), "--write requires --all"),
            (("mutants",), "system"),
            (("mutants", "nothing"), "queue"),
            (("mutants", "queue", "--seeds", "0"), "--seeds"),
            (("package", "--bogus"), "--bogus"),
            (("book",), "capture"),
            (("book", "burn"), "burn"),
            (("book", "capture", "nothing"), "nothing.txt"),
            (("book", "check", "--lives"), "--lives"),
            (("bench", "../net"), "no bench"),
            (("bench", "nothing", "--rounds", "1"), "no bench"),
            (("bench", "rig"), "no bench"),
        ]:
            with self.subTest(arguments):
                done = self.lab(*arguments)
                self.assertEqual(done.returncode, 2, done.stdout + done.stderr)
                self.assertIn(words, done.stdout + done.stderr)

    def test_up_with_an_answer_suggests_only_the_systems_that_were_named(self):
        suggestions = self.lab("up", "book", "store", "--mine", "split-brain").stderr
        self.assertIn("./lab up store --mine split-brain", suggestions)
        self.assertNotIn("queue", suggestions)

    def test_test_names_its_parts(self):
        listed = self.lab_ok("test", "--list")
        parts = re.findall(r"(?m)^part (\S+)", (ROOT / "tools/test/parts.txt").read_text())
        self.assertGreater(len(parts), 5)
        for part in parts:
            self.assertRegex(listed, rf"(?m)^  {part} ")

    def test_what_needs_something_running_says_so(self):
        for arguments in [
            ("kill", "x"),
            ("pause", "x"),
            ("restart", "x"),
            ("partition", "1", "/", "2"),
            ("isolate", "1"),
            ("delay", "1", "2", "5"),
            ("heal",),
        ]:
            done = self.lab(*arguments)
            self.assertEqual(done.returncode, 1)
            self.assertIn("nothing is running", done.stderr)
