# ANCHOR: all
"""Stage 3 with epochs. The highest live ID is only a candidate: it leads once a majority has voted for its epoch,
and those voters reject writes from older epochs."""

from dataclasses import dataclass, field
from typing import Literal

from store_support import (
    Entry,
    Found,
    Has,
    Heartbeat,
    Json,
    Message,
    Missing,
    Node,
    Promise,
    Promised,
    Record,
    Refused,
    Replicate,
    Request,
    Stand,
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
        self.epoch = 0  # the highest that this node has seen
        self.role: Literal["follower", "candidate", "leader"] = "follower"
        self.votes: set[int] = set()  # for this node in that epoch
        self.last_number = 0  # of a version in that epoch
        self.started_at_ms = 0.0
        self.heard_at_ms: dict[int, float] = {}
        self.entries: dict[str, Entry] = {}  # on disk
        self.waiting: dict[int, Waiting] = {}  # by number

    # ANCHOR: exercise-split-brain-observe_epoch
    def observe_epoch(self, epoch: int) -> None:
        """Called with the epoch of every heartbeat, vote request and replicated write."""
        if epoch > self.epoch:
            self.epoch = epoch
            self.role = "follower"

    def on_stand(self, sender: int, stand: Stand) -> None:
        """A candidate asks for this node's vote."""
        self.observe_epoch(stand.epoch)
        if stand.epoch == self.epoch:
            self.save(Promise(self.epoch), sender, Promised(self.epoch))

    def on_promised(self, sender: int, vote: Promised) -> None:
        """A vote for this node has arrived. Its own is always the first."""
        if self.role != "candidate" or vote.epoch != self.epoch:
            return
        self.votes.add(sender)
        if len(self.votes) >= self.majority:
            self.become_leader()

    # ANCHOR: on_replicate
    def on_replicate(self, sender: int, message: Replicate) -> None:
        """A node that believes it is the leader, possibly this one, has sent a write."""
        self.observe_epoch(message.epoch)
        if message.epoch < self.epoch:
            return
        self.save(message.entry, sender, Has(message.number, message.entry.version))
    # ANCHOR_END: on_replicate
    # ANCHOR_END: exercise-split-brain-observe_epoch

    def start_election(self) -> None:
        """Each epoch belongs to one node: of three nodes, node 2 has 2, 5, 8 and so on."""
        own = self.epoch - self.epoch % len(self.nodes) + self.id
        self.epoch = own if own > self.epoch else own + len(self.nodes)
        self.role = "candidate"
        self.votes.clear()
        self.save(Promise(self.epoch), self.id, Promised(self.epoch))

    def become_leader(self) -> None:
        self.role = "leader"
        self.last_number = 0

    def on_timeout(self) -> None:
        """A node that has just started waits, because it does not know yet which others are alive."""
        self.set_timer(self.heartbeat_ms)
        live = [node for node, heard_at in self.heard_at_ms.items() if self.now_ms - heard_at < self.silence_ms]
        superior = max((node for node in live if node > self.id), default=0)
        if not superior and self.role == "follower" and self.now_ms - self.started_at_ms >= self.silence_ms:
            self.start_election()
        if self.role == "candidate" and self.id in self.votes:
            self.broadcast(Stand(self.epoch))
        self.broadcast(Heartbeat(self.epoch, self.id if self.role == "leader" else superior))
        for number, waiting in list(self.waiting.items()):
            if waiting.deadline_ms <= self.now_ms:
                self.reply(self.waiting.pop(number).request, Unknown())

    def on_message(self, sender: int, message: Message) -> None:
        self.heard_at_ms[sender] = self.now_ms
        match message:
            case Heartbeat():
                self.observe_epoch(message.epoch)
            case Stand():
                self.on_stand(sender, message)
            case Promised():
                self.on_promised(sender, message)
            case Replicate():
                self.on_replicate(sender, message)
            case Has():
                self.on_has(sender, message)

    # ---- Clients, as in stage 2 -------------------------------------------------------------------

    def on_put(self, request: Request, value: bytes) -> None:
        self.write(request, value)

    def on_delete(self, request: Request) -> None:
        self.write(request, None)

    def on_get(self, request: Request) -> None:
        """Reads only this node's replica, which may be stale."""
        entry = self.entries.get(request.key, Entry(request.key))
        self.reply(request, Missing(entry.version) if entry.value is None else Found(entry.value, entry.version))

    # ANCHOR: write
    def write(self, request: Request, value: bytes | None) -> None:
        """If the client has seen a later epoch, this node has been deposed."""
        if self.role != "leader" or request.at_least.epoch > self.epoch:
            return self.reply(request, Refused("no_leader"))
        self.last_number += 1
        entry = Entry(request.key, Version(self.epoch, self.last_number), value)
        number = self.next_number()
        self.waiting[number] = Waiting(request, entry.version, self.now_ms + self.request_timeout_ms)
        for node in self.nodes:
            self.send(node, Replicate(self.epoch, number, entry))
    # ANCHOR_END: write

    # ANCHOR: on_has
    def on_has(self, sender: int, has: Has) -> None:
        waiting = self.waiting.get(has.number)
        if waiting is None:
            return
        waiting.nodes.add(sender)
        if len(waiting.nodes) >= self.nodes_needed(waiting.request):
            self.reply(self.waiting.pop(has.number).request, Written(waiting.version))
    # ANCHOR_END: on_has

    def nodes_needed(self, request: Request) -> int:
        return {"one": 1, "quorum": self.majority, "all": len(self.nodes)}[request.level]

    # ---- The disk ---------------------------------------------------------------------------------

    # ANCHOR: save
    def save(self, record: Record, to: int, message: Message) -> None:
        """Writes the record to disk, and sends the message once the record is durable."""

        def on_durable() -> None:
            self.apply(record)
            self.send(to, message)

        self.persist(record, on_durable)
    # ANCHOR_END: save

    def apply(self, record: Record) -> None:
        """The higher version wins, in whichever order they arrive."""
        if isinstance(record, Promise):
            self.epoch = max(self.epoch, record.epoch)
        elif record.key not in self.entries or record.version > self.entries[record.key].version:
            self.entries[record.key] = record

    def on_start(self, log: list[Record]) -> None:
        for record in log:
            self.apply(record)
        self.started_at_ms = self.now_ms
        self.connect()
        self.set_timer(0)


if __name__ == "__main__":
    serve(Store)
# ANCHOR_END: all
