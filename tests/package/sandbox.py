"""The unpacked package on a minimal Debian, for an unprivileged user whose only network is a private loopback."""

import os
import shlex
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
NOBODY = 65534
COURSE = "my downloads/the course"
# Runs as process 1 of the new namespaces until its input is closed, which kills everything in them.
INIT = """set -e
ip link set lo up
mount --rbind /dev "$1/dev"
mount -t proc proc "$1/proc"
mount -t tmpfs tmpfs "$1/tmp"
mount --bind "$2" "$1/home"
echo ready
cat >/dev/null"""
# The sandbox has no curl.
REQUEST = r"""exec 3<>"/dev/tcp/127.0.0.1/$1"
printf '%s %s HTTP/1.1\r\nHost: 127.0.0.1:%s\r\nConnection: close\r\nContent-Length: %s\r\n\r\n%s' \
  "$2" "$3" "$1" "${#4}" "$4" >&3
cat <&3"""


class Sandbox:
    def __init__(self, test: unittest.TestCase, debian: str):
        """`debian` is a directory of .lab/debian."""
        self.test = test
        self.root = ROOT / ".lab/debian" / debian
        self.home = Path(test.enterContext(tempfile.TemporaryDirectory()))
        self.course = self.home / COURSE
        self.course.mkdir(parents=True)
        subprocess.run(["tar", "-xf", os.environ["LAB_PACKAGE"], "--strip-components=1", "-C", self.course], check=True)
        subprocess.run(["chown", "-R", f"{NOBODY}:{NOBODY}", self.home], check=True)
        unshare = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child"]
        self.init = test.enterContext(subprocess.Popen(
            [*unshare, "bash", "-c", INIT, "init", self.root, self.home],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        test.assertEqual(self.init.stdout.readline(), b"ready\n")

    def run(self, command: str, status: int = 0) -> str:
        """Runs a shell command in the course's directory, and returns its output."""
        spaces = f"/proc/{self.init.pid}/ns"
        done = subprocess.run(
            ["nsenter", f"--net={spaces}/net", f"--mount={spaces}/mnt", f"--pid={spaces}/pid_for_children",
             "chroot", f"--userspec={NOBODY}:{NOBODY}", self.root,
             "env", "-i", f"--chdir=/home/{COURSE}", "HOME=/home", "PATH=/home/bin:/usr/bin:/bin",
             "bash", "-c", command],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            encoding="utf-8", errors="replace", timeout=900, check=False)
        self.test.assertEqual(done.returncode, status, f"{command}\n{done.stdout[-3000:]}")
        return done.stdout

    def request(self, port: int, path: str, method: str = "GET", body: str = "") -> str:
        """Returns the body of a successful response."""
        response = self.run(shlex.join(["bash", "-c", REQUEST, "request", str(port), method, path, body]))
        head, _, content = response.partition("\n\n")
        self.test.assertRegex(head, r"^HTTP/1.1 2", f"{method} {port}{path}")
        return content
