"""The published prerequisites begin with the release, and offer only what exists."""

import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PAGE = (ROOT / "src/reference/prerequisites.md").read_text()
IMAGE, PACKAGE = "example.org/course:v1", "https://example.org/course.tar.gz"


class Offer(unittest.TestCase):
    def offered(self, *addresses):
        page = Path(self.enterContext(tempfile.TemporaryDirectory()), "page.md")
        page.write_text(PAGE)
        subprocess.run([ROOT / "tools/package/offer", page, *addresses], check=True)
        return page.read_text()

    def test_the_release_comes_first(self):
        first = self.offered("--image", IMAGE, PACKAGE).split("\n## ")[1]
        self.assertRegex(first, rf"(?s)C\+\+ answers only.*\$ docker run .* {IMAGE}\n.*\({PACKAGE}\)")

    def test_what_is_not_published_is_not_offered(self):
        self.assertEqual(self.offered(), PAGE)
        self.assertNotIn("docker run", self.offered(PACKAGE).split("\n## ")[1])
