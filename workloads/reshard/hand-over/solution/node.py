"""A server stores the albums of its shards, and forwards requests for the others."""

from dataclasses import dataclass, field

from node_support import UNKNOWN, Caller, Error, Node, run

FIRST_OWNERS = ["n1", "n2", "n3"]  # of shards 0, 1 and 2

@dataclass
class Add:
    shard: int
    photo: int

@dataclass
class AddOk:
    count: int

@dataclass
class Read:
    shard: int

@dataclass
class ReadOk:
    photos: list[int]

@dataclass
class ShardMap:  # from the controller
    version: int
    owners: list[str]

@dataclass
class Answer:  # a client's latest add, and its result
    id: int
    count: int

@dataclass
class Album:
    photos: list[int] = field(default_factory=list)
    # ANCHOR: exercise-hand-over-Album
    # By client. The table is part of the album, so it is saved and sent with the photos.
    answered: dict[str, Answer] = field(default_factory=dict)
    # ANCHOR_END: exercise-hand-over-Album

# The messages between the servers are yours to change.
@dataclass
class Forward:
    caller: Caller
    request: Add | Read

@dataclass
class Result:
    caller: Caller
    reply: AddOk | ReadOk | Error

@dataclass
class Transfer:
    shard: int
    epoch: int
    to: str
    album: Album

@dataclass
class Installed:
    shard: int
    epoch: int

# ANCHOR: Server
class Server(Node):
    def on_start(self) -> None:
        self.map = ShardMap(0, FIRST_OWNERS)
        # The shards that this server serves.
        self.albums = self.load("albums", dict[int, Album], {FIRST_OWNERS.index(self.id): Album()})
        # ANCHOR: exercise-hand-over-on_start
        # ANCHOR_END: exercise-hand-over-on_start
        # Since step 1: the frozen shards, and the latest epoch in which each shard was here.
        self.outgoing = self.load("outgoing", dict[int, Transfer], dict[int, Transfer]())
        self.epochs = self.load("epochs", list[int], [0, 0, 0])
        self.send_outgoing()

    def save_state(self) -> None:
        self.save("albums", self.albums)
        # ANCHOR: exercise-hand-over-save_state
        # ANCHOR_END: exercise-hand-over-save_state
        # Since step 1: one handler's saves are one transaction.
        self.save("outgoing", self.outgoing)
        self.save("epochs", self.epochs)

    def on_request(self, caller: Caller, request: Add | Read) -> None:
        if request.shard in self.albums:
            self.reply(caller, self.execute(caller, request))
        else:
            self.send(self.map.owners[request.shard], Forward(caller, request))

    def execute(self, caller: Caller, request: Add | Read) -> AddOk | ReadOk | Error:
        album = self.albums[request.shard]
        if isinstance(request, Read):
            return ReadOk(album.photos)
        # ANCHOR: exercise-hand-over-execute
        answered = album.answered
        # ANCHOR_END: exercise-hand-over-execute
        latest = answered.get(caller.client)
        if latest is not None and caller.id <= latest.id:
            # The result of an older request is no longer known.
            return AddOk(latest.count) if caller.id == latest.id else Error(UNKNOWN)
        album.photos.append(request.photo)
        answered[caller.client] = Answer(caller.id, len(album.photos))
        self.save_state()
        return AddOk(len(album.photos))

    def on_message(self, sender: str, message: ShardMap | Forward | Result | Transfer | Installed) -> None:
        match message:
            case Forward(caller, request):
                if request.shard in self.albums:  # otherwise the client times out, and retries
                    self.send(sender, Result(caller, self.execute(caller, request)))
            case Result(caller, reply):
                self.reply(caller, reply)
            case ShardMap():
                self.on_map(message)
            case Transfer():
                self.on_transfer(sender, message)
            case Installed():
                self.on_installed(message)

    def on_map(self, shard_map: ShardMap) -> None:
        if shard_map.version < self.map.version:
            return
        self.map = shard_map
        # Step 1: hand over the shards that belong elsewhere.
        for shard, owner in enumerate(self.map.owners):
            if shard in self.albums and owner != self.id:
                self.hand_over(shard, owner)

    # Since step 1: freeze the shard. The transfer leaves only once that is durable.
    def hand_over(self, shard: int, owner: str) -> None:
        album = self.albums.pop(shard)
        self.outgoing[shard] = Transfer(shard, self.epochs[shard] + 1, owner, album)
        self.save_state()
        self.send_outgoing()

    # Since step 1: repeat each transfer until it is acknowledged.
    def send_outgoing(self) -> None:
        for transfer in self.outgoing.values():
            self.send(transfer.to, transfer)
            self.set_timer("resend", 500)

    # Since step 1: there is only one timer.
    def on_timer(self, name: str) -> None:
        self.send_outgoing()

    def on_transfer(self, sender: str, transfer: Transfer) -> None:
        """Another server has sent a shard."""
        # Step 1: take it over.
        if transfer.epoch > self.epochs[transfer.shard]:
            self.epochs[transfer.shard] = transfer.epoch
            self.albums[transfer.shard] = transfer.album
            self.save_state()
        # Acknowledge a duplicate too, because the first acknowledgment may have been lost.
        self.send(sender, Installed(transfer.shard, transfer.epoch))

    def on_installed(self, installed: Installed) -> None:
        """Another server has acknowledged a transfer."""
        # Step 1: finish that hand-over.
        transfer = self.outgoing.get(installed.shard)
        if transfer is not None and transfer.epoch == installed.epoch:
            del self.outgoing[installed.shard]
            self.save_state()
# ANCHOR_END: Server

run({"server": Server})
