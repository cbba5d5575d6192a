// ANCHOR: all
// Stage 1: one node. It keeps each key's value, and acknowledges a write once that is on its disk.
import type { DiskRecord, Entry, Request } from "./store_support.ts";
import { NEVER, Node, serve } from "./store_support.ts";

class Store extends Node {
  entries = new Map<string, Entry>(); // on disk
  lastNumber = 0; // of a version

  // ANCHOR: exercise-albums-onPut
  onPut(request: Request, value: Uint8Array): void {
    this.save(request, value);
  }

  onDelete(request: Request): void {
    this.save(request, undefined);
  }

  onGet(request: Request): void {
    const { value, version = NEVER } = this.entries.get(request.key) ?? {};
    if (value === undefined) this.reply(request, { type: "missing", version });
    else this.reply(request, { type: "found", value, version });
  }
  // ANCHOR_END: exercise-albums-onPut

  // ANCHOR: save
  /** Writes an entry for the request's key, and replies once it is durable. */
  save(request: Request, value: Uint8Array | undefined): void {
    const version = { epoch: 1, number: ++this.lastNumber };
    const entry = { key: request.key, version, value };
    this.persist({ type: "entry", ...entry }, () => {
      this.entries.set(entry.key, entry);
      this.reply(request, { type: "written", version });
    });
  }
  // ANCHOR_END: save

  onStart(log: DiskRecord[]): void {
    for (const record of log) {
      if (record.type !== "entry") continue;
      this.entries.set(record.key, record);
      this.lastNumber = Math.max(this.lastNumber, record.version.number);
    }
  }
}

serve(Store);
// ANCHOR_END: all
