"""Everything around the stages in Python that is not the store itself: its types, the disk, the network and the timer.

To write a node you need the data classes and the public methods of Node. The rest translates them to the line
protocol of src/reference/any-language.md. The names are those of core/messages.hpp.
"""

import base64
import importlib
import json
import os
import shlex
import sys
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Literal

Json = dict[str, Any]
Level = Literal["one", "quorum", "all"]


@dataclass(frozen=True, order=True)
class Version:
    """Compared by epoch, then by number. A key that was never written has Version(0, 0)."""

    epoch: int = 0
    number: int = 0


# ---- Records on disk ------------------------------------------------------------------------------


@dataclass(frozen=True)
class Entry:
    key: str
    version: Version = Version()
    value: bytes | None = None  # None: a tombstone


@dataclass
class Promise:
    """This node has voted in the epoch."""

    epoch: int


Record = Entry | Promise

# ---- Clients --------------------------------------------------------------------------------------


@dataclass
class Request:
    key: str
    level: Level
    at_least: Version  # the client has already seen this version
    address: Json  # where the reply goes


@dataclass
class Written:
    version: Version


@dataclass
class Found:
    value: bytes
    version: Version


@dataclass
class Missing:
    version: Version = Version()  # of the tombstone, if there is one


@dataclass
class Refused:
    """Nothing was changed."""

    reason: Literal["no_leader", "too_old"]


@dataclass
class Unknown:
    """The write may or may not take effect."""


Result = Written | Found | Missing | Refused | Unknown

# ---- Messages between nodes. `number` pairs a reply with its request -------------------------------


@dataclass
class Heartbeat:
    epoch: int
    leader: int  # 0: none


@dataclass
class Stand:
    """A candidate's request for a vote."""

    epoch: int


@dataclass
class Promised:
    """A vote."""

    epoch: int


@dataclass
class Replicate:
    """A new write, from the leader of the epoch."""

    epoch: int
    number: int
    entry: Entry


@dataclass
class Repair:
    """An earlier write that the receiver lacks, from any node."""

    number: int
    entry: Entry


@dataclass
class Ask:
    """Which version of the key do you have? The sender has `known`."""

    number: int
    key: str
    known: Version


@dataclass
class Has:
    """This version is on the sender's disk. It answers Replicate, Repair and Ask."""

    number: int
    version: Version
    value: bytes | None = None  # only in reply to Ask


@dataclass
class Compare:
    """All of the sender's versions. It wants a Repair for anything newer."""

    versions: dict[str, Version]


Message = Heartbeat | Stand | Promised | Replicate | Repair | Ask | Has | Compare


class Node:
    """The base class of a stage, which overrides the on_* handlers that it needs."""

    def __init__(self, config: Json) -> None:
        self.id: int = config["self"]
        self.nodes: list[int] = [member["id"] for member in config["members"]]  # including this one
        self.peers = [node for node in self.nodes if node != self.id]
        self.majority = len(self.nodes) // 2 + 1
        self.heartbeat_ms: int = config["heartbeat_ms"]
        self.silence_ms: int = config["silence_ms"]
        self.request_timeout_ms: int = config["request_timeout_ms"]
        self.now_ms = 0.0  # on a monotonic clock
        self.starts = 0  # how often this node has started; with --in-memory, the time of its start in microseconds
        self.__members: list[Json] = config["members"]
        self.__ready: Json = {}
        self.__places: dict[str, list[str]] | None = None  # only in a run that is being explained
        self.__timer_us: int | None = None
        self.__last_number = 0
        self.__last_write = 0
        self.__unsynced: deque[tuple[int, Callable[[], None]]] = deque()

    def on_start(self, log: list[Record]) -> None:
        """`log` has every durable record, the oldest first."""

    def on_put(self, request: Request, value: bytes) -> None: ...
    def on_delete(self, request: Request) -> None: ...
    def on_get(self, request: Request) -> None: ...
    def on_message(self, sender: int, message: Message) -> None: ...
    def on_timeout(self) -> None: ...

    def reply(self, request: Request, result: Result) -> None:
        self.__emit("replies", request.address | {"result": _encode("result", result)})

    def persist(self, record: Record, then: Callable[[], None]) -> None:
        """Appends the record to the log, and calls `then` once it is durable."""
        self.__last_write += 1
        write = {"lane": "control", "seq": str(self.__last_write), "kind": "log", "covers": "0"}
        self.__emit("writes", write | {"records": [_encode("record", record)]})
        self.__unsynced.append((self.__last_write, then))

    def connect(self) -> None:
        """Call it in on_start, before sending to other nodes."""
        self.__ready["peers"] = [member for member in self.__members if member["id"] != self.id]

    def send(self, to: int, message: Message) -> None:
        """A message to this node arrives at once. Any other may be lost, delayed or duplicated."""
        if type(to) is not int or to < 0:
            raise ValueError(f"the recipient is {to!r:.100}, but must be a node's ID")
        if to == self.id:
            self.on_message(to, message)
        else:
            self.__emit("messages", {"to": to, "lane": "control", "message": _encode("message", message)})

    def broadcast(self, message: Message) -> None:
        """To all other nodes."""
        for peer in self.peers:
            self.send(peer, message)

    def set_timer(self, ms: float) -> None:
        """Calls on_timeout() once, after `ms` milliseconds. Replaces the previous timer."""
        self.__timer_us = round((self.now_ms + ms) * 1000)

    def next_number(self) -> int:
        """A number that this node has never used, even before a restart."""
        self.__last_number += 1
        return self.starts % 2**21 * 2**32 + self.__last_number

    # ---- The line protocol ------------------------------------------------------------------------

    def __emit(self, name: str, item: Json) -> None:
        self.__ready[name].append(item)
        if self.__places is not None:
            self.__places.setdefault(name, []).append(_caller())

    def step(self, line: Json) -> Json:
        """Maps one parsed input line to its answer. It does no I/O, so any host can call it."""
        self.now_ms = int(line["now"]["mono"]) / 1000
        self.__ready = {"writes": [], "loads": [], "messages": [], "replies": [], "pushes": [], "closes": []}
        answer: Json = {"ready": self.__ready}
        if "locate" in line:
            self.__places = answer["places"] = {}
        event = line["input"]
        match event["type"]:
            case "start":
                disk = event["recovered"]
                self.starts, self.__last_write = int(event["incarnation"]), int(disk["last_control"])
                records = [*disk["snapshot"], *(record for write in disk["log"] for record in write["records"])]
                self.on_start([_decode(record) for record in records if record["type"] in ("entry", "promise")])
            case "request":
                self.__request(event["command"], {"session": event["session"], "request": event["request"]})
            case "receive":
                self.on_message(event["from"], _decode(event["message"]))
            case "persisted":
                while self.__unsynced and self.__unsynced[0][0] <= int(event["seq"]):
                    self.__unsynced.popleft()[1]()
            case "timeout":
                self.__timer_us = None
                self.on_timeout()
        return answer | ({} if self.__timer_us is None else {"next_timeout": str(self.__timer_us)})

    def __request(self, command: Json, address: Json) -> None:
        request = Request(command["key"], command["level"], _version(command["at_least"]), address)
        match command["type"]:
            case "put":
                self.on_put(request, base64.b64decode(command["value"]))
            case "delete":
                self.on_delete(request)
            case "get":
                self.on_get(request)


def _caller() -> str:
    """The line of your code that is calling this file, for explanations. Empty if there is none."""
    frame = sys._getframe()
    while frame.f_globals is globals():
        if frame.f_code.co_name == "step" or not frame.f_back:
            return ""
        frame = frame.f_back
    return f"{os.path.basename(frame.f_code.co_filename)}:{frame.f_lineno}"


# On the wire, 64-bit integers are strings of digits, values are base64, and None is left out.


_OUTPUTS = {"result": (Result, "Written"), "record": (Record, "Entry"), "message": (Message, "Heartbeat")}


def _encode(what: str, item: Record | Result | Message) -> Json:
    expected, example = _OUTPUTS[what]
    if not isinstance(item, expected):
        raise ValueError(f"the {what} is {item!r:.100}, but must be a {what} such as {example}")
    wire: Json = {"type": _own_class(item).__name__.lower()} | _to_wire(item)
    if isinstance(item, Heartbeat):
        return wire | {"leader": item.leader, "hears_majority": True, "copies": "0"}
    return wire | {"after": ""} if isinstance(item, Compare) else wire


def _to_wire(item: object) -> Json:
    kind = _own_class(item)
    wire: Json = {}
    for name in kind.__dataclass_fields__:
        if (value := getattr(item, name)) is None and name == "value" and kind is not Found:
            continue
        match _checked(kind, name, value):
            case str() | int():
                wire[name] = str(value)
            case bytes() | bytearray():
                wire[name] = base64.b64encode(value).decode()
            case dict():
                wire[name] = [_to_wire(Entry(key, version)) for key, version in value.items()]
            case _:
                wire[name] = _to_wire(value)
    return wire


def _checked(kind: type, name: str, value: Any) -> Any:
    """Rejects a bad field here, while the traceback still has the line of your code."""
    wanted, is_valid = _RULES[name]
    if not is_valid(value):
        raise ValueError(f"{kind.__name__}.{name} is {value!r:.100}, but must be {wanted}")
    return value


_REASONS = ("no_leader", "too_old", "too_few_nodes", "too_busy", "no_room", "too_large", "invalid")
_RULES: dict[str, tuple[str, Callable[[Any], bool]]] = {  # what a field must be, and the test of that
    **dict.fromkeys(("epoch", "number", "leader"),
                    ("an integer from 0 to 2^64 - 1", lambda value: type(value) is int and 0 <= value < 2**64)),
    **dict.fromkeys(("version", "known"), ("a Version", lambda value: isinstance(value, Version))),
    "entry": ("an Entry", lambda value: isinstance(value, Entry)),
    "key": ("a string", lambda value: isinstance(value, str)),
    "value": ("bytes", lambda value: isinstance(value, bytes | bytearray)),
    "versions": ("a dict of Version by key",
                 lambda value: isinstance(value, dict) and all(isinstance(one, Version) for one in value.values())),
    "reason": (f"one of {', '.join(_REASONS)}", lambda value: value in _REASONS),
}


def _own_class(item: object) -> Any:
    """The item's class, or its base class in this file. The fields that a subclass adds are not sent or saved."""
    for kind in type(item).__mro__:
        if kind.__module__ == __name__:
            return kind
    return type(item)


def _version(wire: Json) -> Version:
    return Version(int(wire["epoch"]), int(wire["number"]))


def _fields(wire: Json) -> Json:
    return {name: _FIELDS[name](field) for name, field in wire.items() if name in _FIELDS}


def _decode(wire: Json) -> Any:
    return _TYPES[wire["type"]](**_fields(wire))


_TYPES: dict[str, Callable[..., object]] = {
    kind.__name__.lower(): kind
    for kind in (Entry, Promise, Heartbeat, Stand, Promised, Replicate, Repair, Ask, Has, Compare)
}
_FIELDS: dict[str, Callable[[Any], object]] = {
    "key": str,
    "epoch": int,
    "number": int,
    "leader": int,
    "value": base64.b64decode,
    "version": _version,
    "known": _version,
    "entry": lambda wire: Entry(**_fields(wire)),
    "versions": lambda wire: {one["key"]: _version(one["version"]) for one in wire},
}


def run_alone(make_core: Callable[[Json, int], Callable[[Json], Json]]) -> None:
    """Runs a core as a server, on the small host."""
    sys.path.append(os.path.realpath(f"{__file__}/../../../examples"))
    importlib.import_module("small_host.store_adapter").main(make_core)


def serve(node_class: type[Node]) -> None:
    """With flags, runs as a server on the small host. Otherwise answers another host's lines on standard input."""
    if len(sys.argv) > 1:
        return run_alone(lambda config, seed: node_class(config).step)
    if sys.stdin.isatty():
        command = shlex.join(["python3", os.path.relpath(sys.argv[0])])
        core = shlex.quote(command)
        print(f"This is a store node. Start it as a single server:\n  {command} --port 4201")
        print("Or run three with a dashboard, or check it in the simulator:")
        print(f"  ./lab up store --core {core}\n  ./lab sim store --core {core} --seeds 0..19")
        return
    answers, sys.stdout = sys.stdout, sys.stderr  # print() in a handler must not corrupt the protocol
    decode, encode = json.JSONDecoder().raw_decode, json.JSONEncoder(check_circular=False).encode  # the fast paths
    for text in sys.stdin.buffer:
        line, _ = decode(text.decode())
        if "config" in line:  # the first line, and the first after each crash
            node = node_class(line["config"])
        answers.write(encode(node.step(line)) + "\n")
        answers.flush()
