// Stage 3: the bully algorithm. Nodes send each other heartbeats, and the highest live ID leads.
import type { DiskRecord, Entry, Has, Message, Request, Version } from "./store_support.ts";
import { isNewer, NEVER, Node, serve } from "./store_support.ts";

/** A client's write, and which nodes have it on disk. */
type Waiting = { request: Request; version: Version; deadlineMs: number; nodes: Set<number> };

class Store extends Node {
  heardAtMs = new Map<number, number>(); // when each node's last message arrived
  entries = new Map<string, Entry>(); // on disk
  waiting = new Map<number, Waiting>(); // by number, the oldest first
  lastNumber = 0; // the highest in any version that this node has seen

  // ANCHOR: exercise-leader-dies-leader
  /** The highest ID among the live nodes. */
  leader(): number {
    return Math.max(this.id, ...this.nodes.filter((node) => this.hears(node)));
  }

  /** The failure detector: has a message from that node arrived recently? */
  hears(node: number): boolean {
    const heardAt = this.heardAtMs.get(node);
    return heardAt !== undefined && this.nowMs - heardAt < this.silenceMs;
  }
  // ANCHOR_END: exercise-leader-dies-leader

  onTimeout(): void {
    this.setTimer(this.heartbeatMs);
    this.broadcast({ type: "heartbeat", epoch: 1, leader: this.leader() });
    for (const [number, { request, deadlineMs }] of this.waiting) {
      if (deadlineMs > this.nowMs) break;
      this.waiting.delete(number);
      this.reply(request, { type: "unknown" });
    }
  }

  onMessage(sender: number, message: Message): void {
    if (sender !== this.id) this.heardAtMs.set(sender, this.nowMs);
    if (message.type === "replicate") this.save(message.entry, sender, message.number);
    if (message.type === "has") this.onHas(sender, message);
  }

  // ---- Replication, as in stage 2 ---------------------------------------------------------------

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
    if (this.leader() !== this.id) {
      this.reply(request, { type: "refused", reason: "no_leader" });
      return;
    }
    const version = { epoch: 1, number: ++this.lastNumber };
    const entry = { key: request.key, version, value };
    const number = this.nextNumber();
    this.waiting.set(number, { request, version, deadlineMs: this.nowMs + this.requestTimeoutMs, nodes: new Set() });
    this.broadcast({ type: "replicate", epoch: 1, number, entry });
    this.save(entry, this.id, number);
  }

  onHas(sender: number, has: Has): void {
    const waiting = this.waiting.get(has.number);
    if (!waiting) return;
    waiting.nodes.add(sender);
    if (waiting.nodes.size < this.nodesNeeded(waiting.request)) return;
    this.waiting.delete(has.number);
    this.reply(waiting.request, { type: "written", version: waiting.version });
  }

  nodesNeeded(request: Request): number {
    return { one: 1, quorum: this.majority, all: this.nodes.length }[request.level];
  }

  save(entry: Entry, leader: number, number: number): void {
    this.persist({ type: "entry", ...entry }, () => {
      this.apply(entry);
      this.send(leader, { type: "has", number, version: entry.version });
    });
  }

  apply(entry: Entry): void {
    if (isNewer(entry.version, this.entries.get(entry.key)?.version ?? NEVER)) this.entries.set(entry.key, entry);
    this.lastNumber = Math.max(this.lastNumber, entry.version.number);
  }

  onStart(log: DiskRecord[]): void {
    for (const record of log) if (record.type === "entry") this.apply(record);
    this.connect();
    this.setTimer(0);
  }
}

serve(Store);
