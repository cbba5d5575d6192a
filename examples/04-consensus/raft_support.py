"""Everything around node.py that is not Raft: messages, the timer, the disk, clients and the key-value store.

To write a node you need the messages and the public methods of Server. The rest translates them to
the line protocol of src/reference/any-language.md.
"""

import base64
import importlib
import json
import os
import random
import shlex
import sys
from abc import ABC, abstractmethod
from collections import deque
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any

from snapshot_support import Disk, Transfers, checked_result, digits, encode_snapshot, require_type
from snapshot_support import InstallSnapshot as InstallSnapshot
from snapshot_support import Session as Session
from snapshot_support import Snapshot as Snapshot

Json = dict[str, Any]


@dataclass(frozen=True, eq=False)
class Command:
    """A client's write or read. Raft stores it in the log and never looks inside."""

    payload: Json
    client: int = 0  # set only on the node where the client waits; never sent or saved


NO_OP = Command({"type": "nothing"})


@dataclass(frozen=True)
class Entry:
    term: int
    command: Command


@dataclass
class RequestVote:
    term: int
    last_log_index: int
    last_log_term: int


@dataclass
class RequestVoteReply:
    term: int
    vote_granted: bool


@dataclass
class AppendEntries:
    term: int
    prev_log_index: int = 0
    prev_log_term: int = 0
    entries: list[Entry] = field(default_factory=list)
    leader_commit: int = 0


@dataclass
class AppendEntriesReply:
    """Unlike the paper's RPC results, a reply is not paired with its request, so it carries an index."""

    term: int
    success: bool
    match_index: int = 0  # on success: the logs match up to here
    conflict_index: int = 0  # after a failed consistency check: resend from here


# ANCHOR: pre-vote
@dataclass
class RequestPreVote:
    """Optional (section 9.6 of Ongaro's dissertation): would you vote for me? Neither side changes its term or vote."""

    term: int  # one after the sender's
    last_log_index: int
    last_log_term: int


@dataclass
class RequestPreVoteReply:
    term: int  # the sender's own
    asked_term: int  # of the request
    vote_granted: bool
# ANCHOR_END: pre-vote


Message = RequestVote | RequestVoteReply | AppendEntries | AppendEntriesReply | RequestPreVote | RequestPreVoteReply


@dataclass
class Saved:
    """The persistent state found on disk. `log` includes the sentinel at index 0."""

    current_term: int
    voted_for: int | None
    log: list[Entry]


class Server(ABC):
    """The base class of a node. All output of a handler is held until everything saved so far is durable."""

    def __init__(self, config: Json, seed: int) -> None:
        self.id: int = config["self"]
        self.peers: list[int] = [member["id"] for member in config["members"] if member["id"] != self.id]
        self.majority = len(config["members"]) // 2 + 1
        self.election_timeout_ms: int = config["election_timeout_ms"]
        self.heartbeat_ms: int = config["heartbeat_ms"]
        self.__config = config
        self.__random = random.Random(seed)
        self.__store = _KeyValueStore(config["machine"])
        self.__now_us = 0
        self.__timer_us: int | None = None
        self.__last_client = 0
        self.__clients: dict[int, tuple[int, Json]] = {}  # deadline and request, oldest first
        self.__saved_log: list[Entry] = []
        self.__records: list[Json] = []  # saved in this step
        self.__output: list[tuple[str, Json, str]] = []  # sent in this step: its list in `ready`, the item, its place
        self.__held: deque[tuple[int, str, Json, str]] = deque()  # output, and the write that it waits for
        self.__last_write = 0
        self.__last_durable = 0
        self.__places: dict[str, list[str]] = {}  # only in a run that is being explained
        self.__last_save = ""  # its place
        self.__disk = Disk(config["max_message_bytes"])
        self.__transfers = Transfers(config)
        self.__has_restored = self.__has_sessions = False

    @abstractmethod
    def on_start(self, saved: Saved) -> None: ...
    @abstractmethod
    def on_timeout(self) -> None: ...
    @abstractmethod
    def on_request_vote(self, sender: int, request: RequestVote) -> None: ...
    @abstractmethod
    def on_request_vote_reply(self, sender: int, reply: RequestVoteReply) -> None: ...
    @abstractmethod
    def on_append_entries(self, sender: int, request: AppendEntries) -> None: ...
    @abstractmethod
    def on_append_entries_reply(self, sender: int, reply: AppendEntriesReply) -> None: ...
    @abstractmethod
    def on_client_request(self, command: Command) -> bool: ...

    def on_request_pre_vote(self, sender: int, request: RequestPreVote) -> None:  # noqa: B027 (optional)
        """Only for a node that uses pre-vote."""

    def on_request_pre_vote_reply(self, sender: int, reply: RequestPreVoteReply) -> None:  # noqa: B027 (optional)
        """Only for a node that uses pre-vote."""

    def now_ms(self) -> int:
        """This node's monotonic clock. Only differences mean something, and not across a restart."""
        return self.__now_us // 1000

    def set_timer(self, ms: float) -> None:
        """Calls on_timeout() once, after `ms` milliseconds. Replaces the previous timer."""
        self.__timer_us = self.__now_us + int(ms * 1000)

    def random_between(self, low: int, high: int) -> int:
        """Includes both ends. It depends only on the seed, so a simulation can be replayed."""
        return self.__random.randint(low, high)

    def send(self, to: int, message: Message | InstallSnapshot) -> None:
        """The message may be lost, delayed, duplicated or reordered."""
        if isinstance(message, InstallSnapshot):
            self.__send(to, *self.__transfers.send(to, message, self.__now_us))
        else:
            self.__send(to, _encode(message))

    def batch(self, log: list[Entry], first: int) -> list[Entry]:
        """The entries from index `first` on that fit in one message."""
        entries = log[first : first + self.__config["max_entries"]]
        size = 0
        for count, entry in enumerate(entries):
            size += len(entry.command.payload.get("operation", {}).get("value", ""))
            if count > 0 and size > self.__config["max_message_bytes"]:
                return entries[:count]
        return entries

    def apply(self, command: Command) -> None:
        """Runs a committed command on the state machine, and replies if its client waits at this node."""
        operation = command.payload.get("operation")
        answer = self.__store.write(operation) if operation else None
        if command.client in self.__clients:
            _, request = self.__clients.pop(command.client)
            answer = answer or self.__store.read(request["command"]["query"]["key"])
            self.__reply(request, type="executed", answer=answer)

    def save_term_and_vote(self, term: int, voted_for: int | None) -> None:
        vote = int(digits("voted_for", voted_for or 0))
        self.__disk.vote = {"type": "term_and_vote", "current_term": digits("term", term), "voted_for": vote}
        self.__save(self.__disk.vote)

    def save_log(self, first: int, entries: list[Entry]) -> None:
        """Replaces the saved log from index `first` (1 or more) on with `entries`."""
        if first < 1:
            raise ValueError("save_log() starts at index 1 or later: the sentinel is not saved")
        if (position := first - self.__disk.snapshot.last_index) < 1:
            raise ValueError(f"save_log() got index {first}, which is in the snapshot. Is it a position?")
        same = 0  # these are not written again, because a whole log may not fit in one write
        for old, new in zip(self.__saved_log[position:], entries, strict=False):
            if old is not new and _encode_entries([old]) != _encode_entries([new]):
                break
            same += 1
        self.__saved_log[position:] = entries
        changed = _encode_entries(entries[same:])
        self.__save({"type": "log_from", "first": str(first + same), "entries": changed})

    # ---- The line protocol --------------------------------------------------------------------

    def __send(self, to: int, *messages: Json) -> None:
        for message in messages:
            item = {"to": int(digits("the recipient", to)), "lane": "control", "message": message}
            self.__output.append(("messages", item, _caller() if self.__places else ""))

    def __save(self, record: Json) -> None:
        self.__records.append(record)
        self.__last_save = _caller() if self.__places else ""  # a step makes one write, so its last save counts

    def step(self, line: Json) -> Json:
        """Maps one parsed input line to its answer. It does no I/O, so any host can call it."""
        self.__now_us = int(line["now"]["mono"])
        ready: Json = {"writes": [], "loads": [], "messages": [], "replies": [], "pushes": [], "closes": []}
        answer: Json = {"ready": ready}
        if "locate" in line:
            self.__places = answer["places"] = {"messages": [], "replies": []}
        event = line["input"]
        match event["type"]:
            case "start":
                ready["peers"] = [member for member in self.__config["members"] if member["id"] != self.id]
                self.__last_write = self.__last_durable = int(event["recovered"]["last_control"])
                saved = _recover(self.__disk.recover(event["recovered"]), self.__disk.snapshot)
                self.__saved_log = saved.log.copy()
                self.on_start(saved)
                if self.__disk.snapshot.last_index and not self.__has_restored:
                    raise RuntimeError("the disk has a snapshot, but on_start() did not call restore_state(). "
                                       "Nothing was changed. Restore saved_snapshot() there, as step 6 describes.")
            case "receive":
                self.__receive(event["from"], event["message"])
            case "request":
                self.__request(event)
            case "persisted":
                self.__disk.on_persisted(event)
                if event["lane"] == "control":
                    self.__last_durable = int(event["seq"])
            case "timeout":
                self.__expire()
        self.__flush(ready)
        deadline = self.__timer_us
        if self.__clients:
            oldest, _ = next(iter(self.__clients.values()))
            deadline = oldest if deadline is None else min(deadline, oldest)
        if deadline is not None:
            answer["next_timeout"] = str(deadline)
        return answer

    def __receive(self, sender: int, message: Json) -> None:
        kind, term = message["type"], int(message.get("term", 0))
        if kind == "append_entries":
            index, index_term = int(message["prev_log_index"]), int(message["prev_log_term"])
            entries, commit = _decode_entries(message["entries"]), int(message["leader_commit"])
            self.on_append_entries(sender, AppendEntries(term, index, index_term, entries, commit))
        elif kind in ("appended", "mismatch", "stale"):
            match_index, conflict_index = int(message.get("match_index", 0)), int(message.get("prev_log_index", 0))
            reply = AppendEntriesReply(term, kind == "appended", match_index, conflict_index)
            self.on_append_entries_reply(sender, reply)
        elif kind == "request_vote":
            request = RequestVote(term, int(message["last_log_index"]), int(message["last_log_term"]))
            self.on_request_vote(sender, request)
        elif kind == "voted":
            self.on_request_vote_reply(sender, RequestVoteReply(term, message["granted"]))
        elif kind == "request_pre_vote":
            poll = RequestPreVote(term, int(message["last_log_index"]), int(message["last_log_term"]))
            self.on_request_pre_vote(sender, poll)
        elif kind == "pre_voted":
            answer = RequestPreVoteReply(term, int(message["asked_term"]), message["granted"])
            self.on_request_pre_vote_reply(sender, answer)
        elif kind in ("install_snapshot", "snapshot_received"):
            self.__receive_transfer(sender, message)

    def __request(self, request: Json) -> None:
        asked = request["command"]
        if asked["type"] == "open_session" and self.__has_sessions:
            self.__reply(request, type="session_opened", session=str(self.__random.randint(1, 2**48)))
            self.__held.appendleft((0, *self.__output.pop()))  # the host expects this reply in the same step
        elif asked["type"] not in ("client_request", "client_query") or ("once" in asked and not self.__has_sessions):
            self.__reply(request, type="refused", reason="invalid")
        elif asked.get("consistency") == "stale":
            self.__reply(request, type="executed", answer=self.__store.read(asked["query"]["key"]))
        elif len(self.__clients) >= self.__config["max_waiting"]:
            self.__reply(request, type="refused", reason="too_busy")
        else:
            # A read is a no-op in the log: committing it proves that this node was still the leader.
            payload = {**asked, "type": "change"} if "operation" in asked else NO_OP.payload
            self.__last_client += 1
            command = Command(payload, self.__last_client)
            self.__clients[command.client] = (self.__now_us + 1000 * self.__config["request_timeout_ms"], request)
            if not self.on_client_request(command) and self.__clients.pop(command.client, None) is not None:
                self.__reply(request, type="refused", reason="no_leader")

    def __reply(self, request: Json, **result: object) -> None:
        reply = {"session": request["session"], "request": request["request"], "result": result}
        self.__output.append(("replies", reply, _caller() if self.__places else ""))

    def __expire(self) -> None:
        for client, (deadline, request) in list(self.__clients.items()):
            if deadline <= self.__now_us:
                del self.__clients[client]
                self.__reply(request, type="unknown")
        if self.__timer_us is not None and self.__timer_us <= self.__now_us:
            self.__timer_us = None
            self.on_timeout()

    def __flush(self, ready: Json) -> None:
        if self.__records:
            self.__last_write += 1
            self.__disk.write(self.__last_write, self.__records, self.__last_save)
            self.__records = []
        self.__disk.flush(ready, self.__places)
        for name, item, place in self.__output:
            self.__held.append((self.__last_write, name, item, place))
        self.__output.clear()
        while self.__held and self.__held[0][0] <= self.__last_durable:
            _, name, item, place = self.__held.popleft()
            ready[name].append(item)
            if self.__places:
                self.__places[name].append(place)

    # ---- Only for steps 6 and 7: snapshots and client sessions --------------------------------

    def on_install_snapshot(self, sender: int, request: InstallSnapshot) -> None:
        print("InstallSnapshot was ignored: the handler on_install_snapshot is missing", file=sys.stderr)

    def snapshot_threshold(self) -> int:
        """How many entries to apply between two snapshots."""
        return max(1, int(self.__config["keep_entries"]))

    def copy_state(self) -> list[Json]:
        store = self.__store
        pairs = [{**store.read(key), "type": "pair", "key": key} for key in store.values]
        return [*pairs, {"type": "changes", "version": str(store.version)}]

    def restore_state(self, state: list[Json]) -> None:
        self.__has_restored = True
        store = self.__store = _KeyValueStore(self.__config["machine"])
        store.values = {pair["key"]: (base64.b64decode(pair["value"]), int(pair["version"])) for pair in state[:-1]}
        store.size = sum(len(key.encode()) + len(value) for key, (value, _) in store.values.items())
        store.version = int(state[-1]["version"]) if state else 0

    def save_snapshot(self, snapshot: Snapshot, entries: list[Entry]) -> None:
        """Atomically replaces the saved snapshot and log. `entries` begin at index snapshot.last_index + 1."""
        self.__disk.snapshot, self.__saved_log = snapshot, [Entry(snapshot.last_term, NO_OP), *entries]
        self.__records = encode_snapshot(snapshot)
        self.__save(self.__disk.vote)
        for index, entry in enumerate(_encode_entries(entries), snapshot.last_index + 1):
            self.__save({"type": "log_from", "first": str(index), "entries": [entry]})

    def saved_snapshot(self) -> Snapshot:
        """The latest, also after a restart. Its last_index is 0 if there is none."""
        return self.__disk.snapshot

    def accept_sessions(self) -> None:
        self.__has_sessions = True

    def session_of(self, command: Command) -> tuple[int, int]:
        """The session ID and the sequence number. Both are 0 unless the command is a write in a session."""
        once = command.payload.get("once")
        return (int(once["session"]), int(once["sequence"])) if once else (0, 0)

    def execute(self, command: Command) -> Json:
        """Like apply(), but returns the result instead of replying."""
        if "operation" not in command.payload:
            raise ValueError("execute() needs a write. Call apply() for a command without a session.")
        return self.__store.write(command.payload["operation"])

    def send_result(self, command: Command, result: Json) -> None:
        if client := self.__clients.pop(command.client, None):
            self.__reply(client[1], type="executed", answer=checked_result(result))

    def reject_as_old(self, command: Command) -> None:
        if client := self.__clients.pop(command.client, None):
            self.__reply(client[1], type="refused", reason="sequence_is_old")

    def __receive_transfer(self, sender: int, message: Json) -> None:
        if message["type"] == "snapshot_received":
            replies = self.__transfers.on_acknowledgment(sender, message, self.__now_us)
        else:
            snapshot, replies = self.__transfers.on_chunk(message)
            if snapshot:
                self.on_install_snapshot(sender, InstallSnapshot(int(message["term"]), snapshot))
        if message["term"] == self.__disk.vote["current_term"]:
            self.__send(sender, *replies)


def _caller() -> str:
    """The line of your code that is calling this file, for explanations. Empty if there is none."""
    frame = sys._getframe()
    while frame.f_globals is globals():
        if frame.f_code.co_name == "step" or not frame.f_back:
            return ""
        frame = frame.f_back
    return f"{os.path.basename(frame.f_code.co_filename)}:{frame.f_lineno}"


def _encode(message: Message) -> Json:
    def number(name: str) -> str:
        return digits(f"{type(message).__name__}.{name}", getattr(message, name))

    if not isinstance(message, Message):
        raise ValueError(f"the message is {message!r:.100}, but must be a message such as AppendEntries")
    term = number("term")
    if isinstance(message, AppendEntries):
        return {"type": "append_entries", "term": term, "prev_log_index": number("prev_log_index"),
                "prev_log_term": number("prev_log_term"), "leader_commit": number("leader_commit"),
                "round": "0", "entries": _encode_entries(message.entries)}
    if isinstance(message, RequestVote):
        return {"type": "request_vote", "term": term, "last_log_index": number("last_log_index"),
                "last_log_term": number("last_log_term"), "transfer": False}
    if isinstance(message, RequestVoteReply):
        return {"type": "voted", "term": term, "granted": bool(message.vote_granted)}
    if isinstance(message, RequestPreVote):
        return {"type": "request_pre_vote", "term": term, "last_log_index": number("last_log_index"),
                "last_log_term": number("last_log_term")}
    if isinstance(message, RequestPreVoteReply):
        return {"type": "pre_voted", "term": term, "asked_term": number("asked_term"),
                "granted": bool(message.vote_granted)}
    if message.success:
        return {"type": "appended", "term": term, "match_index": number("match_index"), "round": "0"}
    if message.conflict_index:  # it travels as prev_log_index; core/messages.hpp says how the two relate
        return {"type": "mismatch", "term": term, "prev_log_index": number("conflict_index"),
                "hint_index": "0", "hint_term": "0", "round": "0"}
    return {"type": "stale", "term": term}


def _encode_entries(entries: list[Entry]) -> list[Json]:
    if not isinstance(entries, Iterable):
        raise ValueError(f"entries is {entries!r:.100}, but must be a list of Entry")
    encoded = []
    for entry in entries:
        require_type("an item of entries", entry, Entry)
        if not isinstance(entry.command, Command):
            raise ValueError(f"Entry.command is {entry.command!r:.100}, but must be a client's command or NO_OP")
        encoded.append({"term": digits("Entry.term", entry.term), "payload": entry.command.payload})
    return encoded


def _decode_entries(entries: list[Json]) -> list[Entry]:
    return [Entry(int(entry["term"]), Command(entry["payload"])) for entry in entries]


def _recover(records: list[Json], snapshot: Snapshot) -> Saved:
    saved = Saved(0, None, [Entry(snapshot.last_term, NO_OP)])
    for record in records:
        if record["type"] == "term_and_vote":
            saved.current_term, saved.voted_for = int(record["current_term"]), record["voted_for"] or None
        elif record["type"] == "log_from":
            saved.log[int(record["first"]) - snapshot.last_index :] = _decode_entries(record["entries"])
    return saved


class _KeyValueStore:
    """The replicated state machine. It gives the same answers as core/kv.cpp."""

    def __init__(self, limits: Json) -> None:
        self.limits = limits
        self.values: dict[str, tuple[bytes, int]] = {}  # value and version
        self.version = 0
        self.size = 0

    def read(self, key: str) -> Json:
        if key not in self.values:
            return {"type": "missing"}
        value, version = self.values[key]
        return {"type": "found", "value": base64.b64encode(value).decode(), "version": str(version)}

    def write(self, operation: Json) -> Json:
        key = operation["key"]
        old, version = self.values.get(key, (b"", 0))
        if int(operation.get("expected", version)) != version:
            return {"type": "conflict", "version": str(version)}
        size = self.size - (len(key.encode()) + len(old) if version else 0)
        if operation["type"] == "delete":
            if self.values.pop(key, None):
                self.size, self.version = size, self.version + 1
            return {"type": "missing"}
        value = (old if operation["type"] == "append" else b"") + base64.b64decode(operation["value"])
        size += len(key.encode()) + len(value)
        if len(value) > self.limits["max_value_bytes"] or size > int(self.limits["max_stored_bytes"]):
            return {"type": "too_large"}
        self.size, self.version = size, self.version + 1
        self.values[key] = (value, self.version)
        return {"type": "stored", "version": str(self.version)}


def serve(node_class: type[Server]) -> None:
    """With flags, runs as a server on the small host. Otherwise answers another host's lines on standard input."""
    if len(sys.argv) > 1:
        if not os.path.isdir(os.path.join(os.path.dirname(__file__), "small_host")):  # a project has its own copy
            sys.path.append(os.path.realpath(f"{__file__}/../../../examples"))
        importlib.import_module("small_host.raft_adapter").main(lambda config, seed: node_class(config, seed).step)
        return
    if sys.stdin.isatty():
        command = shlex.join(["python3", os.path.relpath(sys.argv[0])])
        core = shlex.quote(command)
        print("This is a Raft node. Start three, each in its own terminal, with --id 1, 2 and 3:")
        print(f"  {command} --id 1 --peers 1=127.0.0.1:4411,2=127.0.0.1:4412,3=127.0.0.1:4413")
        print("In the course's folder, you can also run five with a dashboard, or check it in the simulator:")
        print(f"  ./lab up consensus --core {core}\n  ./lab sim consensus --core {core} --seeds 0..19")
        return
    answers, sys.stdout = sys.stdout, sys.stderr  # print() in a handler must not corrupt the protocol
    decode, encode = json.JSONDecoder().raw_decode, json.JSONEncoder(check_circular=False).encode  # the fast paths
    for text in sys.stdin.buffer:
        line, _ = decode(text.decode())
        if "config" in line:  # the first line, and the first after each crash
            node = node_class(line["config"], int(line["seed"]))
        answers.write(encode(node.step(line)) + "\n")
        answers.flush()
