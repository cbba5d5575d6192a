"""The docs' lists of workloads, exercises and sessions agree with the folders that define them."""

import re
import tomllib
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
NUMBERS = {14: "fourteen", 15: "fifteen", 16: "sixteen", 17: "seventeen", 18: "eighteen"}


def rows(page, heading):
    """The cells of the first table below a heading."""
    section = (ROOT / page).read_text().split(f"\n{heading}\n")[1]
    table = re.search(r"(?m)(^\|.*\n)+", section)[0]
    return [line.split("|")[1:-1] for line in table.splitlines()[2:]]


def names_in(cell):
    return re.findall(r"`([\w-]+)[`{]", cell)


def exercises():
    files = [*ROOT.glob("exercises/*/exercise.toml"), *ROOT.glob("workloads/*/*/exercise.toml")]
    return {file.parent.name: tomllib.loads(file.read_text()) for file in files}


class Tables(unittest.TestCase):
    def test_the_node_api_lists_each_workload_once(self):
        listed = [name for cells in rows("src/reference/node-api.md", "## Workloads") for name in names_in(cells[0])]
        defined = [file.parent.name for file in ROOT.glob("workloads/*/workload.toml")]
        self.assertCountEqual([*listed, "custom"], defined)

    def test_a_row_that_spells_out_requests_has_all_of_them(self):
        for names, requests, _ in rows("src/reference/node-api.md", "## Workloads"):
            for name in names_in(names) if "→" in requests else []:
                declared = tomllib.loads((ROOT / "workloads" / name / "workload.toml").read_text())["requests"]
                self.assertLessEqual(set(declared), set(names_in(requests)), name)

    def test_the_teachers_plan_assigns_existing_exercises(self):
        assigned = {name for cells in rows("src/teachers.md", "## A plan for a term") for name in names_in(cells[2])}
        self.assertGreater(len(assigned), 10)
        self.assertLessEqual(assigned, set(exercises()))

    def test_the_readme_counts_the_sessions(self):
        count = len(re.findall(r"(?m)^session ", (ROOT / "tools/book/sessions.txt").read_text()))
        self.assertIn(f"A course in {NUMBERS[count]} sessions", (ROOT / "README.md").read_text())

    def test_the_readme_states_the_hours_of_the_sessions(self):
        pages = " ".join(re.findall(r"(?m)^session \d+ (.*)", (ROOT / "tools/book/sessions.txt").read_text())).split()
        minutes = sum(int(re.search(r"About (\d+) minutes", (ROOT / "src" / page).read_text())[1]) for page in pages)
        stated = re.search(r"about (\d+) hours", (ROOT / "README.md").read_text())
        self.assertAlmostEqual(int(stated[1]), minutes / 60, delta=1)
