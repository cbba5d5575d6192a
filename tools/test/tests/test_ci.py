""".ci/run on a project of three parts: what it executes, and its last line."""

import shutil

from project import ROOT, Project

PARTS = """
part quick always
run true
rest
part needed always in CI
required
run true
part long unless CI has passed it
minutes 1
run test ! -e broken
"""
LAB = f"""#!/bin/bash
while [ "$1" != test ]; do shift; done
shift
test ! -e cannot-install && exec "{ROOT}/tools/test/run" ${{*/--yes}}
"""


class ContinuousIntegration(Project):
    def setUp(self):
        super().setUp()
        self.commit({"tools/test/parts.txt": PARTS, "lab": LAB, ".ci/run": (ROOT / ".ci/run").read_text()})

    def total(self, fresh=True):
        if fresh:
            shutil.rmtree(self.root / ".lab", ignore_errors=True)
        with self.start(self.root / ".ci/run", program="bash") as running:
            last_line = running.stdout.readlines()[-1]
        return running.returncode, last_line.strip()

    def test_the_last_line_counts_the_whole_run_also_when_passes_are_remembered(self):
        self.assertEqual(self.total(), (0, "3 passed, 0 failed, 0 skipped"))
        self.assertEqual(self.total(), (0, "2 passed, 0 failed, 0 skipped"))

    def test_a_pass_from_a_working_copy_does_not_count(self):
        self.run_parts("--all")
        self.assertEqual(self.total(fresh=False), (0, "3 passed, 0 failed, 0 skipped"))
        self.assertEqual(self.total(), (0, "3 passed, 0 failed, 0 skipped"))

    def test_a_failure_of_a_part_or_of_the_setup_is_counted(self):
        self.write({"broken": ""})
        self.assertEqual(self.total(), (1, "2 passed, 1 failed, 0 skipped"))
        self.write({"cannot-install": ""})
        self.assertEqual(self.total(), (1, "0 passed, 1 failed, 0 skipped"))
