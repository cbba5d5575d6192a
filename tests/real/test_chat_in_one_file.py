"""The chat's standalone servers, server.py and server.ts, and the client in TypeScript that talks with any server."""

import re
import socket
import subprocess
import sys
import time
import unittest

from realtest import ROOT, RealTest, free_port, wait_for
from test_chat import ChatTest
from test_other_clients import find_node

CHAT = ROOT / "examples/03-chat"
SERVERS = {"server.py": lambda: [sys.executable, "-B"], "server.ts": lambda: [find_node()]}
HANDSHAKE = (
    "GET /chat HTTP/1.1\r\nHost: {0}\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
    "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n{1}\r\n"
)


class Running:
    """A process that is written lines, and all the lines that it has said."""

    def __init__(self, test, *command, cwd=None):
        self.file = test.folder / f"said-{len(list(test.folder.iterdir()))}"
        with self.file.open("w") as said:
            self.process = subprocess.Popen(
                [*map(str, command)], stdin=subprocess.PIPE, stdout=said, stderr=said, text=True, cwd=cwd
            )
        test.addCleanup(self.end)

    def say(self, *lines: str):
        self.process.stdin.write("".join(line + "\n" for line in lines))
        self.process.stdin.flush()

    def lines(self) -> list[str]:
        return self.file.read_text().splitlines()

    def heard(self) -> list[str]:
        """What people said, without the time of day."""
        return [line[6:] for line in self.lines() if re.match(r"\d\d:\d\d ", line)]

    def wait_for(self, words: str):
        wait_for(lambda: any(words in line for line in self.lines()), f"{words!r}; it said {self.lines()}")

    def end(self):
        self.process.kill()
        self.process.communicate()


def join(test, addresses: list[str], name: str, room="alps") -> Running:
    servers = [word for address in addresses for word in ("--server", address)]
    member = Running(test, find_node(), CHAT / "client.ts", "--name", name, "--room", room, *servers)
    member.wait_for("-- here: ")
    return member


class ClientInTypeScript(ChatTest):
    def test_goes_on_at_another_server_and_misses_nothing(self):
        ann = join(self, [self.one.address], "Ann")
        bob = join(self, [self.two.address, self.one.address], "Bob")
        ann.say("one")
        bob.wait_for("Ann: one")
        self.two.kill()
        ann.say("two")
        bob.say("three")
        ann.wait_for("Bob: three")
        bob.wait_for("Ann: two")
        bob.wait_for("Bob: three")
        self.assertEqual(sorted(bob.heard()), ["Ann: one", "Ann: two", "Bob: three"])
        wait_for(lambda: ann.heard() == bob.heard(), "the same order for both")


class ClientsInATerminal(ChatTest):
    flags = ("--max-says-a-second", 10)

    def test_keep_a_persons_lines_in_order_when_some_must_be_said_again(self):
        for name, runner in {"client.py": sys.executable, "client.ts": find_node()}.items():
            with self.subTest(name):
                ann = Running(self, runner, CHAT / name, "--name", "Ann", "--room", name, "--server", self.one.address)
                ann.wait_for("-- here: ")
                for number in range(25):
                    ann.say(str(number))
                    time.sleep(0.05)  # twice as fast as the server allows
                wait_for(lambda: len(ann.heard()) == 25, "all lines")
                self.assertEqual(ann.heard(), [f"Ann: {number}" for number in range(25)])


class ChatInOneFile(RealTest):
    def setUp(self):
        super().setUp()
        self.address = f"127.0.0.1:{free_port()}"

    def serve(self, name: str, *flags) -> Running:
        port = self.address.split(":")[1]
        server = Running(self, *SERVERS[name](), CHAT / name, "--port", port, *flags, cwd=self.folder)
        server.wait_for("The chat is at")
        return server

    def member(self, name: str, room="alps") -> Running:
        return join(self, [self.address], name, room)

    def test_who_was_cut_off_misses_nothing_and_repeats_nothing(self):
        for name in SERVERS:
            with self.subTest(name):
                file = ("--file", self.folder / f"{name}.jsonl")
                server = self.serve(name, *file)
                ann, bob, pat = self.member("Ann"), self.member("Bob"), self.member("Pat", "darkroom")
                ann.wait_for("-- here: Ann, Bob")
                ann.say("Who has the lake?")
                bob.wait_for("Ann: Who has the lake?")
                server.end()
                ann.wait_for("connecting again")
                ann.say("Are you there?", "\N{CAMERA} \x1b[31m<b>")
                server = self.serve(name, *file)
                bob.wait_for("\N{CAMERA}")
                said = ["Ann: Who has the lake?", "Ann: Are you there?", "Ann: \N{CAMERA} ?[31m<b>"]
                self.assertEqual(bob.heard(), said)
                self.assertEqual(self.member("Zoe").heard(), said)
                self.assertEqual(pat.heard(), [])
                server.end()

    def test_without_a_file_messages_are_kept_unless_in_memory_is_asked_for(self):
        default = self.folder / f"data/chat-1-{self.address.split(':')[1]}/messages.jsonl"
        for name in SERVERS:
            server = self.serve(name, "--in-memory")
            self.assertFalse(default.parent.parent.exists())
            server.end()
        for name in SERVERS:
            server = self.serve(name)
            server.wait_for(str(default))
            ann = self.member("Ann")
            ann.say(name)
            ann.wait_for(f"Ann: {name}")
            ann.end()
            server.end()
        self.serve("server.py")
        self.assertEqual(self.member("Zoe").heard(), ["Ann: server.py", "Ann: server.ts"])

    def test_a_server_stops_when_its_file_is_deleted_but_not_when_it_is_renamed(self):
        for name in SERVERS:
            server = self.serve(name, "--file", self.folder / name)
            moved = (self.folder / name).rename(self.folder / f"{name}.moved")
            ann = self.member("Ann")
            ann.say("kept")
            ann.wait_for("Ann: kept")
            moved.unlink()
            ann.say("lost")
            server.wait_for("has been deleted")
            self.assertEqual((server.process.wait(), ann.heard()), (1, ["Ann: kept"]))
            ann.end()

    def test_only_known_names_are_accepted_as_the_host(self):
        for name in SERVERS:
            server = self.serve(name, "--allow-host", "chat.example")
            for host, status in {"localhost:1": 101, "[::1]:1": 101, "Chat.Example": 101, "other.example": 421}.items():
                self.assertIn(f"HTTP/1.1 {status}", self.connect(host=host)[1], (name, host))
            server.end()

    def test_a_file_that_is_in_use_is_refused_in_either_language(self):
        file = self.folder / "messages.jsonl"
        for name, greeting in zip(SERVERS, ("Started empty", "Recovered")):
            server = self.serve(name, "--file", file)
            server.wait_for(greeting)
            before = file.read_bytes()
            for other, interpreter in SERVERS.items():
                flags = ("--port", free_port(), "--file", file, "--restored")
                second = Running(self, *interpreter(), CHAT / other, *flags)
                second.wait_for("is in use")
                self.assertEqual(second.process.wait(), 1)
            self.assertEqual(file.read_bytes(), before)
            server.end()

    def test_what_no_client_says_ends_that_connection_alone(self):
        frames = {
            b"\x81\x05hello": 1002,  # without a mask
            b"\x81\x82\0\0\0\0\xff\xfe": 1007,
            b"\x82\x81\0\0\0\0x": 1003,
            b"\x81\xff\0\0\0\0\0\x10\0\0\0\0\0\0": 1009,
        }
        for name in SERVERS:
            with self.subTest(name):
                server = self.serve(name)
                ann = self.member("Ann")
                for frame, code in frames.items():
                    self.assertEqual(self.closed_with(frame), code)
                self.assertIn("403", self.connect("Origin: http://elsewhere.example\r\n")[1])
                ann.say("Still here")
                ann.wait_for("Ann: Still here")
                server.end()

    def connect(self, headers="", host=None) -> tuple[socket.socket, str]:
        connection = socket.create_connection(self.address.split(":"))
        self.addCleanup(connection.close)
        connection.sendall(HANDSHAKE.format(host or self.address, headers).encode())
        answer = b""
        while not answer.endswith(b"\r\n\r\n") and (more := connection.recv(1)):
            answer += more
        return connection, answer.decode()

    def closed_with(self, frame: bytes) -> int:
        connection, answer = self.connect()
        self.assertIn("s3pPLMBiTxaQ9kYGzzhZRbK+xOo=", answer)  # as RFC 6455 has it for this key
        connection.sendall(frame)
        kind, _, *code = connection.recv(4)
        self.assertEqual(kind, 0x88)
        return int.from_bytes(bytes(code))


if __name__ == "__main__":
    unittest.main()
