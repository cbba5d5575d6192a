"""The chat as processes: a broker, two servers, and people who use the client of examples/03-chat."""

import itertools
import json
import secrets
import shutil
import socket
import sys
import threading
import unittest

from realtest import BUILD, GIVE_UP_AFTER_S, ROOT, RealTest, Server, free_port, wait_for

sys.path.append(str(ROOT / "examples/03-chat"))
from client import Room, WebSocket

NODE = BUILD / "examples/03-chat/node"


class Member:
    """Somebody in a room, and all that they have seen there."""

    def __init__(self, test, servers, name: str, room="alps"):
        self.room = Room([server.address for server in servers], name, room)
        self.told = []
        self.is_closed = False
        test.addCleanup(self.close)
        threading.Thread(target=self._listen, daemon=True).start()
        wait_for(lambda: self.room.is_there, f"{name} in {room}")

    def _listen(self):
        for told in self.room.listen():
            if self.is_closed:
                return  # or it would walk into the room of a later test that gets the same port
            self.told.append(told)

    def close(self):
        self.is_closed = True
        if self.room.connection:
            self.room.connection.close()

    def say(self, *texts: str):
        for text in texts:
            self.room.say(text)
        wait_for(lambda: not self.room.unsaid, "all to be confirmed")

    def heard(self) -> list:
        return [(told["number"], told["text"]) for told in list(self.told) if told["type"] == "message"]

    def texts(self) -> list:
        return [text for _, text in self.heard()]

    def people(self) -> list:
        lists = [told["people"] for told in list(self.told) if told["type"] == "presence"]
        return lists[-1] if lists else []

    def wait_to_hear(self, *texts: str):
        wait_for(lambda: self.texts()[-len(texts) :] == list(texts), f"{texts}; heard {self.texts()}")


class ChatTest(RealTest):
    flags: tuple = ()

    def setUp(self):
        super().setUp()
        ports = []
        while len(ports) < 6:
            port = free_port()
            if port not in ports:
                ports.append(port)
        self.ports, peers = ports[:3], ports[3:]
        self.peers = ",".join(f"{n}=127.0.0.1:{port}" for n, port in enumerate(peers, 1))
        self.broker, self.one, self.two = (self.node(number) for number in (1, 2, 3))

    def node(self, number: int, *flags) -> Server:
        data = self.folder / f"node-{number}"
        place = ("--id", number, "--port", self.ports[number - 1], "--peers", self.peers)
        node = Server(NODE, *place, "--data-dir", data, "--silence-ms", 1000, *self.flags, *flags)
        self.addCleanup(node.clean_up)
        node.wait_until_it_listens()
        return node


class People(ChatTest):
    def test_share_a_room_over_two_servers_in_one_order(self):
        ann, bob = Member(self, [self.one], "Ann"), Member(self, [self.two], "Bob")
        other = Member(self, [self.two], "Pat", room="darkroom")
        ann.say("Who has the lake?")
        bob.say("I have.", "\N{CAMERA} <b>not bold</b> \"quoted\" \u202eright to left")
        for member in (ann, bob):
            wait_for(lambda: len(member.heard()) == 3, "three messages")
        self.assertEqual(ann.heard(), bob.heard())
        self.assertEqual([number for number, _ in ann.heard()], [1, 2, 3])
        self.assertEqual(other.heard(), [])
        for member in (ann, bob):
            wait_for(lambda: member.people() == ["Ann", "Bob"], "both on the list")

    def test_who_was_away_misses_nothing_and_repeats_nothing(self):
        ann, bob = Member(self, [self.one], "Ann"), Member(self, [self.two, self.one], "Bob")
        ann.say("one")
        bob.wait_to_hear("one")
        self.two.kill()
        ann.say("two", "three")
        bob.wait_to_hear("one", "two", "three")
        self.assertEqual([number for number, _ in bob.heard()], [1, 2, 3])

    def test_outlive_the_broker(self):
        ann, bob = Member(self, [self.one], "Ann"), Member(self, [self.two], "Bob")
        ann.say("before")
        self.broker.kill()
        ann.room.say("while it is down")
        self.broker = self.node(1)
        bob.wait_to_hear("before", "while it is down")
        wait_for(lambda: not ann.room.unsaid, "a confirmation")
        self.assertEqual([number for number, _ in bob.heard()], [1, 2])
        late = Member(self, [self.two], "Pat")
        late.wait_to_hear("before", "while it is down")

    def test_start_anew_when_the_broker_comes_back_from_a_backup(self):
        ann = Member(self, [self.one], "Ann")
        ann.say("saved")
        self.broker.stop()
        shutil.copytree(self.folder / "node-1", self.folder / "backup")
        self.broker = self.node(1)
        ann.say("lost", "lost, too")
        ann.wait_to_hear("lost", "lost, too")
        self.broker.kill()
        self.one.kill()
        shutil.rmtree(self.folder / "node-1")
        (self.folder / "backup").rename(self.folder / "node-1")
        self.broker, self.one = self.node(1), self.node(2)
        wait_for(lambda: any(told.get("anew") for told in list(ann.told)), "Ann to be told")
        ann.say("again")
        ann.wait_to_hear("saved", "again")

    def test_a_client_that_disconnects_goes_offline_and_the_others_continue(self):
        ann = Member(self, [self.one], "Ann")
        bob = WebSocket(self.one.address, timeout=GIVE_UP_AFTER_S)
        bob.send(json.dumps({"type": "join", "room": "alps", "name": "Bob"}).encode())
        wait_for(lambda: ann.people() == ["Ann", "Bob"], "both on the list")
        bob.close()
        wait_for(lambda: ann.people() == ["Ann"], "Bob to be offline")
        ann.say("still here")
        ann.wait_to_hear("still here")

    def test_are_gone_when_their_server_is(self):
        ann, _ = Member(self, [self.one], "Ann"), Member(self, [self.two], "Bob")
        wait_for(lambda: ann.people() == ["Ann", "Bob"], "both on the list")
        self.two.kill()
        wait_for(lambda: ann.people() == ["Ann"], "Bob to be gone")


class Talking(ChatTest):
    """Frame by frame."""

    def ask(self, connection: WebSocket, **told) -> dict:
        connection.send(json.dumps(told).encode())
        return json.loads(next(connection.texts()))

    def connect(self) -> WebSocket:
        connection = WebSocket(self.one.address, timeout=GIVE_UP_AFTER_S)
        self.addCleanup(connection.close)
        return connection

    def told(self, connection: WebSocket, kind: str):
        """All of that type that come."""
        return (told for told in map(json.loads, connection.texts()) if told["type"] == kind)


class Servers(Talking):
    def test_say_once_what_is_said_twice(self):
        connection = self.connect()
        self.assertEqual(self.ask(connection, type="join", room="alps", name="Ann")["type"], "joined")
        said = {"type": "say", "room": "alps", "id": secrets.token_hex(16), "seen": 0, "text": "hello"}
        for _ in range(2):
            connection.send(json.dumps(said).encode())
        answers = itertools.islice(self.told(connection, "said"), 2)
        self.assertEqual([one["number"] for one in answers], [1, 1])

    def test_tell_what_they_cannot_read(self):
        connection = self.connect()
        connection.send(b"{}")
        self.assertEqual(json.loads(next(connection.texts()))["type"], "misunderstood")
        refused = self.ask(connection, type="say", room="alps", id="a", seen=0, text="hello")
        self.assertEqual(refused["reason"], "not_in_room")

    def test_give_pages_of_old_messages_over_http(self):
        ann = Member(self, [self.one], "Ann")
        ann.say("one", "two", "three")
        page = self.two.ask_json("GET", "/rooms/alps/messages?before=3")
        self.assertEqual([one["text"] for one in page["messages"]], ["one", "two"])
        self.assertEqual(self.two.ask("GET", "/rooms/alps/messages?before=x")[0], 400)
        self.assertIn(b"<title>Photo club chat</title>", self.two.ask("GET", "/")[2])

    def test_let_no_other_page_in(self):
        with socket.create_connection(("127.0.0.1", self.one.port), GIVE_UP_AFTER_S) as connection:
            connection.sendall(
                f"GET /chat HTTP/1.1\r\nHost: {self.one.address}\r\nUpgrade: websocket\r\n"
                "Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\nOrigin: http://example.com\r\n"
                "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n".encode()
            )
            self.assertIn(b" 403 ", connection.recv(4096))


class Limits(Talking):
    flags = ("--kept-messages", 300, "--max-says-a-second", 1_000_000)

    def test_who_reads_nothing_is_closed_and_delays_nobody(self):
        slow = self.connect()
        self.assertEqual(self.ask(slow, type="join", room="alps", name="Bob")["type"], "joined")
        ann = Member(self, [self.one], "Ann")
        wait_for(lambda: ann.people() == ["Ann", "Bob"], "both on the list")

        def fell_behind():
            ann.say(*["x" * 3900] * 100)
            return ann.people() == ["Ann"]

        wait_for(fell_behind, "Bob to be out of the room")
        messages = self.told(slow, "message")
        numbers = []
        with self.assertRaises(ConnectionError):
            numbers.extend(told["number"] for told in messages)
        self.assertEqual(numbers, list(range(1, len(numbers) + 1)))
        again = self.connect()
        log = ann.room.log
        joined = self.ask(again, type="join", room="alps", name="Bob", log=log, after=numbers[-1])
        self.assertEqual(joined["first"], ann.room.last - 299)  # what the room still has


class Hurry(Talking):
    def test_who_says_too_much_is_told_and_stays(self):
        connection = self.connect()
        self.ask(connection, type="join", room="alps", name="Ann")
        for number in range(100):
            said = {"type": "say", "room": "alps", "id": str(number), "seen": 0, "text": "hello"}
            connection.send(json.dumps(said).encode())
        answers = (told for told in map(json.loads, connection.texts()) if told["type"] in ("said", "refused"))
        reasons = {told["id"]: told.get("reason") for told in itertools.islice(answers, 100)}
        self.assertEqual(set(reasons.values()), {None, "too_fast"})
        self.assertIsNone(reasons["0"])


if __name__ == "__main__":
    unittest.main()
