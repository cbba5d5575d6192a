"""The part of raft_support.py for steps 6 and 7: their types, and how a snapshot is stored and sent."""

from collections import deque
from dataclasses import dataclass, field
from typing import Any

Json = dict[str, Any]


# ANCHOR: session
@dataclass(frozen=True)
class Session:
    sequence: int  # of the session's latest write
    result: Json  # of that write, from execute()
# ANCHOR_END: session


# ANCHOR: snapshot
@dataclass(frozen=True)
class Snapshot:
    last_index: int = 0  # of the last entry that it replaces
    last_term: int = 0  # of that entry
    state: list[Json] = field(default_factory=list)  # from copy_state()
    sessions: dict[int, Session] = field(default_factory=dict)  # for step 7


@dataclass
class InstallSnapshot:
    term: int
    snapshot: Snapshot
# ANCHOR_END: snapshot


def digits(name: str, value: object) -> str:
    """A number on the wire. A bad one is rejected here, while the traceback still has the line of your code."""
    text = str(value)
    if not text.isdigit():
        raise ValueError(f"{name} is {value!r:.100}, but must be an integer of 0 or more")
    return text


def require_type(name: str, value: object, expected: Any) -> None:
    """A class of your own will do, if it has the expected fields."""
    if not isinstance(value, expected) and not all(hasattr(value, one) for one in expected.__dataclass_fields__):
        raise ValueError(f"{name} is {value!r:.100}, but must be of type {expected.__name__}")


def checked_result(result: Json) -> Json:
    if not isinstance(result, dict) or "type" not in result:
        raise ValueError(f"a write's result is {result!r:.100}, but must be what execute() returned")
    return result


def last_included(snapshot: Snapshot) -> Json:
    require_type("the snapshot", snapshot, Snapshot)
    return {"last_included_index": digits("Snapshot.last_index", snapshot.last_index),
            "last_included_term": digits("Snapshot.last_term", snapshot.last_term)}


def encode_snapshot(snapshot: Snapshot) -> list[Json]:
    members: Json = {"voters": [], "learners": [], "outgoing": []}
    parts = [{"type": "snapshot_head", **last_included(snapshot), "members": members, "members_index": "0"}]
    for session, latest in snapshot.sessions.items():
        require_type("a value of Snapshot.sessions", latest, Session)
        parts.append({"type": "session_state", "session": digits("a key of Snapshot.sessions", session),
                      "sequence": digits("Session.sequence", latest.sequence), "answer": checked_result(latest.result),
                      "used_at": "0"})
    return parts + [{"type": "machine_part", "piece": piece} for piece in snapshot.state]


def decode_snapshot(parts: list[Json]) -> Snapshot:
    sessions = {int(part["session"]): Session(int(part["sequence"]), part["answer"])
                for part in parts if part["type"] == "session_state"}
    state = [part["piece"] for part in parts if part["type"] == "machine_part"]
    return Snapshot(int(parts[0]["last_included_index"]), int(parts[0]["last_included_term"]), state, sessions)


def chunk_at(parts: list[Json], offset: int, max_bytes: int) -> list[Json]:
    """Ends with the part that reaches max_bytes. A part's size is an estimate."""
    end, size = offset, 0
    while end < len(parts) and size < max_bytes:
        piece = parts[end].get("piece", {})
        size += 64 + len(piece.get("key", "")) + len(piece.get("value", ""))
        end += 1
        if parts[end - 1]["type"] == "log_from":  # its entry may be large
            break
    return parts[offset:end]


class Disk:
    """A host orders writes only within a lane: control for the log, and bulk for snapshots. This orders all writes."""

    def __init__(self, max_chunk_bytes: int) -> None:
        self.max_chunk_bytes = max_chunk_bytes
        self.snapshot = Snapshot()
        self.vote: Json = {"type": "term_and_vote", "current_term": "0", "voted_for": 0}
        self.last_bulk = 0
        self.queue: deque[tuple[Json, str]] = deque()  # a write, and the line that saved it
        self.in_flight: tuple[str, str] | None = None  # the lane and number of the last write, until it is durable

    def recover(self, recovered: Json) -> list[Json]:
        """Returns all records in order."""
        self.last_bulk = int(recovered["last_bulk"])
        if recovered["snapshot"]:
            self.snapshot = decode_snapshot(recovered["snapshot"])
        records = [*recovered["snapshot"], *(record for write in recovered["log"] for record in write["records"])]
        self.vote = next((record for record in reversed(records) if record["type"] == "term_and_vote"), self.vote)
        return records

    def write(self, seq: int, records: list[Json], place: str) -> None:
        """Once write `seq` of the log is durable, so are the records, even if they are a snapshot."""
        def write_bulk(kind: str, chunk: list[Json], covers: int = 0) -> None:
            self.last_bulk += 1
            write = {"lane": "bulk", "seq": str(self.last_bulk), "kind": kind, "covers": str(covers), "records": chunk}
            self.queue.append((write, place))

        if records[0]["type"] == "snapshot_head":
            write_bulk("begin", [])
            offset = 0
            while chunk := chunk_at(records, offset, self.max_chunk_bytes):
                write_bulk("chunk", chunk)
                offset += len(chunk)
            write_bulk("commit", [], seq - 1)
            records = [self.vote]
        write = {"lane": "control", "seq": str(seq), "kind": "log", "covers": "0", "records": records}
        self.queue.append((write, place))

    def on_persisted(self, event: Json) -> None:
        if self.in_flight == (event["lane"], event["seq"]):
            self.in_flight = None

    def flush(self, ready: Json, places: dict[str, list[str]]) -> None:
        while self.queue and (not self.in_flight or self.in_flight[0] == self.queue[0][0]["lane"]):
            write, place = self.queue.popleft()
            self.in_flight = write["lane"], write["seq"]
            ready["writes"].append(write)
            if places:
                places.setdefault("writes", []).append(place)


@dataclass
class Transfer:
    header: Json  # has the term and last_included_index of every chunk
    parts: list[Json]
    offset: int = 0  # the number of parts that the receiver has acknowledged
    retry_at_us: int = 0

    def includes(self, message: Json) -> bool:
        return all(message[name] == self.header[name] for name in ("term", "last_included_index"))


class Transfers:
    """Sends a large snapshot one chunk at a time. Each method returns the messages to send."""

    def __init__(self, config: Json) -> None:
        self.config = config
        self.outgoing: dict[int, Transfer] = {}  # by peer
        self.incoming: Transfer | None = None

    def send(self, to: int, request: InstallSnapshot, now_us: int) -> list[Json]:
        """Repeats a chunk that seems lost. A transfer that has made progress is finished before a newer one begins."""
        term = digits("InstallSnapshot.term", request.term)
        header = {"type": "install_snapshot", "term": term, **last_included(request.snapshot)}
        old = self.outgoing.get(to)
        if not old or old.header["term"] != header["term"] or (old.offset == 0 and not old.includes(header)):
            self.outgoing[to] = Transfer(header, encode_snapshot(request.snapshot))
        return self.next_chunk(to, now_us) if now_us >= self.outgoing[to].retry_at_us else []

    def next_chunk(self, to: int, now_us: int) -> list[Json]:
        transfer = self.outgoing[to]
        transfer.retry_at_us = now_us + 1000 * self.config["heartbeat_ms"]
        parts = chunk_at(transfer.parts, transfer.offset, self.config["max_message_bytes"])
        done = transfer.offset + len(parts) == len(transfer.parts)
        chunk = {**transfer.header, "offset": str(transfer.offset), "done": done, "parts": parts}
        if done and transfer.offset == 0:
            del self.outgoing[to]
            return [chunk]
        # The follower's handlers see no chunks, so without a heartbeat it would start an election.
        return [{"type": "append_entries", "term": chunk["term"], "prev_log_index": "0", "prev_log_term": "0",
                 "entries": [], "leader_commit": "0", "round": "0"}, chunk]

    def on_acknowledgment(self, sender: int, message: Json, now_us: int) -> list[Json]:
        transfer = self.outgoing.get(sender)
        if not transfer or not transfer.includes(message):
            return []
        before, transfer.offset = transfer.offset, int(message["next_offset"])
        if transfer.offset >= len(transfer.parts):
            del self.outgoing[sender]
            return []
        return self.next_chunk(sender, now_us) if transfer.offset > before else []

    def on_chunk(self, chunk: Json) -> tuple[Snapshot | None, list[Json]]:
        """Also returns the snapshot, if this chunk completes it."""
        if chunk["done"] and chunk["offset"] == "0":
            return decode_snapshot(chunk["parts"]), []
        if not self.incoming or not self.incoming.includes(chunk):
            self.incoming = Transfer(chunk, [])
        parts, snapshot = self.incoming.parts, None
        if int(chunk["offset"]) == len(parts):
            parts += chunk["parts"]
            if chunk["done"]:
                self.incoming, snapshot = None, decode_snapshot(parts)
        return snapshot, [{"type": "snapshot_received", "term": chunk["term"], "next_offset": str(len(parts)),
                           "last_included_index": chunk["last_included_index"]}]
