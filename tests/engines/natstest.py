"""A real three-node NATS cluster and the adapters in front of it."""

import socket
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "real"))
from realtest import ROOT, Broker, RealTest, Server, free_port, wait_for

NODES = (1, 2, 3)


def free_ports(count: int) -> int:
    """The first of `count` consecutive free ports."""
    while True:
        first = free_port()
        try:
            for port in range(first, first + count):
                socket.create_server(("127.0.0.1", port)).close()
        except OSError:
            continue
        return first


def responds(server: Server, path: str) -> bool:
    try:
        return server.ask("GET", path)[0] == 200
    except OSError:
        return False


class Gateway(Broker):
    def __init__(self, script: str, port: int, nodes: list[str]):
        python = ROOT / ".lab/engines/bin/python"
        Server.__init__(self, python, ROOT / "engines" / script, "--port", port, "--nats", *nodes)


class NatsTest(RealTest):
    def setUp(self):
        super().setUp()
        self.first_port = free_ports(9)
        self.nodes = {}
        self.start_nodes(*NODES)

    def start_nodes(self, *numbers: int):
        for number in numbers:
            node = Server(ROOT / "engines/nats-node", number, self.first_port, self.folder / str(number))
            self.addCleanup(node.clean_up)
            node.port = self.first_port + 5 + number
            self.nodes[number] = node
        wait_for(lambda: all(responds(self.nodes[number], "/varz") for number in numbers), "NATS to start")

    def rejoin(self, number: int):
        """Only for streams in use: NATS 2.9 may report an unused consumer as lagging."""
        self.start_nodes(number)
        wait_for(lambda: responds(self.nodes[number], "/healthz"), f"node {number} to catch up")

    def gateway(self, script: str, port: int = 0) -> Gateway:
        gateway = Gateway(script, port or free_port(), [f"127.0.0.1:{self.first_port + n - 1}" for n in NODES])
        self.addCleanup(gateway.clean_up)
        gateway.wait_until_it_listens()
        wait_for(lambda: responds(gateway, "/ready"), "a NATS leader")
        return gateway
