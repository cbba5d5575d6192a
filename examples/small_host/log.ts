// The log in the data folder. Each record is one line: a checksum, a space, and JSON.
import { randomBytes } from "node:crypto";
import fs from "node:fs";
import { dirname, join, resolve } from "node:path";
import { crc32 } from "node:zlib";
import { tryLock } from "./lock.ts";
import type { Options } from "./options.ts";

// biome-ignore lint/suspicious/noExplicitAny: each core has its own records and messages, and the host passes them on
export type Json = Record<string, any>;

const IF_DAMAGED =
  "Do not delete or shorten the log, because this node would forget what it has acknowledged. Leave it " +
  "down, copy your data out of any other nodes, and then start all nodes with new data folders.";
const IF_MIXED_UP =
  "Start each node in the same directory and with the same --data-dir as before. If a log is gone, leave " +
  "that node down. To start over, stop all nodes and delete all data folders.";
const IF_GAP =
  "That write was not stored. A core must replay its log when it starts, and continue from the last write's " +
  "number without a gap.";
const BECAUSE_NEW =
  "because this node's data folder is new, and a new cluster needs every node. If the cluster already " +
  "exists, restart this node with its original folder.";
const FOREIGN =
  "is damaged at its start, or another program wrote it, such as the C++ host or an editor that changes " +
  "line endings or the encoding";

/** Exits at once, so that nothing more is sent or written. */
export function stop(message: string): never {
  console.error(message);
  process.exit(1);
}

const lineFor = (text: string): string => `${crc32(text).toString(16).padStart(8, "0")} ${text}\n`;

/** A new file's name is stored in its folder, so syncing only the file could still lose it. */
function syncFolder(folder: string): void {
  const descriptor = fs.openSync(folder, "r");
  fs.fsyncSync(descriptor);
  fs.closeSync(descriptor);
}

export class Log {
  readonly path: string;
  readonly countsLinks: boolean; // some file systems always report 0
  file: number;
  starts: Json[] = []; // one record for each start of the node
  ids: string[] = []; // the random ID of each node's log, at the node's ID minus 1; empty until it is known
  needsAllIds = false;
  lastWrite = 0;

  /** Creates the folder if necessary, and locks it for as long as this process runs. */
  static async open(folder: string): Promise<Log> {
    if (fs.existsSync(join(folder, "identity"))) {
      stop(`${folder} has a full server's data. Nothing was changed; choose another --data-dir.`);
    }
    const newPaths: string[] = [];
    for (let path = folder; path !== "." && !fs.existsSync(path); path = dirname(path)) newPaths.push(path);
    fs.mkdirSync(folder, { recursive: true });
    if (!(await tryLock(folder))) {
      stop(`${folder} is in use by another process. Stop that process, or choose another --data-dir.`);
    }
    const log = new Log(join(folder, "log"));
    for (const path of [log.path, ...newPaths]) syncFolder(dirname(path));
    return log;
  }

  private constructor(path: string) {
    this.path = path;
    this.file = fs.openSync(path, "a");
    this.countsLinks = fs.fstatSync(this.file).nlink > 0;
  }

  /** Records this start. Returns what the core has stored, and the incarnation: the number of starts. */
  start({ owner, id, members }: Options): { recovered: Json; incarnation: number } {
    const bytes = fs.readFileSync(this.path);
    this.checkOwner(bytes, owner);
    const records = this.recover(bytes);
    const log = records.filter(({ lane }) => lane === "control");
    const bulk = records.filter(({ lane }) => lane === "bulk");
    const { kind = "commit", seq: last_bulk = "0", covers: covered = "0" } = bulk.at(-1) ?? {};
    if (kind !== "commit") stop(`${this.path} is damaged: it ends inside its snapshot.\n${IF_DAMAGED}`);
    this.starts = [...records.filter((record) => "start" in record), { start: owner }];
    const newIds = members.map((node) => (node === id ? randomBytes(8).toString("hex") : ""));
    const saved = records.findLast((record) => "log_ids" in record);
    this.ids = saved?.log_ids ?? newIds;
    // A waiting core writes too, so the log itself has to say that it is still new.
    this.needsAllIds = saved?.needs_all || log.length + bulk.length === 0;
    this.append([{ start: owner }, this.idsRecord()]);
    const snapshot = bulk.flatMap((write) => write.records);
    const recovered = { log, last_control: log.at(-1)?.seq ?? covered, snapshot, covered, last_bulk };
    this.lastWrite = Number(recovered.last_control);
    return { recovered, incarnation: this.starts.length };
  }

  idsRecord(): Json {
    return { log_ids: this.ids, needs_all: this.needsAllIds };
  }

  /** Empty once this log has every node's ID. Until then, the cluster may exist without this node knowing. */
  waitingNotice(): string {
    const names = this.ids.flatMap((known, index) => (this.needsAllIds && !known ? [`node ${index + 1}`] : []));
    return names.length > 0 ? `Waiting for ${names.join(" and ")}, ${BECAUSE_NEW}` : "";
  }

  /** Saves the IDs that a peer knows. If one differs from a saved ID, that node has forgotten what it stored. */
  admit(peer: number, theirIds: string[]): boolean {
    const merged = this.ids.map((ours, index) => ours || theirIds[index]);
    const node = 1 + theirIds.findIndex((theirs, index) => theirs !== "" && theirs !== merged[index]);
    if (node > 0) {
      const cause = `either node ${node} has lost its log, or two clusters are mixed up`;
      const folder = resolve(dirname(this.path));
      console.log(`Ignoring node ${peer}: ${cause}. This node's data is in ${folder}.\n${IF_MIXED_UP}`);
      return false;
    }
    if (merged.every((id, index) => id === this.ids[index])) return true;
    this.ids = merged;
    this.append([this.idsRecord()]);
    const notice = this.waitingNotice() || "Every node has started. From now on, a majority is enough.";
    if (this.needsAllIds) console.log(notice);
    return true;
  }

  /** Appends to the log, unless the writes are a whole snapshot, which replaces all earlier writes. */
  store(writes: Json[]): void {
    if (writes[0].lane === "control") {
      for (const { seq } of writes) {
        if (Number(seq) === ++this.lastWrite) continue;
        stop(`Stopping, because the core gave a write the number ${seq} instead of ${this.lastWrite}. ${IF_GAP}`);
      }
      this.append(writes);
      return;
    }
    // A crash leaves the old file or the complete new file, because a rename is atomic.
    try {
      fs.closeSync(this.file);
      this.file = fs.openSync(`${this.path}.new`, "w");
      this.append([...this.starts, this.idsRecord(), ...writes]);
      fs.renameSync(`${this.path}.new`, this.path);
      syncFolder(dirname(this.path));
    } catch (error) {
      stop(`Cannot replace ${this.path}: ${error}. Nothing was lost. Check the disk, then restart this node.`);
    }
  }

  /** Runs before recover(), which would erase any file without a newline as one torn record. */
  checkOwner(bytes: Buffer, owner: string): void {
    const line = bytes.toString("utf8", 0, bytes.indexOf("\n") + 1 || bytes.length);
    // Accept this node's first record, or what a crash left of it.
    if (lineFor(JSON.stringify({ start: owner })).startsWith(line.replaceAll("\0", ""))) return;
    const text = line.slice(9, -1);
    if (line === lineFor(text)) this.refuse(`belongs to ${JSON.parse(text).start}, not to ${owner}`);
    this.refuse(FOREIGN, `Check --data-dir. If it is right: ${IF_DAMAGED}`);
  }

  // ANCHOR: recover
  recover(bytes: Buffer): Json[] {
    const records: Json[] = [];
    for (let start = 0; start < bytes.length; ) {
      const end = bytes.indexOf("\n", start);
      if (end === -1) {
        // A crash interrupted this append. It was never synced, so it was never acknowledged.
        console.log(`Dropping a torn record at the end of ${this.path}`);
        fs.ftruncateSync(this.file, start);
        break;
      }
      const line = bytes.toString("utf8", start, end + 1);
      const text = line.slice(9, -1);
      // A damaged record may have been acknowledged, so continuing without it could lose data.
      if (line !== lineFor(text)) this.refuse(`is damaged at line ${records.length + 1}`, IF_DAMAGED);
      records.push(JSON.parse(text));
      start = end + 1;
    }
    return records;
  }
  // ANCHOR_END: recover

  refuse(cause: string, advice = "Choose another --data-dir."): never {
    stop(`${this.path} ${cause}. Nothing was changed.\n${advice}`);
  }

  // ANCHOR: append
  /** Returns once the records are durable. */
  append(records: Json[]): void {
    const lines = records.map((record) => lineFor(JSON.stringify(record)));
    try {
      fs.appendFileSync(this.file, lines.join("")); // from this process to the kernel
      fs.fsyncSync(this.file); // from the kernel to the disk
    } catch (error) {
      // Never retry: the kernel may have dropped the data, and a second fsync could still succeed.
      stop(`Cannot write and sync ${this.path}: ${error}. Check the disk, then restart this node.`);
    }
    this.stopIfDeleted();
  }
  // ANCHOR_END: append

  /** An open file still takes writes after it has been deleted. */
  stopIfDeleted(): void {
    if (!this.countsLinks || fs.fstatSync(this.file).nlink > 0) return;
    stop(`${this.path} has been deleted, so new writes would be lost. Stop a node before you delete its data.`);
  }
}
