"""Starts nodes on a small host, in any language, and talks to them."""

import functools
import http.client
import json
import os
import subprocess
import sys
import tempfile
from contextlib import closing
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests"))
from processes import GIVE_UP_AFTER_S, free_port, wait_for  # noqa: E402

BUILD = Path(os.environ.get("LAB_REAL_BUILD", ROOT / "build/release"))
EXAMPLES = ROOT / "examples"
SCRATCH = tempfile.TemporaryDirectory()


@functools.cache
def sync_shim():
    library = f"{SCRATCH.name}/sync_shim.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, Path(__file__).with_name("sync_shim.c")], check=True)
    return library


def run(*command, **options):
    return subprocess.run(command, capture_output=True, text=True, timeout=GIVE_UP_AFTER_S, check=False, **options)


class Reply(NamedTuple):
    status: int  # 0: no response
    headers: dict
    body: bytes

    @property
    def json(self):
        return json.loads(self.body)


class Node:
    def __init__(self, test, command, port, id=1):
        self.id, self.port, self.peer_port = id, port, port + 10
        self.home = Path(test.enterContext(tempfile.TemporaryDirectory()))
        self.data = self.home / "new folder" / ("long" * 30)
        self.log = self.data / "log"
        self.command = [*command, f"--port={port}", f"--data-dir={self.data}"]
        self.process = None
        test.addCleanup(self.kill)

    def launch(self):
        (self.home / "synced").touch()
        (self.home / "fail").unlink(missing_ok=True)
        shim = {"LD_PRELOAD": sync_shim(), "SHIM_FAIL": self.home / "fail", "SHIM_SYNCED": self.home / "synced"}
        environment = os.environ | shim
        with (self.home / "output").open("w") as output:
            self.process = subprocess.Popen(self.command, stdout=output, stderr=output, env=environment)

    def start(self):
        self.launch()
        self.wait_for_output("Listening on")
        return self

    def output(self):
        return (self.home / "output").read_text()

    def wait_for_output(self, text):
        wait_for(lambda: text in self.output() or self.process.poll() is not None, f"'{text}' from node {self.id}")
        assert text in self.output(), self.output()

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def cut_power(self):
        assert self.process.poll() is None, self.output()
        self.kill()
        os.truncate(self.log, (self.home / "synced").stat().st_size)

    def break_disk(self):
        (self.home / "fail").touch()

    def ask(self, method, path, body=None, headers=None, timeout=GIVE_UP_AFTER_S):
        with closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=timeout)) as connection:
            try:
                connection.request(method, path, json.dumps(body) if isinstance(body, dict) else body, headers or {})
                response = connection.getresponse()
                return Reply(response.status, response.headers, response.read())
            except (OSError, http.client.HTTPException):
                return Reply(0, {}, b"")


def new_cluster(test, command, count):
    first = free_port()
    peers = ",".join(f"{id}=127.0.0.1:{first + id + 10}" for id in range(1, count + 1))
    return [Node(test, [*command, f"--id={id}", f"--peers={peers}"], first + id, id) for id in range(1, count + 1)]


def start_all(nodes):
    for node in nodes:
        node.launch()
    for node in nodes:
        node.wait_for_output("Listening on")
    return nodes


def form(nodes):
    """Starts the nodes of a new cluster, and waits until any of them may stop."""
    for node in start_all(nodes):
        node.wait_for_output("Every node has started")
    return nodes


def ask_any(nodes, *request):
    """Retries until a node gives a final response. Returns that node and the response."""
    def attempt():
        replies = ((node, node.ask(*request)) for node in nodes)
        return next(((node, reply) for node, reply in replies if reply.status not in (0, 503, 504)), None)

    return wait_for(attempt, f"a response to {request[:2]}")
