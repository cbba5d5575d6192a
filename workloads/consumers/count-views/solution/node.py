"""The consumers read views from the broker's log, and the store keeps each photo's total."""

from dataclasses import dataclass

from node_support import Caller, Node, run

BROKER = "n1"
STORE = "n2"
HEARTBEAT_MS = 300

# From and to the store's clients.
@dataclass
class Read: ...

@dataclass
class ReadOk:
    views: dict[str, int]

# To and from the broker, which is given.
@dataclass
class Heartbeat: ...

@dataclass
class Assignment:
    generation: int
    partitions: list[int]  # those that this consumer owns
    committed: list[int]  # the committed offsets of partitions 0, 1 and 2

@dataclass
class Fetch:
    partition: int
    offset: int

@dataclass
class Records:
    partition: int
    offset: int  # of the first record
    photos: list[str]

# ANCHOR: exercise-count-views-GetOffset
# Between the consumers and the store.
@dataclass
class GetOffset:
    partition: int

@dataclass
class NextOffset:
    partition: int
    offset: int

# ANCHOR_END: exercise-count-views-GetOffset
@dataclass
class Add:
    partition: int
    offset: int
    photos: list[str]


# ANCHOR: Consumer
class Consumer(Node):
    def on_start(self) -> None:
        # ANCHOR: exercise-count-views-on_start
        # ANCHOR_END: exercise-count-views-on_start
        self.on_timer("heartbeat")

    def on_timer(self, name: str) -> None:
        self.send(BROKER, Heartbeat())
        self.set_timer("heartbeat", HEARTBEAT_MS)

    # ANCHOR: exercise-count-views-on_message
    # Each assignment starts a round. If a message is lost, the next round makes up for it.
    def on_message(self, sender: str, message: Assignment | NextOffset | Records) -> None:
        if isinstance(message, Assignment):
            for partition in message.partitions:
                self.send(STORE, GetOffset(partition))
        elif isinstance(message, NextOffset):
            self.send(BROKER, Fetch(message.partition, message.offset))
        elif message.photos:
            self.send(STORE, Add(message.partition, message.offset, message.photos))
    # ANCHOR_END: exercise-count-views-on_message
# ANCHOR_END: Consumer


# ANCHOR: Store
class Store(Node):
    def on_start(self) -> None:
        self.views = self.load("views", dict[str, int], dict[str, int]())
        # ANCHOR: exercise-count-views-on_start_2
        # For each partition, the first record that the totals do not include.
        self.offsets = self.load("offsets", list[int], [0, 0, 0])
        # ANCHOR_END: exercise-count-views-on_start_2

    def on_request(self, caller: Caller, request: Read) -> None:
        self.reply(caller, ReadOk(self.views))

    # ANCHOR: exercise-count-views-on_message_2
    def on_message(self, sender: str, message: GetOffset | Add) -> None:
        partition = message.partition
        if isinstance(message, GetOffset):
            return self.send(sender, NextOffset(partition, self.offsets[partition]))
        if message.offset != self.offsets[partition]:
            return  # the batch is out of date
        self.count(message.photos)
        # One handler's saves are one transaction.
        self.offsets[partition] = message.offset + len(message.photos)
        self.save("offsets", self.offsets)
    # ANCHOR_END: exercise-count-views-on_message_2

    def count(self, photos: list[str]) -> None:
        for photo in photos:
            self.views[photo] = self.views.get(photo, 0) + 1
        self.save("views", self.views)
# ANCHOR_END: Store


run({"store": Store, "consumer": Consumer})
