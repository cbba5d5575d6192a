"""Stage 2: replication. The node with the highest ID is always the leader, and sends each write to its followers."""

from dataclasses import dataclass, field

from store_support import (
    Entry,
    Found,
    Has,
    Json,
    Message,
    Missing,
    Node,
    Record,
    Refused,
    Replicate,
    Request,
    Unknown,
    Version,
    Written,
    serve,
)


@dataclass
class Waiting:
    """A client's write, and which nodes have it on disk."""

    request: Request
    version: Version
    deadline_ms: float
    nodes: set[int] = field(default_factory=set)


class Store(Node):
    def __init__(self, config: Json) -> None:
        super().__init__(config)
        self.entries: dict[str, Entry] = {}  # on disk
        self.waiting: dict[int, Waiting] = {}  # by number
        self.last_number = 0  # of a version

    def on_put(self, request: Request, value: bytes) -> None:
        self.write(request, value)

    def on_delete(self, request: Request) -> None:
        self.write(request, None)

    def on_get(self, request: Request) -> None:
        """Reads only this node's replica, which may be stale."""
        entry = self.entries.get(request.key, Entry(request.key))
        self.reply(request, Missing(entry.version) if entry.value is None else Found(entry.value, entry.version))

    def write(self, request: Request, value: bytes | None) -> None:
        if self.id != max(self.nodes):
            return self.reply(request, Refused("no_leader"))
        # The counter alone would repeat after a crash that loses a write which a follower already has.
        self.last_number += 1
        entry = Entry(request.key, Version(self.starts, self.last_number), value)
        if not self.waiting:
            self.set_timer(self.heartbeat_ms)
        number = self.next_number()
        self.waiting[number] = Waiting(request, entry.version, self.now_ms + self.request_timeout_ms)
        self.replicate(Replicate(self.starts, number, entry))

    # ANCHOR: exercise-replicate-replicate
    def replicate(self, message: Replicate) -> None:
        """On the leader: gets a new write onto every node's disk."""
        for peer in self.peers:
            self.send(peer, message)
        self.save(message.entry, self.id, message.number)

    def on_replicate(self, sender: int, message: Replicate) -> None:
        """On a follower: the leader has sent a write."""
        self.save(message.entry, sender, message.number)

    def on_has(self, sender: int, number: int) -> None:
        """On the leader: the sender, which may be the leader itself, has a write on disk."""
        waiting = self.waiting.get(number)
        if waiting is None:
            return  # already acknowledged, or timed out
        waiting.nodes.add(sender)
        needed = {"one": 1, "quorum": self.majority, "all": len(self.nodes)}
        if len(waiting.nodes) >= needed[waiting.request.level]:
            self.acknowledge(number)
    # ANCHOR_END: exercise-replicate-replicate

    def acknowledge(self, number: int) -> None:
        """Tells the client that its write has succeeded, and removes the write from `waiting`."""
        waiting = self.waiting.pop(number)
        self.reply(waiting.request, Written(waiting.version))

    def save(self, entry: Entry, leader: int, number: int) -> None:
        """Writes the entry to disk. Once it is durable, on_has(this node, number) runs on the leader."""

        def on_durable() -> None:
            self.apply(entry)
            self.send(leader, Has(number, entry.version))

        self.persist(entry, on_durable)

    def apply(self, entry: Entry) -> None:
        """A write may arrive late or twice, so an entry replaces only one with a lower version."""
        if entry.key not in self.entries or entry.version > self.entries[entry.key].version:
            self.entries[entry.key] = entry

    def on_message(self, sender: int, message: Message) -> None:
        match message:
            case Replicate():
                self.on_replicate(sender, message)
            case Has():
                self.on_has(sender, message.number)

    def on_timeout(self) -> None:
        """If too few nodes acknowledge a write in time, some may still have it, so its outcome is unknown."""
        for number, waiting in list(self.waiting.items()):
            if waiting.deadline_ms <= self.now_ms:
                self.reply(self.waiting.pop(number).request, Unknown())
        if self.waiting:
            self.set_timer(self.heartbeat_ms)

    def on_start(self, log: list[Record]) -> None:
        for record in log:
            if isinstance(record, Entry):
                self.apply(record)
        self.connect()


if __name__ == "__main__":
    serve(Store)
