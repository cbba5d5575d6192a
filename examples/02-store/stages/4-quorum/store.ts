// ANCHOR: all
// Stage 4: quorum reads with read repair, and anti-entropy. Elections and writes come from the previous stage.
import * as epochs from "./epochs.ts";
import type { Entry, Has, Message, Request, Version } from "./store_support.ts";
import { isNewer, NEVER, serve } from "./store_support.ts";

/** A read in progress. */
type Operation = {
  request: Request;
  deadlineMs: number;
  nodesNeeded: number;
  atLeast: Version; // the oldest version that the client accepts
  newest: Entry; // the highest version reported so far
  seen: Map<number, Version>; // the version of each node that has replied
};

class Store extends epochs.Store {
  operations = new Map<number, Operation>(); // by number, the oldest first
  compareAtMs = 0;

  /** At level one the local replica is enough, unless the client has seen something newer. */
  onGet(request: Request): void {
    const { key, level, atLeast } = request;
    const newest = this.replicaOf(key);
    const number = this.nextNumber();
    const deadlineMs = this.nowMs + this.requestTimeoutMs;
    const nodesNeeded = this.nodesNeeded(request);
    this.operations.set(number, { request, deadlineMs, nodesNeeded, atLeast, newest, seen: new Map() });
    const known = newest.version;
    if (level !== "one" || isNewer(atLeast, known)) this.broadcast({ type: "ask", number, key, known });
    this.send(this.id, { type: "has", number, version: known });
  }

  onHas(sender: number, has: Has): void {
    const operation = this.operations.get(has.number);
    if (!operation) {
      super.onHas(sender, has);
      return;
    }
    // ANCHOR: onHas
    operation.seen.set(sender, has.version);
    if (isNewer(has.version, operation.newest.version)) {
      operation.newest = { key: operation.newest.key, version: has.version, value: has.value };
    }
    if (this.isDone(operation)) {
      this.operations.delete(has.number);
      const { request, newest } = operation;
      const { value, version } = newest;
      this.reply(request, value === undefined ? { type: "missing", version } : { type: "found", value, version });
    } else if (operation.seen.size >= operation.nodesNeeded) {
      this.repairThoseBehind(has.number, operation);
    }
    // ANCHOR_END: onHas
  }

  // ANCHOR: exercise-old-answer-isDone
  /** May the read return operation.newest? */
  isDone({ seen, newest, nodesNeeded, atLeast }: Operation): boolean {
    const current = [...seen].filter(([, version]) => !isNewer(newest.version, version));
    const isEnough = current.some(([node]) => node === this.id) && current.length >= nodesNeeded;
    return isEnough && !isNewer(atLeast, newest.version);
  }

  /** Enough nodes have replied, but the read is not done. */
  repairThoseBehind(number: number, { seen, newest }: Operation): void {
    const behind = [...seen].filter(([, version]) => isNewer(newest.version, version));
    for (const [node] of behind) this.send(node, { type: "repair", number, entry: newest });
  }
  // ANCHOR_END: exercise-old-answer-isDone

  onMessage(sender: number, message: Message): void {
    super.onMessage(sender, message);
    if (message.type === "ask") {
      const { version, value } = this.replicaOf(message.key);
      const isNews = isNewer(version, message.known);
      this.send(sender, { type: "has", number: message.number, version, value: isNews ? value : undefined });
    } else if (message.type === "repair") {
      const { number, entry } = message; // from any epoch: the write was valid when it was made
      const { version, value } = this.replicaOf(entry.key);
      // A slow read must not return a deposed leader's write.
      if (version.epoch > entry.version.epoch) this.send(sender, { type: "has", number, version, value });
      else this.save({ type: "entry", ...entry }, sender, { type: "has", number, version: entry.version });
    } else if (message.type === "compare") {
      const versions = new Map(message.versions.map(({ key, version }) => [key, version]));
      for (const [key, entry] of this.entries) {
        if (isNewer(entry.version, versions.get(key) ?? NEVER)) this.send(sender, { type: "repair", number: 0, entry });
      }
    }
  }

  onTimeout(): void {
    super.onTimeout();
    for (const [number, { request, deadlineMs }] of this.operations) {
      if (deadlineMs > this.nowMs) break;
      this.operations.delete(number);
      this.reply(request, { type: "refused", reason: "too_old" });
    }
    if (this.nowMs < this.compareAtMs) return;
    this.compareAtMs = this.nowMs + this.silenceMs;
    this.broadcast({ type: "compare", versions: [...this.entries].map(([key, { version }]) => ({ key, version })) });
  }

  replicaOf(key: string): Entry {
    return this.entries.get(key) ?? { key, version: NEVER };
  }
}

serve(Store);
// ANCHOR_END: all
