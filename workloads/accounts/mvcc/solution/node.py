"""A database of lists that keeps every version. Storage is done; the rules for reads, appends and commits are yours."""

from dataclasses import dataclass

from node_support import Caller, Error, Node, run

CONFLICT = 30


@dataclass
class Read:
    key: str


@dataclass
class ReadOk:
    values: list[int]


@dataclass
class Append:
    key: str
    value: int


@dataclass
class AppendOk:
    pass


@dataclass
class Commit:
    pass


@dataclass
class CommitOk:
    pass


@dataclass
class Rollback:
    pass


@dataclass
class RollbackOk:
    pass


class Transaction:
    def __init__(self) -> None:
        self.is_committed = False

        # Since step 2: how many transactions had committed when this one began, and when it committed.
        self.snapshot = 0
        self.commit_number = 0

        # Since step 3: what it has done so far.
        self.keys_read: set[str] = set()
        self.has_appended = False


class Version:
    def __init__(self, value: int, writer: Transaction) -> None:
        self.value = value
        self.writer = writer


class Database(Node):
    def on_start(self) -> None:
        self.versions: dict[str, list[Version]] = {}  # by key, oldest first
        self.open: dict[str, Transaction] = {}  # by client

        # Since step 2: a logical clock, which ticks at each commit.
        self.commits = 0

    def is_visible(self, version: Version, txn: Transaction) -> bool:
        if version.writer is txn:
            return True
        # Step 1: hide what may still be rolled back.
        if not version.writer.is_committed:
            return False

        # Step 2: show one moment's data.
        if version.writer.commit_number > txn.snapshot:
            return False

        return True

    def may_append(self, key: str, txn: Transaction) -> bool:
        # Step 2: lose no update.
        if self.has_changed(key, txn):
            return False

        # A key has one open writer at a time.
        return all(one.writer is txn or one.writer.is_committed for one in self.versions.get(key, []))

    def may_commit(self, txn: Transaction) -> bool:
        # Step 3: commit only what fits a serial order.
        if txn.has_appended and any(self.has_changed(key, txn) for key in txn.keys_read):
            return False

        return True

    # Since step 2: whether a transaction has committed to the key since the snapshot.
    def has_changed(self, key: str, txn: Transaction) -> bool:
        return any(one.writer.commit_number > txn.snapshot for one in self.versions.get(key, []))

    def begin(self) -> Transaction:
        txn = Transaction()

        # Since step 2: take the snapshot.
        txn.snapshot = self.commits

        return txn

    def read(self, key: str, txn: Transaction) -> ReadOk:
        values = [one.value for one in self.versions.get(key, []) if self.is_visible(one, txn)]

        # Since step 3: remember the read.
        txn.keys_read.add(key)

        return ReadOk(values)

    def append(self, key: str, value: int, txn: Transaction) -> None:
        self.versions.setdefault(key, []).append(Version(value, txn))

        # Since step 3: it is no longer read-only.
        txn.has_appended = True

    def commit(self, txn: Transaction) -> None:
        txn.is_committed = True

        # Since step 2: all its versions get the same number.
        self.commits += 1
        txn.commit_number = self.commits

    def on_request(self, caller: Caller, request: Read | Append | Commit | Rollback) -> None:
        if caller.client not in self.open:
            self.open[caller.client] = self.begin()
        txn = self.open[caller.client]
        match request:
            case Read(key):
                self.reply(caller, self.read(key, txn))
            case Append(key, value) if self.may_append(key, txn):
                self.append(key, value, txn)
                self.reply(caller, AppendOk())
            case Commit() if self.may_commit(txn):
                self.commit(txn)
                del self.open[caller.client]
                self.reply(caller, CommitOk())
            case _:
                for versions in self.versions.values():
                    versions[:] = [one for one in versions if one.writer is not txn]
                del self.open[caller.client]
                self.reply(caller, RollbackOk() if isinstance(request, Rollback) else Error(CONFLICT))

    def view(self) -> dict[str, list[str]]:
        """A question mark follows a value that is not committed."""
        return {key: [f"{one.value}{'' if one.writer.is_committed else '?'}" for one in versions]
                for key, versions in self.versions.items()}


run(Database)
