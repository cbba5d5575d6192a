"""Starts three real nodes, and kills the leader. Run it with: python3 test_cluster.py"""

import http.client
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from contextlib import closing, suppress
from pathlib import Path

HERE = Path(__file__).parent
COMMAND = [sys.executable, f"{HERE}/node.py"] if (HERE / "node.py").exists() else [f"{HERE}/build/node"]
IDS = (1, 2, 3)
TIMEOUT_S = 30


def free_ports(count: int) -> list[int]:
    servers = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [server.getsockname()[1] for server in servers]
    for server in servers:
        server.close()
    return ports


class ClusterTest(unittest.TestCase):
    def setUp(self) -> None:
        ports = free_ports(2 * len(IDS))
        self.ports = {node: ports.pop() for node in IDS}
        self.peers = ",".join(f"{node}=127.0.0.1:{ports.pop()}" for node in IDS)
        self.data = self.enterContext(tempfile.TemporaryDirectory())
        self.processes: dict[int, subprocess.Popen[bytes]] = {}

    def start_all(self) -> None:
        for node, port in self.ports.items():
            flags = [f"--id={node}", f"--port={port}", f"--peers={self.peers}", f"--data-dir={self.data}/{node}"]
            self.processes[node] = subprocess.Popen([*COMMAND, *flags])
            self.addCleanup(self.kill, node)

    def kill(self, node: int) -> None:
        self.processes[node].kill()
        self.processes[node].wait()

    def ask_leader(self, method: str, path: str, body: bytes | None = None) -> tuple[int, bytes]:
        """Tries each node until one answers as the leader. Returns that node's ID and the response's body."""
        deadline = time.monotonic() + TIMEOUT_S
        while time.monotonic() < deadline:
            for node, port in self.ports.items():
                with suppress(OSError), closing(http.client.HTTPConnection("127.0.0.1", port, timeout=10)) as client:
                    client.request(method, path, body)
                    response = client.getresponse()
                    if response.status < 500:
                        return node, response.read()
            time.sleep(0.1)
        self.fail(f"no node completed {method} {path} within {TIMEOUT_S} s")

    def test_writes_survive_the_leader_and_a_restart_of_all_nodes(self) -> None:
        self.start_all()
        leader, _ = self.ask_leader("PUT", "/kv/greeting", b"hello")
        self.kill(leader)
        self.assertEqual(self.ask_leader("GET", "/kv/greeting")[1], b"hello")

        self.ask_leader("PUT", "/kv/greeting", b"hello again")
        for node in IDS:
            self.kill(node)
        self.start_all()
        self.assertEqual(self.ask_leader("GET", "/kv/greeting")[1], b"hello again")


if __name__ == "__main__":
    unittest.main()
