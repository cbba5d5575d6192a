"""The chat in containers: whichever container fails, everybody gets every message once."""

import sys
import threading

from composetest import ROOT, ComposeTest

sys.path.append(str(ROOT / "examples/03-chat"))
from client import Room


class Chat(ComposeTest):
    folder = "03-chat"
    port_variables = ("CHAT_PORT_1", "CHAT_PORT_2")

    def come_in(self, name: str, *ports: int) -> tuple[Room, list]:
        """Somebody, and the texts that they get."""
        room = Room([f"127.0.0.1:{port}" for port in ports], name, "alps")
        texts: list = []

        def keep():
            for told in room.listen():
                if told["type"] == "message":
                    texts.append(told["text"])

        threading.Thread(target=keep, daemon=True).start()
        self.wait_for(lambda: room.is_there, f"{name} in the room")
        return room, texts

    def test_everybody_gets_every_message_once_whatever_container_fails(self):
        self.with_each_compose(self.break_it)

    def break_it(self):
        first, second = self.ports
        ann, heard_by_ann = self.come_in("Ann", first)
        bob, heard_by_bob = self.come_in("Bob", second, first)
        for server in ("chat-1", "chat-2"):
            self.check_container(server, published=True)
        self.check_container("chat-broker", published=False)
        for service in ("chat-broker", "chat-1", "chat-2"):
            self.check_core(service)
        said = []

        def talk(person: Room, text: str):
            person.say(text)
            said.append(text)
            self.wait_for(lambda: heard_by_ann == heard_by_bob == said, f"{text} on both sides")

        talk(ann, "one")
        self.compose("kill", "chat-2")  # Bob goes to the other server
        talk(bob, "two")
        self.compose("kill", "chat-broker")
        ann.say("three")
        self.compose("start", "chat-broker")
        said.append("three")
        self.wait_for(lambda: heard_by_ann == heard_by_bob == said, "three on both sides")
        self.compose("kill")
        self.compose("start")
        talk(ann, "four")
