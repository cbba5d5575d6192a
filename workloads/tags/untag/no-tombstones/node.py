"""An observed-remove set, with a version vector instead of tombstones."""

from dataclasses import dataclass, field

from node_support import Caller, Node, run


@dataclass
class Add:
    tag: str


@dataclass
class AddOk:
    pass


@dataclass
class Remove:
    tag: str


@dataclass
class RemoveOk:
    pass


@dataclass
class Read:
    pass


@dataclass
class ReadOk:
    tags: list[str]


Entry = tuple[str, str, int]  # an add: its tag, its node, and its number at that node


# ANCHOR: State
@dataclass
class State:
    adds: set[Entry] = field(default_factory=set)
    seen: dict[str, int] = field(default_factory=dict)  # how many of each node's adds

    def unseen(self, adds: set[Entry]) -> set[Entry]:
        return {(tag, node, count) for tag, node, count in adds if count > self.seen.get(node, 0)}
# ANCHOR_END: State


# ANCHOR: Phone
class Phone(Node):
    def on_start(self) -> None:
        self.state = self.load("state", State, State())
        self.set_timer("gossip", self.random(1, 200))

    def on_timer(self, name: str) -> None:
        self.send(self.peers[self.random(0, len(self.peers) - 1)], self.state)
        self.set_timer("gossip", 200)

    def on_request(self, caller: Caller, request: Add | Remove | Read) -> None:
        if isinstance(request, Read):
            present = {tag for tag, _, _ in self.state.adds}
            return self.reply(caller, ReadOk(sorted(present)))
        # Both an add and a remove drop the tag's earlier adds.
        adds = {(tag, node, count) for tag, node, count in self.state.adds if tag != request.tag}
        seen = dict(self.state.seen)
        if isinstance(request, Add):
            seen[self.id] = seen.get(self.id, 0) + 1
            adds.add((request.tag, self.id, seen[self.id]))
        self.store(State(adds, seen))
        self.reply(caller, AddOk() if isinstance(request, Add) else RemoveOk())

    def on_message(self, sender: str, theirs: State) -> None:
        mine = self.state
        # An add that a node has seen, and no longer has, was removed.
        in_both = mine.adds & theirs.adds
        new_to_them = theirs.unseen(mine.adds)
        new_to_me = mine.unseen(theirs.adds)
        seen = dict(mine.seen)
        for node, count in theirs.seen.items():
            seen[node] = max(seen.get(node, 0), count)
        self.store(State(in_both | new_to_them | new_to_me, seen))

    def store(self, state: State) -> None:
        if state != self.state:
            self.state = state
            self.save("state", state)
# ANCHOR_END: Phone


run(Phone)
