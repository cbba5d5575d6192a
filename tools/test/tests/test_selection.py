"""Which parts a change selects, and which results are remembered."""

import contextlib
import os
import re
import shutil
import signal
import sys
import tempfile
import time
import unittest
from pathlib import Path
from unittest import mock

from project import ROOT, Project

PARTS = """
group prose
inputs book/ !*.png
part everything reads all files
minutes 3
inputs *
run true
rest
part pages reads the book
minutes 0.01
uses prose
run grep -q good book/page.md
part scripts in slices
minutes 4
slices 2
inputs scripts/
run sh scripts/check {slice}
"""


class Checkout(Project):
    def setUp(self):
        super().setUp()
        self.commit({"tools/test/parts.txt": PARTS, "book/page.md": "good", "scripts/check": "true"})

    def started(self, *arguments):
        return re.findall(r"(?m)^(\S+): .* \.\.\.$", self.run_parts(*arguments)[1])

    def states(self, *arguments):
        listed = self.run_parts("--list", *arguments)[1]
        return dict(re.findall(r"(?m)^ +(\S+) +(passed|failed|skipped|stale|never run)", listed))

    def after(self, texts):
        self.write(texts)
        selected = list(self.states("--changed"))
        self.commit({})
        return selected


class Changed(Checkout):
    def test_a_change_selects_the_parts_that_read_it_cheapest_first(self):
        self.assertEqual(self.started("--changed"), [])
        self.write({"book/page.md": "bad"})
        self.assertEqual(self.started("--changed"), ["pages", "everything"])
        self.assertEqual(self.run_parts("--changed")[0], 1)

    def test_commits_new_files_and_both_ends_of_a_move_count(self):
        self.assertEqual(self.after({"scripts/new": ""}), ["everything", "scripts"])
        self.assertEqual(self.started("--changed", "HEAD~"), ["everything", "scripts"])
        self.git("mv", "book/page.md", "scripts/page.md")
        self.assertEqual(self.after({}), ["pages", "everything", "scripts"])

    def test_a_file_that_no_part_claims_selects_everything(self):
        for texts in ({"unknown": ""}, {"book/excluded.png": ""}, {"tools/test/parts.txt": PARTS + "run true\n"}):
            self.assertEqual(self.after(texts), ["pages", "everything", "scripts"], texts)

    def test_an_unknown_revision_is_an_error_and_not_an_empty_selection(self):
        status, shown = self.run_parts("--changed", "no-such-branch")
        self.assertEqual(status, 2)
        self.assertIn("no-such-branch", shown)

    def test_the_build_graph_leads_from_a_header_to_the_parts_that_compile_it(self):
        shutil.copy(ROOT / "CMakePresets.json", self.root)
        self.commit({
            "tools/test/parts.txt": "part a x\nrun echo --target a\npart b x\ntargets b\npart lost x\ntargets lost\n",
            "CMakeLists.txt": """
                cmake_minimum_required(VERSION 4.4)
                project(small LANGUAGES CXX)
                add_library(library library.cpp)
                target_include_directories(library PRIVATE include)
                add_executable(a a.cpp)
                target_link_libraries(a library)
                add_executable(b b.cpp)
                target_compile_definitions(b PRIVATE HEADER="named.hpp")
            """,
            "library.cpp": '#include "outer.hpp"\n', "include/outer.hpp": '#include "../inner.hpp"\n', "inner.hpp": "",
            "a.cpp": "", "b.cpp": "#include HEADER\n", "named.hpp": "",
        })
        # CMake does not know the target of `lost`, so that part may depend on anything.
        self.assertEqual(self.after({"inner.hpp": "\n"}), ["a", "lost"])
        self.assertEqual(self.after({"named.hpp": "\n"}), ["b", "lost"])


class Topics(Checkout):
    PARTS = """
part bugs of each system
minutes 1
each system tools
slices 2
inputs examples/ exercises/ lib/
ignores lib/*.md
only tools echo the tools
run echo systems: {topics} pattern: ^({topics})$
part sample a few of them
sample-of bugs
inputs lib/
run true
part package of everything
minutes 2
inputs examples/ lib/ packaging/
release packaging/ installer
run true
"""

    def setUp(self):
        Project.setUp(self)
        self.commit({"tools/test/parts.txt": self.PARTS, "examples/1-a/system.toml": 'name = "a"',
                     "examples/2-b/system.toml": 'name = "b"', "exercises/one/exercise.toml": 'system = "b"'})

    def output_of(self, *arguments):
        self.assertEqual(self.run_parts(*arguments)[0], 0)
        return re.findall(r"(?m)^[^$].*", (self.root / ".lab/log/test-bugs.log").read_text())

    def test_a_file_selects_only_the_topic_that_owns_it_and_a_shared_file_all(self):
        self.assertEqual(self.after({"examples/1-a/core": ""}), ["bugs:a"])
        self.assertEqual(self.after({"exercises/one/answer": ""}), ["bugs:b"])
        self.assertEqual(self.after({"lib/shared": ""}), ["bugs"])
        self.assertEqual(self.after({"lib/README.md": ""}), [])

    def test_the_commands_get_the_chosen_topics_and_the_slices_have_each_once(self):
        self.assertEqual(self.output_of("bugs"), ["the tools", "systems: a b pattern: ^(a|b)$"])
        self.assertEqual(self.output_of("bugs:tools"), ["the tools"])
        self.assertEqual(self.output_of("bugs:1/2"), ["the tools", "systems: a pattern: ^(a)$"])
        self.assertEqual(self.output_of("bugs:2/2"), ["systems: b pattern: ^(b)$"])
        status, shown = self.run_parts("bugs:c")
        self.assertEqual(status, 2)
        self.assertIn("a b tools", shown)

    def test_the_log_has_every_slice_of_a_run(self):
        together = self.output_of("bugs:1/2", "bugs:2/2")
        self.assertEqual(together, self.output_of("bugs:1/2") + self.output_of("bugs:2/2"))

    def test_the_commands_in_the_file_of_a_system_run_only_for_it(self):
        self.write({"examples/1-a/parts.txt": "part bugs\nrun echo its own\n"})
        self.assertEqual(self.output_of("bugs:a"), ["its own"])
        self.assertEqual(self.output_of("bugs:b"), ["systems: b pattern: ^(b)$"])

    def test_a_change_leaves_the_passes_of_other_topics_and_a_sample_passes_with_its_part(self):
        self.assertEqual(self.started("--all"), ["bugs", "package"])
        self.assertEqual(self.states()["sample"], "passed")
        self.write({"examples/1-a/core": ""})
        self.assertEqual(self.states()["sample"], "never run")
        self.assertEqual(self.started("--all", "--resume"), ["bugs:a", "package"])

    def test_a_release_part_is_selected_by_its_own_files_and_otherwise_named(self):
        self.write({"examples/1-a/core": ""})
        self.assertRegex(self.run_parts("--changed")[1], "left out.*: package")
        self.commit({})
        self.assertEqual(self.after({"packaging/script": ""}), ["package"])

    def test_a_release_line_does_not_take_a_file_from_the_other_parts(self):
        self.assertEqual(self.after({"installer": ""}), ["bugs", "package"])

    def test_a_chapter_selects_only_the_topic_pages(self):
        self.commit({"tools/test/parts.txt": "part bugs x\neach system pages\ninputs examples/ src/\n"})
        self.assertEqual(self.after({"src/one/chapter.md": ""}), ["bugs:pages"])


class Remembered(Checkout):
    def test_a_pass_holds_in_every_clone_until_an_input_changes(self):
        self.assertEqual(set(self.states().values()), {"never run"})
        self.run_parts("--all")
        self.git("clone", ".", str(self.home / "clone"))
        self.root = self.home / "clone"
        self.assertEqual(self.started("--all", "--resume"), [])
        self.write({"book/page.md": "good, and longer"})
        self.assertEqual(self.states(), {"everything": "stale", "pages": "stale", "scripts": "passed"})
        self.assertEqual(self.started("--all", "--resume"), ["everything", "pages"])
        self.assertEqual(self.started("pages"), ["pages"])

    def test_the_commands_tools_and_test_filters_are_inputs_too(self):
        self.write({"tools/test/parts.txt": PARTS + "programs tool\n", "../bin/tool": "1"})
        (self.home / "bin/tool").chmod(0o755)
        self.variables["PATH"] = f"{self.home / 'bin'}:{os.environ['PATH']}"
        for change in (
            lambda: self.write({"../bin/tool": "version 2"}),
            lambda: self.write({"tools/test/parts.txt": PARTS + "run true\n"}),
            lambda: self.variables.update(GTEST_FILTER="Nothing"),
        ):
            self.run_parts("scripts")
            self.assertEqual(self.states()["scripts"], "passed")
            change()
            self.assertEqual(self.states()["scripts"], "stale")

    def test_a_failure_or_a_skip_is_not_a_pass(self):
        for script, state in [("exit 1", "failed"), ("echo needs tape:; exit 77", "skipped"),
                              ('printf "a test\\tneeds tape:\\n" >>"$LAB_SKIPS"', "skipped")]:
            with self.subTest(script):
                self.write({"scripts/check": script})
                self.run_parts("scripts")
                self.assertEqual(self.states()["scripts"], state)
                self.assertEqual(self.started("scripts", "--resume"), ["scripts:1/2", "scripts:2/2"])

    def test_a_failure_revokes_a_pass_for_the_same_inputs(self):
        self.write({"scripts/check": "mkdir ../first-run"})
        self.assertEqual([self.run_parts("scripts")[0] for _ in range(2)], [0, 1])
        self.assertEqual(self.states()["scripts"], "failed")

    def test_a_pass_does_not_count_if_an_input_changed_during_the_run(self):
        self.write({"scripts/check": "echo changed >scripts/data", "scripts/data": "as before"})
        self.assertEqual(self.run_parts("scripts")[0], 0)
        self.assertEqual(self.states()["scripts"], "stale")
        self.write({"scripts/data": "as before"})
        self.assertEqual(self.states()["scripts"], "stale")

    def test_a_part_has_passed_once_all_its_slices_have(self):
        self.run_parts("scripts:2/2")
        self.assertEqual(self.states("scripts"),
                         {"scripts": "never run", "scripts:1/2": "never run", "scripts:2/2": "passed"})
        self.assertEqual(self.started("scripts", "--resume"), ["scripts:1/2"])
        self.assertEqual(self.states("scripts"), {"scripts": "passed"})

    def test_a_damaged_or_unwritable_cache_only_loses_the_passes(self):
        self.run_parts("pages")
        for file in (self.home / "cache").glob("*/*/*"):
            file.write_text('{"verdict": "pas')
        self.assertEqual(self.states()["pages"], "never run")
        self.variables["XDG_CACHE_HOME"] = str(self.root / "lab")
        status, shown = self.run_parts("pages")
        self.assertEqual(status, 0)
        self.assertIn("not remembered", shown)


class TimeLimit(Checkout):
    def test_only_what_fits_is_started_and_the_rest_is_named(self):
        status, shown = self.run_parts("--all", "--resume", "--within", "1", "--fail-on-skip")
        self.assertEqual(status, 0)
        self.assertIn("run ./lab test scripts:2/2", shown)
        self.assertEqual(self.states(), {"everything": "never run", "pages": "passed", "scripts": "never run"})

    def test_the_nearest_part_runs_first_and_what_is_left_to_ci_is_named(self):
        self.commit({"tools/test/parts.txt": PARTS + "near scripts/\nwarm 0.5\n"})
        self.write({"scripts/new": "", "book/page.md": "good too"})
        self.assertEqual(self.started("--changed", "--within", "9"), ["scripts", "everything", "pages"])
        self.assertRegex(self.run_parts("--changed", "--within", "1")[1],
                         "about 1 minute .*: scripts\nLeft to CI, about 4 minutes: pages everything\n")

    def test_a_part_that_overruns_is_stopped_and_has_not_passed(self):
        self.commit({"tools/test/parts.txt": "part pages hangs\nminutes 0.01\nrun sleep 600\n"})
        status, shown = self.run_parts("--within", "0.02")
        self.assertEqual(status, 0)
        self.assertIn("stopped at the time limit", shown)
        self.assertEqual(self.states(), {"pages": "skipped"})

    def test_a_test_that_hangs_does_not_hide_an_earlier_failure(self):
        self.commit({"tools/test/parts.txt": "part a hangs\nminutes 0.01\nrun sh -c 'cat output; sleep 600'\n"})
        for output in (" 1/2 Test #1: a ...***Failed  1 sec", "test 1 of 2: a.B.test_c F", "✖ a (1ms)"):
            (self.root / "output").write_text(f"{output}\n")
            self.assertEqual(self.run_parts("--within", "0.05")[0], 1, output)

    def test_ctrl_c_lets_the_running_part_clean_up(self):
        self.write({"scripts/check": "trap 'touch ../cleaned; exit' INT; touch ../began; while :; do sleep 0.1; done"})
        with self.start("scripts") as running:
            while running.poll() is None and not (self.home / "began").exists():
                time.sleep(0.05)
            running.send_signal(signal.SIGINT)
        self.assertEqual(running.returncode, 130)
        self.assertTrue((self.home / "cleaned").exists())

    def test_failures_go_first_and_then_what_has_waited_longest(self):
        self.write({"book/page.md": "bad"})
        self.run_parts("scripts:2/2", "everything", "pages")
        self.write({"unknown": ""})
        order = self.started("--all", "--resume", "--within", "60")
        self.assertEqual(order, ["pages", "scripts:1/2", "scripts:2/2", "everything"])

    def test_where_nothing_is_remembered_the_commit_picks_the_first_part(self):
        firsts = set()
        for _ in range(60):
            self.commit({})
            firsts.add(next(iter(self.states("--all", "--resume", "--within", "60"))))
            if len(firsts) > 1:
                break
        self.assertGreater(len(firsts), 1)

    def test_a_required_part_runs_all_its_slices(self):
        self.commit({"tools/test/parts.txt": PARTS + "required\n"})
        self.assertEqual(self.started("--required"), ["scripts"])

    def test_only_a_part_that_starts_is_set_up(self):
        self.commit({"lab": '#!/bin/sh\necho "$@" >>../calls\n'})
        self.run_parts("--all", "--within", "1")
        self.assertEqual(re.findall(r"--set-up (\S+)", (self.home / "calls").read_text()), ["pages"])


class OurParts(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        sys.path.insert(0, str(ROOT / "tools/test"))
        import inputs
        import parts
        import selection

        cls.enterClassContext(contextlib.chdir(ROOT))
        cls.inputs, cls.selection, cls.our_parts = inputs, selection, parts.read_parts(Path())
        cls.our_inputs = inputs.Inputs(cls.our_parts)

    def test_every_part_has_a_duration_and_the_required_ones_fit_into_70_minutes_from_a_fresh_clone(self):
        parts = self.our_parts
        text = (ROOT / "tools/test/parts.txt").read_text()
        self.assertEqual(re.findall(r"(?m)^part (\S+) .*\nminutes ", text), [part.name for part in parts])
        self.assertLess(sum(part.minutes for part in parts if part.quick or part.required), 70)

    def test_ci_always_runs_the_sanitizers_the_linters_and_the_checks_of_style(self):
        required = {part.name for part in self.our_parts if part.required}
        self.assertLessEqual({"unit", "seeds", "programs", "lint", "style", "book-tools", "answers"}, required)

    def readers(self, file):
        """The parts that a change of the file selects."""
        return {part.name for part in self.our_parts if self.our_inputs.is_affected(part, {file})}

    def test_the_entry_point_the_setup_and_the_lock_files_select_every_part(self):
        every_part = {part.name for part in self.our_parts}
        for file in ("lab", "package-lock.json", *self.inputs.listed_by_git("ls-files", "tools/setup")):
            self.assertEqual(every_part - self.readers(file), set(), file)
        self.assertLessEqual({"lint", "site", "web", "browser", "package"}, self.readers("web/package-lock.json"))

    def test_a_fresh_clone_has_the_same_inputs_in_its_second_run(self):
        import build_graph

        tracked = set(map(Path, self.inputs.listed_by_git("ls-files")))
        with tempfile.TemporaryDirectory() as fresh, mock.patch.object(build_graph, "BUILD", Path(fresh)):
            first, second = (build_graph.BuildGraph().files_of(["lab"]) & tracked for _ in range(2))
        self.assertEqual(first, second)

    def test_ten_minutes_include_the_tests_of_the_changed_file(self):
        for file, expected in {"examples/04-consensus/core/election.cpp": {"cores", "unit", "seeds"},
                               "lib/disk/store.cpp": {"unit"}, "tools/exercise/grade.py": {"grader"}}.items():
            affected = self.selection.affected(self.our_parts, self.our_inputs, {file})
            self.assertLessEqual(expected, {part.name for part in self.selection.nearest_within(affected, {file}, 10)})

    def test_the_settings_of_tools_and_their_unit_tests_select_no_browser(self):
        for file in (".gitignore", ".clangd", "mypy.ini", "pytest.ini", "tools/exercise/tests/test_check.py"):
            self.assertNotIn("browser", self.readers(file))

    def test_a_chapter_selects_the_parts_that_read_chapters(self):
        expected = {"pages", "workloads", "exercises", "site", "web", "browser", "postgres", "compose"}
        self.assertLessEqual(expected, self.readers("src/transactions/01-outbox.md"))

    def test_a_document_that_a_test_names_selects_a_part_that_runs_the_test(self):
        documents = self.inputs.listed_by_git("ls-files", "*.md")
        for test in self.inputs.listed_by_git("ls-files", "tests/*/test_*.py", ":!tests/docs"):
            for document in documents.intersection(re.findall(r'"(\S+\.md)"', Path(test).read_text())):
                self.assertIn(Path(test).parent.name, self.readers(document), f"{test} reads {document}")

    def test_every_pattern_matches_a_file(self):
        files = self.inputs.git("-C", str(ROOT), "ls-files", "--cached", "--others", "--exclude-standard").splitlines()
        lines = [line for part in self.our_parts for line in (*part.inputs, part.ignores, part.release, part.near)]
        patterns = {word.lstrip("!") for line in lines for word in line}
        unused = [word for word in patterns if not any(self.inputs.matches(file, [word]) for file in files)]
        self.assertEqual(unused, [])
