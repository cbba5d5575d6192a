"""The project of `./lab exercise project raft` in containers."""

import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from composetest import ROOT, ComposeTest

NODES = range(1, 6)
CHAPTER = ROOT / "src/consensus/10-from-a-core-to-a-server.md"
STAND_INS = {"gcc:16-trixie": "gxx=16 binutils", "python:3.15-slim": "python=3.15", "node:26-slim": "nodejs=26"}


def replace_unreachable_image(dockerfile):
    """The first stage starts from an official image. If that cannot be pulled, this puts a stand-in there."""
    text = dockerfile.read_text()
    official = text.split()[1]
    packages = STAND_INS[official]
    if subprocess.run(["docker", "pull", official], capture_output=True, check=False).returncode == 0:
        return
    stand_in = f"lab-stand-in-{official}"
    print(f"{official} cannot be pulled, so this test uses {stand_in}.", flush=True)
    subprocess.run(["docker", "build", "--file", "tests/compose/stand-in.Dockerfile", "--tag", stand_in,
                    "--build-arg", f"PACKAGES={packages}", "."], cwd=ROOT, check=True)
    dockerfile.write_text(text.replace(official, stand_in))


class Project(ComposeTest):
    port_variables = tuple(f"RAFT_PORT_{node}" for node in NODES)

    def test_a_write_survives_the_leader_in_cpp(self):
        self.check_project("exercises/raft/node.cpp")

    def test_a_write_survives_the_leader_in_python(self):
        self.check_project("examples/04-consensus/node.py")

    def test_a_write_survives_the_leader_in_typescript(self):
        self.check_project("examples/04-consensus/node.ts")

    def check_project(self, solution):
        home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        answer, self.folder = home / "raft", home / "project"
        answer.mkdir()
        shutil.copy(ROOT / solution, answer)
        subprocess.run([ROOT / "tools/exercise/exercise", "project", answer, self.folder], check=True)
        replace_unreachable_image(self.folder / "Dockerfile")
        self.with_each_compose(self.inject_faults, languages=[""])

    def inject_faults(self):
        self.kill_the_leader()
        self.cut_the_network_as_the_chapter_does()

    def accepted_by(self, *request):
        return self.wait_for(lambda: [node for node in NODES if self.ask(node, *request) is not None], "a leader")[0]

    def kill_the_leader(self):
        leader = self.accepted_by("/kv/a", "PUT", b"before")
        self.check_container(f"node-{leader}", published=True)
        self.compose("kill", f"node-{leader}")
        self.accepted_by("/kv/b", "PUT", b"after")
        self.compose("start", f"node-{leader}")
        self.wait_for(lambda: self.ask(leader, "/kv/b?consistency=stale") == b"after", "the old leader to catch up")
        self.assertEqual(self.ask(leader, "/kv/a?consistency=stale"), b"before")

    def cut_the_network_as_the_chapter_does(self):
        disconnect, connect = re.findall(r"`(docker network .*?)`", CHAPTER.read_text())
        reports = self.log("node-2").count("Cannot reach node 1")
        self.type(disconnect)
        self.wait_for(lambda: self.log("node-2").count("Cannot reach node 1") > reports, "a report of the outage")
        self.accepted_by("/kv/c", "PUT", b"during")
        self.type(connect)
        self.wait_for(lambda: self.ask(1, "/kv/c?consistency=stale") == b"during", "node 1 to catch up")

    def type(self, command):
        command = command.replace("my-raft", self.project).replace("docker compose", " ".join(self.composer))
        subprocess.run(command, shell=True, cwd=self.folder, env=self.environment(), check=True)
