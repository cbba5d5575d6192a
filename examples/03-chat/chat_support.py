"""Everything around a chat core that is not chat logic: message types, the disk, the timer and JSON.

To write a core you need the types and the public methods of Node. The rest translates them to the
line protocol of src/reference/any-language.md.
"""

import json
import math
import os
import shlex
import sys
from collections import deque
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass, fields, is_dataclass
from typing import Any, get_args

Json = dict[str, Any]
Connection = int  # one WebSocket; a user can have several

# ---- What clients send ------------------------------------------------------------------------


@dataclass(frozen=True)
class Request:
    """Identifies a command. Each needs exactly one reply."""

    connection: Connection
    id: int


@dataclass(frozen=True)
class Join:
    room: str
    name: str
    after: int | None = None  # a returning client has every message up to this number


@dataclass(frozen=True)
class Leave:
    room: str


@dataclass(frozen=True)
class Say:
    room: str
    id: str  # chosen by the client, and the same in every retry
    seen: int
    text: str


@dataclass(frozen=True)
class Read:
    room: str
    before: int | None = None


# ---- What clients receive ---------------------------------------------------------------------


@dataclass(frozen=True)
class Message:
    room: str
    number: int  # 1, 2, 3, ... within the room
    id: str
    sender: str
    text: str
    at: int  # Unix time, for display only


@dataclass(frozen=True)
class Presence:
    room: str
    people: list[str]  # sorted, without duplicates
    others: int = 0


@dataclass(frozen=True)
class Joined:
    room: str
    first: int  # the first message that this connection will be sent
    last: int  # the room's latest message
    log: int = 1  # changes only in a chat that can delete or restore rooms


@dataclass(frozen=True)
class Left:
    room: str


@dataclass(frozen=True)
class Said:
    room: str
    id: str
    number: int


@dataclass(frozen=True)
class Page:
    messages: list[Message]


@dataclass(frozen=True)
class Refused:
    room: str
    id: str
    reason: str


Command = Join | Leave | Say | Read
Result = Joined | Left | Said | Page | Refused

# ---- Between the servers and the broker (stage 4) ---------------------------------------------


@dataclass(frozen=True)
class Follow:
    """A server's subscription to one room."""

    room: str
    last: int  # the server has every message up to this number
    people: list[str]


@dataclass(frozen=True)
class Report:
    """A server's heartbeat."""

    rooms: list[Follow]


@dataclass(frozen=True)
class Forward:
    question: int  # matches the Answer to this command
    name: str
    command: Command


@dataclass(frozen=True)
class Answer:
    question: int
    result: Result


@dataclass(frozen=True)
class News:
    room: str
    last: int
    messages: list[Message]


PeerMessage = Report | Forward | Answer | News | Presence


@dataclass(frozen=True)
class Config:
    id: int
    broker: int  # its node ID
    shown_messages: int  # how much history a newcomer gets, and the size of a page
    report_ms: int  # the heartbeat interval
    silence_ms: int  # a server without a heartbeat for this long is considered down
    ask_again_ms: int  # the retry interval for requests to the broker


class Node:
    """The base class of a core. Override the handlers that you need."""

    def __init__(self, config: Config) -> None:
        self.config = config
        self.incarnation = 0  # counts this node's starts; with --in-memory, the time of its start in microseconds
        self.now_ms = 0  # a monotonic clock
        self.unix_time = 0
        self.__ready: Json = {}
        self.__places: dict[str, list[str]] | None = None  # only in a run that is being explained
        self.__timer_ms: int | None = None
        self.__last_write = self.__last_durable = 0
        self.__waiting: deque[tuple[int, Callable[[], None]]] = deque()

    def on_start(self, saved: list[Message]) -> None:
        """Runs first after every start, with the messages on disk."""

    def on_join(self, request: Request, join: Join) -> None:
        """Reply with Joined."""

    def on_say(self, request: Request, say: Say) -> None:
        """Reply with Said or Refused."""

    def on_leave(self, request: Request, leave: Leave) -> None:
        """Reply with Left."""

    def on_read(self, request: Request, read: Read) -> None:
        """Reply with a Page."""

    def on_closed(self, connection: Connection) -> None:
        """The connection has ended, possibly long ago."""

    def on_backlog(self, connection: Connection, full: bool) -> None:
        """The connection's send buffer has filled up, or drained again."""

    def on_peer(self, sender: int, message: PeerMessage) -> None:
        """Messages between nodes can be lost, duplicated and reordered."""

    def on_timeout(self) -> None:
        """The timer has expired."""

    def reply(self, request: Request, result: Result) -> None:
        caller = {"session": str(request.connection), "request": str(request.id)}
        _require_type("the result", result, Result, "a result such as Said")
        self.__emit("replies", {**caller, "result": _encode(result)})

    def send(self, connection: Connection, event: Message | Presence) -> None:
        if not isinstance(connection, int) or not isinstance(event, Message | Presence):
            raise TypeError(f"send() takes a connection and one message, but got {connection!r} and {event!r}")
        self.__emit("pushes", {"sessions": [str(connection)], "event": _encode(event)})

    def send_to_peer(self, node: int, message: PeerMessage) -> None:
        if type(node) is not int or node < 0:
            raise ValueError(f"the recipient is {node!r:.100}, but must be a node's ID")
        _require_type("the message", message, PeerMessage, "a Report, Forward, Answer, News or Presence")
        self.__emit("messages", {"to": node, "lane": "control", "message": _encode(message)})

    def set_timer(self, delay_ms: float) -> None:
        self.__timer_ms = self.now_ms + math.ceil(delay_ms)

    def save(self, message: Message) -> None:
        """Starts appending a message to the disk. A crash can still lose it."""
        _require_type("the message", message, Message, "a Message")
        self.__last_write += 1
        write = {"lane": "control", "seq": str(self.__last_write), "kind": "log", "covers": "0"}
        self.__emit("writes", {**write, "records": [_encode(message)]})

    def when_durable(self, action: Callable[[], None]) -> None:
        """Runs `action` once everything saved so far is durable. Actions run in order."""
        self.__waiting.append((self.__last_write, action))

    def page(self, messages: list[Message], read: Read) -> Page:
        """The part of a room's messages that `read` requests."""
        end = len(messages) if read.before is None else min(len(messages), max(0, read.before - 1))
        return Page(messages[max(0, end - self.config.shown_messages) : end])

    # ---- The line protocol --------------------------------------------------------------------

    def __emit(self, name: str, item: Json) -> None:
        self.__ready[name].append(item)
        if self.__places is not None:
            self.__places.setdefault(name, []).append(_caller())

    def step(self, line: Json) -> Json:
        """Maps one parsed input line to its answer. It does no I/O, so any host can call it."""
        self.now_ms, self.unix_time = int(line["now"]["mono"]) // 1000, int(line["now"]["wall"]) // 1_000_000
        self.__ready = {"writes": [], "loads": [], "messages": [], "replies": [], "pushes": [], "closes": []}
        answer: Json = {"ready": self.__ready}
        if "locate" in line:
            self.__places = answer["places"] = {}
        event = line["input"]
        match event["type"]:
            case "start":
                self.__ready["peers"] = [] if self.config.id == self.config.broker else line["config"]["members"][:1]
                self.incarnation = int(event["incarnation"])
                self.__last_write = self.__last_durable = int(event["recovered"]["last_control"])
                self.on_start(_recover(event["recovered"]))
            case "request":
                handler = getattr(self, f"on_{event['command']['type']}")
                handler(Request(int(event["session"]), int(event["request"])), _decode(event["command"]))
            case "closed":
                self.on_closed(int(event["session"]))
            case "backlog":
                self.on_backlog(int(event["session"]), event["full"])
            case "receive":
                self.on_peer(event["from"], _decode(event["message"]))
            case "persisted":
                self.__last_durable = int(event["seq"])
            case "timeout":
                self.__timer_ms = None
                self.on_timeout()
        while self.__waiting and self.__waiting[0][0] <= self.__last_durable:
            self.__waiting.popleft()[1]()
        return answer | ({} if self.__timer_ms is None else {"next_timeout": str(self.__timer_ms * 1000)})


def _caller() -> str:
    """The line of your code that is calling this file, for explanations. Empty if there is none."""
    frame = sys._getframe()
    while frame.f_globals is globals():
        if frame.f_code.co_name == "step" or not frame.f_back:
            return ""
        frame = frame.f_back
    return f"{os.path.basename(frame.f_code.co_filename)}:{frame.f_lineno}"


_TYPES = {kind.__name__.lower(): kind for kind in get_args(Command | Result | PeerMessage | Message | Follow)}
_LIST_ITEMS = {"messages": "message", "rooms": "follow"}
# Required on the wire, but only the C++ chat uses them.
_UNUSED_FIELDS: dict[str, Json] = {
    "follow": {"log": 1, "presence": "0"},
    "report": {"incarnation": "0", "count": "0"},
    "news": {"log": 1, "first": 1},
}


def _own_class(item: object) -> Any:
    """The item's class, or its base class in this file. The fields that a subclass adds are not sent or saved."""
    for kind in type(item).__mro__:
        if kind.__module__ == __name__:
            return kind
    return type(item)


def _is_number(value: object) -> bool:
    return type(value) is int and 0 <= value < 2**32


def _are_names(value: object) -> bool:
    return isinstance(value, Collection) and not isinstance(value, str) and all(isinstance(one, str) for one in value)


_REASONS = ("invalid", "too_long", "not_in_room", "left", "too_fast", "too_busy", "too_many_rooms", "room_full",
            "no_space", "no_server", "no_broker")
_RULES: dict[str, tuple[str, Callable[[Any], bool]]] = {  # what a field must be, and the test of that
    **dict.fromkeys(("room", "id", "name", "sender", "text"), ("a string", lambda value: isinstance(value, str))),
    **dict.fromkeys(("number", "first", "last", "at", "seen", "log", "others"),
                    ("an integer from 0 to 2^32 - 1", _is_number)),
    **dict.fromkeys(("after", "before"),
                    ("None or an integer of 0 or more", lambda value: value is None or _is_number(value))),
    **dict.fromkeys(_LIST_ITEMS, ("a list", lambda value: isinstance(value, Iterable))),
    "people": ("a list of strings", _are_names),
    "question": ("an integer from 0 to 2^64 - 1", lambda value: str(value).isdigit() and int(value) < 2**64),
    "command": ("a Join, Leave, Say or Read", lambda value: isinstance(value, Command)),
    "result": ("a result such as Said", lambda value: isinstance(value, Result)),
    "reason": (f"one of {', '.join(_REASONS)}", lambda value: value in _REASONS),
}


def _checked(kind: type, name: str, value: Any) -> Any:
    """Rejects a bad field here, while the traceback still has the line of your code."""
    wanted, is_valid = _RULES[name]
    if not is_valid(value):
        raise ValueError(f"{kind.__name__}.{name} is {value!r:.100}, but must be {wanted}")
    return value


def _require_type(name: str, value: object, expected: Any, wanted: str) -> None:
    if not isinstance(value, expected):
        raise ValueError(f"{name} is {value!r:.100}, but must be {wanted}")


def _encode(record: object, tagged: bool = True) -> Json:
    own_class = _own_class(record)
    kind = own_class.__name__.lower()
    encoded: Json = {"type": kind} if tagged else {}
    for name in own_class.__dataclass_fields__:
        value = _checked(own_class, name, getattr(record, name))
        if name in _LIST_ITEMS:
            expected, encoded[name] = _TYPES[_LIST_ITEMS[name]], []
            for item in value:
                _require_type(f"an item of {own_class.__name__}.{name}", item, expected, f"a {expected.__name__}")
                encoded[name].append(_encode(item, tagged=False))
        elif name == "people":
            encoded[name] = list(value)  # the core may change its list before the step ends
        elif is_dataclass(value):
            encoded[name] = _encode(value)
        elif value is not None:
            encoded["from" if name == "sender" else name] = str(value) if name == "question" else value
    return encoded | _UNUSED_FIELDS.get(kind, {})


def _decode(encoded: Json) -> Any:
    def value_of(name: str) -> object:
        value: Any = encoded.get("from" if name == "sender" else name)
        if name in _LIST_ITEMS:
            return [_decode({"type": _LIST_ITEMS[name], **item}) for item in value]
        if isinstance(value, dict):
            return _decode(value)
        return int(value) if name == "question" else value

    kind = _TYPES[encoded["type"]]
    return kind(*(value_of(field.name) for field in fields(kind)))


def _recover(recovered: Json) -> list[Message]:
    records = [record for write in recovered["log"] for record in write["records"]]
    if recovered["snapshot"] or any(record["type"] != "message" for record in records):
        raise SystemExit("This data directory belongs to the C++ chat. No messages were changed. Use an empty one.")
    return [_decode(record) for record in records]


def run(make_node: Callable[[Config], Node]) -> None:
    """Answers the host's lines on standard input. In a terminal, prints how to start a host instead."""
    if sys.stdin.isatty() or len(sys.argv) > 1:
        core = shlex.quote(shlex.join(["python3", os.path.relpath(sys.argv[0])]))
        print("This is the core of a chat node. Run it with the chat page, or check it in the simulator:")
        print(f"  ./lab up chat --core {core}\n  ./lab sim chat --core {core} --seeds 0..19")
        return
    answers, sys.stdout = sys.stdout, sys.stderr  # print() in a handler must not corrupt the protocol
    decode, encode = json.JSONDecoder().raw_decode, json.JSONEncoder(check_circular=False).encode  # the fast paths
    for text in sys.stdin.buffer:
        line, _ = decode(text.decode())
        if config := line.get("config"):  # the first line, and the first after each crash
            values = {**config, "id": config["self"], "broker": config["members"][0]["id"]}
            node = make_node(Config(*(values[field.name] for field in fields(Config))))
        answers.write(encode(node.step(line)) + "\n")
        answers.flush()
