// The append-only log in the data folder. Each record is one line: a checksum, a space, and JSON.
import fs from "node:fs";
import { dirname, join } from "node:path";
import { crc32 } from "node:zlib";
import { tryLock } from "./lock.ts";

// biome-ignore lint/suspicious/noExplicitAny: each core has its own records and messages, and the host passes them on
export type Json = Record<string, any>;

const START_OVER = "To start over without any data, delete the data folders of all nodes.";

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
  readonly file: number;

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
  }

  /** Records this start. Returns the core's earlier writes, and the incarnation: the number of starts. */
  start(owner: string): { writes: Json[]; incarnation: number } {
    const records = this.recover(owner);
    this.append([{ start: owner }]);
    const writes = records.filter((record) => !("start" in record));
    return { writes, incarnation: records.length - writes.length + 1 };
  }

  // ANCHOR: recover
  recover(owner: string): Json[] {
    const records: Json[] = [];
    const bytes = fs.readFileSync(this.path);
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
      if (line !== lineFor(text)) this.refuse(`is damaged at line ${records.length + 1}`, START_OVER);
      records.push(JSON.parse(text));
      if (records[0].start !== owner) this.refuse(`belongs to ${records[0].start}, not to ${owner}`);
      start = end + 1;
    }
    return records;
  }
  // ANCHOR_END: recover

  refuse(cause: string, advice = "Choose another --data-dir."): never {
    stop(`${this.path} ${cause}. Nothing was changed. ${advice}`);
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
  }
  // ANCHOR_END: append
}
