"""The first ./lab up serves the book's text before it downloads or compiles anything else."""

import subprocess
import tempfile
import unittest
from pathlib import Path

from labtest import ROOT, free_port

# Like the real server, this one accepts connections before it has built the text.
SERVE = """python3 -m http.server --bind 127.0.0.1 "$1" &
trap 'kill $!' EXIT
sleep 1
echo text >>events
echo "Serving the book at http://127.0.0.1:$1"
wait
"""
UP = """. "$0/tools/setup/say.sh"; . "$0/tools/setup/early.sh"
LAB_HOME=$PWD LAB_PROGRAM=missing port=$1
list_systems() { echo "system book $port"; }
trap stop_early_book EXIT
serve_book_early up
"""


class EarlyBook(unittest.TestCase):
    def test_the_scripts_are_bundled_only_after_the_text_is_served(self):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (root / "log").mkdir()
        for name, script in {"tools/book/serve": SERVE, "web/build": 'echo "$1" >>events'}.items():
            (root / name).parent.mkdir(parents=True)
            (root / name).write_text(f"#!/usr/bin/env bash\n{script}")
            (root / name).chmod(0o755)
        subprocess.run(["bash", "-c", UP, ROOT, str(free_port())], cwd=root, capture_output=True, check=True)
        self.assertEqual((root / "events").read_text().split(), ["text", "bundles"])
