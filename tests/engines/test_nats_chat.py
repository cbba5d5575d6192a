"""The course's chat client on NATS."""

import json
import re

from natstest import NODES, NatsTest, wait_for
from test_chat import Member, WebSocket


class ChatOnNats(NatsTest):
    def setUp(self):
        super().setUp()
        self.one, self.two = self.gateway("nats_chat.py"), self.gateway("nats_chat.py")

    def test_everyone_gets_every_message_once_and_in_order_while_each_node_is_killed(self):
        ann, bob = Member(self, [self.one], "Ann"), Member(self, [self.two], "Bob")
        texts = []
        for number in NODES:
            burst = [f"{number}.{count}" for count in range(20)]
            ann.say(*burst[:5])
            for text in burst[5:]:
                ann.room.say(text)
            self.nodes[number].kill()
            ann.say()
            bob.say(f"{number} is down")
            texts += [*burst, f"{number} is down"]
            ann.wait_to_hear(texts[-1])
            self.rejoin(number)
        pat = Member(self, [self.two], "Pat")
        expected = list(enumerate(texts, 1))
        for member, messages in ((ann, expected), (bob, expected), (pat, expected[-50:])):
            member.wait_to_hear(texts[-1])
            self.assertEqual(member.heard(), messages)

    def test_a_member_of_a_killed_server_leaves_the_list_and_catches_up(self):
        ann, bob = Member(self, [self.one], "Ann"), Member(self, [self.two], "Bob")
        bob.say("one")
        wait_for(lambda: ann.people() == bob.people() == ["Ann", "Bob"], "both on the list")
        self.two.kill()
        ann.say("two")
        wait_for(lambda: ann.people() == ["Ann"], "Bob to time out")
        self.gateway("nats_chat.py", self.two.port)
        bob.wait_to_hear("two")
        self.assertEqual(bob.heard(), [(1, "one"), (2, "two")])

    def test_retries_history_bad_commands_and_the_page(self):
        socket = WebSocket(self.one.address)
        self.addCleanup(socket.close)

        def ask(kind, room="a.> {é}", **fields):
            socket.send(json.dumps({"type": kind, "room": room, **fields}).encode())
            while (answer := json.loads(next(socket.texts())))["type"] in ("message", "presence"):
                pass
            return answer

        message = {"id": "two\r\nlines", "seen": 0, "text": "<b>\N{CAMERA}</b>"}
        self.assertEqual(ask("say", **message)["reason"], "not_in_room")
        self.assertEqual(ask("read")["messages"], [])
        self.assertEqual(ask("join", name="é" * 33)["reason"], "invalid")
        self.assertEqual(ask("join", name="Ann", after=-1)["type"], "misunderstood")
        self.assertEqual(ask("shout")["type"], "misunderstood")
        self.assertEqual(ask("join", name="Ann")["last"], 0)
        self.assertEqual([ask("say", **message)["number"] for _ in range(2)], [1, 1])
        self.assertEqual(ask("say", id="long", seen=1, text="x" * 4001)["reason"], "too_long")
        self.assertEqual([one["text"] for one in ask("read")["messages"]], [message["text"]])
        self.assertEqual(ask("read", before=1)["messages"], [])
        history = self.two.ask_json("GET", "/rooms/a.%3E%20%7B%C3%A9%7D/messages")
        self.assertEqual(history["messages"], ask("read")["messages"])
        self.assertEqual(ask("leave")["type"], "left")
        self.assertEqual(ask("join", name="Ann", log=0, after=1)["first"], 1)
        self.assertEqual(self.one.ask("DELETE", "/rooms/alps")[0], 501)
        files = re.findall(r'"([\w/]+\.(?:css|js))"', self.one.ask("GET", "/")[2].decode())
        self.assertEqual({self.one.ask("GET", f"/{file}")[0] for file in files}, {200})
