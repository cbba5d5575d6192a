# ANCHOR: all
"""Stage 4: quorum reads with read repair, and anti-entropy. Elections and writes come from the previous stage."""

from dataclasses import dataclass, field

import epochs
from store_support import (
    Ask,
    Compare,
    Entry,
    Found,
    Has,
    Json,
    Message,
    Missing,
    Refused,
    Repair,
    Request,
    Version,
    serve,
)


@dataclass
class Operation:
    """A read in progress."""

    request: Request
    deadline_ms: float
    nodes_needed: int
    at_least: Version  # the oldest version that the client accepts
    newest: Entry  # the highest version reported so far
    seen: dict[int, Version] = field(default_factory=dict)  # the version of each node that has replied


class Store(epochs.Store):
    def __init__(self, config: Json) -> None:
        super().__init__(config)
        self.operations: dict[int, Operation] = {}  # by number
        self.compare_at_ms = 0.0

    def on_get(self, request: Request) -> None:
        """At level one the local replica is enough, unless the client has seen something newer."""
        own = self.replica_of(request.key)
        number = self.next_number()
        deadline = self.now_ms + self.request_timeout_ms
        self.operations[number] = Operation(request, deadline, self.nodes_needed(request), request.at_least, own)
        if request.level != "one" or own.version < request.at_least:
            self.broadcast(Ask(number, request.key, own.version))
        self.send(self.id, Has(number, own.version))

    # ANCHOR: on_has
    def on_has(self, sender: int, has: Has) -> None:
        operation = self.operations.get(has.number)
        if operation is None:
            return super().on_has(sender, has)
        operation.seen[sender] = has.version
        if has.version > operation.newest.version:
            operation.newest = Entry(operation.newest.key, has.version, has.value)
        if self.is_done(operation):
            del self.operations[has.number]
            value, version = operation.newest.value, operation.newest.version
            self.reply(operation.request, Missing(version) if value is None else Found(value, version))
        elif len(operation.seen) >= operation.nodes_needed:
            self.repair_those_behind(has.number, operation)
    # ANCHOR_END: on_has

    # ANCHOR: exercise-old-answer-is_done
    def is_done(self, operation: Operation) -> bool:
        """May the read return operation.newest?"""
        newest = operation.newest.version
        current = [node for node, version in operation.seen.items() if version >= newest]
        is_enough = self.id in current and len(current) >= operation.nodes_needed
        return is_enough and newest >= operation.at_least

    def repair_those_behind(self, number: int, operation: Operation) -> None:
        """Enough nodes have replied, but the read is not done."""
        newest = operation.newest
        behind = [node for node, version in operation.seen.items() if version < newest.version]
        for node in behind:
            self.send(node, Repair(number, newest))
    # ANCHOR_END: exercise-old-answer-is_done

    def on_message(self, sender: int, message: Message) -> None:
        super().on_message(sender, message)
        match message:
            case Ask(number, key, known):
                own = self.replica_of(key)
                self.send(sender, Has(number, own.version, own.value if own.version > known else None))
            case Repair(number, entry) if self.replica_of(entry.key).version.epoch > entry.version.epoch:
                own = self.replica_of(entry.key)  # a slow read must not return a deposed leader's write
                self.send(sender, Has(number, own.version, own.value))
            case Repair(number, entry):  # from any epoch: the write was valid when it was made
                self.save(entry, sender, Has(number, entry.version))
            case Compare(versions):
                for entry in self.entries.values():
                    if entry.version > versions.get(entry.key, Version()):
                        self.send(sender, Repair(0, entry))

    def on_timeout(self) -> None:
        super().on_timeout()
        for number, operation in list(self.operations.items()):
            if operation.deadline_ms <= self.now_ms:
                self.reply(self.operations.pop(number).request, Refused("too_old"))
        if self.now_ms >= self.compare_at_ms:
            self.compare_at_ms = self.now_ms + self.silence_ms
            self.broadcast(Compare({key: entry.version for key, entry in self.entries.items()}))

    def replica_of(self, key: str) -> Entry:
        return self.entries.get(key, Entry(key))


if __name__ == "__main__":
    serve(Store)
# ANCHOR_END: all
