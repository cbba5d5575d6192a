"""What the tests in containers share: a Compose project of their own, started by each Compose there is."""

import itertools
import json
import os
import shutil
import subprocess
import sys
import tomllib
import unittest
import urllib.error
import urllib.request
from contextlib import contextmanager
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests"))
from processes import free_port, wait_for

LANGUAGES = ("", "python", "typescript")  # the values of LAB_LANGUAGE; the first is C++


def composers() -> list[list[str]]:
    """Version 2 is a plug-in of `docker`, version 1 a program."""
    plugin = ["docker", "compose"]
    found = subprocess.run([*plugin, "version"], capture_output=True, check=False)
    both = [plugin] if found.returncode == 0 else []
    return both + ([["docker-compose"]] if shutil.which("docker-compose") else [])


class ComposeTest(unittest.TestCase):
    """A subclass names its `folder` below examples and the variables that move its `ports`."""

    folder = ""
    port_variables = ()

    def with_each_compose(self, test, languages=LANGUAGES):
        for composer, language in itertools.product(composers(), languages):
            with self.own_project(composer, language):
                self.compose("up", "--build", "--detach")
                test()

    @contextmanager
    def own_project(self, composer, language=""):
        """A subtest with its own project name and ports, which removes its containers afterward."""
        with self.subTest(" ".join(composer), language=language):
            self.composer = composer
            self.language = language
            self.ports = [free_port() for _ in self.port_variables]
            self.project = f"labtest{os.getpid()}"
            try:
                yield
            finally:
                self.compose("down", "--volumes", "--timeout", "1")

    def environment(self) -> dict[str, str]:
        ports = dict(zip(self.port_variables, map(str, self.ports)))
        return dict(os.environ, COMPOSE_PROJECT_NAME=self.project, LAB_LANGUAGE=self.language, **ports)

    def compose(self, *arguments) -> str:
        done = subprocess.run(
            [*self.composer, *arguments],
            cwd=ROOT / "examples" / self.folder,
            env=self.environment(),
            text=True,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            check=False,
        )
        words = " ".join(map(str, done.args))
        self.assertEqual(done.returncode, 0, f"{words}: {done.stdout}{done.stderr}")
        return done.stdout

    def ask(self, number: int, path: str, method="GET", body=None):
        """Of the node whose port is the number-th: the answer's body; nothing if there is none, or an error."""
        address = f"http://127.0.0.1:{self.ports[number - 1]}{path}"
        request = urllib.request.Request(address, body, method=method)
        try:
            with urllib.request.urlopen(request, timeout=20) as answer:
                return answer.read()
        except (OSError, urllib.error.HTTPError):
            return None

    def log(self, *services) -> str:
        return self.compose("logs", "--no-color", *services)

    def container(self, service: str) -> dict:
        name = self.compose("ps", "--quiet", service).strip()
        inspected = subprocess.run(["docker", "inspect", name], capture_output=True, check=True)
        return json.loads(inspected.stdout)[0]

    def check_container(self, service: str, published: bool):
        """It runs, not as root, and publishes on this machine alone, or nothing."""
        container = self.container(service)
        self.assertTrue(container["State"]["Running"], service)
        self.assertNotIn(container["Config"]["User"], ("", "root", "0"))
        hosts = [
            place["HostIp"] for places in container["HostConfig"]["PortBindings"].values()
            for place in places
        ]
        self.assertEqual(hosts, ["127.0.0.1"] if published else [])

    def commands_in(self, service: str) -> list[str]:
        top = ["docker", "top", self.container(service)["Id"], "-o", "pid,args"]
        listed = subprocess.check_output(top, text=True)
        return [line.split(maxsplit=1)[1].strip() for line in listed.splitlines()]

    def check_core(self, service: str):
        """The language's core runs there as a process, and no other."""
        cores = tomllib.loads((ROOT / "examples" / self.folder / "system.toml").read_text())["cores"]

        def running() -> list[str]:
            commands = self.commands_in(service)
            return [language for language, command in cores.items() if command in commands]

        self.wait_for(lambda: running() == ([self.language] if self.language else []), f"the core of {service}")

    def wait_for(self, condition, what: str):
        def shown():
            return f"{what}; the log:\n{self.log()[-3000:]}"

        try:
            return wait_for(condition, what)
        except AssertionError:
            raise AssertionError(shown()) from None
