"""A real three-node NATS cluster and the adapters in front of it."""

import json
import socket
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "real"))
from realtest import GIVE_UP_AFTER_S, ROOT, Broker, RealTest, Server, free_port, wait_for
from test_chat import WebSocket

NODES = (1, 2, 3)


def responds(server: Server, path: str) -> bool:
    try:
        return server.ask("GET", path)[0] == 200
    except OSError:
        return False


class Gateway(Broker):
    def __init__(self, script: str, port: int, nodes: list[str]):
        python = ROOT / ".lab/engines/bin/python"
        Server.__init__(self, python, ROOT / "engines" / script, "--port", port, "--nats", *nodes)


class CodeReportingSocket(WebSocket):
    def on_close(self, payload):
        raise ConnectionError(f"closed with code {int.from_bytes(payload[:2], 'big')}")


class ChatConnection:
    """One command at a time, with the responses as they are."""

    def __init__(self, test: RealTest, server: Server, room: str = "alps"):
        self.socket = CodeReportingSocket(server.address, timeout=GIVE_UP_AFTER_S)
        test.addCleanup(self.socket.close)
        self.room = room

    def response(self) -> dict:
        try:
            responses = (json.loads(text) for text in self.socket.texts())
            return next(one for one in responses if one["type"] not in ("message", "presence"))
        except OSError as error:
            return {"type": "closed", "reason": str(error)}

    def send(self, kind: str, **fields):
        self.socket.send(json.dumps({"type": kind, "room": self.room, **fields}).encode())

    def ask(self, kind: str, **fields) -> dict:
        self.send(kind, **fields)
        return self.response()


def others(number: int) -> list[int]:
    return [other for other in NODES if other != number]


class NatsTest(RealTest):
    def setUp(self):
        super().setUp()
        self.first_port = free_port()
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
        self.start_nodes(number)
        node = self.nodes[number]
        try:
            wait_for(lambda: responds(node, "/healthz"), f"node {number} to catch up")
        except AssertionError as error:
            self.fail(f"{error}; its health check says {node.ask('GET', '/healthz')[2]!r}")

    def ask_nats(self, subject: str, body: dict | str = "") -> dict:
        """A request that bypasses the gateways, repeated until it succeeds."""
        data = json.dumps(body) if isinstance(body, dict) else body

        def attempt():
            with socket.create_connection(("127.0.0.1", self.first_port), 3) as nats, nats.makefile("rb") as lines:
                request = f"PUB {subject} reply {len(data)}\r\n{data}\r\n"
                nats.sendall(f'CONNECT {{"verbose":false}}\r\nSUB reply 1\r\n{request}'.encode())
                try:
                    next(line for line in lines if line.startswith(b"MSG"))
                except TimeoutError:
                    return None
                response = json.loads(lines.readline().strip() or "{}")
                return "error" not in response and [response]

        return wait_for(attempt, subject)[0]

    def leader_of(self, api_path: str) -> int:
        return int(wait_for(lambda: self.ask_nats(f"$JS.API.{api_path}")["cluster"].get("leader"), "a leader")[-1])

    def kill_nodes(self, *numbers: int):
        for number in numbers:
            self.nodes[number].process.kill()
        for number in numbers:
            self.nodes[number].wait()

    def gateway(self, script: str, port: int = 0, nodes=NODES) -> Gateway:
        gateway = Gateway(script, port or free_port(), [f"127.0.0.1:{self.first_port + n - 1}" for n in nodes])
        self.addCleanup(gateway.clean_up)
        gateway.wait_until_it_listens()
        wait_for(lambda: responds(gateway, "/ready"), "a NATS leader")
        return gateway


class QueueTest(NatsTest):
    STREAM = "queue-club~mail"

    def setUp(self):
        super().setUp()
        self.queue = self.gateway("nats_queue.py")

    def post(self, path, body, queue="club.mail"):
        """Retries during an election, as the clients do."""

        def attempt():
            status, _, answer = self.queue.ask("POST", f"/queues/{queue}/{path}", body)
            return status != 503 and (status, answer)

        return wait_for(attempt, f"a response to {path}")

    def enqueue(self, key):
        return json.loads(self.post("tasks", {"payload": key, "idempotency_key": key})[1])["ids"][0]

    def lease(self):
        body = {"worker": "ann", "wait_ms": 30_000}
        return wait_for(lambda: json.loads(self.post("leases", body)[1])["tasks"], "a task")[0]

    def end(self, task, verb):
        return self.post(f"tasks/{task['id']}/{verb}", {"lease": task["lease"]})[0]
