// Two web servers serve captions, while a migrator moves them from the old store to the new one.
import { type Caller, Node, run } from "./node_support.ts";

const OLD = "n4";
const NEW = "n5";
// Since step 2: the most rows that a store returns at once.
const PAGE_SIZE = 10;

// Between members and web servers. A value of null means "no caption".
type Request = { type: "read"; key: number } | { type: "write"; key: number; value: string | null };
type Reply = { type: "read_ok"; value: string | null } | { type: "write_ok" };

// To and from the stores. A reply repeats its request's id, which may be of any type.
type Row = { type: "row"; key: number; value: string | null; version: number };
type Get = { type: "get"; id: Caller; key: number };
type Put = { type: "put"; id: Caller; key: number; value: string | null };
// ANCHOR: exercise-backfill-Progress
/** The new store has the scan up to this key, and the log up to this version. */
type Progress = { key: number; version: number };
type CopyId = Progress;
// ANCHOR_END: exercise-backfill-Progress
type Message =
  | Get
  | { type: "got"; id: Caller; row: Row }
  | Put
  | { type: "stored"; id: Caller; row: Row }
  | { type: "scan"; after: number } // a key
  | { type: "scanned"; after: number; rows: Row[] }
  | { type: "changes"; after: number } // a version
  | { type: "changed"; after: number; rows: Row[] }
  | { type: "copy"; id: CopyId; rows: Row[] }
  | { type: "copied"; id: CopyId }
  // ANCHOR: exercise-cut-over-Message
  // The migrator tells a web server that the new store is ready.
  | { type: "switch" }
  | { type: "switched" }
  // ANCHOR_END: exercise-cut-over-Message
  // For the cut-over.
  | { type: "close" }
  | { type: "closed"; latest: number } // a version
  | { type: "rejected"; request: Get | Put };

// ANCHOR: Web-to-Migrator
class Web extends Node<Request, Message, Reply> {
  // ANCHOR: exercise-cut-over-Web
  store = this.load<string>("store", OLD);
  held: (Get | Put)[] = []; // what the old store has rejected, until the new one is ready
  // ANCHOR_END: exercise-cut-over-Web

  onRequest(caller: Caller, request: Request): void {
    if (request.type === "read") {
      this.send(this.store, { type: "get", id: caller, key: request.key });
    } else {
      this.send(this.store, { type: "put", id: caller, key: request.key, value: request.value });
    }
  }

  onMessage(sender: string, message: Message): void {
    switch (message.type) {
      case "got":
        this.reply(message.id, { type: "read_ok", value: message.row.value });
        break;
      case "stored":
        // ANCHOR: exercise-backfill-onMessage
        this.reply(message.id, { type: "write_ok" });
        // ANCHOR_END: exercise-backfill-onMessage
        break;
      // Since step 2: only a rejected request is safe to send to the other store.
      case "rejected":
        this.held.push(message.request);
        this.releaseHeld();
        break;
      case "switch":
        this.store = NEW;
        this.save("store", this.store);
        this.send(sender, { type: "switched" });
        this.releaseHeld();
        break;
    }
  }

  // Since step 2: a rejection may arrive before or after the switch.
  releaseHeld(): void {
    if (this.store !== NEW) return;
    for (const request of this.held) this.send(NEW, request);
    this.held = [];
  }
}

class Migrator extends Node<Request, Message, Reply> {
  // ANCHOR: exercise-backfill-Migrator
  progress = this.load<Progress>("progress", { key: 0, version: 0 });
  isScanned = this.load<boolean>("isScanned", false);
  // Since step 2: the old store's last version, which is known once it is closed.
  lastVersion = this.load<number | null>("lastVersion", null);
  notSwitched = this.nodesOf("web");

  onStart(): void {
    this.nextStep();
  }

  onTimer(): void {
    this.nextStep();
  }

  nextStep(): void {
    this.setTimer("next", 200); // repeats a step that was lost, and polls the log
    // Since step 2: the new store takes over once it has the old store's last change.
    if (this.lastVersion !== null && this.progress.version >= this.lastVersion) {
      for (const web of this.notSwitched) this.send(web, { type: "switch" });
      return;
    }

    if (this.isScanned) {
      this.send(OLD, { type: "changes", after: this.progress.version });
    } else {
      this.send(OLD, { type: "scan", after: this.progress.key });
    }
  }

  onMessage(sender: string, message: Message): void {
    switch (message.type) {
      case "scanned":
        this.onScanned(message.rows);
        break;
      case "changed":
        this.onChanged(message.rows);
        break;
      case "copied":
        this.onCopied(message.id);
        break;
      // Since step 2: the replies of the cut-over.
      case "closed":
        this.lastVersion = message.latest;
        this.save("lastVersion", this.lastVersion);
        this.nextStep();
        break;
      case "switched":
        this.notSwitched = this.notSwitched.filter((web) => web !== sender);
        break;
    }
  }

  onScanned(rows: Row[]): void {
    const last = rows.at(-1);
    if (last) {
      this.send(NEW, { type: "copy", id: { key: last.key, version: 0 }, rows });
    } else if (!this.isScanned) {
      this.isScanned = true;
      this.save("isScanned", true);
      this.nextStep();
    }
  }

  onChanged(rows: Row[]): void {
    const last = rows.at(-1);
    if (last) this.send(NEW, { type: "copy", id: { key: 0, version: last.version }, rows });
    // Since step 2: a page that is not full is the end of the log, so little is left to drain.
    if (rows.length < PAGE_SIZE && this.lastVersion === null) this.send(OLD, { type: "close" });
  }

  /** The id says what was copied, so a late or repeated reply cannot claim too much. */
  onCopied(reached: Progress): void {
    const { key, version } = this.progress;
    if (reached.key <= key && reached.version <= version) return;
    this.progress = { key: Math.max(key, reached.key), version: Math.max(version, reached.version) };
    this.save("progress", this.progress);
    this.nextStep();
  }
  // ANCHOR_END: exercise-backfill-Migrator
}
// ANCHOR_END: Web-to-Migrator

run({ web: Web, migrator: Migrator });
