// Stage 2: replication. The node with the highest ID is always the leader, and sends each write to its followers.
import type { DiskRecord, Entry, Message, Replicate, Request, Version } from "./store_support.ts";
import { isNewer, NEVER, Node, serve } from "./store_support.ts";

/** A client's write, and which nodes have it on disk. */
type Waiting = { request: Request; version: Version; deadlineMs: number; nodes: Set<number> };

class Store extends Node {
  entries = new Map<string, Entry>(); // on disk
  waiting = new Map<number, Waiting>(); // by number, the oldest first
  lastNumber = 0; // of a version

  onPut(request: Request, value: Uint8Array): void {
    this.write(request, value);
  }

  onDelete(request: Request): void {
    this.write(request, undefined);
  }

  /** Reads only this node's replica, which may be stale. */
  onGet(request: Request): void {
    const { value, version = NEVER } = this.entries.get(request.key) ?? {};
    this.reply(request, value === undefined ? { type: "missing", version } : { type: "found", value, version });
  }

  write(request: Request, value: Uint8Array | undefined): void {
    if (this.id !== Math.max(...this.nodes)) {
      this.reply(request, { type: "refused", reason: "no_leader" });
      return;
    }
    // The counter alone would repeat after a crash that loses a write which a follower already has.
    const version = { epoch: this.starts, number: ++this.lastNumber };
    if (this.waiting.size === 0) this.setTimer(this.heartbeatMs);
    const number = this.nextNumber();
    this.waiting.set(number, { request, version, deadlineMs: this.nowMs + this.requestTimeoutMs, nodes: new Set() });
    this.replicate({ type: "replicate", epoch: this.starts, number, entry: { key: request.key, version, value } });
  }

  // ANCHOR: exercise-replicate-replicate
  /** On the leader: gets a new write onto every node's disk. */
  replicate(message: Replicate): void {
    for (const peer of this.peers) this.send(peer, message);
    this.save(message.entry, this.id, message.number);
  }

  /** On a follower: the leader has sent a write. */
  onReplicate(sender: number, message: Replicate): void {
    this.save(message.entry, sender, message.number);
  }

  /** On the leader: the sender, which may be the leader itself, has a write on disk. */
  onHas(sender: number, number: number): void {
    const waiting = this.waiting.get(number);
    if (!waiting) return; // already acknowledged, or timed out
    waiting.nodes.add(sender);
    const needed = { one: 1, quorum: this.majority, all: this.nodes.length };
    if (waiting.nodes.size >= needed[waiting.request.level]) this.acknowledge(number);
  }
  // ANCHOR_END: exercise-replicate-replicate

  /** Tells the client that its write has succeeded, and removes the write from `waiting`. */
  acknowledge(number: number): void {
    const waiting = this.waiting.get(number);
    if (!waiting) throw new RangeError(`write ${number} was already acknowledged, or has timed out`);
    this.waiting.delete(number);
    this.reply(waiting.request, { type: "written", version: waiting.version });
  }

  /** Writes the entry to disk. Once it is durable, onHas(this node, number) runs on the leader. */
  save(entry: Entry, leader: number, number: number): void {
    this.persist({ type: "entry", ...entry }, () => {
      this.apply(entry);
      this.send(leader, { type: "has", number, version: entry.version });
    });
  }

  /** A write may arrive late or twice, so an entry replaces only one with a lower version. */
  apply(entry: Entry): void {
    if (isNewer(entry.version, this.entries.get(entry.key)?.version ?? NEVER)) this.entries.set(entry.key, entry);
  }

  onMessage(sender: number, message: Message): void {
    if (message.type === "replicate") this.onReplicate(sender, message);
    if (message.type === "has") this.onHas(sender, message.number);
  }

  /** If too few nodes acknowledge a write in time, some may still have it, so its outcome is unknown. */
  onTimeout(): void {
    for (const [number, { request, deadlineMs }] of this.waiting) {
      if (deadlineMs > this.nowMs) break;
      this.waiting.delete(number);
      this.reply(request, { type: "unknown" });
    }
    if (this.waiting.size > 0) this.setTimer(this.heartbeatMs);
  }

  onStart(log: DiskRecord[]): void {
    for (const record of log) if (record.type === "entry") this.apply(record);
    this.connect();
  }
}

serve(Store);
