"""The club's web server, and the two databases that store the albums."""

from dataclasses import dataclass

from given import ACCESS_LIST, Allowed, Create, Created, Grant, Granted, Lookup, Open, Opened
from node_support import Caller, Node, run

OTHER_DATABASE = {"n2": "n3", "n3": "n2"}
TIMEOUT_MS = 300
COPY_INTERVAL_MS = 500


# Messages between the web server and a database. A reply repeats the web server's name for the request.
@dataclass
class Insert:
    request: str
    title: str


@dataclass
class Inserted:
    request: str
    album: int


@dataclass
class Select:
    request: str
    albums: list[int]


@dataclass
class Selected:
    request: str
    titles: list[str]


# Messages between the databases.
@dataclass
class Copy:
    album: int
    title: str


@dataclass
class Copied:
    album: int


@dataclass
class Pending:  # a member's request that has no reply yet
    caller: Caller
    member: str
    query: Insert | Select | None = None
    database: str = ""  # where the query was last sent


class WebServer(Node):
    def on_start(self) -> None:
        self.primary = "n2"
        self.pending: dict[str, Pending] = {}

    def on_request(self, caller: Caller, request: Create | Open) -> None:
        name = f"{caller.client}-{caller.id}"
        self.pending[name] = Pending(caller, request.member)
        if isinstance(request, Create):
            self.ask_primary(Insert(name, request.title))
        else:
            self.send(ACCESS_LIST, Lookup(name, request.member))

    def on_message(self, sender: str, message: Inserted | Granted | Allowed | Selected) -> None:
        name = message.request
        pending = self.pending.get(name)
        if pending is None or sender not in (ACCESS_LIST, pending.database):
            return
        self.cancel_timer(name)
        match message:
            case Inserted():
                self.send(ACCESS_LIST, Grant(name, pending.member, message.album))
            case Granted():
                self.reply(pending.caller, Created())
                del self.pending[name]
            case Allowed():
                self.ask_primary(Select(name, message.albums))
            case Selected():
                self.reply(pending.caller, Opened(message.titles))
                del self.pending[name]

    def on_timer(self, name: str) -> None:
        """A database has not replied in time."""
        pending = self.pending[name]
        self.primary = OTHER_DATABASE[pending.database]
        if pending.query:
            self.ask_primary(pending.query)

    def ask_primary(self, query: Insert | Select) -> None:
        pending = self.pending[query.request]
        pending.query, pending.database = query, self.primary
        self.send(self.primary, query)
        self.set_timer(query.request, TIMEOUT_MS)


class Database(Node):
    def on_start(self) -> None:
        self.titles: dict[int, str] = self.load("titles", dict[int, str], {})  # by album ID
        self.to_copy: dict[int, str] = self.load("to_copy", dict[int, str], {})  # until the other acknowledges them
        self.set_timer("copy", COPY_INTERVAL_MS)

    def on_message(self, sender: str, message: Insert | Select | Copy | Copied) -> None:
        match message:
            case Insert():
                album = self.insert(message.title)
                self.send(sender, Inserted(message.request, album))
            case Select():
                titles = [self.titles[album] for album in message.albums if album in self.titles]
                self.send(sender, Selected(message.request, titles))
            case Copy():
                self.titles[message.album] = message.title
                self.save("titles", self.titles)
                self.send(sender, Copied(message.album))
            case Copied():
                self.to_copy.pop(message.album, None)
                self.save("to_copy", self.to_copy)

    def on_timer(self, name: str) -> None:
        for album, title in self.to_copy.items():
            self.send(OTHER_DATABASE[self.id], Copy(album, title))
        self.set_timer("copy", COPY_INTERVAL_MS)

    def insert(self, title: str) -> int:
        # ANCHOR: exercise-open-album-insert
        album = max(self.titles, default=0) + 1
        own_remainder = 1 if self.id == "n2" else 0  # n2 issues the odd IDs, and n3 the even ones
        if album % 2 != own_remainder:
            album += 1
        # ANCHOR_END: exercise-open-album-insert
        self.titles[album] = title
        self.to_copy[album] = title
        self.save("titles", self.titles)
        self.save("to_copy", self.to_copy)
        return album


run({"web_server": WebServer, "database": Database})
