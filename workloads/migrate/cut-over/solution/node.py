"""Two web servers serve captions, while a migrator moves them from the old store to the new one."""

from dataclasses import dataclass

from node_support import Caller, Node, run

OLD = "n4"
NEW = "n5"
# Since step 2: the most rows that a store returns at once.
PAGE_SIZE = 10

# Between members and web servers. A value of None means "no caption".
@dataclass
class Read:
    key: int

@dataclass
class ReadOk:
    value: str | None

@dataclass
class Write:
    key: int
    value: str | None

@dataclass
class WriteOk: ...

# To and from the stores. A reply repeats its request's id, which may be of any type.
@dataclass
class Row:
    key: int
    value: str | None
    version: int

@dataclass
class Get:
    id: Caller
    key: int

@dataclass
class Got:
    id: Caller
    row: Row

@dataclass
class Put:
    id: Caller
    key: int
    value: str | None

@dataclass
class Stored:
    id: Caller
    row: Row

@dataclass
class Scan:
    after: int  # a key

@dataclass
class Scanned:
    after: int
    rows: list[Row]

@dataclass
class Changes:
    after: int  # a version

@dataclass
class Changed:
    after: int
    rows: list[Row]

# ANCHOR: exercise-backfill-Progress
@dataclass
class Progress:  # the new store has the scan up to this key, and the log up to this version
    key: int
    version: int

CopyId = Progress
# ANCHOR_END: exercise-backfill-Progress

@dataclass
class Copy:
    id: CopyId
    rows: list[Row]

@dataclass
class Copied:
    id: CopyId

# For the cut-over.
@dataclass
class Close: ...

@dataclass
class Closed:
    latest: int  # a version

@dataclass
class Rejected:
    request: Get | Put

# Since step 2: the migrator tells a web server that the new store is ready.
@dataclass
class Switch: ...

# Since step 2: the web server has saved that.
@dataclass
class Switched: ...


# ANCHOR: Web
class Web(Node):
    def on_start(self) -> None:
        # ANCHOR: exercise-cut-over-on_start
        self.store = self.load("store", str, OLD)
        self.held: list[Get | Put] = []  # what the old store has rejected, until the new one is ready
        # ANCHOR_END: exercise-cut-over-on_start

    def on_request(self, caller: Caller, request: Read | Write) -> None:
        if isinstance(request, Read):
            self.send(self.store, Get(caller, request.key))
        else:
            self.send(self.store, Put(caller, request.key, request.value))

    def on_message(self, sender: str, message: object) -> None:
        match message:
            case Got(caller, row):
                self.reply(caller, ReadOk(row.value))
            # ANCHOR: exercise-backfill-on_message
            case Stored(caller, _):
                self.reply(caller, WriteOk())
            # ANCHOR_END: exercise-backfill-on_message
            # Since step 2: only a rejected request is safe to send to the other store.
            case Rejected(request):
                self.held.append(request)
                self.release_held()
            case Switch():
                self.store = NEW
                self.save("store", self.store)
                self.send(sender, Switched())
                self.release_held()

    # Since step 2: a rejection may arrive before or after the switch.
    def release_held(self) -> None:
        if self.store == NEW:
            for request in self.held:
                self.send(NEW, request)
            self.held = []
# ANCHOR_END: Web


# ANCHOR: Migrator
class Migrator(Node):
    # ANCHOR: exercise-backfill-on_start
    def on_start(self) -> None:
        self.progress = self.load("progress", Progress, Progress(0, 0))
        self.is_scanned = self.load("is_scanned", bool, False)
        # Since step 2: the old store's last version, which is known once it is closed.
        self.last_version: int | None = self.load("last_version", int, None)
        self.not_switched = set(self.nodes_of("web"))

        self.next_step()

    def on_timer(self, name: str) -> None:
        self.next_step()

    def next_step(self) -> None:
        self.set_timer("next", 200)  # repeats a step that was lost, and polls the log
        # Since step 2: the new store takes over once it has the old store's last change.
        if self.last_version is not None and self.progress.version >= self.last_version:
            for web in sorted(self.not_switched):
                self.send(web, Switch())
            return

        if self.is_scanned:
            self.send(OLD, Changes(self.progress.version))
        else:
            self.send(OLD, Scan(self.progress.key))

    def on_message(self, sender: str, message: object) -> None:
        match message:
            case Scanned(_, rows):
                self.on_scanned(rows)
            case Changed(_, rows):
                self.on_changed(rows)
            case Copied(reached):
                self.on_copied(reached)
            # Since step 2: the replies of the cut-over.
            case Closed(latest):
                self.last_version = latest
                self.save("last_version", latest)
                self.next_step()
            case Switched():
                self.not_switched.discard(sender)

    def on_scanned(self, rows: list[Row]) -> None:
        if rows:
            self.send(NEW, Copy(Progress(key=rows[-1].key, version=0), rows))
        elif not self.is_scanned:
            self.is_scanned = True
            self.save("is_scanned", True)
            self.next_step()

    def on_changed(self, rows: list[Row]) -> None:
        if rows:
            self.send(NEW, Copy(Progress(key=0, version=rows[-1].version), rows))
        # Since step 2: a page that is not full is the end of the log, so little is left to drain.
        if len(rows) < PAGE_SIZE and self.last_version is None:
            self.send(OLD, Close())

    def on_copied(self, reached: Progress) -> None:
        # The id says what was copied, so a late or repeated reply cannot claim too much.
        merged = Progress(max(self.progress.key, reached.key), max(self.progress.version, reached.version))
        if merged != self.progress:
            self.progress = merged
            self.save("progress", merged)
            self.next_step()
    # ANCHOR_END: exercise-backfill-on_start
# ANCHOR_END: Migrator


run({"web": Web, "migrator": Migrator})
