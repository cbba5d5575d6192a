"""The set-up that builds NATS. The other tests here run on what it has built."""

import os
import subprocess
import tempfile
import unittest
import zipfile
from pathlib import Path

SETUP = Path(__file__).resolve().parents[2] / "tools/setup"


class NatsSetup(unittest.TestCase):
    def test_a_toolchain_with_another_checksum_is_not_unpacked(self):
        home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder in ("log", "stamp", "proxy/golang.org/toolchain/@v"):
            (home / folder).mkdir(parents=True)

        def shell(command):
            script = f'for part in say tools nats; do . "{SETUP}/$part.sh"; done; {command}'
            environment = os.environ | {"LAB_HOME": str(home), "GOPROXY": f"file://{home}/proxy,off", "LC_ALL": "C"}
            return subprocess.run(["bash", "-c", script], env=environment, capture_output=True, text=True, check=False)

        version, platform, _ = shell('echo "$go_version" "$(go_for_this_machine)"').stdout.split()
        name = f"v0.0.1-go{version}.{platform}"
        with zipfile.ZipFile(home / f"proxy/golang.org/toolchain/@v/{name}.zip", "w") as archive:
            archive.writestr(f"golang.org/toolchain@{name}/bin/go", "")
        done = shell("ensure_nats")
        self.assertIn("FAILED", done.stderr)
        self.assertIn("NATS could not be built", done.stderr)
        self.assertEqual([*home.rglob("go"), *(home / "stamp").iterdir()], [])
