// ANCHOR: all
// Stage 3 with epochs. The highest live ID is only a candidate: it leads once a majority has voted for its epoch,
// and those voters reject writes from older epochs.
import type { DiskRecord, Entry, Has, Message, Promised, Replicate, Request, Stand, Version } from "./store_support.ts";
import { isNewer, NEVER, Node, serve } from "./store_support.ts";

/** A client's write, and which nodes have it on disk. */
type Waiting = { request: Request; version: Version; deadlineMs: number; nodes: Set<number> };

export class Store extends Node {
  epoch = 0; // the highest that this node has seen
  role: "follower" | "candidate" | "leader" = "follower";
  votes = new Set<number>(); // for this node in that epoch
  lastNumber = 0; // of a version in that epoch
  startedAtMs = 0;
  heardAtMs = new Map<number, number>();
  entries = new Map<string, Entry>(); // on disk
  waiting = new Map<number, Waiting>(); // by number, the oldest first

  // ANCHOR: exercise-split-brain-observeEpoch
  /** Called with the epoch of every heartbeat, vote request and replicated write. */
  observeEpoch(epoch: number): void {
    if (epoch <= this.epoch) return;
    this.epoch = epoch;
    this.role = "follower";
  }

  /** A candidate asks for this node's vote. */
  onStand(sender: number, { epoch }: Stand): void {
    this.observeEpoch(epoch);
    if (epoch !== this.epoch) return;
    this.save({ type: "promise", epoch }, sender, { type: "promised", epoch });
  }

  /** A vote for this node has arrived. Its own is always the first. */
  onPromised(sender: number, vote: Promised): void {
    if (this.role !== "candidate" || vote.epoch !== this.epoch) return;
    this.votes.add(sender);
    if (this.votes.size >= this.majority) this.becomeLeader();
  }

  // ANCHOR: onReplicate
  /** A node that believes it is the leader, possibly this one, has sent a write. */
  onReplicate(sender: number, message: Replicate): void {
    this.observeEpoch(message.epoch);
    if (message.epoch < this.epoch) return;
    const { number, entry } = message;
    this.save({ type: "entry", ...entry }, sender, { type: "has", number, version: entry.version });
  }
  // ANCHOR_END: onReplicate
  // ANCHOR_END: exercise-split-brain-observeEpoch

  /** Each epoch belongs to one node: of three nodes, node 2 has 2, 5, 8 and so on. */
  startElection(): void {
    const own = this.epoch - (this.epoch % this.nodes.length) + this.id;
    this.epoch = own > this.epoch ? own : own + this.nodes.length;
    this.role = "candidate";
    this.votes.clear();
    this.save({ type: "promise", epoch: this.epoch }, this.id, { type: "promised", epoch: this.epoch });
  }

  becomeLeader(): void {
    this.role = "leader";
    this.lastNumber = 0;
  }

  /** A node that has just started waits, because it does not know yet which others are alive. */
  onTimeout(): void {
    this.setTimer(this.heartbeatMs);
    const isLive = (node: number) => this.nowMs - (this.heardAtMs.get(node) ?? -Infinity) < this.silenceMs;
    const superior = Math.max(0, ...this.peers.filter((node) => node > this.id && isLive(node)));
    const hasWaited = this.nowMs - this.startedAtMs >= this.silenceMs;
    if (!superior && this.role === "follower" && hasWaited) this.startElection();
    if (this.role === "candidate" && this.votes.has(this.id)) this.broadcast({ type: "stand", epoch: this.epoch });
    this.broadcast({ type: "heartbeat", epoch: this.epoch, leader: this.role === "leader" ? this.id : superior });
    for (const [number, { request, deadlineMs }] of this.waiting) {
      if (deadlineMs > this.nowMs) break;
      this.waiting.delete(number);
      this.reply(request, { type: "unknown" });
    }
  }

  onMessage(sender: number, message: Message): void {
    this.heardAtMs.set(sender, this.nowMs);
    if (message.type === "heartbeat") this.observeEpoch(message.epoch);
    if (message.type === "stand") this.onStand(sender, message);
    if (message.type === "promised") this.onPromised(sender, message);
    if (message.type === "replicate") this.onReplicate(sender, message);
    if (message.type === "has") this.onHas(sender, message);
  }

  // ---- Clients, as in stage 2 -------------------------------------------------------------------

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

  // ANCHOR: write
  /** If the client has seen a later epoch, this node has been deposed. */
  write(request: Request, value: Uint8Array | undefined): void {
    if (this.role !== "leader" || request.atLeast.epoch > this.epoch) {
      this.reply(request, { type: "refused", reason: "no_leader" });
      return;
    }
    const version = { epoch: this.epoch, number: ++this.lastNumber };
    const entry = { key: request.key, version, value };
    const number = this.nextNumber();
    this.waiting.set(number, { request, version, deadlineMs: this.nowMs + this.requestTimeoutMs, nodes: new Set() });
    for (const node of this.nodes) this.send(node, { type: "replicate", epoch: this.epoch, number, entry });
  }
  // ANCHOR_END: write

  // ANCHOR: onHas
  onHas(sender: number, has: Has): void {
    const waiting = this.waiting.get(has.number);
    if (!waiting) return;
    waiting.nodes.add(sender);
    if (waiting.nodes.size < this.nodesNeeded(waiting.request)) return;
    this.waiting.delete(has.number);
    this.reply(waiting.request, { type: "written", version: waiting.version });
  }
  // ANCHOR_END: onHas

  nodesNeeded(request: Request): number {
    return { one: 1, quorum: this.majority, all: this.nodes.length }[request.level];
  }

  // ---- The disk ---------------------------------------------------------------------------------

  // ANCHOR: save
  /** Writes the record to disk, and sends the message once the record is durable. */
  save(record: DiskRecord, to: number, message: Message): void {
    this.persist(record, () => {
      this.apply(record);
      this.send(to, message);
    });
  }
  // ANCHOR_END: save

  /** The higher version wins, in whichever order they arrive. */
  apply(record: DiskRecord): void {
    if (record.type === "promise") {
      this.epoch = Math.max(this.epoch, record.epoch);
      return;
    }
    const { key, version, value } = record;
    if (isNewer(version, this.entries.get(key)?.version ?? NEVER)) this.entries.set(key, { key, version, value });
  }

  onStart(log: DiskRecord[]): void {
    for (const record of log) this.apply(record);
    this.startedAtMs = this.nowMs;
    this.connect();
    this.setTimer(0);
  }
}

serve(Store);
// ANCHOR_END: all
