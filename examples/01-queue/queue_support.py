"""Connects your broker to its host: the simulator, or a real server. You do not need to change this file.

To write a broker you need the commands, the results and the public methods of Broker. The rest translates them to the
line protocol of src/reference/any-language.md, and handles idempotency keys. All times are in milliseconds.
"""

import base64
import importlib
import json
import math
import os
import random
import shlex
import sys
from collections import OrderedDict
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass
from typing import Any, get_args


@dataclass(frozen=True)
class LeaseToken:
    """Identifies one lease. No two leases may ever get the same token."""

    incarnation: int
    number: int


# ---- Commands: what a client asks ----


@dataclass
class NewTask:
    payload: bytes
    delay_ms: int  # nobody gets it sooner
    max_attempts: int  # 0: config.default_attempts


@dataclass
class Enqueue:
    queue: str
    tasks: list[NewTask]


@dataclass
class Lease:
    """A worker asks for up to `max` tasks, and wants to hold each for `visibility_ms`."""

    queue: str
    worker: str
    max: int
    visibility_ms: int


@dataclass
class Holding:
    """A worker's claim that it holds a task."""

    queue: str
    task: int
    token: LeaseToken


class Ack(Holding):
    """The task is done."""


class Nack(Holding):
    """The attempt has failed."""


@dataclass
class Extend(Holding):
    visibility_ms: int  # the lease is to end this long from now


@dataclass
class ListDead:
    """Asks for up to `max` dead letters with IDs above `after`."""

    queue: str
    after: int
    max: int


@dataclass
class RetryDead:
    queue: str
    task: int


@dataclass
class DropDead:
    queue: str
    task: int


Command = Enqueue | Lease | Ack | Nack | Extend | ListDead | RetryDead | DropDead

# ---- Results: what the broker replies ----


@dataclass
class Enqueued:
    tasks: list[int]  # the new IDs, in the order of the command


@dataclass
class LeasedTask:
    task: int
    payload: bytes
    expires_at: float  # by wall_clock()
    attempt: int = 1
    max_attempts: int = 1
    token: LeaseToken | None = None  # None: this file makes one up


@dataclass
class Leased:
    tasks: list[LeasedTask]  # empty if there is nothing to do


@dataclass
class DeadLetter:
    task: int
    queue: str
    payload: bytes
    attempts: int
    max_attempts: int
    enqueued_at: float  # by wall_clock()


@dataclass
class DeadLetters:
    tasks: list[DeadLetter]
    more: bool


@dataclass
class Done:
    pass


@dataclass
class Refused:
    """Nothing was changed."""

    reason: str  # "bad_request", "no_such_task", "stale_lease", "not_failed" or "queue_full"


Result = Enqueued | Leased | DeadLetters | Done | Refused

# ---- Records: what the log stores about a task. `at` is by wall_clock(). ----


@dataclass
class TaskEnqueued:
    task: int
    at: float
    queue: str
    payload: bytes
    delay_ms: int
    max_attempts: int


@dataclass
class TaskLeased:
    task: int
    at: float
    token: LeaseToken
    worker: str
    attempt: int
    visibility_ms: int


@dataclass
class LeaseExtended:
    task: int
    at: float
    visibility_ms: int


@dataclass
class TaskReturned:
    task: int
    at: float
    reason: str  # "nacked" or "expired"
    delay_ms: int


@dataclass
class TaskFailed:
    task: int
    at: float
    reason: str


@dataclass
class TaskCompleted:
    task: int
    at: float


@dataclass
class TaskRetried:
    task: int


@dataclass
class TaskDropped:
    task: int


Change = (TaskEnqueued | TaskLeased | LeaseExtended | TaskReturned | TaskFailed | TaskCompleted | TaskRetried
          | TaskDropped)


@dataclass
class Saved:
    """What the log holds at a start."""

    records: list[Change]  # oldest first
    last_write: int


@dataclass
class Config:
    default_attempts: int
    backoff_ms: int
    max_backoff_ms: int


@dataclass(frozen=True)
class Caller:
    """A request that is waiting for its reply."""

    session: str
    request: str


class Broker:
    """The base class of a broker. Override the handlers of the commands that yours supports."""

    config: Config
    incarnation: int  # different at each of the broker's starts
    __host: _Adapter

    def on_enqueue(self, command: Enqueue) -> Result:
        return Refused("bad_request")

    def on_lease(self, command: Lease) -> Result:
        return Refused("bad_request")

    def on_ack(self, command: Ack) -> Result:
        return Refused("bad_request")

    def on_nack(self, command: Nack) -> Result:
        return Refused("bad_request")

    def on_extend(self, command: Extend) -> Result:
        return Refused("bad_request")

    def on_list_dead(self, command: ListDead) -> Result:
        return Refused("bad_request")

    def on_retry_dead(self, command: RetryDead) -> Result:
        return Refused("bad_request")

    def on_drop_dead(self, command: DropDead) -> Result:
        return Refused("bad_request")

    def on_request(self, caller: Caller, command: Command) -> None:
        """Override this to do something before every command, or to reply later."""
        self.reply(caller, self.answer_to(command))

    def on_start(self, saved: Saved) -> None:
        """Called before anything else, at the first start and after each crash."""

    def on_persisted(self, number: int) -> None:
        """The writes up to this one are durable."""

    def answer_to(self, command: Command) -> Result:
        """Calls the command's handler."""
        handler = f"on_{_NAMES[type(command)]}"
        result: Result = getattr(self, handler)(command)
        if not isinstance(result, Result):
            raise TypeError(f"{handler} must return a result such as Done() or Leased(...), but returned {result!r}")
        self.__host.on_handled(command, result, handler)
        return result

    def reply(self, caller: Caller, result: Result) -> None:
        """Each request gets one reply, now or later. It is dropped if the client has disconnected."""
        self.__host.reply_to(caller, result)

    def write(self, number: int, records: list[Change]) -> None:
        """Appends the records to the log, all or none. `number` is one more than that of the previous write."""
        checked = [_of_type("a record", record, Change, "a record such as TaskEnqueued") for record in records]
        self.__host.write(number, [self.__host.encode(record) for record in checked])
        self.__host.count(checked)

    def now(self) -> float:
        """The monotonic clock. It never jumps, but means nothing to another process or after a restart."""
        return self.__host.mono / MS

    def wall_clock(self) -> float:
        """The time of day, since 1970. It may jump in either direction."""
        return self.__host.wall / MS

    def random(self, low: int, high: int) -> int:
        """Includes both ends. It depends only on the seed, so a simulation can be replayed."""
        return self.__host.random.randint(low, high)


# ---- The line protocol. A core that needs all of it, such as timers, extends Core instead of Broker. ----

Json = dict[str, Any]  # IDs, times and other 64-bit integers are strings in it
MS = 1000  # its times are in microseconds


class Core:
    def __init__(self, config: Json, seed: int) -> None:
        self.config = config
        self.random = random.Random(seed)
        self.incarnation = "0"  # different at each of the broker's starts
        self.mono = 0  # the monotonic clock, which is meaningless after a restart
        self.wall = 0  # the wall clock, which may jump
        self.__ready: dict[str, list[Json]] = {}
        self.__places: dict[str, list[str]] = {}  # only in a run that is being explained
        self.__keys = _Keys(self)

    def step(self, event: Json) -> None:
        """Handles one event. Its "type" determines its other fields:

        start      recovered: {log: [{records}], last_control: the seq of the last write}
        request    session, request, command
        persisted  seq: the writes up to this one are durable
        closed     session: its client has disconnected, and must get no more replies
        timeout
        """
        raise NotImplementedError

    def next_timeout(self) -> int | None:
        """When, by `mono`, the core needs a timeout event."""
        return None

    def queue_infos(self) -> list[Json]:
        """What the dashboard shows."""
        return []

    def reply(self, request: Json, result: Json, place: str | None = None) -> None:
        """`place` is the FILE:LINE that an explanation names, by default the caller's."""
        result = self.__keys.on_reply(Caller(request["session"], request["request"]), result)
        reply = {"session": request["session"], "request": request["request"], "result": result}
        if request["session"] not in self.__keys.closing:
            self.__emit("replies", reply, place)

    def declare_ids(self, request: Json, tasks: list[str]) -> None:
        """Optional: names the IDs of an enqueue's tasks before they are written. Otherwise a task's idempotency key
        goes with the first record that has its queue and payload, and requests with equal tasks arrive one by one."""
        self.__keys.on_ids(Caller(request["session"], request["request"]), tasks)

    def write(self, seq: int, records: list[Json]) -> None:
        """Appends records to the log, atomically. `seq` is one more than that of the previous write.

        Each record has a "type", the ID of its "task", and exactly these fields, where `at` is str(self.wall):

        task_enqueued   at, queue, payload, delay_ms, max_attempts, hops (0)
        task_leased     at, lease, worker, attempt, visibility_ms
        lease_extended  at, visibility_ms
        task_returned   at, reason, delay_ms
        task_failed     at, reason
        task_completed  at
        task_retried
        task_dropped
        """
        write = {"lane": "control", "seq": str(seq), "kind": "log", "covers": "0"}
        self.__emit("writes", {**write, "records": [*records, *self.__keys.on_write(seq, records)]})

    def __emit(self, name: str, item: Json, place: str | None = None) -> None:
        self.__ready[name].append(item)
        if self.__places:
            self.__places[name].append(_caller() if place is None else place)

    def answer(self, line: Json) -> Json:
        """Maps one parsed input line to its answer, without any I/O."""
        self.mono, self.wall = int(line["now"]["mono"]), int(line["now"]["wall"])
        self.__ready = {"replies": [], "writes": [], "loads": [], "messages": [], "pushes": [], "closes": []}
        if line["input"]["type"] == "start":
            self.incarnation = line["input"]["incarnation"]
            _check_readable(line["input"]["recovered"])
        answer: Json = {"ready": self.__ready}
        if "locate" in line:
            self.__places = answer["places"] = {"replies": [], "writes": []}
        self.__keys.step(line["input"])
        if (timeout := self.next_timeout()) is not None:
            answer["next_timeout"] = str(math.ceil(timeout))
        if "show" in line:
            answer["queues"] = self.queue_infos()
        return answer


def _check_readable(recovered: Json) -> None:
    types = {record["type"] for write in recovered["log"] for record in write["records"]}
    if recovered["snapshot"] or types - {*_KINDS, *_KEY_RECORDS}:
        raise SystemExit("The data folder has a snapshot or settings that only the full broker can read. "
                         "No tasks were changed. Start the full broker, or use another data folder.")


_KEY_RECORDS = ("key_used", "keys_forgotten")
_Mark = str | tuple[str, str]  # what identifies a task's record: its declared ID, or else its queue and payload


@dataclass(slots=True, eq=False)
class _Upload:
    """A task that a client has sent. Its repeats share this object."""

    queue: str
    key: str  # empty if it has none
    at: int  # by the wall clock
    task: str | None = None  # its ID, once the core has chosen one
    write: int = 0  # the seq of the write that has it
    mark: _Mark | None = None  # only while its record may still come
    has_keys: bool = True  # whether any new task of its request has a key
    delay_ms: int = 0
    max_attempts: int = 0
    payload_hash: str | None = None  # a key that was stored without one matches any payload

    def likeness(self, record: Json) -> int:
        """Tells apart the tasks of one request that have the same payload."""
        attempts = 2 if self.max_attempts == record["max_attempts"] else self.max_attempts == 0  # 0 is the default
        return 3 * int(self.delay_ms == record["delay_ms"]) + attempts


def _hash_of(payload: str) -> str:
    """Logs store this, so it must equal hash_of in core/messages.hpp."""
    number = int.from_bytes(b"\1" + base64.b64decode(payload))
    return str(number % 3_266_489_917 << 32 | number % 2_654_435_761)


class _Keys:
    """Idempotency keys. This stands between a core and its host, and passes on only tasks that are not repeats.

    A key must be in the same write as its task, but a core may reject a request, or write its tasks at any time and in
    any order, before it replies with their IDs. So a record is recognized by a declared ID, or else by its queue and
    payload. To keep that unambiguous, a request waits while the core has an equal task of another request, unless
    neither request has keys. And "closed" waits for the session's enqueues, because only a reply says that no record
    will follow.
    """

    def __init__(self, core: Core) -> None:
        self.core = core
        self.known: OrderedDict[tuple[str, str], _Upload] = OrderedDict()  # by queue and key, in the log's order
        self.expired = 0  # the number of keys that have expired, but that the log still counts
        self.durable = 0
        self.held: list[Json] = []  # requests that wait for the outcome of an earlier request
        self.closing: dict[str, Json] = {}  # by session: the "closed" events that wait
        self.unanswered: dict[Caller, tuple[list[_Upload], list[_Upload]]] = {}  # all its tasks, and the new ones
        self.expected: dict[_Mark, list[_Upload]] = {}  # the new tasks whose records may still come

    def step(self, event: Json) -> None:
        match event["type"]:
            case "start":
                self.core.step(event | {"recovered": self.recover(event["recovered"])})
            case "request" if event["command"]["type"] == "enqueue":
                self.held.append(event)
            case "closed":
                self.held = [request for request in self.held if request["session"] != event["session"]]
                self.closing[event["session"]] = event
            case "persisted":
                self.durable = int(event["seq"])
                self.core.step(event)
            case _:
                self.core.step(event)
        while (waiting := len(self.held) + len(self.closing)) > 0:
            self.release()
            if len(self.held) + len(self.closing) == waiting:
                break

    def release(self) -> None:
        """Passes on the events that need not wait any longer."""
        busy = {caller.session for caller in self.unanswered} if self.closing else set()
        for session in [session for session in self.closing if session not in busy]:
            self.core.step(self.closing.pop(session))
        held, self.held = self.held, []
        contested: set[tuple[str, str]] = set()
        for request in held:
            self.enqueue(request, request["command"], contested)

    def recover(self, recovered: Json) -> Json:
        """Returns the log without the keys."""
        self.durable, log = int(recovered["last_control"]), []
        for write in recovered["log"]:
            for record in write["records"]:
                if record["type"] == "key_used":
                    name = record["queue"], record["key"]
                    self.known[name] = _Upload(*name, int(record["at"]), record["task"], self.durable,
                                               payload_hash=record.get("payload_hash"))
                elif record["type"] == "keys_forgotten":
                    for _ in range(int(record["count"])):
                        self.known.popitem(last=False)
            log.append(write | {"records": [one for one in write["records"] if one["type"] not in _KEY_RECORDS]})
        return recovered | {"log": log}

    def enqueue(self, request: Json, command: Json, contested: set[tuple[str, str]]) -> None:
        """`contested` has the queues and payloads for which earlier requests wait, so that none of them starves."""
        self.expire()
        queue = command["queue"]
        names = {(queue, task["key"]) for task in command["tasks"] if task["key"]}
        repeats = [self.known[name] for name in names if name in self.known]
        if any(upload.mark or upload.write > self.durable for upload in repeats):
            return self.held.append(request)
        if reused := self.reused_key(queue, command["tasks"]):
            return self.core.reply(request, {"type": "refused", "reason": "key_reused", **reused})
        has_keys = len(names) > len(repeats)
        if has_keys and len(self.known) + len(names) - len(repeats) > self.core.config["max_keys"]:
            return self.core.reply(request, {"type": "refused", "reason": "too_many_keys"})
        contents = {(queue, task["payload"]) for task in command["tasks"] if (queue, task["key"]) not in self.known}
        equal = [self.expected[content][0] for content in contents if content in self.expected]
        if contents & contested or any(has_keys or upload.has_keys for upload in equal):
            contested |= contents
            return self.held.append(request)
        self.pass_on(request, command, has_keys)

    def reused_key(self, queue: str, tasks: list[Json]) -> Json | None:
        """A key belongs to the first payload that came with it, in this request or an earlier one."""
        payloads: dict[str, str] = {}
        for task in tasks:
            key, payload = task["key"], task["payload"]
            if first := self.known.get((queue, key)):
                if first.payload_hash not in (None, _hash_of(payload)):
                    return {"key": key, "task": first.task}
            elif key and payloads.setdefault(key, payload) != payload:
                return {"key": key}
        return None

    def expire(self) -> None:
        while oldest := next(iter(self.known.values()), None):
            if oldest.at + self.core.config["key_window_ms"] * MS > self.core.wall or oldest.mark:
                break
            self.expired += self.known.popitem(last=False)[1].write > 0

    def pass_on(self, request: Json, command: Json, has_keys: bool) -> None:
        queue, uploads, new, tasks = command["queue"], [], [], []
        for task in command["tasks"]:
            if not (upload := self.known.get((queue, task["key"]))):
                upload = _Upload(queue, task["key"], self.core.wall, has_keys=has_keys, delay_ms=task["delay_ms"],
                                 max_attempts=task["max_attempts"])
                self.expect(upload, (queue, task["payload"]))
                new.append(upload)
                tasks.append(task)
                if upload.key:
                    upload.payload_hash = _hash_of(task["payload"])
                    self.known[queue, upload.key] = upload
            uploads.append(upload)
        self.unanswered[Caller(request["session"], request["request"])] = uploads, new
        if uploads and not new:
            return self.core.reply(request, {"type": "enqueued", "tasks": []})
        self.core.step(request | {"command": command | {"tasks": tasks}})

    def expect(self, upload: _Upload, mark: _Mark | None) -> None:
        """Replaces the upload's mark. None: its record is no longer expected."""
        if upload.mark:
            self.expected[upload.mark].remove(upload)
            if not self.expected[upload.mark]:
                del self.expected[upload.mark]
        upload.mark = mark
        if mark:
            self.expected.setdefault(mark, []).append(upload)

    def on_ids(self, caller: Caller, tasks: list[str]) -> None:
        for upload, task in zip(self.unanswered.get(caller, ([], []))[1], tasks, strict=False):
            if not upload.write:
                self.expect(upload, task)

    def upload_of(self, record: Json) -> _Upload | None:
        if declared := self.expected.get(record["task"]):
            return declared[-1]  # the core has withdrawn any earlier task with this ID
        # Equal tasks of requests without keys cannot be told apart, so they stay until their replies.
        equal = self.expected.get((record["queue"], record["payload"]))
        return max(equal, key=lambda upload: upload.likeness(record)) if equal and equal[0].has_keys else None

    def on_write(self, seq: int, records: list[Json]) -> list[Json]:
        """Returns the keys of the tasks in this write, so that a crash keeps both or neither."""
        keys: list[Json] = []
        for record in records:
            if record["type"] != "task_enqueued" or not (upload := self.upload_of(record)):
                continue
            self.expect(upload, None)
            upload.task, upload.write = record["task"], seq
            if upload.key:
                self.known.move_to_end((upload.queue, upload.key))
                keys.append({"type": "key_used", "queue": upload.queue, "key": upload.key, "task": upload.task,
                             "at": str(upload.at), "payload_hash": upload.payload_hash})
        if keys and self.expired:
            keys.insert(0, {"type": "keys_forgotten", "count": str(self.expired)})
            self.expired = 0
        return keys

    def on_reply(self, caller: Caller, result: Json) -> Json:
        """Adds the IDs of the repeats to the core's result, and frees the keys of tasks that were not stored."""
        uploads, new = self.unanswered.pop(caller, ([], []))
        tasks = result["tasks"] if result["type"] == "enqueued" else []
        for index, upload in enumerate(new):
            self.expect(upload, None)
            if index < len(tasks):
                upload.task = tasks[index]
            elif not upload.write:
                self.known.pop((upload.queue, upload.key), None)
        if result["type"] != "enqueued" or len(new) == len(uploads):
            return result
        return result | {"tasks": [upload.task for upload in uploads if upload.task is not None]}


def _caller() -> str:
    """The line of your code that is calling this file, for explanations. Empty if there is none."""
    frame = sys._getframe()
    while frame.f_globals is globals():
        if frame.f_code.co_name == "answer" or not frame.f_back:
            return ""
        frame = frame.f_back
    return f"{os.path.basename(frame.f_code.co_filename)}:{frame.f_lineno}"


_NAMES = {
    kind: "".join(f"_{letter.lower()}" if letter.isupper() else letter for letter in kind.__name__)[1:]
    for kind in get_args(Command | Result | Change)
}
_KINDS = {name: kind for kind, name in _NAMES.items()}
_TIMES = ("at", "expires_at", "enqueued_at")


def _own_class(item: object) -> Any:
    """The item's class, or its base class in this file. The fields that a subclass adds are not sent or saved."""
    for kind in type(item).__mro__:
        if kind.__module__ == __name__:
            return kind
    return type(item)


def _is_id(value: object) -> bool:
    return str(value).isdigit() and int(str(value)) < 2**64


_REFUSALS = ("bad_request", "no_such_task", "stale_lease", "not_failed", "queue_full", "bad_name", "no_such_queue",
             "payload_too_large", "too_many_queues", "too_many_leases", "too_many_waiting", "too_many_keys", "no_room")
_RULES: dict[str | tuple[type, str], tuple[str, Callable[[Any], bool]]] = {  # what a field must be, and the test
    **dict.fromkeys(("task", "incarnation", "number"), ("an integer from 0 to 2^64 - 1", _is_id)),
    **dict.fromkeys(("attempt", "attempts", "max_attempts"),
                    ("an integer from 0 to 2^32 - 1", lambda value: type(value) is int and 0 <= value < 2**32)),
    **dict.fromkeys(("delay_ms", "visibility_ms"), ("a number from 0 to 2^32 - 1",
                    lambda value: isinstance(value, int | float) and -1 < value < 2**32)),
    **dict.fromkeys(_TIMES, ("a time in ms", lambda value: isinstance(value, int | float) and abs(value) * MS < 2**63)),
    **dict.fromkeys(("queue", "worker"), ("a string", lambda value: isinstance(value, str))),
    "payload": ("bytes", lambda value: isinstance(value, bytes | bytearray | memoryview)),
    "token": ("a LeaseToken", lambda value: value is None or hasattr(value, "incarnation")),
    "tasks": ("a list", lambda value: isinstance(value, Iterable)),
    "more": ("True or False", lambda value: isinstance(value, bool)),
    "reason": ("nacked or expired", lambda value: value in ("nacked", "expired")),
    (Enqueued, "tasks"): ("a list of integers from 0 to 2^64 - 1",
                          lambda value: isinstance(value, Collection) and all(map(_is_id, value))),
    (Refused, "reason"): (f"one of {', '.join(_REFUSALS)}", lambda value: value in _REFUSALS),
}


def _checked(kind: type, name: str, value: Any) -> Any:
    """Rejects a bad field here, while the traceback still has the line of your code."""
    wanted, is_valid = _RULES.get((kind, name)) or _RULES[name]
    if not is_valid(value):
        raise ValueError(f"{kind.__name__}.{name} is {value!r:.100}, but must be {wanted}")
    return value


def _of_type(name: str, value: Any, expected: Any, wanted: str) -> Any:
    if not isinstance(value, expected):
        raise ValueError(f"{name} is {value!r:.100}, but must be {wanted}")
    return value


def _decode(kind: Any, wire: Json) -> Any:
    if "held" in wire:
        wire = wire | wire["held"]
    return kind(*[_decode_field(name, wire) for name in kind.__dataclass_fields__])


def _decode_field(name: str, wire: Json) -> object:
    match name:
        case "task" | "after":
            return int(wire[name])
        case "token":
            return LeaseToken(int(wire["lease"]["incarnation"]), int(wire["lease"]["number"]))
        case "payload":
            return base64.b64decode(wire[name])
        case "tasks":
            return [_decode(NewTask, task) for task in wire[name]]
    return int(wire[name]) / MS if name in _TIMES else wire[name]


_COUNTS = ("pending", "delayed", "processing", "completed", "failed", "dropped", "waiting", "oldest_ms")
_STATE_AFTER = {TaskEnqueued: "pending", TaskReturned: "pending", TaskRetried: "pending", TaskLeased: "processing",
                LeaseExtended: "processing", TaskFailed: "failed", TaskCompleted: "completed", TaskDropped: "dropped"}


class _Counts:
    """The numbers for the dashboard, derived from the records that a Broker logs."""

    def __init__(self) -> None:
        self.queues: dict[str, dict[str, int]] = {}
        self.tasks: dict[int, tuple[dict[str, int], str, float]] = {}  # its queue's counts, its state, when it is due
        self.scanned_at = 0.0

    def add(self, record: Change, now: float) -> None:
        if isinstance(record, TaskEnqueued):
            counts = self.queues.setdefault(record.queue, dict.fromkeys(_COUNTS, 0))
        elif record.task in self.tasks:
            counts, state, _ = self.tasks.pop(record.task)
            counts[state] -= 1
        else:
            return
        state = _STATE_AFTER[_own_class(record)]
        counts[state] += 1
        due = record.at + record.delay_ms if isinstance(record, TaskEnqueued | TaskReturned) else now
        counts["delayed"] = min(counts["delayed"] + (due > now), counts["pending"])  # an estimate until the next scan
        if state not in ("completed", "dropped"):
            self.tasks[record.task] = counts, state, due

    def infos(self, now: float) -> list[Json]:
        if abs(now - self.scanned_at) >= 1000:  # the host asks after every event, which is too often for a scan
            self.scanned_at = now
            for counts in self.queues.values():
                counts.update(delayed=0, oldest_ms=0)
            for counts, state, due in self.tasks.values():
                if state == "pending":
                    counts["delayed"] += due > now
                    counts["oldest_ms"] = max(counts["oldest_ms"], int(now - due))
        settings = {"max_length": 0, "max_attempts": 0, "dead_letters_to": ""}
        return [{"queue": queue, "settings": settings, "counts": {name: str(counts[name]) for name in counts}}
                for queue, counts in sorted(self.queues.items())]


class _Adapter(Core):
    """Runs a Broker as a Core."""

    def __init__(self, broker_class: type[Broker], config: Json, seed: int) -> None:
        super().__init__(config, seed)
        self.broker_class = broker_class
        self.waiting: dict[Caller, str] = {}  # the name of each request's handler
        self.gone: set[Caller] = set()
        self.made_up_tokens = 0
        self.asked: tuple[Command, Json] | None = None  # in this step, and by which request
        self.returned: tuple[Result, str] | None = None  # in this step, and by which handler
        self.counts = _Counts()

    def step(self, event: Json) -> None:
        self.asked = self.returned = None
        match event["type"]:
            case "start":
                self.start(event["recovered"])
            case "request" if kind := _KINDS.get(event["command"]["type"]):
                caller = Caller(event["session"], event["request"])
                self.waiting[caller] = f"on_{_NAMES[kind]}"
                self.asked = _decode(kind, event["command"]), event
                self.broker.on_request(caller, self.asked[0])
            case "request":
                self.reply(event, self.encode(Refused("bad_request")))
            case "persisted":
                self.broker.on_persisted(int(event["seq"]))
            case "closed":
                self.gone |= {caller for caller in self.waiting if caller.session == event["session"]}

    def start(self, recovered: Json) -> None:
        self.broker = self.broker_class.__new__(self.broker_class)  # so that its __init__ can use all of Broker
        vars(self.broker).update(_Broker__host=self, incarnation=int(self.incarnation))
        self.broker.config = _decode(Config, self.config)
        self.broker_class.__init__(self.broker)
        records = [_decode(_KINDS[one["type"]], one) for write in recovered["log"] for one in write["records"]]
        self.count(records)
        self.broker.on_start(Saved(records, int(recovered["last_control"])))

    def count(self, records: list[Change]) -> None:
        for record in records:
            self.counts.add(record, self.wall / MS)

    def queue_infos(self) -> list[Json]:
        return self.counts.infos(self.wall / MS)

    def on_handled(self, command: Command, result: Result, handler: str) -> None:
        self.returned = result, handler
        if isinstance(result, Enqueued) and self.asked and self.asked[0] is command:
            if isinstance(result.tasks, Collection) and len(result.tasks) == len(self.asked[1]["command"]["tasks"]):
                self.declare_ids(self.asked[1], [str(task) for task in result.tasks])

    def reply_to(self, caller: Caller, result: Result) -> None:
        if caller not in self.gone:
            place = self.line_of(self.returned[1]) if self.returned and self.returned[0] is result else None
            self.reply(vars(caller), self.encode_result(caller, result), place)
        self.waiting.pop(caller, None)
        self.gone.discard(caller)

    def encode_result(self, caller: Caller, result: Result) -> Json:
        try:
            return self.encode(_of_type("the result", result, Result, "a result such as Done()"))
        except ValueError as error:  # the handler has returned, so it is not in the traceback
            if (handler := self.waiting.get(caller)) and (line := self.line_of(handler)):
                raise ValueError(f"{error}. See the result of {handler}, at {line}") from None
            raise

    def line_of(self, handler: str) -> str:
        code = getattr(getattr(self.broker, handler), "__code__", None)
        if code is None or code is getattr(Broker, handler).__code__:
            return ""
        return f"{os.path.basename(code.co_filename)}:{code.co_firstlineno}"

    def encode(self, item: object) -> Json:
        kind = _own_class(item)
        wire: Json = {"type": _NAMES[kind]} if kind in _NAMES else {}
        for name in kind.__dataclass_fields__:
            value = _checked(kind, name, getattr(item, name))
            if name == "token":
                self.made_up_tokens += 1
                token = value or LeaseToken(int(self.incarnation), self.made_up_tokens)
                wire["lease"] = {part: str(_checked(LeaseToken, part, getattr(token, part)))
                                 for part in ("incarnation", "number")}
            elif kind is Enqueued:
                wire[name] = [str(task) for task in value]
            elif name == "tasks":
                expected = LeasedTask if kind is Leased else DeadLetter
                what, wanted = f"an item of {kind.__name__}.tasks", f"a {expected.__name__}"
                wire[name] = [self.encode(_of_type(what, task, expected, wanted)) for task in value]
            elif name == "payload":
                wire[name] = base64.b64encode(value).decode()
            elif name.endswith("_ms"):
                wire[name] = math.ceil(value)
            else:
                wire[name] = str(round(value * MS)) if name in _TIMES else str(value) if name == "task" else value
        if isinstance(item, DeadLetter):
            wire["state"] = "failed"
        return wire | {"hops": 0} if isinstance(item, TaskEnqueued) else wire


def serve(core_class: type[Broker] | type[Core]) -> None:
    """With flags, runs as a server on the small host. Otherwise answers another host's lines on standard input."""
    def new_core(config: Json, seed: int) -> Core:
        return _Adapter(core_class, config, seed) if issubclass(core_class, Broker) else core_class(config, seed)

    if len(sys.argv) > 1:
        sys.path.append(sys.path.pop(0))  # search this folder last, because queue.py hides Python's own module queue
        sys.path.append(os.path.realpath(f"{__file__}/../../../examples"))
        importlib.import_module("small_host.queue_adapter").main(lambda config, seed: new_core(config, seed).answer)
        return
    if sys.stdin.isatty():
        command = shlex.join(["python3", os.path.abspath(sys.argv[0])])
        sys.exit(f"This is a broker. Start it as a server:\n  {command} --port 4100\n"
                 f"Or run it with workers and a dashboard:\n  ./lab up queue --core {shlex.quote(command)}")
    answers, sys.stdout = sys.stdout, sys.stderr  # print() in a handler must not corrupt the protocol
    decode, encode = json.JSONDecoder().raw_decode, json.JSONEncoder(check_circular=False).encode  # the fast paths
    for text in sys.stdin.buffer:
        line, _ = decode(text.decode())
        if "config" in line:  # the first line, and the first after each crash
            core = new_core(line["config"], int(line["seed"]))
        answers.write(encode(core.answer(line)) + "\n")
        answers.flush()
