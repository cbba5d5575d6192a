"""Two editors add photos to one album. A lease from the lock server says whose turn it is."""

from dataclasses import dataclass
from typing import Any

from node_support import UNAVAILABLE, Caller, Error, Node, Operation, Problem, run

LOCK, STORAGE = "n1", "n4"
LEASE_MS, RENDER_MS, MARGIN_MS = 400, 200, 100


@dataclass
class Add:  # a client's request to an editor
    photo: int


@dataclass
class Added:
    pass


@dataclass
class Show:  # a client's request to the storage
    pass


@dataclass
class Shown:
    album: list[int]


# Every message between nodes names the photo that it is about, so that an editor can ignore late ones.
@dataclass
class Acquire:
    photo: int


@dataclass
class Granted:
    photo: int
    # ANCHOR: exercise-lease-lock-Granted
    token: int
    # ANCHOR_END: exercise-lease-lock-Granted


@dataclass
class Denied:
    photo: int


@dataclass
class Read:
    photo: int
    # ANCHOR: exercise-lease-lock-Read
    token: int
    # ANCHOR_END: exercise-lease-lock-Read


@dataclass
class Contents:
    photo: int
    album: list[int]


@dataclass
class Write:
    photo: int
    album: list[int]
    # ANCHOR: exercise-lease-lock-Write
    token: int
    # ANCHOR_END: exercise-lease-lock-Write


@dataclass
class Written:
    photo: int


class Lock(Node):
    def on_start(self) -> None:
        self.expires = self.now() + LEASE_MS  # a lease from before a crash may still be running
        self.holder = ""
        # ANCHOR: exercise-lease-lock-on_start
        self.token = self.load("token", int, 0)
        # ANCHOR_END: exercise-lease-lock-on_start

    def on_message(self, sender: str, message: Acquire) -> None:
        if self.now() < self.expires:
            self.send(sender, Denied(message.photo))
            return
        self.expires = self.now() + LEASE_MS
        self.holder = sender
        # ANCHOR: exercise-lease-lock-on_message
        self.token += 1
        self.save("token", self.token)
        self.send(sender, Granted(message.photo, self.token))
        # ANCHOR_END: exercise-lease-lock-on_message

    def view(self) -> object:
        return {"holder": self.holder}


class Editor(Node):
    def on_start(self) -> None:
        self.photo = 0

    def on_request(self, caller: Caller, request: Add) -> None:
        self.caller, self.photo = caller, request.photo
        # ANCHOR: exercise-lease-lock-on_request
        self.token = 0
        # ANCHOR_END: exercise-lease-lock-on_request
        self.expires = self.now() + LEASE_MS  # the lock server starts counting later
        self.cancel_timer("render")
        self.send(LOCK, Acquire(self.photo))

    def on_message(self, sender: str, message: Granted | Denied | Contents | Written) -> None:
        if message.photo != self.photo:
            return
        match message:
            case Granted():
                # ANCHOR: exercise-lease-lock-on_message_2
                if self.token == 0:  # a second token would not cover the first read
                    self.token = message.token
                    self.send(STORAGE, Read(self.photo, self.token))
                # ANCHOR_END: exercise-lease-lock-on_message_2
            case Denied():
                self.reply(self.caller, Error(UNAVAILABLE))
            case Contents():
                self.album = [*message.album, self.photo]
                self.set_timer("render", RENDER_MS)
            case Written():
                self.reply(self.caller, Added())

    def on_timer(self, name: str) -> None:
        if self.now() + MARGIN_MS < self.expires:
            # ANCHOR: exercise-lease-lock-on_timer
            self.send(STORAGE, Write(self.photo, self.album, self.token))
            # ANCHOR_END: exercise-lease-lock-on_timer

    def view(self) -> object:
        return {"photo": self.photo}


# ANCHOR: Storage
class Storage(Node):
    def on_start(self) -> None:
        self.album: list[int] = self.load("album", list[int], [])
        # ANCHOR: exercise-lease-lock-on_start_2
        self.fence = self.load("fence", int, 0)
        # ANCHOR_END: exercise-lease-lock-on_start_2

    def on_request(self, caller: Caller, request: Show) -> None:
        self.reply(caller, Shown(self.album))

    def on_message(self, sender: str, message: Read | Write) -> None:
        # ANCHOR: exercise-lease-lock-on_message_3
        if message.token < self.fence:
            return
        self.fence = message.token
        self.save("fence", self.fence)
        # ANCHOR_END: exercise-lease-lock-on_message_3
        if isinstance(message, Read):
            self.send(sender, Contents(message.photo, self.album))
            return
        self.album = message.album
        self.save("album", self.album)
        self.send(sender, Written(message.photo))
# ANCHOR_END: Storage


# ANCHOR: problem
class NoPhotoLost(Problem):
    roles = ["lock_server", "editor", "editor", "storage"]
    faults = "pause"

    def generate(self, role: str, number: int) -> Add | None:
        return Add(number) if role == "editor" else None

    def final_request(self, role: str) -> Show | None:
        return Show() if role == "storage" else None

    def check(self, history: list[Operation], views: dict[str, Any]) -> str | None:
        album = history[-1].reply.album
        for operation in history:
            if operation.reply == Added() and operation.request.photo not in album:
                return f"photo {operation.request.photo} was added, but is not in the album"
        return None


run({"lock_server": Lock, "editor": Editor, "storage": Storage}, NoPhotoLost)
# ANCHOR_END: problem
