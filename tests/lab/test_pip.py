"""pip for a reader who may install nothing, on a Debian whose Python makes environments without it.
The package comes from an archive of the test's own, so no network is needed."""

import hashlib
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from labtest import ROOT

PACKAGE = """Package: python3-pip-whl
Version: 99.1
Architecture: all
Maintainer: the test
Description: the wheel of pip
"""


class WithoutEnsurepip(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.home = Path(folder.name)

    def put(self, name: str, text: str) -> Path:
        file = self.home / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        return file

    def make_archive(self):
        self.put("package/DEBIAN/control", PACKAGE)
        wheels = self.home / "package/usr/share/python-wheels"
        wheels.mkdir(parents=True)
        for wheel in Path("/usr/share/python-wheels").glob("pip-*.whl"):
            shutil.copy(wheel, wheels)
        deb = self.home / "archive/pip.deb"
        deb.parent.mkdir()
        subprocess.run(
            ["dpkg-deb", "--build", self.home / "package", deb], check=True, capture_output=True
        )
        digest = hashlib.sha256(deb.read_bytes()).hexdigest()
        listed = f"Filename: ./pip.deb\nSize: {deb.stat().st_size}\nSHA256: {digest}\n"
        self.put("archive/Packages", PACKAGE + listed)
        sources = self.put("sources", f"deb [trusted=yes] file:{deb.parent} ./\n")
        return self.put(
            "apt.conf", f'Dir::Etc::sourcelist "{sources}";\nDir::Etc::sourceparts "-";\n'
        )

    def test_it_comes_from_its_debian_package(self):
        configuration = self.make_archive()
        self.put("broken/ensurepip.py", "raise ImportError('not on this machine')\n")
        made = subprocess.run(
            ["bash", "-c", '. "$LAB_ROOT/tools/setup/tools.sh"; make_environment "$HOME/made" /usr/bin/python3'],
            env=os.environ
            | {
                "HOME": str(self.home),
                "LAB_ROOT": str(ROOT),
                "APT_CONFIG": str(configuration),
                "PYTHONPATH": str(self.home / "broken"),
            },
            text=True,
            check=False,
            capture_output=True,
        )
        self.assertEqual(made.returncode, 0, made.stdout + made.stderr)
        pip = [self.home / "made/bin/python", "-m", "pip", "--version"]
        self.assertIn("pip ", subprocess.run(pip, check=True, capture_output=True, text=True).stdout)
