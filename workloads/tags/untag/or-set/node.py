# ANCHOR: exercise-untag-intro
"""Each node gossips all adds and the IDs of the removed ones, and merges both by union."""
# ANCHOR_END: exercise-untag-intro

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


# ANCHOR: State
@dataclass
class State:
    # ANCHOR: exercise-untag-State
    adds: dict[str, str] = field(default_factory=dict)  # the tag of each add, by the add's unique ID
    removed: set[str] = field(default_factory=set)  # IDs of adds
    # ANCHOR_END: exercise-untag-State
# ANCHOR_END: State


# ANCHOR: Phone
class Phone(Node):
    def on_start(self) -> None:
        self.state = self.load("state", State, State())
        self.set_timer("gossip", self.random(1, 200))

    def on_timer(self, name: str) -> None:
        self.send(self.peers[self.random(0, len(self.peers) - 1)], self.state)
        self.set_timer("gossip", 200)

    # ANCHOR: exercise-untag-on_request
    def on_request(self, caller: Caller, request: Add | Remove | Read) -> None:
        adds, removed = self.state.adds, self.state.removed
        match request:
            case Add(tag):
                # The saved adds only grow, so this node never uses a number twice.
                new_id = f"{self.id}:{len(adds) + 1}"
                self.store(State(adds | {new_id: tag}, removed))
                self.reply(caller, AddOk())
            case Remove(tag):
                observed = {add_id for add_id in adds if adds[add_id] == tag}
                self.store(State(adds, removed | observed))
                self.reply(caller, RemoveOk())
            case Read():
                present = {adds[add_id] for add_id in adds if add_id not in removed}
                self.reply(caller, ReadOk(sorted(present)))

    def on_message(self, sender: str, theirs: State) -> None:
        adds = self.state.adds | theirs.adds
        removed = self.state.removed | theirs.removed
        self.store(State(adds, removed))
    # ANCHOR_END: exercise-untag-on_request

    def store(self, state: State) -> None:
        if state != self.state:
            self.state = state
            self.save("state", state)
# ANCHOR_END: Phone


run(Phone)
