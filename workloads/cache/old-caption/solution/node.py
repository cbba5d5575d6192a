"""Web servers look in the cache first, and ask the database after a miss."""

from dataclasses import dataclass

from node_support import Caller, Node, run

CACHE = "n3"
DATABASE = "n4"
# ANCHOR: exercise-old-caption-TTL_MS
TTL_MS = 2000
MAX_LEASE = 2_000_000_000
# ANCHOR_END: exercise-old-caption-TTL_MS
# ANCHOR: exercise-stampede-LEASE_MS
LEASE_MS = 600
RETRY_MS = 50
MAX_ATTEMPTS = 20  # by then the client has given up
# ANCHOR_END: exercise-stampede-LEASE_MS

# Between a client and a web server.

@dataclass
class Read:
    key: str

@dataclass
class ReadOk:
    value: int

@dataclass
class Write:
    key: str
    value: int

@dataclass
class WriteOk: ...

# Between a web server and the database, which is given.

@dataclass
class Context:  # yours to change: the database returns it as it came
    caller: Caller
    # ANCHOR: exercise-old-caption-Context
    lease: int = 0
    # ANCHOR_END: exercise-old-caption-Context

@dataclass
class Select:
    key: str
    context: Context

@dataclass
class Row:
    key: str
    value: int
    version: int
    context: Context

@dataclass
class Update:
    key: str
    value: int
    context: Context

@dataclass
class Updated:
    key: str
    value: int
    version: int
    context: Context

# Between a web server and the cache. These are yours to change.

@dataclass
class Get:
    key: str
    caller: Caller
    # ANCHOR: exercise-stampede-Get
    attempt: int = 1

@dataclass
class Wait:
    get: Get
    # ANCHOR_END: exercise-stampede-Get

@dataclass
class Hit:
    value: int
    caller: Caller

@dataclass
class Miss:
    key: str
    caller: Caller
    # ANCHOR: exercise-old-caption-Miss
    lease: int
    # ANCHOR_END: exercise-old-caption-Miss

@dataclass
class Fill:
    key: str
    value: int
    # ANCHOR: exercise-old-caption-Fill
    lease: int
    # ANCHOR_END: exercise-old-caption-Fill

@dataclass
class Invalidate:
    key: str
    caller: Caller

@dataclass
class Invalidated:
    caller: Caller


class Web(Node):
    # ANCHOR: exercise-stampede-on_start
    def on_start(self) -> None:
        self.waiting: dict[Caller, Get] = {}

    # ANCHOR_END: exercise-stampede-on_start
    def on_request(self, caller: Caller, request: Read | Write) -> None:
        if isinstance(request, Read):
            self.send(CACHE, Get(request.key, caller))
        else:
            self.send(DATABASE, Update(request.key, request.value, Context(caller)))

    def on_message(self, sender: str, message: object) -> None:
        match message:
            case Hit():
                self.reply(message.caller, ReadOk(message.value))
            # ANCHOR: exercise-old-caption-on_message
            case Miss():
                # The lease travels with the select, so a row cannot be paired with a later lease.
                self.send(DATABASE, Select(message.key, Context(message.caller, message.lease)))
            case Row():
                self.send(CACHE, Fill(message.key, message.value, message.context.lease))
                self.reply(message.context.caller, ReadOk(message.value))
            # ANCHOR_END: exercise-old-caption-on_message
            case Updated():
                self.send(CACHE, Invalidate(message.key, message.context.caller))
            case Invalidated():
                self.reply(message.caller, WriteOk())
    # ANCHOR: exercise-stampede-Web
            case Wait():
                self.retry_later(message.get)

    # ANCHOR: retry_later
    def retry_later(self, get: Get) -> None:
        if get.attempt == MAX_ATTEMPTS:
            return
        if not self.waiting:
            self.set_timer("retry", RETRY_MS)
        # One entry for each read, or duplicated messages would multiply with every attempt.
        self.waiting[get.caller] = Get(get.key, get.caller, get.attempt + 1)
    # ANCHOR_END: retry_later

    def on_timer(self, name: str) -> None:
        for get in self.waiting.values():
            self.send(CACHE, get)
        self.waiting = {}
    # ANCHOR_END: exercise-stampede-Web


class Cache(Node):
    def on_start(self) -> None:
        self.values: dict[str, int] = {}
        # ANCHOR: exercise-old-caption-on_start
        self.leases: dict[str, int] = {}  # of the keys that are being filled
        # ANCHOR_END: exercise-old-caption-on_start

    def on_message(self, sender: str, message: object) -> None:
        match message:
            case Get():
                self.look_up(sender, message)
            case Fill():
                self.store(message)
            case Invalidate():
                self.forget(message.key)
                self.send(sender, Invalidated(message.caller))

    # ANCHOR: look_up
    def look_up(self, sender: str, get: Get) -> None:
        if get.key in self.values:
            return self.send(sender, Hit(self.values[get.key], get.caller))
        # ANCHOR: exercise-stampede-look_up
        if get.key in self.leases:
            return self.send(sender, Wait(get))
        self.leases[get.key] = self.random(1, MAX_LEASE)
        self.set_timer(get.key, LEASE_MS)  # the holder may never come back
        self.send(sender, Miss(get.key, get.caller, self.leases[get.key]))
        # ANCHOR_END: exercise-stampede-look_up
    # ANCHOR_END: look_up

    def store(self, fill: Fill) -> None:
        # ANCHOR: exercise-old-caption-store
        if self.leases.get(fill.key) != fill.lease:
            return
        del self.leases[fill.key]
        self.set_timer(fill.key, TTL_MS)  # an invalidation may never arrive
        # ANCHOR_END: exercise-old-caption-store
        self.values[fill.key] = fill.value

    def forget(self, key: str) -> None:
        self.values.pop(key, None)
    # ANCHOR: exercise-old-caption-Cache
        self.leases.pop(key, None)
        self.cancel_timer(key)

    def on_timer(self, name: str) -> None:
        self.forget(name)  # each timer is named after its key
    # ANCHOR_END: exercise-old-caption-Cache


run({"web": Web, "cache": Cache})
