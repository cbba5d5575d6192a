"""The published prerequisites point to the release at once, and offer only what exists."""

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

    def section(self, *addresses):
        return self.offered(*addresses).split("\n## Start without compiling\n")[1].split("\n## ")[0]

    def test_the_release_is_offered_before_the_steps_that_compile(self):
        self.assertIn("(#start-without-compiling)", self.offered(PACKAGE).split("\n## ")[0])
        self.assertRegex(self.section("--image", IMAGE, PACKAGE),
                         rf"(?s)C\+\+ answers only.*\$ docker run .* {IMAGE}\n.*\({PACKAGE}\)")

    def test_what_is_not_published_is_not_offered(self):
        self.assertEqual(self.offered(), PAGE)
        self.assertNotIn("docker run", self.section(PACKAGE))
