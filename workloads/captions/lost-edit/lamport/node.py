"""Each node keeps the caption with the highest timestamp, and gossips its state."""

from dataclasses import dataclass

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
    time: int = 0  # 0: no caption yet
    node: str = ""
    caption: str = ""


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
            return self.reply(caller, ReadOk([self.state.caption] if self.state.time else []))
        # ANCHOR: exercise-lost-edit-on_request
        # The stored caption has the highest timestamp that this node has seen.
        self.on_message(self.id, State(self.state.time + 1, self.id, request.caption))
        # ANCHOR_END: exercise-lost-edit-on_request
        self.reply(caller, EditOk())

    def on_message(self, sender: str, theirs: State) -> None:
        if (theirs.time, theirs.node) > (self.state.time, self.state.node):
            self.store(theirs)

    def store(self, state: State) -> None:
        if state != self.state:
            self.state = state
            self.save("state", state)
# ANCHOR_END: Phone


run(Phone)
