"""The log in the data folder. Each record is one line: a checksum, a space, and JSON."""

import fcntl
import json
import os
import secrets
import sys
import zlib
from pathlib import Path
from typing import Any, NoReturn

from .options import Options

Json = dict[str, Any]

IF_DAMAGED = ("Do not delete or shorten the log, because this node would forget what it has acknowledged. Leave it "
              "down, copy your data out of any other nodes, and then start all nodes with new data folders.")
IF_MIXED_UP = ("Start each node in the same directory and with the same --data-dir as before. If a log is gone, leave "
               "that node down. To start over, stop all nodes and delete all data folders.")
IF_GAP = ("That write was not stored. A core must replay its log when it starts, and continue from the last write's "
          "number without a gap.")
BECAUSE_NEW = ("because this node's data folder is new, and a new cluster needs every node. If the cluster already "
               "exists, restart this node with its original folder.")
FOREIGN = ("is damaged at its start, or another program wrote it, such as the C++ host or an editor that changes "
           "line endings or the encoding")


def stop(message: str) -> NoReturn:
    """Exits at once, so that nothing more is sent or written."""
    print(message, file=sys.stderr, flush=True)
    os._exit(1)


def line_for(text: bytes) -> bytes:
    return b"%08x %s\n" % (zlib.crc32(text), text)


def sync_folder(folder: Path) -> None:
    """A new file's name is stored in its folder, so syncing only the file could still lose it."""
    descriptor = os.open(folder, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


class Log:
    def __init__(self, folder: Path) -> None:
        """Creates the folder if necessary, and locks it for as long as this process runs."""
        if (folder / "identity").exists():
            stop(f"{folder} has a full server's data. Nothing was changed; choose another --data-dir.")
        self.path = folder / "log"
        new_paths = [path for path in self.path.parents if not path.exists()]
        folder.mkdir(parents=True, exist_ok=True)
        self.lock = (folder / "lock").open("ab")
        try:
            fcntl.flock(self.lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            stop(f"{folder} is in use by another process. Stop that process, or choose another --data-dir.")
        self.file = self.path.open("a+b")
        self.counts_links = os.fstat(self.file.fileno()).st_nlink > 0  # some file systems always report 0
        for path in [self.path, *new_paths]:
            sync_folder(path.parent)

    def start(self, options: Options) -> tuple[Json, int]:
        """Records this start. Returns what the core has stored, and the incarnation: the number of starts."""
        self.check_owner(options.owner)
        records = self.recover()
        log = [record for record in records if record.get("lane") == "control"]
        snapshot = [record for record in records if record.get("lane") == "bulk"]
        if snapshot and snapshot[-1]["kind"] != "commit":
            stop(f"{self.path} is damaged: it ends inside its snapshot.\n{IF_DAMAGED}")
        self.starts = [*(record for record in records if "start" in record), {"start": options.owner}]
        # The random ID of each node's log, at the node's ID minus 1. It is empty until it is known.
        new_ids = [secrets.token_hex(8) if node == options.id else "" for node in options.members]
        saved: Json = next((record for record in reversed(records) if "log_ids" in record), {"log_ids": new_ids})
        self.ids: list[str] = saved["log_ids"]
        # A waiting core writes too, so the log itself has to say that it is still new.
        self.needs_all_ids: bool = saved.get("needs_all", False) or not (log or snapshot)
        self.append([self.starts[-1], self.ids_record()])
        commit = snapshot[-1] if snapshot else {"seq": "0", "covers": "0"}
        self.last_write = int(log[-1]["seq"] if log else commit["covers"])
        recovered = {"log": log, "last_control": str(self.last_write),
                     "snapshot": [record for write in snapshot for record in write["records"]],
                     "covered": commit["covers"], "last_bulk": commit["seq"]}
        return recovered, len(self.starts)

    def ids_record(self) -> Json:
        return {"log_ids": self.ids, "needs_all": self.needs_all_ids}

    def waiting_notice(self) -> str:
        """Empty once this log has every node's ID. Until then, the cluster may exist without this node knowing."""
        names = [f"node {node}" for node, known in enumerate(self.ids, 1) if self.needs_all_ids and not known]
        return f"Waiting for {' and '.join(names)}, {BECAUSE_NEW}" if names else ""

    def admit(self, peer: int, their_ids: list[str]) -> bool:
        """Saves the IDs that a peer knows. If one differs from a saved ID, that node has forgotten what it stored."""
        merged = [ours or theirs for ours, theirs in zip(self.ids, their_ids, strict=True)]
        for node, theirs in enumerate(their_ids, 1):
            if theirs not in ("", merged[node - 1]):
                print(f"Ignoring node {peer}: either node {node} has lost its log, or two clusters are mixed up. "
                      f"This node's data is in {self.path.parent.absolute()}.\n{IF_MIXED_UP}")
                return False
        if merged != self.ids:
            self.ids = merged
            self.append([self.ids_record()])
            if self.needs_all_ids:
                print(self.waiting_notice() or "Every node has started. From now on, a majority is enough.")
        return True

    def store(self, writes: list[Json]) -> None:
        """Appends to the log, unless the writes are a whole snapshot, which replaces all earlier writes."""
        if writes[-1]["lane"] == "control":
            for write in writes:
                self.last_write += 1
                if int(write["seq"]) != self.last_write:
                    stop(f"Stopping, because the core gave a write the number {write['seq']} instead of "
                         f"{self.last_write}. {IF_GAP}")
            self.append(writes)
            return
        # A crash leaves the old file or the complete new file, because a rename is atomic.
        draft = self.path.with_suffix(".new")
        try:
            self.file.close()
            self.file = draft.open("w+b")
            self.append([*self.starts, self.ids_record(), *writes])
            draft.replace(self.path)
            sync_folder(self.path.parent)
        except OSError as error:
            stop(f"Cannot replace {self.path}: {error}. Nothing was lost. Check the disk, then restart this node.")

    def check_owner(self, owner: str) -> None:
        """Runs before recover(), which would erase any file without a newline as one torn record."""
        self.file.seek(0)
        line = self.file.readline()
        if line_for(json.dumps({"start": owner}).encode()).startswith(line.rstrip(b"\0")):
            return  # this node's first record, or what a crash left of it
        if line == line_for(line[9:-1]):
            self.refuse(f"belongs to {json.loads(line[9:]).get('start')}, not to {owner}", "Choose another --data-dir.")
        self.refuse(FOREIGN, f"Check --data-dir. If it is right: {IF_DAMAGED}")

    def refuse(self, cause: str, advice: str) -> NoReturn:
        stop(f"{self.path} {cause}. Nothing was changed.\n{advice}")

    # ANCHOR: recover
    def recover(self) -> list[Json]:
        records: list[Json] = []
        self.file.seek(0)
        for line in self.file:
            if not line.endswith(b"\n"):
                # A crash interrupted this append. It was never synced, so it was never acknowledged.
                print(f"Dropping a torn record at the end of {self.path}")
                self.file.truncate(self.file.tell() - len(line))
                break
            text = line[9:-1]
            if line != line_for(text):
                # This record may have been acknowledged, so continuing without it could lose data.
                self.refuse(f"is damaged at line {len(records) + 1}", IF_DAMAGED)
            records.append(json.loads(text))
        return records
    # ANCHOR_END: recover

    # ANCHOR: append
    def append(self, records: list[Json]) -> None:
        """Returns once the records are durable."""
        try:
            for record in records:
                self.file.write(line_for(json.dumps(record).encode()))
            self.file.flush()  # from this process to the kernel
            os.fsync(self.file.fileno())  # from the kernel to the disk
        except OSError as error:
            # Never retry: the kernel may have dropped the data, and a second fsync could still succeed.
            stop(f"Cannot write and sync {self.path}: {error}. Check the disk, then restart this node.")
        self.stop_if_deleted()
    # ANCHOR_END: append

    def stop_if_deleted(self) -> None:
        """An open file still takes writes after it has been deleted."""
        if self.counts_links and os.fstat(self.file.fileno()).st_nlink == 0:
            stop(f"{self.path} has been deleted, so new writes would be lost. Stop a node before you delete its data.")
