"""Three store cores in any language, driven over the line protocol with a virtual clock, network and disks."""

import base64
import itertools
import json
import subprocess
from dataclasses import dataclass, field

IDS = (1, 2, 3)
TICK_MS = 20  # also the latency of a message and of a disk write
CONFIG = {
    "members": [{"id": node, "address": ""} for node in IDS],
    "heartbeat_ms": 100, "silence_ms": 500, "steady_ms": 2000, "request_timeout_ms": 5000, "max_waiting": 100,
    "max_unsaved_bytes": str(64 << 20), "max_key_bytes": 512, "max_value_bytes": 1 << 20,
    "max_stored_bytes": str(256 << 20), "max_piece_keys": 10, "max_piece_bytes": 5000, "snapshot_bytes": 50_000,
}
unique = itertools.count(1)


@dataclass
class Disk:
    id: int = field(default_factory=lambda: next(unique))
    incarnation: int = 0
    chunks: list = field(default_factory=list)  # of an uncommitted snapshot
    stored: dict = field(
        default_factory=lambda: {"snapshot": [], "covered": "0", "log": [], "last_control": "0", "last_bulk": "0"}
    )

    def write(self, write: dict):
        self.stored[f"last_{write['lane']}"] = write["seq"]
        if write["kind"] == "log":
            self.stored["log"].append(write)
        elif write["kind"] == "commit":
            log = [kept for kept in self.stored["log"] if int(kept["seq"]) > int(write["covers"])]
            self.stored |= {"snapshot": self.chunks, "covered": write["covers"], "log": log}
        else:
            self.chunks = self.chunks + write["records"] if write["kind"] == "chunk" else []


class Cores:
    def __init__(self, command: list):
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "encoding": "utf-8"}
        self.processes = {node: subprocess.Popen(command, **pipes) for node in IDS}
        self.disks = {node: Disk() for node in IDS}
        self.now_ms = 1000
        self.timeouts = {}  # of the nodes that are running
        self.writes = {}
        self.syncing = {}  # since when, and which writes
        self.disk_ms = dict.fromkeys(IDS, 0)  # extra time for each sync
        self.messages = []
        self.drops = lambda sender, to, message: False
        self.heartbeats = {}  # the last of each node
        self.replies = {}

    def close(self):
        for process in self.processes.values():
            process.communicate()

    def start(self, *nodes: int, new_cluster=False, **settings):
        for node in nodes:
            disk = self.disks[node]
            disk.incarnation += 1
            self.writes[node], self.syncing[node], self.heartbeats[node] = [], (0, []), {}
            start = {"recovered": disk.stored, "incarnation": str(disk.incarnation), "disk": disk.id}
            config = CONFIG | {"self": node, "new_cluster": new_cluster} | settings
            self.step(node, {"type": "start", **start}, config=config, seed=str(next(unique)))

    def stop(self, *nodes: int):
        for node in nodes:
            del self.timeouts[node]
        self.messages = [sent for sent in self.messages if sent[1] not in nodes]

    def step(self, node: int, given: dict, **more):
        process, now = self.processes[node], str(self.now_ms * 1000)
        line = json.dumps({"now": {"mono": now, "wall": now}, "input": given, **more}, ensure_ascii=False)
        print(line, file=process.stdin, flush=True)
        answer = json.loads(process.stdout.readline())
        self.timeouts[node] = int(answer["next_timeout"]) // 1000
        self.writes[node] += answer["ready"]["writes"]
        self.replies |= {reply["request"]: reply["result"] for reply in answer["ready"]["replies"]}
        for sent in answer["ready"]["messages"]:
            if sent["message"]["type"] == "heartbeat":
                self.heartbeats[node] = sent["message"]
            if sent["to"] in self.timeouts and not self.drops(node, sent["to"], sent["message"]):
                self.messages.append((node, sent["to"], sent["message"]))

    def sync(self, node: int):
        """Group commit, as in the real host: each sync covers the writes that were queued when it began."""
        if not self.syncing[node][1]:
            self.syncing[node], self.writes[node] = (self.now_ms, self.writes[node]), []
        since_ms, batch = self.syncing[node]
        if self.now_ms < since_ms + self.disk_ms[node]:
            return
        self.syncing[node] = (0, [])
        for write in batch:
            self.disks[node].write(write)
        for lane, seq in {write["lane"]: write["seq"] for write in batch}.items():
            self.step(node, {"type": "persisted", "lane": lane, "seq": seq})

    def run(self, ms: int = TICK_MS):
        for _ in range(ms // TICK_MS):
            self.now_ms += TICK_MS
            arriving, self.messages = self.messages, []
            for node in self.timeouts:
                self.sync(node)
            for sender, to, message in arriving:
                self.step(to, {"type": "receive", "from": sender, "message": message})
            for node, due_ms in self.timeouts.items():
                if due_ms <= self.now_ms:
                    self.step(node, {"type": "timeout"})

    def run_until(self, condition) -> int:
        """Returns the virtual milliseconds that it took."""
        for ms in range(0, 20_000, TICK_MS):
            if condition():
                return ms
            self.run()
        raise AssertionError(f"not within 20 virtual seconds; the last heartbeats: {self.heartbeats}")

    def run_until_led_by(self, leader: int, *followers: int) -> int:
        nodes = followers or self.timeouts
        return self.run_until(lambda: all(self.heartbeats[node].get("leader") == leader for node in nodes))

    def send(self, node: int, key: str, value: bytes | None = None, level="quorum") -> str:
        """Starts a write, or without a value a read."""
        command = {"type": "get", "key": key, "level": level, "at_least": {"epoch": "0", "number": "0"}}
        if value is not None:
            command |= {"type": "put", "value": base64.b64encode(value).decode()}
        request = str(next(unique))
        self.step(node, {"type": "request", "session": "1", "request": request, "command": command})
        return request

    def ask(self, *arguments, **options) -> bytes | str:
        """The value that was read, the reason for a rejection, or the type of any other result."""
        request = self.send(*arguments, **options)
        self.run_until(lambda: request in self.replies)
        result = self.replies[request]
        return base64.b64decode(result["value"]) if "value" in result else result.get("reason", result["type"])
