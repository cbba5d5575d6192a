// A database of lists that keeps every version. Storage is done; the rules for reads, appends and commits are yours.
import { type Caller, Node, run } from "./node_support.ts";

const CONFLICT = 30;

type Request =
  | { type: "read"; key: string }
  | { type: "append"; key: string; value: number }
  | { type: "commit" | "rollback" };
type Reply = { type: "read_ok"; values: number[] } | { type: "append_ok" | "commit_ok" | "rollback_ok" };

class Transaction {
  isCommitted = false;

  // Since step 2: how many transactions had committed when this one began, and when it committed.
  snapshot = 0;
  commitNumber = 0;

  // Since step 3: what it has done so far.
  keysRead = new Set<string>();
  hasAppended = false;
}

type Version = { value: number; writer: Transaction };

class Database extends Node<Request, never, Reply> {
  versions: Record<string, Version[]> = {}; // by key, oldest first
  open: Record<string, Transaction> = {}; // by client

  // Since step 2: a logical clock, which ticks at each commit.
  commits = 0;

  isVisible(version: Version, txn: Transaction): boolean {
    if (version.writer === txn) return true;
    // Step 1: hide what may still be rolled back.
    if (!version.writer.isCommitted) return false;

    // Step 2: show one moment's data.
    if (version.writer.commitNumber > txn.snapshot) return false;

    return true;
  }

  mayAppend(key: string, txn: Transaction): boolean {
    // Step 2: lose no update.
    if (this.hasChanged(key, txn)) return false;

    // A key has one open writer at a time.
    return this.versionsOf(key).every(({ writer }) => writer === txn || writer.isCommitted);
  }

  mayCommit(txn: Transaction): boolean {
    // Step 3: commit only what fits a serial order.
    if (txn.hasAppended && [...txn.keysRead].some((key) => this.hasChanged(key, txn))) return false;

    return true;
  }

  // Since step 2: whether a transaction has committed to the key since the snapshot.
  hasChanged(key: string, txn: Transaction): boolean {
    return this.versionsOf(key).some(({ writer }) => writer.commitNumber > txn.snapshot);
  }

  begin(): Transaction {
    const txn = new Transaction();

    // Since step 2: take the snapshot.
    txn.snapshot = this.commits;

    return txn;
  }

  read(key: string, txn: Transaction): Reply {
    const visible = this.versionsOf(key).filter((version) => this.isVisible(version, txn));

    // Since step 3: remember the read.
    txn.keysRead.add(key);

    return { type: "read_ok", values: visible.map(({ value }) => value) };
  }

  append(key: string, value: number, txn: Transaction): void {
    this.versions[key] = [...this.versionsOf(key), { value, writer: txn }];

    // Since step 3: it is no longer read-only.
    txn.hasAppended = true;
  }

  commit(txn: Transaction): void {
    txn.isCommitted = true;

    // Since step 2: all its versions get the same number.
    txn.commitNumber = ++this.commits;
  }

  onRequest(caller: Caller, request: Request): void {
    this.open[caller.client] ??= this.begin();
    const txn = this.open[caller.client];
    if (request.type === "read") {
      this.reply(caller, this.read(request.key, txn));
    } else if (request.type === "append" && this.mayAppend(request.key, txn)) {
      this.append(request.key, request.value, txn);
      this.reply(caller, { type: "append_ok" });
    } else if (request.type === "commit" && this.mayCommit(txn)) {
      this.commit(txn);
      delete this.open[caller.client];
      this.reply(caller, { type: "commit_ok" });
    } else {
      for (const [key, versions] of Object.entries(this.versions)) {
        this.versions[key] = versions.filter(({ writer }) => writer !== txn);
      }
      delete this.open[caller.client];
      this.reply(caller, request.type === "rollback" ? { type: "rollback_ok" } : { type: "error", code: CONFLICT });
    }
  }

  versionsOf(key: string): Version[] {
    return this.versions[key] ?? [];
  }

  /** A question mark follows a value that is not committed. */
  view(): Record<string, string[]> {
    const text = ({ value, writer }: Version) => (writer.isCommitted ? `${value}` : `${value}?`);
    return Object.fromEntries(Object.entries(this.versions).map(([key, versions]) => [key, versions.map(text)]));
  }
}

run(Database);
