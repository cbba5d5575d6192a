"""Stage 3: the bully algorithm. Nodes send each other heartbeats, and the highest live ID leads."""

from dataclasses import dataclass, field

from store_support import (
    Entry,
    Found,
    Has,
    Heartbeat,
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
        self.heard_at_ms: dict[int, float] = {}  # when each node's last message arrived
        self.entries: dict[str, Entry] = {}  # on disk
        self.waiting: dict[int, Waiting] = {}  # by number
        self.last_number = 0  # the highest in any version that this node has seen

    # ANCHOR: exercise-leader-dies-leader
    def leader(self) -> int:
        """The highest ID among the live nodes."""
        return max(node for node in self.nodes if node == self.id or self.hears(node))

    def hears(self, node: int) -> bool:
        """The failure detector: has a message from that node arrived recently?"""
        heard_at = self.heard_at_ms.get(node)
        return heard_at is not None and self.now_ms - heard_at < self.silence_ms
    # ANCHOR_END: exercise-leader-dies-leader

    def on_timeout(self) -> None:
        self.set_timer(self.heartbeat_ms)
        self.broadcast(Heartbeat(1, self.leader()))
        for number, waiting in list(self.waiting.items()):
            if waiting.deadline_ms <= self.now_ms:
                self.reply(self.waiting.pop(number).request, Unknown())

    def on_message(self, sender: int, message: Message) -> None:
        if sender != self.id:
            self.heard_at_ms[sender] = self.now_ms
        match message:
            case Replicate():
                self.save(message.entry, sender, message.number)
            case Has():
                self.on_has(sender, message)

    # ---- Replication, as in stage 2 ---------------------------------------------------------------

    def on_put(self, request: Request, value: bytes) -> None:
        self.write(request, value)

    def on_delete(self, request: Request) -> None:
        self.write(request, None)

    def on_get(self, request: Request) -> None:
        """Reads only this node's replica, which may be stale."""
        entry = self.entries.get(request.key, Entry(request.key))
        self.reply(request, Missing(entry.version) if entry.value is None else Found(entry.value, entry.version))

    def write(self, request: Request, value: bytes | None) -> None:
        if self.leader() != self.id:
            return self.reply(request, Refused("no_leader"))
        self.last_number += 1
        entry = Entry(request.key, Version(1, self.last_number), value)
        number = self.next_number()
        self.waiting[number] = Waiting(request, entry.version, self.now_ms + self.request_timeout_ms)
        self.broadcast(Replicate(1, number, entry))
        self.save(entry, self.id, number)

    def on_has(self, sender: int, has: Has) -> None:
        waiting = self.waiting.get(has.number)
        if waiting is None:
            return
        waiting.nodes.add(sender)
        if len(waiting.nodes) >= self.nodes_needed(waiting.request):
            self.reply(self.waiting.pop(has.number).request, Written(waiting.version))

    def nodes_needed(self, request: Request) -> int:
        return {"one": 1, "quorum": self.majority, "all": len(self.nodes)}[request.level]

    def save(self, entry: Entry, leader: int, number: int) -> None:
        def on_durable() -> None:
            self.apply(entry)
            self.send(leader, Has(number, entry.version))

        self.persist(entry, on_durable)

    def apply(self, entry: Entry) -> None:
        if entry.key not in self.entries or entry.version > self.entries[entry.key].version:
            self.entries[entry.key] = entry
        self.last_number = max(self.last_number, entry.version.number)

    def on_start(self, log: list[Record]) -> None:
        for record in log:
            if isinstance(record, Entry):
                self.apply(record)
        self.connect()
        self.set_timer(0)


if __name__ == "__main__":
    serve(Store)
