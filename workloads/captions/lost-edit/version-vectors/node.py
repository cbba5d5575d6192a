"""Each node keeps every caption that no other has replaced. Captions never repeat."""

from dataclasses import dataclass, field

from node_support import Caller, Node, run


@dataclass
class Edit:
    caption: str


@dataclass
class EditOk:
    pass


@dataclass
class Read:
    pass


@dataclass
class ReadOk:
    captions: list[str]


@dataclass
class State:
    versions: dict[str, dict[str, int]] = field(default_factory=dict)  # each caption's version vector


# ANCHOR: is_before
def is_before(a: dict[str, int], b: dict[str, int]) -> bool:
    return a != b and all(count <= b.get(node, 0) for node, count in a.items())
# ANCHOR_END: is_before


# ANCHOR: Phone
class Phone(Node):
    def on_start(self) -> None:
        self.state = self.load("state", State, State())
        self.set_timer("gossip", self.random(1, 200))

    def on_timer(self, name: str) -> None:
        self.send(self.peers[self.random(0, len(self.peers) - 1)], self.state)
        self.set_timer("gossip", 200)

    def on_request(self, caller: Caller, request: Edit | Read) -> None:
        if isinstance(request, Read):
            return self.reply(caller, ReadOk(sorted(self.state.versions)))
        seen: dict[str, int] = {}
        for vector in self.state.versions.values():
            for node, count in vector.items():
                seen[node] = max(seen.get(node, 0), count)
        seen[self.id] = seen.get(self.id, 0) + 1
        self.store(State({request.caption: seen}))
        self.reply(caller, EditOk())

    def on_message(self, sender: str, theirs: State) -> None:
        both = self.state.versions | theirs.versions
        latest = {}
        for caption, vector in both.items():
            is_outdated = any(is_before(vector, other) for other in both.values())
            if not is_outdated:
                latest[caption] = vector
        self.store(State(latest))

    def store(self, state: State) -> None:
        if state != self.state:
            self.state = state
            self.save("state", state)
# ANCHOR_END: Phone


run(Phone)
