"""One node of the store, in Python: every node keeps a copy of every key, and one of them leads.

Its host sends a line of JSON for each input, and the node replies with what to do (src/reference/any-language.md).
It has no clock, socket or file, so it runs in the simulator and on real machines. core/messages.hpp has the messages.
"""

import json
import sys
from bisect import bisect_right
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import islice
from typing import Any

import messages
from messages import BANNED, NEVER, UNSEEN, Entry, Json, Version, can_follow, fingerprint_of, size_of

HELP = """One node of the store, in Python. Start three, each in its own terminal, with --id 1, 2 and 3:
  python3 examples/02-store/node.py --id 1 --peers 1=127.0.0.1:4211,2=127.0.0.1:4212,3=127.0.0.1:4213
Or run three with a dashboard, or check it in the simulator:
  ./lab up store --core 'python3 examples/02-store/node.py'
  ./lab sim store --core 'python3 examples/02-store/node.py' --seeds 0..19"""

MS = 1000  # times are in microseconds; on a line they are strings, as all numbers of 64 bits are


@dataclass
class Operation:
    """What a caller waits for: that enough nodes have the newest version of a key."""

    caller: Json  # a client's session and request, or the node that forwards, and its number
    until: int
    asked_at: int
    newest: Entry  # that was heard of
    writes: bool = False
    nodes_needed: int = 0
    at_least: Version = NEVER
    have_it: set[int] = field(default_factory=set)  # the nodes that have the newest on disk
    forwarded_in: int = 0  # the leader of this epoch sees to it; 0: this node does


@dataclass
class Neighbour:
    heard_at: int
    said: Json = field(default_factory=dict)  # its last heartbeat
    compared_to: str = ""  # the key up to which their copies were compared
    compare_at: int = 0  # the next scan starts no earlier
    scanned_copies: str = "0"  # its fingerprint when the last scan started


class Node:
    def __init__(self, config: Json, seed: str = "0") -> None:
        self.config = config
        self.id: int = config["self"]
        self.nodes: list[int] = [member["id"] for member in config["members"]]
        self.is_forming = config.get("new_cluster", False)  # until all nodes have the same copies
        self.now = self.wall = 0  # of this step
        self.ready: Json = {}  # what it wants done

        # What this node has on disk.
        self.copies: dict[str, Entry] = {}
        self.keys: list[str] = []  # of the copies; sorted on demand
        self.fingerprint = self.stored_bytes = 0  # of them all
        self.scan: Json = {}  # in progress: the node, where the chunk starts, and its deadline until it arrives

        # Who leads.
        self.epoch = 0  # the highest that this node has heard of
        self.role = "follower"  # or "candidate", or "leader"
        self.follows = 0  # the leader of that epoch; 0: not known
        self.promises: set[int] = set()  # for that epoch, on a candidate
        self.writes = 0  # in that epoch, on a leader
        self.neighbours: dict[int, Neighbour] = {}
        self.beat_at = 0  # when the next heartbeat is due
        self.steady_since = 0  # it has heard a majority since then

        # Who waits for an answer.
        self.operations: dict[int, Operation] = {}  # by number, the oldest first
        self.last_number = 0
        self.last_forwarded: dict[int, int] = {}  # by whom; a number, in this epoch

        # The disk.
        self.room, self.is_stalled, self.disk_fault = True, False, ""
        self.unsaved_bytes = self.disk_progress_at = 0
        self.position = {**UNSEEN, "run": seed}
        self.positions = [UNSEEN] * len(self.nodes)  # of all disks, as last seen
        self.saved_positions: list[Json] = []
        self.last_write = self.last_bulk_write = 0
        self.saving: list[tuple[int, Json, int, Json]] = []  # write, record, whom to tell what
        self.log_bytes = 0  # logged or deleted since the last snapshot
        self.snapshot: Json = {}  # in progress: the last write that it covers, and the last key saved

    def answer(self, told: Json) -> Json:
        self.now, self.wall = int(told["now"]["mono"]), int(told["now"]["wall"])
        self.ready = {name: [] for name in ("writes", "loads", "messages", "replies", "pushes", "closes")}
        self.step(told["input"])
        return {"ready": self.ready, "next_timeout": str(self.beat_at)}

    def step(self, given: Json) -> None:
        if given["type"] == "start":
            self.on_start(given, given["recovered"])
        elif given["type"] == "receive":
            self.on_receive(given["from"], given["message"])
        elif given["type"] == "request":
            self.on_request(given, given["command"])
        elif given["type"] == "persisted":
            self.on_persisted(given["lane"], int(given["seq"]))
        elif given["type"] == "room":
            self.room = given["available"]
        elif given["type"] == "timeout" and self.now >= self.beat_at:
            self.beat()

    def on_start(self, start: Json, disk: Json) -> None:
        for record in disk["snapshot"]:
            self.take(record)
        for record in (record for write in disk["log"] for record in write["records"]):
            self.take(record)
            self.log_bytes += size_of(record)
        for entry in self.copies.values():  # it may have missed the election of that epoch
            self.see_epoch(entry["version"].epoch)
        self.saved_positions = list(self.positions)
        if self.is_forming or len(self.positions) != len(self.nodes):
            self.is_forming, self.positions = True, [UNSEEN] * len(self.nodes)
        last = disk["last_control"]
        self.position |= {"incarnation": start["incarnation"], "recovered": last, "acknowledged": last}
        self.last_number = (int(start["incarnation"]) % 2**21 << 32) + self.wall % 2**31  # unique, even after a restore
        self.last_write, self.last_bulk_write = int(last), int(disk["last_bulk"])
        self.beat_at = self.steady_since = self.now
        self.ready["peers"] = [one for one in self.config["members"] if one["id"] != self.id]

    def on_receive(self, sender: int, message: Json) -> None:
        """Any message shows that its sender is alive: heartbeats can be queued behind large values."""
        if sender in self.neighbours:
            if not self.hears(sender):
                self.neighbours[sender].compare_at = self.now  # it is back, so catch up at once
            self.neighbours[sender].heard_at = self.now
        elif message["type"] == "ask":
            return  # its first heartbeat may reveal that this disk was rolled back
        if sender in self.nodes and self.positions[self.id - 1] != BANNED:
            self.on_message(sender, message)

    def on_message(self, sender: int, message: Json) -> None:
        """The handler of "replicate" is on_replicate, and so on."""
        getattr(self, f"on_{message['type']}")(sender, message)

    def tell(self, node: int, type: str, **members: Any) -> None:
        """A node is one of those that it asks: it tells itself at once."""
        message = {"type": type, **members}
        if node == self.id:
            self.on_message(node, message)
        else:
            self.ready["messages"].append({"to": node, "lane": "control", "message": message})

    def tell_others(self, type: str, **members: Any) -> None:
        for node in self.nodes:
            if node != self.id:
                self.tell(node, type, **members)

    # ---- Who leads: the highest id of those that hear each other ------------------------------

    def beat(self) -> None:
        """I am alive."""
        self.beat_at = self.now + self.config["heartbeat_ms"] * MS
        self.check_disk()
        self.give_up_waiting()
        if self.heard() < self.majority:
            self.steady_since = self.now
        if self.should_stand():
            self.stand()
        positions = [self.position if node == self.id else self.positions[node - 1] for node in self.nodes]
        fault = {"disk_fault": self.disk_fault} if self.disk_fault else {}
        self.tell_others("heartbeat", epoch=str(self.epoch), leader=self.leader(), positions=positions, **fault,
                         hears_majority=self.heard() >= self.majority, copies=str(self.fingerprint))

    def on_heartbeat(self, sender: int, said: Json) -> None:
        if not self.check_positions(sender, said):
            return
        neighbour = self.neighbours.setdefault(sender, Neighbour(self.now))
        is_idle, neighbour.said = neighbour.said.get("copies") == said["copies"], said
        self.see_epoch(int(said["epoch"]))
        leads = said["leader"] == sender and said["hears_majority"]
        if leads and int(said["epoch"]) == self.epoch:
            self.follows, self.is_forming = sender, False
        elif self.follows == sender and int(said["epoch"]) == self.epoch:
            self.follows = 0
        self.start_scan(sender, neighbour, is_idle)

    def hears(self, node: int) -> bool:
        other = self.neighbours.get(node)
        if other is None or other.said.get("disk_fault") == "rolled_back":
            return node == self.id
        return bool(self.now - other.heard_at < self.config["silence_ms"] * MS)

    @property
    def majority(self) -> int:
        return len(self.nodes) if self.is_forming else len(self.nodes) // 2 + 1

    def heard(self) -> int:
        return sum(self.hears(node) for node in self.nodes)

    def leader(self) -> int:
        return self.follows if self.hears(self.follows) else 0

    def should_stand(self) -> bool:
        """If it hears a majority, and knows of nobody above it who does. It lets a lower one lead
        until it has been steady for a while: else one that comes and goes would depose it often."""
        heard = {node: other.said for node, other in self.neighbours.items() if self.hears(node)}
        unreachable = [said["leader"] for said in heard.values() if said["leader"] and not self.hears(said["leader"])]
        able = [node for node, said in heard.items() if said["hears_majority"]]
        healthy = [node for node in able if "disk_fault" not in heard[node]] + unreachable
        rank = (not self.disk_fault, self.id)  # a healthy disk counts first, then the id
        is_one_above = any((node in healthy, node) > rank for node in able + unreachable)
        does_one_lead = any(node in unreachable or heard[node]["leader"] == node for node in healthy)
        wait_ms = self.config["steady_ms" if does_one_lead else "silence_ms"]
        is_steady = self.now - self.steady_since >= wait_ms * MS
        return self.role != "leader" and not is_one_above and is_steady

    def stand(self) -> None:
        """Opens an epoch, and asks for promises until it has a majority's. Its own comes first, so
        that no crash makes it open the same epoch twice."""
        if self.id in self.promises:
            self.tell_others("stand", epoch=str(self.epoch))
        elif self.role != "candidate":  # else its own promise is on the way to the disk
            own = self.epoch - self.epoch % len(self.nodes) + self.id  # of three, 2 has 2, 5, 8 ...
            self.see_epoch(own if own > self.epoch else own + len(self.nodes))
            self.role = "candidate"
            self.tell(self.id, "stand", epoch=str(self.epoch))

    def on_stand(self, sender: int, stand: Json) -> None:
        """Promises to take no writes of lower epochs."""
        self.see_epoch(int(stand["epoch"]))
        if int(stand["epoch"]) == self.epoch:
            promise = {"type": "promise", "epoch": stand["epoch"]}
            self.save(promise, sender, {"type": "promised", "epoch": stand["epoch"], "copies": str(self.fingerprint)})

    def on_promised(self, sender: int, promised: Json) -> None:
        if self.role != "candidate" or int(promised["epoch"]) != self.epoch:
            return
        if sender == self.id or not self.is_forming or promised.get("copies") == str(self.fingerprint):
            self.promises.add(sender)
        if sender == self.id:
            self.tell_others("stand", epoch=str(self.epoch))
        if len(self.promises) >= self.majority:
            self.role, self.follows, self.writes, self.is_forming = "leader", self.id, 0, False
            self.promises.clear()
            self.last_forwarded.clear()
            self.beat()

    def see_epoch(self, epoch: int) -> None:
        """A higher one ends the reign of whoever led before."""
        if epoch > self.epoch:
            self.epoch, self.role, self.follows = epoch, "follower", 0
            self.promises.clear()

    # ---- What clients ask: any node reads, the leader writes ----------------------------------

    def on_request(self, asked: Json, command: Json) -> None:
        caller = {"session": asked["session"], "request": asked["request"]}
        if command["type"] == "get":
            return self.read(caller, command["key"], command["level"], command["at_least"])
        # Until the leader gives the entry its version, it has the one that the client has seen.
        entry = {"key": command["key"], "version": command["at_least"]}
        if command["type"] == "put":
            entry["value"] = command["value"]
        self.write(caller, entry, command["level"])

    def nodes_needed(self, level: str) -> int:
        return {"one": 1, "quorum": self.majority, "all": len(self.nodes)}[level]

    def read(self, caller: Json, key: str, level: str, at_least: Version) -> None:
        """At level one this node's copy is enough, unless the client has seen a newer one."""
        if reason := self.refusal_of(key, level):
            return self.reply(caller, {"type": "refused", "reason": reason})
        own = self.copy_of(key)
        number = self.begin(caller, own, nodes_needed=self.nodes_needed(level), at_least=at_least)
        ask = {"number": str(number), "key": key, "known": own["version"]}
        if level != "one" or own["version"] < at_least:
            self.tell_others("ask", **ask)
        self.tell(self.id, "ask", **ask)

    def write(self, caller: Json, entry: Entry, level: str) -> None:
        if reason := self.refusal_of_write(entry, level):
            return self.reply(caller, {"type": "refused", "reason": reason})
        if self.role != "leader":
            number = self.begin(caller, entry, writes=True, forwarded_in=self.epoch)
            return self.tell(self.follows, "forward", epoch=str(self.epoch), number=str(number),
                             entry=entry, level=level)
        self.writes += 1
        entry = {**entry, "version": Version(self.epoch, self.writes)}
        number = self.begin(caller, entry, writes=True, nodes_needed=self.nodes_needed(level))
        replicate = {"epoch": str(self.epoch), "number": str(number), "entry": entry}
        self.tell_others("replicate", **replicate)
        self.tell(self.id, "replicate", **replicate)

    def refusal_of(self, key: str, level: str) -> str:
        """Why nothing is done; empty: it is."""
        if not 0 < len(key.encode()) <= self.config["max_key_bytes"]:
            return "invalid"
        if len(self.operations) >= self.config["max_waiting"]:
            return "too_busy"
        return "too_few_nodes" if self.heard() < self.nodes_needed(level) else ""

    def refusal_of_write(self, entry: Entry, level: str) -> str:
        """The leader knows better whom it hears, and what there is room for. With a node missing it
        begins a write at level all as well: that one may be back in time."""
        if len(entry.get("value", "")) * 3 // 4 > self.config["max_value_bytes"] + 2:
            return "too_large"
        if entry["version"].epoch > self.epoch or not self.leader():
            return "no_leader"  # perhaps this one was deposed, and does not know it yet
        if self.role != "leader":
            return self.refusal_of(entry["key"], "one")
        if reason := self.refusal_of(entry["key"], "one" if level == "one" else "quorum"):
            return reason
        full = {node for node, other in self.neighbours.items() if other.said.get("disk_fault") == "full"}
        with_space = sum(self.hears(node) and node not in full for node in self.nodes)
        if not self.room or (full and with_space < self.nodes_needed(level)):
            return "no_room"
        more = size_of(entry) - size_of(self.copy_of(entry["key"]))
        is_full = more > 0 and self.stored_bytes + more > int(self.config["max_stored_bytes"])
        return "too_busy" if self.is_disk_behind() else "too_large" if is_full else ""

    def on_forward(self, sender: int, forward: Json) -> None:
        """A message may come twice, or late. A write is made once, and in the epoch it was meant
        for: a second copy could put an old value over a newer one."""
        caller, number = {"node": sender, "number": forward["number"]}, int(forward["number"])
        if self.role != "leader" or int(forward["epoch"]) != self.epoch:
            self.reply(caller, {"type": "unknown"})
        elif number > self.last_forwarded.get(sender, 0):
            self.last_forwarded[sender] = number
            self.write(caller, forward["entry"], forward["level"])

    def on_forwarded(self, _: int, forwarded: Json) -> None:
        self.end(int(forwarded["number"]), forwarded["result"])

    def begin(self, caller: Json, newest: Entry, **more: Any) -> int:
        self.last_number += 1
        until = self.now + self.config["request_timeout_ms"] * MS
        self.operations[self.last_number] = Operation(caller, until, self.now, newest, **more)
        return self.last_number

    def end(self, number: int, result: Json) -> None:
        if operation := self.operations.pop(number, None):  # else an answer came twice, or late
            self.reply(operation.caller, result)

    def give_up_waiting(self) -> None:
        """A write may be made, though its leader may be gone. A read has changed nothing."""
        for number, operation in list(self.operations.items()):
            reason = "" if operation.writes else self.obstacle_to(operation)
            begun_in = operation.forwarded_in or operation.newest["version"].epoch
            if reason or operation.until <= self.now or (operation.writes and begun_in < self.epoch):
                refused = {"type": "refused", "reason": reason or "too_old"}
                self.end(number, {"type": "unknown"} if operation.writes else refused)
            elif not operation.writes and self.now - operation.asked_at >= self.config["silence_ms"] * MS:
                operation.asked_at, newest = self.now, operation.newest  # a message may have been lost
                ask = {"number": str(number), "key": newest["key"], "known": newest["version"]}
                self.tell_others("ask", **ask)
                self.tell(self.id, "ask", **ask)  # a busy disk may have dropped this node's own repair

    def obstacle_to(self, read: Operation) -> str:
        if self.disk_fault and self.lacks(read.newest):  # it cannot store the value that it would return
            return "too_busy" if self.room else "no_room"
        return "too_few_nodes" if self.heard() < read.nodes_needed else ""

    def reply(self, caller: Json, result: Json) -> None:
        if "node" in caller:
            self.tell(caller["node"], "forwarded", number=caller["number"], result=result)
        else:
            self.ready["replies"].append({**caller, "result": result})

    # ---- What nodes tell each other about one key, until enough of them agree -----------------

    def on_replicate(self, sender: int, replicate: Json) -> None:
        """A leader of a lower epoch was deposed. It gets no answer, so its write no majority."""
        self.see_epoch(int(replicate["epoch"]))
        if int(replicate["epoch"]) == self.epoch:
            self.on_repair(sender, replicate)

    def on_repair(self, sender: int, repair: Json) -> None:
        """Any epoch is accepted, but a read is told of a later one's version: see core/requests.cpp."""
        entry, has = repair["entry"], {"type": "has", "number": repair["number"], "version": repair["entry"]["version"]}
        self.see_epoch(entry["version"].epoch)  # or a deposed leader would number a write below its own replica
        if repair["type"] == "repair" and self.copy_of(entry["key"])["version"].epoch > entry["version"].epoch:
            self.on_ask(sender, {"number": repair["number"], "key": entry["key"], "known": entry["version"]})
        elif not self.lacks(entry):
            self.tell(sender, **has)
        elif self.room and not self.is_disk_behind():
            self.save({"type": "entry", **entry}, sender, has)

    def on_ask(self, sender: int, ask: Json) -> None:
        own = self.copy_of(ask["key"])
        value = {"value": own["value"]} if "value" in own and own["version"] > ask["known"] else {}
        self.tell(sender, "has", number=ask["number"], version=own["version"], **value)

    def on_has(self, sender: int, has: Json) -> None:
        """A read returns a version only once enough disks have it, or the next read could miss it."""
        operation = self.operations.get(int(has["number"]))
        if operation is None:
            return  # it has ended without this answer
        newest, version = operation.newest, has["version"]
        if version > newest["version"]:
            value = {"value": has["value"]} if "value" in has else {}
            operation.newest = {"key": newest["key"], "version": version, **value}
            operation.have_it.clear()
            for node in self.nodes:
                self.tell(node, "repair", number=has["number"], entry=operation.newest)
        elif version < newest["version"]:
            self.tell(sender, "repair", number=has["number"], entry=newest)
        else:
            operation.have_it.add(sender)
            is_enough = len(operation.have_it) >= operation.nodes_needed
            if is_enough and self.id in operation.have_it and version >= operation.at_least:
                self.end(int(has["number"]), self.result_of(operation))

    def result_of(self, operation: Operation) -> Json:
        version, value = operation.newest["version"], operation.newest.get("value")
        if operation.writes or value is None:
            return {"type": "written" if operation.writes else "missing", "version": version}
        return {"type": "found", "value": value, "version": version}

    # ---- How nodes find out what they lack ----------------------------------------------------

    def start_scan(self, node: int, other: Neighbour, is_idle: bool) -> None:
        """One at a time. Busy nodes nearly always differ, so each chunk postpones their next scan."""
        if self.now > self.scan.get("deadline", self.now):
            self.end_scan(self.now)  # the peer due the longest is next, or two that never reply could take turns
            peers = [(n, o) for n, o in self.neighbours.items() if int(o.said["copies"]) != self.fingerprint]
            node, other = min(peers, key=lambda p: (not self.hears(p[0]), p[1].compare_at), default=(node, other))
        has_news = is_idle and other.said["copies"] != other.scanned_copies
        if int(other.said["copies"]) == self.fingerprint:
            other.compared_to = ""
        elif not self.scan and self.hears(node) and (has_news or self.now >= other.compare_at):
            self.scan, other.scanned_copies, other.compare_at = {"node": node}, other.said["copies"], self.now
            self.continue_scan()

    def continue_scan(self) -> None:
        """Lists the versions of the next chunk, once the last one has arrived and the disk has kept up."""
        if not self.scan or "deadline" in self.scan or self.unsaved_bytes >= self.config["max_piece_bytes"]:
            return
        other, most = self.neighbours[self.scan["node"]], self.config["max_piece_keys"]
        if not self.room or int(other.said["copies"]) == self.fingerprint:
            return self.end_scan(other.compare_at)
        self.scan |= {"after": other.compared_to, "deadline": self.now + self.config["silence_ms"] * MS}
        keys = list(islice(self.keys_after(other.compared_to), most))
        until = {"until": keys[-1]} if len(keys) == most else {}
        other.compared_to = until.get("until", "")  # where to resume if no reply comes
        other.compare_at += self.config["heartbeat_ms"] * MS
        versions = [{"key": key, "version": self.copies[key]["version"]} for key in keys]
        self.tell(self.scan["node"], "compare", step="request", after=self.scan["after"], versions=versions, **until)

    def end_scan(self, next_at: int) -> None:
        self.neighbours[self.scan["node"]].compare_at = max(next_at, self.now + self.config["heartbeat_ms"] * MS)
        self.scan = {}

    def on_compare(self, sender: int, theirs: Json) -> None:
        if theirs.get("step") == "done":
            return self.on_chunk_done(sender, theirs)
        known = {one["key"]: one["version"] for one in theirs["versions"]}
        done, keys, size = {**theirs, "versions": [], "step": "done"}, 0, 0
        for key in self.keys_after(theirs["after"]):
            if key > done.get("until", key):
                break
            if self.copies[key]["version"] > known.get(key, NEVER):
                self.tell(sender, "repair", number="0", entry=self.copies[key])  # no one waits
                keys, size = keys + 1, size + size_of(self.copies[key])
                if keys >= self.config["max_piece_keys"] or size >= self.config["max_piece_bytes"]:
                    done["until"] = key
        if "step" in theirs:
            self.tell(sender, **done)

    def on_chunk_done(self, sender: int, done: Json) -> None:
        if (sender, done["after"]) == (self.scan.get("node"), self.scan.get("after")):  # else it is late
            self.scan, self.neighbours[sender].compared_to = {"node": sender}, done.get("until", "")
            if "until" not in done:
                self.end_scan(self.neighbours[sender].compare_at)
            self.continue_scan()

    def keys_after(self, after: str) -> Iterator[str]:
        self.keys.sort()
        return islice(self.keys, bisect_right(self.keys, after), None)

    def copy_of(self, key: str) -> Entry:
        return self.copies.get(key, {"key": key, "version": NEVER})

    def lacks(self, entry: Entry) -> bool:
        return bool(self.copy_of(entry["key"])["version"] < entry["version"])

    # ---- A full, stalled or rolled-back disk: core/health.cpp has the reasons -----------------

    def check_disk(self) -> None:
        self.is_stalled = self.is_stalled or self.is_write_overdue()
        fault = "full" if not self.room else "stalled" if self.is_stalled else ""
        fault = "rolled_back" if self.positions[self.id - 1] == BANNED else fault
        if fault != self.disk_fault:
            self.disk_fault, self.steady_since = fault, self.now
        if self.room and (not self.saving if self.is_stalled else self.positions != self.saved_positions):
            self.saved_positions = list(self.positions)
            self.save({"type": "promise", "epoch": str(self.epoch), "positions": self.positions}, 0, {})

    def is_write_overdue(self) -> bool:
        limit = self.config["silence_ms"] * MS + self.unsaved_bytes // 10  # a backlog gets extra time
        return bool(self.saving and self.now - self.disk_progress_at >= limit)

    def is_disk_behind(self) -> bool:
        return self.unsaved_bytes >= int(self.config["max_unsaved_bytes"])

    def check_positions(self, sender: int, said: Json) -> bool:
        """False if the sender has seen this disk in a later state. Then this node takes no further part."""
        if len(seen := said.get("positions", [])) != len(self.nodes):
            return True
        if not can_follow(self.position, seen[self.id - 1]):
            self.positions[self.id - 1] = BANNED
            self.role, self.follows, self.neighbours, self.scan = "follower", 0, {}, {}
        elif said.get("disk_fault") == "rolled_back":
            self.positions[sender - 1] = BANNED
        elif can_follow(seen[sender - 1], self.positions[sender - 1]):
            self.positions[sender - 1] = seen[sender - 1]
        return self.positions[self.id - 1] != BANNED

    # ---- To the disk, then into the copies ----------------------------------------------------

    def save(self, record: Json, to: int, message: Json) -> None:
        """When the record is on the disk this node has it, and tells that one."""
        if not self.saving:
            self.disk_progress_at = self.now
        self.unsaved_bytes += size_of(record)
        self.log_bytes += size_of(record)
        self.last_write += 1
        self.add_write("control", self.last_write, "log", [record])
        self.saving.append((self.last_write, record, to, message))

    def add_write(self, lane: str, seq: int, kind: str, records: list[Json], covers: int = 0) -> None:
        self.ready["writes"].append({"lane": lane, "seq": str(seq), "kind": kind,
                                     "covers": str(covers), "records": records})

    def on_persisted(self, lane: str, seq: int) -> None:
        if lane == "bulk":
            return self.continue_snapshot() if self.snapshot and seq == self.last_bulk_write else None
        self.is_stalled = self.is_stalled and self.is_write_overdue()
        self.disk_progress_at = self.now
        while self.saving and self.saving[0][0] <= seq:
            _, record, to, message = self.saving.pop(0)
            self.unsaved_bytes -= size_of(record)
            if message:
                self.take(record)
                self.position["acknowledged"] = str(seq)
                self.tell(to, **message)
        self.continue_scan()
        has_room = self.room or self.stored_bytes <= self.config["snapshot_bytes"]
        if has_room and not self.snapshot and self.log_bytes >= self.config["snapshot_bytes"] + self.stored_bytes:
            self.snapshot, self.log_bytes = {"covers": seq, "saved_to": ""}, 0
            self.write_bulk("begin", [])
            self.write_bulk("chunk", [{"type": "promise", "epoch": str(self.epoch), "positions": self.positions}])

    def take(self, record: Json) -> None:
        """The higher version wins, whichever comes first."""
        if record["type"] == "promise":
            self.epoch = max(self.epoch, int(record["epoch"]))
            self.positions = record.get("positions", self.positions)
        entry = {name: value for name, value in record.items() if name != "type"}
        if record["type"] == "entry" and self.lacks(entry):
            if own := self.copies.get(entry["key"]):
                self.fingerprint ^= fingerprint_of(own)
                self.stored_bytes -= size_of(own)
                self.log_bytes += max(0, size_of(own) - size_of(entry))  # only a snapshot frees this space
            else:
                self.keys.append(entry["key"])
            self.copies[entry["key"]] = entry
            self.fingerprint ^= fingerprint_of(entry)
            self.stored_bytes += size_of(entry)

    def continue_snapshot(self) -> None:
        """All copies once, a chunk at a time, in place of the log that led to them."""
        chunk: list[Json] = []
        size = 0
        for key in self.keys_after(self.snapshot["saved_to"]):
            chunk.append({"type": "entry", **self.copies[key]})
            self.snapshot["saved_to"], size = key, size + size_of(self.copies[key])
            if size >= self.config["max_piece_bytes"]:
                return self.write_bulk("chunk", chunk)
        self.write_bulk("chunk", chunk)
        self.write_bulk("commit", [], self.snapshot["covers"])
        self.snapshot = {}

    def write_bulk(self, kind: str, records: list[Json], covers: int = 0) -> None:
        self.last_bulk_write += 1
        self.add_write("bulk", self.last_bulk_write, kind, records, covers)


def main() -> None:
    if len(sys.argv) > 1:
        from store_support import run_alone
        return run_alone(lambda config, seed: messages.with_plain_json(Node(config, str(seed)).answer))
    if sys.stdin.isatty():
        sys.exit(HELP)
    node = Node({"self": 0, "members": []})
    for line in sys.stdin.buffer:  # UTF-8, whatever the locale
        told = json.loads(line, object_hook=messages.from_line)
        if "config" in told:  # a new life begins: nothing is left of the one before
            node = Node(told["config"], told["seed"])
        print(json.dumps(node.answer(told), default=messages.to_line), flush=True)


if __name__ == "__main__":
    main()
