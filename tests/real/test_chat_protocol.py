"""All three servers and client.py follow RFC 6455 and asyncapi.yaml, and survive seeded random damage to frames."""

import base64
import hashlib
import json
import random
import re
import socket
import struct
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

from realtest import GIVE_UP_AFTER_S, ROOT, Server, free_port, wait_for
from test_chat import ChatTest, Member, WebSocket
from test_chat_in_one_file import CHAT, HANDSHAKE, SERVERS

JOIN = b'{"type":"join","room":"fuzz","name":"Ann","after":0}'
SAY = b'{"type":"say","room":"fuzz","id":"a","seen":0,"text":"\\ud83d\\udcf7 ' + b"x" * 90 + b'"}'
READ = b'{"type":"read","room":"fuzz","before":10}'
# The frames as (first byte, payload), and the close code that they must cause.
VIOLATIONS = [
    ([(0xC1, b"{}")], 1002),
    ([(0x83, b"")], 1002),
    ([(0x80, b"{}")], 1002),
    ([(0x01, b"{"), (0x81, b"}")], 1002),
    ([(0x09, b"")], 1002),
    ([(0x89, b"x" * 126)], 1002),
    ([(0x88, b"\x03")], 1002),
    ([(0x88, struct.pack(">H", 1005))], 1002),
    ([(0x81, b"\xff")], 1007),
    ([(0x82, b"{}")], 1003),
    ([(0x88, struct.pack(">H", 4000))], 4000),
]


def encode(frames: list, masked: bool) -> bytes:
    data = b""
    for first, payload in frames:
        data += bytes([first, masked << 7 | min(len(payload), 126)])
        data += (struct.pack(">H", len(payload)) if len(payload) > 125 else b"") + bytes(4 * masked) + payload
    return data


def damaged(seed: int, masked: bool) -> bytes:
    """A conversation with a few bytes changed: in its frames for odd seeds, in its JSON for even ones."""
    rng = random.Random(seed)

    def mutate(data: bytes) -> bytes:
        for _ in range(rng.randint(1, 2)):
            at = rng.randrange(rng.choice([4, len(data) + 1]))
            new = rng.choice([rng.randbytes(1), b"", b"\xff" * 9, b"[" * 2000, b"e999", b"\\ud800", b"-", b'"'])
            data = data[:at] + new + data[at + rng.randint(0, 2) :]
        return data

    frames = [(0x01, JOIN[:9]), (0x89, b"ping"), (0x80, JOIN[9:]), (0x81, SAY), (0x81, READ), (0x88, b"\x03\xe8")]
    parts = [encode([frame], masked) for frame in frames]
    index = rng.randrange(len(frames))
    first, payload = frames[index]
    parts[index] = mutate(parts[index]) if seed % 2 else encode([(first, mutate(payload))], masked)
    return b"".join(parts)


class Servers(ChatTest):
    flags = ("--max-says-a-second", 1000)

    def script(self, name: str, *flags, port=None) -> Server:
        port = port or free_port()
        server = Server(*SERVERS[name](), CHAT / name, "--port", port, "--file", self.folder / name, *flags)
        self.addCleanup(server.clean_up)
        server.wait_for_line("The chat is at")
        server.port, server.address = port, f"127.0.0.1:{port}"
        return server

    def servers(self) -> list[Server]:
        return [self.one, *map(self.script, SERVERS)]

    def connect(self, server: Server) -> WebSocket:
        connection = WebSocket(server.address, timeout=GIVE_UP_AFTER_S)
        self.addCleanup(connection.close)
        return connection

    def test_agree_with_the_asyncapi_document_and_each_other(self):
        command = [ROOT / ".lab/tests/bin/python", "-B", ROOT / "tests/real/chat_asyncapi.py"]
        first, *others = (subprocess.check_output([*command, one.address], text=True) for one in self.servers())
        self.assertIn("page None None 1", first)
        for other in others:
            self.assertEqual(first.splitlines(), other.splitlines())

    def test_validate_the_handshake(self):
        rejected = [("GET", "POST"), ("P/1.1", "P/1.0"), ("n: 13", "n: 8"), ("dGhl", ""), ("websocket", "h2c")]
        rejected += [("n: Upgrade", "n: close"), ("Host", "Sec-WebSocket-Protocol: x\r\nHost")]
        accepted = [("/chat", "/chat?v=1"), ("websocket", "WebSocket"), ("n: Upgrade", "n: keep-alive, upgrade")]
        accepted += [("Host", "Sec-WebSocket-Protocol: x\r\nSec-WebSocket-Protocol: chat.1\r\nHost")]
        for server in self.servers():
            for change in rejected + accepted:
                with socket.create_connection(("127.0.0.1", server.port), GIVE_UP_AFTER_S) as connection:
                    connection.sendall(HANDSHAKE.format(server.address, "").replace(*change).encode())
                    status = connection.recv(4096)[9:12]
                self.assertRegex(status, b"101" if change in accepted else b"4..", (server.name, change))

    def test_close_with_the_right_code_and_send_nothing_after(self):
        for server in self.servers():
            bob = Member(self, [server], "Bob", "fuzz")
            for frames, code in VIOLATIONS:
                with self.subTest(server=server.name, frames=frames):
                    connection = self.connect(server)
                    connection.socket.sendall(encode([(0x81, JOIN), *frames], masked=True))
                    while (frame := connection.frame())[0] != WebSocket.CLOSE:
                        pass
                    self.assertEqual(int.from_bytes(frame[2][:2]), code)
                    bob.say("too late")
                    connection.socket.shutdown(socket.SHUT_WR)
                    self.assertEqual(connection.file.read(), b"")

    def test_answer_all_of_many_large_requests_that_are_sent_at_once(self):
        for server in self.servers():
            Member(self, [server], "Bob", "fuzz").say(*["x" * 4000] * 50)
            for request, answer in ((b'{"type":"read","room":"fuzz"}', b'"page"'), (JOIN, b'"joined"')):
                connection = self.connect(server)
                connection.socket.sendall(encode([(0x81, request)] * 1000, masked=True))
                for _ in range(1000):
                    while answer not in connection.frame()[2][:20]:  # a closed connection raises an error
                        pass
            for node in (server, self.broker):
                peak_kib = re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{node.process.pid}/status").read_text())[1]
                self.assertLess(int(peak_kib), 200_000, node.name)

    def test_survive_damaged_frames_and_shut_down_cleanly(self):
        for server in self.servers():
            for seed in range(300):
                connection = WebSocket(server.address, timeout=GIVE_UP_AFTER_S)
                with connection.socket, suppress(ConnectionError):
                    connection.socket.sendall(damaged(seed, masked=True))
                    connection.socket.shutdown(socket.SHUT_WR)
                    connection.file.read()
            connection = self.connect(server)
            connection.send(READ)
            self.assertEqual(json.loads(next(connection.texts()))["type"], "page")
            self.assertEqual(server.stop(), 0)
            self.assertEqual(connection.frame()[2][:2], struct.pack(">H", 1001))
            self.assertNotRegex("\n".join(server.lines), "Traceback|Error|exception")

    def test_in_one_file_delete_a_room_and_restore_a_backup(self):
        for name in SERVERS:
            server = self.script(name)
            self.assertEqual(server.ask_json("GET", "/ready"), {"status": "ready"})
            ann = Member(self, [server], "Ann", "the alps")
            ann.say("deleted")
            for headers, status in [({"If-Match": "*"}, 400), ({"X-Forwarded-For": "x"}, 403), ({}, 204), ({}, 404)]:
                self.assertEqual(server.ask("DELETE", "/rooms/the%20alps", headers=headers)[0], status)
            ann.say("saved")
            ann.wait_to_hear("deleted", "saved")
            server.kill()
            self.script(name, "--restored", port=server.port)
            wait_for(lambda ann=ann: len(ann.heard()) == 3, "the room to be reloaded")
            self.assertEqual(ann.heard(), [(1, "deleted"), (1, "saved"), (1, "saved")])


class PythonClient(unittest.TestCase):
    def exchange(self, data: bytes, change=(b"", b"")) -> tuple[str, bytes]:
        """Serves `data` to the client. Returns the client's error and what it sent after the handshake."""

        def serve() -> bytes:
            with listener.accept()[0] as peer, peer.makefile("rb") as file:
                key = re.search(rb"Key: (\S+)", b"".join(iter(file.readline, b"\r\n")))[1]
                accept = base64.b64encode(hashlib.sha1(key + b"258EAFA5-E914-47DA-95CA-C5AB0DC85B11").digest())
                head = b"HTTP/1.1 101 OK\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: "
                peer.sendall(head.replace(*change) + accept + b"\r\n\r\n" + data)
                peer.shutdown(socket.SHUT_WR)
                return file.read()

        with socket.create_server(("127.0.0.1", 0)) as listener, ThreadPoolExecutor() as pool:
            sent = pool.submit(serve)
            with self.assertRaises(ConnectionError) as raised:
                connection = WebSocket(f"127.0.0.1:{listener.getsockname()[1]}")
                try:
                    list(connection.texts())
                finally:
                    with suppress(OSError):
                        connection.send(b"too late")
                    connection.close()
            return str(raised.exception), sent.result()

    def test_validates_the_handshake(self):
        for cause, change in {
            "403": (b"101", b"403"),
            "Accept": (b"Accept: ", b"Accept: x"),
            "Upgrade": (b"websocket", b"h2c"),
            "Connection": (b"n: Upgrade", b"n: close"),
            "Protocol": (b"OK", b"OK\r\nSec-WebSocket-Protocol: chat.2"),
            "Extensions": (b"OK", b"OK\r\nSec-WebSocket-Extensions: permessage-deflate"),
        }.items():
            error, sent = self.exchange(b"", change)
            self.assertIn(cause, error)
            self.assertEqual(sent, b"")

    def test_closes_with_the_right_code_and_sends_nothing_after(self):
        cases = [(encode(frames, masked=False), code) for frames, code in VIOLATIONS]
        for data, code in [*cases, (encode([(0x81, b"{}")], masked=True), 1002), (b"\x81\x7f" + b"\x7f" * 8, 1009)]:
            head, mask, _, payload = struct.unpack(">4H", self.exchange(data)[1])
            self.assertEqual((head, mask ^ payload), (0x8882, code), data)

    def test_reports_damaged_frames_as_connection_errors(self):
        for seed in range(300):
            self.assertTrue(self.exchange(damaged(seed, masked=False))[0], seed)


if __name__ == "__main__":
    unittest.main()
