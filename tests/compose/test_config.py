"""The images exist only locally. Pulling one would fail, or run a stranger's image of the same name."""

import re
import subprocess
import unittest

from composetest import ROOT, composers


class Config(unittest.TestCase):
    def test_no_service_pulls_its_image(self):
        cases = [(composer, file) for composer in composers() for file in ROOT.glob("examples/*/docker-compose.yml")]
        self.assertTrue(cases)
        for composer, file in cases:
            with self.subTest(composer=composer, system=file.parent.name):
                config = subprocess.check_output([*composer, "-f", file, "config"], text=True)
                images = re.findall(r"(?m)^    image: lab-", config)
                self.assertTrue(images)
                self.assertEqual(re.findall(r"(?m)^    pull_policy: (\w+)", config), ["never"] * len(images))
