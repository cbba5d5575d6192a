"""Right and wrong protocols for the workloads broadcast and g-set. The argument names the class."""

import sys
from dataclasses import dataclass

from node_support import Node, run


@dataclass
class Broadcast:
    message: int


@dataclass
class Add:
    element: int


@dataclass
class Read:
    pass


@dataclass
class BroadcastOk:
    pass


@dataclass
class AddOk:
    pass


@dataclass
class ReadOk:
    messages: list[int]
    value: list[int]


@dataclass
class Spread:
    values: set[int]


@dataclass
class Ack:
    values: set[int]


class Gossip(Node):
    """Right: sends everything to everyone, twice a second."""

    def on_start(self):
        self.seen = self.load("seen", list[int], [])
        self.on_timer("tick")

    def on_request(self, caller, request):
        if isinstance(request, Read):
            self.reply(caller, ReadOk(self.seen, self.seen))
        elif isinstance(request, Add):
            self.accept(request.element, caller, AddOk())
        else:
            self.accept(request.message, caller, BroadcastOk())

    def accept(self, value, caller, ok):
        self.learn({value})
        self.reply(caller, ok)

    def learn(self, values):
        if new := sorted(values.difference(self.seen)):
            self.seen += new
            self.save("seen", self.seen)

    def on_message(self, sender, message):
        self.learn(message.values)

    def on_timer(self, name):
        self.tell_all(set(self.seen))
        self.set_timer("tick", 500)

    def tell_all(self, values):
        for peer in self.peers:
            self.send(peer, Spread(values))


class Retry(Gossip):
    """Right: sends each peer only what it has not acknowledged."""

    def on_start(self):
        self.known = {peer: set() for peer in self.peers}
        super().on_start()

    def on_message(self, sender, message):
        self.known[sender] |= message.values
        if isinstance(message, Spread):
            self.learn(message.values)
            self.send(sender, Ack(message.values))

    def tell_all(self, values):
        for peer in self.peers:
            if missing := values - self.known[peer]:
                self.send(peer, Spread(missing))


class SendsOnce(Gossip):
    def accept(self, value, caller, ok):
        super().accept(value, caller, ok)
        self.tell_all({value})

    def on_timer(self, name):
        pass


class ComparesSizes(Gossip):
    def on_message(self, sender, message):
        if len(message.values) > len(self.seen):
            self.learn(message.values)


class RepliesBeforeSaving(Gossip):
    def accept(self, value, caller, ok):
        self.reply(caller, ok)
        self.learn({value})


class KeepsDuplicates(Retry):
    def learn(self, values):
        self.seen += sorted(values)
        self.save("seen", self.seen)


class WaitsForAPeer(Retry):
    def on_start(self):
        self.waiting = {}
        super().on_start()

    def accept(self, value, caller, ok):
        self.waiting[value] = (caller, ok)
        self.learn({value})
        self.tell_all({value})

    def on_message(self, sender, message):
        super().on_message(sender, message)
        for value in sorted(message.values & self.waiting.keys()):
            self.reply(*self.waiting.pop(value))


class NeverRelays(Gossip):
    """A node that crashes between sending and saving leaves its value with the others."""

    def on_start(self):
        self.own = self.load("own", set[int], set())
        super().on_start()

    def accept(self, value, caller, ok):
        super().tell_all({value})
        self.own.add(value)
        self.save("own", self.own)
        super().accept(value, caller, ok)

    def tell_all(self, values):
        super().tell_all(self.own)


run(globals()[sys.argv[1]])
