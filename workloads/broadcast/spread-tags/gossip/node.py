"""Every tag must reach every node. For now, a tag is a number."""

from dataclasses import dataclass

from node_support import Caller, Node, run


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
class Spread:
    tags: set[int]


# ANCHOR: Phone
class Phone(Node):
    def on_start(self) -> None:
        self.tags = self.load("tags", set[int], set[int]())

        # Since step 1: a random offset keeps the nodes' rounds apart.
        self.set_timer("gossip", self.random(1, 250))

    def on_request(self, caller: Caller, request: Broadcast | Read) -> None:
        if isinstance(request, Read):
            return self.reply(caller, ReadOk(sorted(self.tags)))
        self.merge({request.message})
        for peer in self.peers:
            self.send(peer, Spread({request.message}))
        self.reply(caller, BroadcastOk())

    def on_message(self, sender: str, message: Spread) -> None:
        self.merge(message.tags)

    # Since step 1: gossip repairs whatever the first message missed.
    def on_timer(self, name: str) -> None:
        chosen = self.random(0, len(self.peers) - 1)
        self.send(self.peers[chosen], Spread(self.tags))
        self.set_timer("gossip", 250)

    def merge(self, tags: set[int]) -> None:
        if not tags <= self.tags:
            self.tags |= tags
            self.save("tags", self.tags)
# ANCHOR_END: Phone


run(Phone)
