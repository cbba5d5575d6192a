"""Protocols for the workloads broadcast and echo whose costs are known. The argument names the class."""

import sys
from dataclasses import dataclass

from node_support import Node, run


@dataclass
class Broadcast:
    message: int


@dataclass
class BroadcastOk:
    pass


@dataclass
class Read:
    pass


@dataclass
class ReadOk:
    messages: list[int]


@dataclass
class Echo:
    echo: str


@dataclass
class EchoOk:
    echo: str


@dataclass
class Error:
    code: int


class HoldsBack(Node):
    """Passes each value on after 300 ms."""

    def on_start(self):
        self.seen = []

    def on_request(self, caller, request):
        if isinstance(request, Read):
            return self.reply(caller, ReadOk(self.seen))
        self.seen.append(request.message)
        self.set_timer(str(request.message), 300)
        self.reply(caller, BroadcastOk())

    def on_message(self, sender, message):
        self.seen.append(message.message)

    def on_timer(self, name):
        for peer in self.peers:
            self.send(peer, Broadcast(int(name)))


class Polls(Node):
    """Sends every peer a message every 7 s."""

    def on_start(self):
        self.set_timer("poll", 7000)

    def on_request(self, caller, request):
        self.reply(caller, EchoOk(request.echo))

    def on_message(self, sender, message):
        pass

    def on_timer(self, name):
        for peer in self.peers:
            self.send(peer, Read())
        self.on_start()


class Refuses(Node):
    """Refuses three requests in four at once, and serves the fourth after 100 ms, with one save."""

    def on_start(self):
        self.requests = []

    def on_request(self, caller, request):
        self.requests.append((caller, request))
        if len(self.requests) % 4:
            return self.reply(caller, Error(11))
        self.save("count", len(self.requests))
        self.set_timer(str(len(self.requests) - 1), 100)

    def on_timer(self, name):
        caller, request = self.requests[int(name)]
        self.reply(caller, EchoOk(request.echo))


run(globals()[sys.argv[1]])
