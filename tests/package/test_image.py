"""The image, started with the book's command. LAB_IMAGE names an existing image to test."""

import os
import re
import subprocess
import sys
import time
import unittest
import urllib.request

from sandbox import ROOT

sys.path.append(str(ROOT / "tests"))
from processes import free_port, wait_for

NAME = f"lab-image-test-{os.getpid()}"  # of the container and of its volume
IMAGE = os.environ.get("LAB_IMAGE", "lab-image-test")
HAS_DOCKER = subprocess.getstatusoutput("docker info")[0] == 0


def moved(match):
    first = free_port()
    return f"127.0.0.1:{first}-{first + int(match[2] or match[1]) - int(match[1])}:"


@unittest.skipUnless(HAS_DOCKER, "needs docker: no Docker engine answers")
class Image(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        if "LAB_IMAGE" not in os.environ:
            subprocess.run([ROOT / "tools/package/image", os.environ["LAB_PACKAGE"], IMAGE], check=True)

    def setUp(self):
        self.addCleanup(self.docker, "volume", "rm", NAME)
        self.addCleanup(self.docker, "rm", "--force", NAME)
        self.start()

    def docker(self, *arguments, status=0):
        done = subprocess.run(["docker", *arguments], text=True, capture_output=True, check=False)
        self.assertEqual(done.returncode, status, f"{arguments}\n{done.stdout}{done.stderr}")
        return done.stdout

    def shell(self, command, status=0):
        return self.docker("exec", NAME, "bash", "-c", command, status=status)

    def start(self):
        page = (ROOT / "src/reference/other-setups.md").read_text()
        command = re.search(r"\$ docker (run .*) IMAGE", page)[1].replace(" course", f" {NAME}")
        self.docker(*re.sub(r"127\.0\.0\.1:(\d+)(?:-(\d+))?:", moved, command).split(), IMAGE)
        self.request(3000, "/")

    def request(self, port, path, method="GET", body=None):
        address = self.docker("port", NAME, str(port)).strip()
        self.assertRegex(address, r"^127\.0\.0\.1:\d+$")
        request = urllib.request.Request(f"http://{address}{path}", body, method=method)

        def attempt():
            try:
                return urllib.request.urlopen(request, timeout=30)
            except OSError:
                time.sleep(0.5)  # each connection starts a process in the container
                return None

        with wait_for(attempt, f"a response to {method} {port}{path}") as response:
            return response.read()

    def test_every_server_is_published_and_lab_controls_them(self):
        self.shell("./lab down && ./lab up --detach")
        ports = set(re.findall(r"http://127\.0\.0\.1:(\d+)", self.shell("./lab status")))
        self.assertLess({"3000", "4100", "4201", "4301", "4401"}, ports)
        for port in ports:
            self.request(port, "/" if port == "3000" else "/health")
        self.assertEqual(self.request(3000, "/web/queue.wasm")[:4], b"\0asm")
        self.shell("./lab kill worker-1")
        self.assertNotRegex(self.shell("./lab status | grep worker-1"), "running")
        self.docker("stop", "--time", "100", NAME)
        self.assertEqual(self.docker("wait", NAME), "0\n")

    def test_a_new_container_keeps_the_data_the_answers_and_the_home_folder(self):
        answers = {"worker-dies": "python", "hand-out": "typescript"}
        for name, language in answers.items():
            self.shell(f"./lab exercise start {name} --in {language}")
            self.shell(f"./lab exercise check {name}", status=1)
            self.shell(f"./lab exercise solution {name} | patch -p1")
        for port in (4201, 4401):
            self.request(port, "/kv/alps", "PUT", b"lake.jpg")
        self.shell("./lab exercise start raft --in python && ./lab exercise project raft ~/my-raft")
        self.docker("rm", "--force", NAME)
        self.start()
        self.shell("test -f ~/my-raft/node.py")
        for port in (4202, 4402):
            self.assertEqual(self.request(port, "/kv/alps"), b"lake.jpg")
        for name in answers:
            self.assertIn("PASSED", self.shell(f"./lab exercise check {name}"))
