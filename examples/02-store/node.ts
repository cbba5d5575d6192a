// One node of the store, in TypeScript: each node keeps a copy of every key, and one of them leads.
//
// Its host writes a line of JSON for each thing that happens: a client asks, another node speaks,
// the disk has what was written, it is time. The node answers with a line that says what to do
// (src/reference/any-language.md). It has no clock, socket or file of its own, so it runs in a
// simulator as well as on a real machine. core/messages.hpp says what is in each message.
import type { Entry, Position, Version } from "./messages.ts";
import { banned, bytesOf, canFollow, compare, fingerprintOf, linesOf, never, sizeOf, unseen } from "./messages.ts";

const HELP = `One node of the store, in TypeScript. Start three, each in its own terminal, with --id 1, 2 and 3:
  ./lab run node examples/02-store/node.ts --id 1 --peers 1=127.0.0.1:4211,2=127.0.0.1:4212,3=127.0.0.1:4213
Or run three with a dashboard, or check it in the simulator:
  ./lab up store --core 'node examples/02-store/node.ts'
  ./lab sim store --core 'node examples/02-store/node.ts' --seeds 0..19`;

type Json = Record<string, any>;
type Caller = { session: string; request: string } | { node: number; number: string };

// What a caller waits for: that enough nodes have the newest version of a key.
type Operation = {
  caller: Caller; // a client, or the node that forwards what its client asks
  until: number;
  askedAt: number;
  newest: Entry; // that was heard of
  writes: boolean;
  nodesNeeded: number;
  atLeast: Version;
  haveIt: Set<number>; // the nodes that have the newest on disk
  forwardedIn: number; // the leader of this epoch sees to it; 0: this node does
};

type Neighbour = {
  heardAt: number;
  said: Json; // its last heartbeat
  comparedTo: string; // the key up to which their copies were compared
  compareAt: number; // the next scan starts no earlier
  scannedCopies: string; // its fingerprint when the last scan started
};

const MS = 1000;

class Node {
  private config: Json;
  private id: number;
  private nodes: number[];
  private isForming: boolean; // a new cluster, until all nodes have the same copies
  private now = 0; // of this step
  private wall = 0;
  private ready: Json = {}; // what it wants done

  // What this node has on disk.
  private copies = new Map<string, Entry>();
  private keys: string[] = []; // of the copies; sorted on demand
  private fingerprint = 0n; // of them all
  private storedBytes = 0;
  private scan?: { node: number; other: Neighbour; after?: string; deadline?: number }; // and its pending chunk

  // Who leads.
  private epoch = 0; // the highest that this node has heard of
  private role: "follower" | "candidate" | "leader" = "follower";
  private follows = 0; // the leader of that epoch; 0: not known
  private promises = new Set<number>(); // for that epoch, on a candidate
  private writes = 0; // in that epoch, on a leader
  private neighbours = new Map<number, Neighbour>();
  private beatAt = 0; // when the next heartbeat is due
  private steadySince = 0; // it has heard a majority since then

  // Who waits for an answer.
  private operations = new Map<string, Operation>(); // by number, the oldest first
  private lastNumber = 0;
  private lastForwarded = new Map<number, bigint>(); // by whom; a number, in this epoch

  // The disk.
  private room = true;
  private isStalled = false;
  private diskFault?: "full" | "stalled" | "rolled_back";
  private unsavedBytes = 0;
  private diskProgressAt = 0;
  private position: Position;
  private positions: Position[]; // of all disks, as last seen
  private savedPositions = "";
  private lastWrite = 0;
  private lastBulkWrite = 0;
  private saving: { write: number; record: Json; to: number; message?: Json }[] = [];
  private logBytes = 0; // logged or deleted since the last snapshot
  private snapshot?: { covers: number; savedTo: string }; // in progress

  constructor(config: Json, seed: string) {
    this.config = config;
    this.id = config.self;
    this.nodes = config.members.map((member: Json) => member.id);
    this.isForming = config.new_cluster;
    this.position = { ...unseen, run: seed };
    this.positions = this.nodes.map(() => unseen);
  }

  answer({ now, input }: Json): Json {
    this.now = Number(now.mono);
    this.wall = Number(now.wall);
    this.ready = { writes: [], loads: [], messages: [], replies: [], pushes: [], closes: [] };
    this.step(input);
    return { ready: this.ready, next_timeout: String(this.beatAt) };
  }

  private step(given: Json): void {
    if (given.type === "start") this.onStart(given, given.recovered);
    if (given.type === "receive") this.onReceive(given.from, given.message);
    if (given.type === "request") this.onRequest(given, given.command);
    if (given.type === "persisted") this.onPersisted(given.lane, Number(given.seq));
    if (given.type === "room") this.room = given.available;
    if (given.type === "timeout" && this.now >= this.beatAt) this.beat();
  }

  private onStart(start: Json, disk: Json): void {
    const written = disk.log.flatMap((write: Json) => write.records);
    for (const record of [...disk.snapshot, ...written]) this.take(record);
    for (const record of written) this.logBytes += sizeOf(record);
    for (const { version } of this.copies.values()) this.seeEpoch(Number(version.epoch)); // it may have missed those
    this.isForming ||= this.positions.length !== this.nodes.length;
    if (this.isForming) this.positions = this.nodes.map(() => unseen);
    this.position.incarnation = start.incarnation;
    this.position.recovered = this.position.acknowledged = disk.last_control;
    this.lastNumber = (Number(start.incarnation) % 2 ** 21) * 2 ** 32 + (this.wall % 2 ** 31); // unique after a restore
    this.lastWrite = Number(disk.last_control);
    this.lastBulkWrite = Number(disk.last_bulk);
    this.beatAt = this.steadySince = this.now;
    this.ready.peers = this.config.members.filter((member: Json) => member.id !== this.id);
  }

  // Any message shows that its sender is alive: heartbeats can be queued behind large values.
  private onReceive(sender: number, message: Json): void {
    const other = this.neighbours.get(sender);
    if (other && !this.hears(sender)) other.compareAt = this.now; // it is back, so catch up at once
    if (other) other.heardAt = this.now;
    else if (message.type === "ask") return; // its first heartbeat may reveal that this disk was rolled back
    if (this.nodes.includes(sender) && !this.isRolledBack()) this.onMessage(sender, message);
  }

  private onMessage(sender: number, message: Json): void {
    if (message.type === "heartbeat") this.onHeartbeat(sender, message);
    if (message.type === "stand") this.onStand(sender, message);
    if (message.type === "promised") this.onPromised(sender, message);
    if (message.type === "replicate") this.onReplicate(sender, message);
    if (message.type === "repair") this.onRepair(sender, message);
    if (message.type === "ask") this.onAsk(sender, message);
    if (message.type === "has") this.onHas(sender, message);
    if (message.type === "forward") this.onForward(sender, message);
    if (message.type === "forwarded") this.end(message.number, message.result);
    if (message.type === "compare") this.onCompare(sender, message);
  }

  // A node is one of those that it asks: it tells itself at once.
  private tell(to: number, message: Json): void {
    if (to === this.id) return this.onMessage(to, message);
    this.ready.messages.push({ to, lane: "control", message });
  }

  private tellOthers(message: Json): void {
    for (const node of this.nodes) if (node !== this.id) this.tell(node, message);
  }

  // ---- Who leads: the highest id of those that hear each other --------------------------------

  // I am alive.
  private beat(): void {
    this.beatAt = this.now + this.config.heartbeat_ms * MS;
    this.checkDisk();
    this.giveUpWaiting();
    if (!this.hearsMajority()) this.steadySince = this.now;
    if (this.shouldStand()) this.stand();
    this.tellOthers({ type: "heartbeat", epoch: String(this.epoch), leader: this.leader(),
      disk_fault: this.diskFault, positions: this.positions.with(this.id - 1, this.position),
      hears_majority: this.hearsMajority(), copies: String(this.fingerprint) });
  }

  private onHeartbeat(sender: number, said: Json): void {
    this.checkPositions(sender, said);
    if (this.isRolledBack()) return;
    const neighbour = this.neighbours.get(sender) ??
      { heardAt: this.now, said, comparedTo: "", compareAt: 0, scannedCopies: "0" };
    const isIdle = neighbour.said.copies === said.copies;
    neighbour.said = said;
    this.neighbours.set(sender, neighbour);
    this.seeEpoch(Number(said.epoch));
    const leads = said.leader === sender && said.hears_majority;
    if (Number(said.epoch) === this.epoch && (leads || this.follows === sender)) this.follows = leads ? sender : 0;
    if (this.follows !== 0) this.isForming = false;
    this.startScan(sender, neighbour, isIdle);
  }

  private hears(node: number): boolean {
    const other = this.neighbours.get(node);
    if (!other || other.said.disk_fault === "rolled_back") return node === this.id;
    return this.now - other.heardAt < this.config.silence_ms * MS;
  }

  private majority = (): number => (this.isForming ? this.nodes.length : Math.floor(this.nodes.length / 2) + 1);
  private heard = (): number => this.nodes.filter((node) => this.hears(node)).length;
  private hearsMajority = (): boolean => this.heard() >= this.majority();
  private leader = (): number => (this.hears(this.follows) ? this.follows : 0);

  // If it hears a majority, and knows of nobody above it who does. It lets a lower one lead until
  // it has been steady for a while: else one that comes and goes would depose it often.
  private shouldStand(): boolean {
    const heard = [...this.neighbours].filter(([node]) => this.hears(node));
    const able = heard.filter(([, { said }]) => said.hears_majority);
    const unreachable = heard.map(([, { said }]) => said.leader).filter((node) => node !== 0 && !this.hears(node));
    // A healthy disk counts first, then the id.
    const outranks = (node: number, fault?: string) => (!fault === !this.diskFault ? node > this.id : !fault);
    const isOneAbove = able.some(([node, { said }]) => outranks(node, said.disk_fault)) ||
      unreachable.some((node) => outranks(node));
    const serving = able.filter(([node, { said }]) => said.leader === node && !said.disk_fault);
    const doesOneLead = unreachable.length + serving.length > 0;
    const waitMs = doesOneLead ? this.config.steady_ms : this.config.silence_ms;
    return this.role !== "leader" && !isOneAbove && this.now - this.steadySince >= waitMs * MS;
  }

  // Opens an epoch, and asks for promises until it has a majority's. Its own comes first, so that
  // no crash makes it open the same epoch twice.
  private stand(): void {
    if (this.promises.has(this.id)) {
      this.tellOthers({ type: "stand", epoch: String(this.epoch) });
    } else if (this.role !== "candidate") { // else its own promise is on the way to the disk
      const count = this.nodes.length;
      const own = this.epoch - (this.epoch % count) + this.id; // of three, 2 has 2, 5, 8 ...
      this.seeEpoch(own > this.epoch ? own : own + count);
      this.role = "candidate";
      this.tell(this.id, { type: "stand", epoch: String(this.epoch) });
    }
  }

  // Promises to take no writes of lower epochs.
  private onStand(sender: number, { epoch }: Json): void {
    this.seeEpoch(Number(epoch));
    if (Number(epoch) !== this.epoch) return;
    this.save({ type: "promise", epoch }, sender, { type: "promised", epoch, copies: String(this.fingerprint) });
  }

  private onPromised(sender: number, promised: Json): void {
    if (this.role !== "candidate" || Number(promised.epoch) !== this.epoch) return;
    if (this.isForming && sender !== this.id && promised.copies !== String(this.fingerprint)) return;
    this.promises.add(sender);
    if (sender === this.id) this.tellOthers({ type: "stand", epoch: String(this.epoch) });
    if (this.promises.size < this.majority()) return;
    this.role = "leader";
    this.follows = this.id;
    this.isForming = false;
    this.writes = 0;
    this.promises.clear();
    this.lastForwarded.clear();
    this.beat();
  }

  // A higher one ends the reign of whoever led before.
  private seeEpoch(epoch: number): void {
    if (epoch <= this.epoch) return;
    this.epoch = epoch;
    this.role = "follower";
    this.follows = 0;
    this.promises.clear();
  }

  // ---- What clients ask: any node reads, the leader writes ------------------------------------

  private onRequest({ session, request }: Json, command: Json): void {
    const { type, key, value, level, at_least } = command;
    if (type === "get") return this.read({ session, request }, key, level, at_least);
    // Until the leader gives the entry its version, it has the one that the client has seen.
    this.write({ session, request }, { key, version: at_least, value }, level);
  }

  private nodesNeeded(level: string): number {
    return level === "one" ? 1 : level === "all" ? this.nodes.length : this.majority();
  }

  // At level one this node's copy is enough, unless the client has seen a newer one.
  private read(caller: Caller, key: string, level: string, atLeast: Version): void {
    const reason = this.refusalOf(key, level);
    if (reason) return this.reply(caller, { type: "refused", reason });
    const newest = this.copyOf(key);
    const number = this.begin({ caller, newest, atLeast, nodesNeeded: this.nodesNeeded(level) });
    const ask = { type: "ask", number, key, known: newest.version };
    if (level !== "one" || compare(newest.version, atLeast) < 0) this.tellOthers(ask);
    this.tell(this.id, ask);
  }

  private write(caller: Caller, entry: Entry, level: string): void {
    const reason = this.refusalOfWrite(entry, level);
    if (reason) return this.reply(caller, { type: "refused", reason });
    const epoch = String(this.epoch);
    if (this.role !== "leader") {
      const number = this.begin({ caller, newest: entry, writes: true, forwardedIn: this.epoch });
      return this.tell(this.follows, { type: "forward", epoch, number, entry, level });
    }
    const newest = { ...entry, version: { epoch, number: String(++this.writes) } };
    const nodesNeeded = this.nodesNeeded(level);
    const number = this.begin({ caller, newest, writes: true, nodesNeeded });
    const replicate = { type: "replicate", epoch, number, entry: newest };
    this.tellOthers(replicate);
    this.tell(this.id, replicate);
  }

  // Why nothing is done; empty: it is.
  private refusalOf(key: string, level: string): string {
    if (key === "" || Buffer.byteLength(key) > this.config.max_key_bytes) return "invalid";
    if (this.operations.size >= this.config.max_waiting) return "too_busy";
    return this.heard() < this.nodesNeeded(level) ? "too_few_nodes" : "";
  }

  // The leader knows best whom it hears, and what there is room for. With a node missing it begins
  // a write at level all as well: that one may be back in time.
  private refusalOfWrite(entry: Entry, level: string): string {
    if (bytesOf(entry.value) > this.config.max_value_bytes + 2) return "too_large";
    const isDeposed = Number(entry.version.epoch) > this.epoch; // and does not know it yet
    if (isDeposed || this.leader() === 0) return "no_leader";
    if (this.role !== "leader") return this.refusalOf(entry.key, "one");
    const reason = this.refusalOf(entry.key, level === "one" ? "one" : "quorum");
    const full = this.nodes.filter((node) => this.neighbours.get(node)?.said.disk_fault === "full");
    const withSpace = this.nodes.filter((node) => this.hears(node) && !full.includes(node)).length;
    if (reason || !this.room || (full.length > 0 && withSpace < this.nodesNeeded(level))) return reason || "no_room";
    if (this.isDiskBehind()) return "too_busy";
    const more = sizeOf(entry) - sizeOf(this.copyOf(entry.key));
    const isFull = more > 0 && this.storedBytes + more > Number(this.config.max_stored_bytes);
    return isFull ? "too_large" : "";
  }

  // A message may come twice, or late. A write is made once, and in the epoch it was meant for: a
  // second copy could put an old value over a newer one.
  private onForward(node: number, { epoch, number, entry, level }: Json): void {
    const caller = { node, number };
    if (this.role !== "leader" || Number(epoch) !== this.epoch) {
      return this.reply(caller, { type: "unknown" });
    }
    if (BigInt(number) <= (this.lastForwarded.get(node) ?? 0n)) return;
    this.lastForwarded.set(node, BigInt(number));
    this.write(caller, entry, level);
  }

  private begin(operation: Partial<Operation> & { caller: Caller; newest: Entry }): string {
    const until = this.now + this.config.request_timeout_ms * MS;
    const rest = { writes: false, nodesNeeded: 0, atLeast: never, forwardedIn: 0 };
    const number = String(++this.lastNumber);
    this.operations.set(number, { ...rest, until, askedAt: this.now, haveIt: new Set(), ...operation });
    return number;
  }

  private end(number: string, result: Json): void {
    const operation = this.operations.get(number);
    if (!operation) return; // an answer came twice, or late
    this.operations.delete(number);
    this.reply(operation.caller, result);
  }

  // A write was sent to others, so it may be made; those of a past leader may never be answered. A
  // read has changed nothing.
  private giveUpWaiting(): void {
    for (const [number, operation] of [...this.operations]) {
      const { until, askedAt, forwardedIn, writes, newest } = operation;
      const obstacle = writes ? "" : this.obstacleTo(operation);
      if (obstacle || this.now >= until || (writes && (forwardedIn || Number(newest.version.epoch)) < this.epoch)) {
        this.end(number, writes ? { type: "unknown" } : { type: "refused", reason: obstacle || "too_old" });
      } else if (!writes && this.now - askedAt >= this.config.silence_ms * MS) {
        operation.askedAt = this.now; // a message may have been lost
        const ask = { type: "ask", number, key: newest.key, known: newest.version };
        this.tellOthers(ask);
        this.tell(this.id, ask); // a busy disk may have dropped this node's own repair
      }
    }
  }

  private obstacleTo(read: Operation): string {
    if (this.diskFault && this.lacks(read.newest)) return this.room ? "too_busy" : "no_room"; // it cannot store it
    return this.heard() < read.nodesNeeded ? "too_few_nodes" : "";
  }

  private reply(caller: Caller, result: Json): void {
    if ("session" in caller) return void this.ready.replies.push({ ...caller, result });
    this.tell(caller.node, { type: "forwarded", number: caller.number, result });
  }

  // ---- What nodes tell each other about one key, until enough of them agree -------------------

  // A leader of a lower epoch was deposed. It gets no answer, so its write no majority.
  private onReplicate(sender: number, replicate: Json): void {
    this.seeEpoch(Number(replicate.epoch));
    if (Number(replicate.epoch) === this.epoch) this.onRepair(sender, replicate);
  }

  // Any epoch is accepted, but a read is told of a later one's version: see core/requests.cpp.
  private onRepair(sender: number, { type, number, entry }: Json): void {
    this.seeEpoch(Number(entry.version.epoch)); // or a deposed leader would number a write below its own replica
    const isOutdated = type === "repair" && Number(this.copyOf(entry.key).version.epoch) > Number(entry.version.epoch);
    if (isOutdated) return this.onAsk(sender, { number, key: entry.key, known: entry.version });
    const has = { type: "has", number, version: entry.version };
    if (!this.lacks(entry as Entry)) return this.tell(sender, has);
    if (this.room && !this.isDiskBehind()) this.save({ type: "entry", ...entry }, sender, has);
  }

  private onAsk(sender: number, { number, key, known }: Json): void {
    const { version, value } = this.copyOf(key);
    const isNews = compare(version, known) > 0;
    this.tell(sender, { type: "has", number, version, value: isNews ? value : undefined });
  }

  // A read returns a version only once enough disks have it, or the next read could miss it.
  private onHas(sender: number, { number, version, value }: Json): void {
    const operation = this.operations.get(number);
    if (!operation) return; // it has ended without this answer
    const { haveIt, newest, nodesNeeded, atLeast } = operation;
    const newer = compare(version, newest.version);
    if (newer > 0) {
      const entry = (operation.newest = { key: newest.key, version, value });
      haveIt.clear();
      for (const node of this.nodes) this.tell(node, { type: "repair", number, entry });
    } else if (newer < 0) {
      this.tell(sender, { type: "repair", number, entry: newest });
    } else {
      haveIt.add(sender);
      const isEnough = haveIt.size >= nodesNeeded && haveIt.has(this.id);
      if (isEnough && compare(version, atLeast) >= 0) this.end(number, this.resultOf(operation));
    }
  }

  private resultOf({ writes, newest: { version, value } }: Operation): Json {
    if (writes) return { type: "written", version };
    return value === undefined ? { type: "missing", version } : { type: "found", value, version };
  }

  // ---- How nodes find out what they lack ------------------------------------------------------

  private keysAfter = (after: string): string[] => this.keys.sort().filter((key) => key > after);

  // One at a time. Busy nodes nearly always differ, so each chunk postpones their next scan.
  private startScan(node: number, other: Neighbour, isIdle: boolean): void {
    if (this.scan?.deadline && this.now > this.scan.deadline) {
      this.endScan(this.scan.other, this.now);
      // The peer that has been due the longest is next, or two that never reply could take turns.
      const heard = [...this.neighbours].filter(([id]) => this.hears(id));
      const peers = heard.filter(([, peer]) => BigInt(peer.said.copies) !== this.fingerprint);
      [node, other] = peers.sort(([, a], [, b]) => a.compareAt - b.compareAt)[0] ?? [node, other];
    }
    const hasNews = isIdle && other.said.copies !== other.scannedCopies;
    if (BigInt(other.said.copies) === this.fingerprint) other.comparedTo = "";
    else if (!this.scan && this.hears(node) && (hasNews || this.now >= other.compareAt)) {
      this.scan = { node, other: Object.assign(other, { scannedCopies: other.said.copies, compareAt: this.now }) };
      this.continueScan();
    }
  }

  // Lists the versions of the next chunk, once the last one has arrived and the disk has kept up.
  private continueScan(): void {
    if (!this.scan || this.scan.deadline || this.unsavedBytes >= this.config.max_piece_bytes) return;
    const { node, other } = this.scan;
    if (!this.room || BigInt(other.said.copies) === this.fingerprint) return this.endScan(other);
    const after = other.comparedTo;
    const keys = this.keysAfter(after).slice(0, this.config.max_piece_keys);
    const until = keys.at(this.config.max_piece_keys - 1); // none: to the end
    this.scan = { node, other, after, deadline: this.now + this.config.silence_ms * MS };
    other.comparedTo = until ?? ""; // where to resume if no reply comes
    other.compareAt += this.config.heartbeat_ms * MS;
    const versions = keys.map((key) => ({ key, version: this.copyOf(key).version }));
    this.tell(node, { type: "compare", step: "request", after, until, versions });
  }

  private endScan(other: Neighbour, nextAt = other.compareAt): void {
    other.compareAt = Math.max(nextAt, this.now + this.config.heartbeat_ms * MS);
    this.scan = undefined;
  }

  private onCompare(sender: number, { step, after, until, versions }: Json): void {
    if (step === "done") return this.onChunkDone(sender, after, until);
    const known = new Map<string, Version>(versions.map((one: Entry) => [one.key, one.version]));
    let [keys, bytes] = [0, 0];
    for (const key of this.keysAfter(after)) {
      if (until !== undefined && key > until) break;
      const entry = this.copyOf(key);
      if (compare(entry.version, known.get(key) ?? never) <= 0) continue;
      this.tell(sender, { type: "repair", number: "0", entry }); // nobody waits for the answer
      bytes += sizeOf(entry);
      if (++keys >= this.config.max_piece_keys || bytes >= this.config.max_piece_bytes) until = key;
    }
    if (step) this.tell(sender, { type: "compare", step: "done", after, until, versions: [] });
  }

  private onChunkDone(sender: number, after: string, until?: string): void {
    if (this.scan?.node !== sender || this.scan.after !== after) return; // late, or a duplicate
    this.scan.other.comparedTo = until ?? "";
    this.scan.deadline = undefined;
    if (until === undefined) this.endScan(this.scan.other);
    else this.continueScan();
  }

  private copyOf = (key: string): Entry => this.copies.get(key) ?? { key, version: never };
  private lacks = ({ key, version }: Entry): boolean => compare(this.copyOf(key).version, version) < 0;

  // ---- A full, stalled or rolled-back disk: core/health.cpp has the reasons -------------------

  private checkDisk(): void {
    this.isStalled ||= this.isWriteOverdue();
    const fault = this.isRolledBack() ? "rolled_back" : !this.room ? "full" : this.isStalled ? "stalled" : undefined;
    if (fault !== this.diskFault) this.steadySince = this.now;
    this.diskFault = fault;
    const positions = JSON.stringify(this.positions);
    if (!this.room || (this.isStalled ? this.saving.length > 0 : positions === this.savedPositions)) return;
    this.savedPositions = positions;
    this.save({ type: "promise", epoch: String(this.epoch), positions: this.positions });
  }

  private isWriteOverdue = (): boolean => // a backlog gets extra time
    this.saving.length > 0 && this.now - this.diskProgressAt >= this.config.silence_ms * MS + this.unsavedBytes / 10;
  private isDiskBehind = (): boolean => this.unsavedBytes >= Number(this.config.max_unsaved_bytes);
  private isRolledBack = (): boolean => this.positions[this.id - 1].incarnation === banned.incarnation;

  // If the sender has seen this disk in a later state, this node takes no further part.
  private checkPositions(sender: number, { positions: seen, disk_fault }: Json): void {
    if (seen?.length !== this.nodes.length) return;
    if (disk_fault === "rolled_back") this.positions[sender - 1] = banned;
    if (canFollow(seen[sender - 1], this.positions[sender - 1])) this.positions[sender - 1] = seen[sender - 1];
    if (canFollow(this.position, seen[this.id - 1])) return;
    this.positions[this.id - 1] = banned;
    [this.role, this.follows, this.scan] = ["follower", 0, undefined];
    this.neighbours.clear();
  }

  // ---- To the disk, then into the copies ------------------------------------------------------

  // When the record is on the disk this node has it, and tells that one.
  private save(record: Json, to = 0, message?: Json): void {
    if (this.saving.length === 0) this.diskProgressAt = this.now;
    this.unsavedBytes += sizeOf(record);
    this.logBytes += sizeOf(record);
    this.addWrite("control", ++this.lastWrite, "log", [record]);
    this.saving.push({ write: this.lastWrite, record, to, message });
  }

  private addWrite(lane: string, seq: number, kind: string, records: Json[], covers = 0): void {
    this.ready.writes.push({ lane, seq: String(seq), kind, covers: String(covers), records });
  }

  private onPersisted(lane: string, seq: number): void {
    if (lane === "bulk") return this.continueSnapshot(seq);
    this.isStalled &&= this.isWriteOverdue();
    this.diskProgressAt = this.now;
    while (this.saving.length > 0 && this.saving[0].write <= seq) {
      const { record, to, message } = this.saving.shift()!;
      this.unsavedBytes -= sizeOf(record);
      if (!message) continue;
      this.position.acknowledged = String(seq);
      this.take(record);
      this.tell(to, message);
    }
    this.continueScan();
    const hasRoom = this.room || this.storedBytes <= this.config.snapshot_bytes;
    if (!hasRoom || this.snapshot || this.logBytes < this.config.snapshot_bytes + this.storedBytes) return;
    this.snapshot = { covers: seq, savedTo: "" };
    this.logBytes = 0;
    this.addWrite("bulk", ++this.lastBulkWrite, "begin", []);
  }

  // The higher version wins, whichever comes first.
  private take({ type, ...record }: Json): void {
    this.positions = record.positions ?? this.positions;
    if (type === "promise") return void (this.epoch = Math.max(this.epoch, Number(record.epoch)));
    const entry = record as Entry;
    if (type !== "entry" || !this.lacks(entry)) return;
    const own = this.copies.get(entry.key);
    this.fingerprint ^= fingerprintOf(entry) ^ (own ? fingerprintOf(own) : 0n);
    this.storedBytes += sizeOf(entry) - (own ? sizeOf(own) : 0);
    if (own) this.logBytes += Math.max(0, sizeOf(own) - sizeOf(entry)); // only a snapshot frees this space
    else this.keys.push(entry.key);
    this.copies.set(entry.key, entry);
  }

  // All copies once, a chunk at a time, in place of the log that led to them.
  private continueSnapshot(persisted: number): void {
    if (!this.snapshot || persisted !== this.lastBulkWrite) return;
    const chunk: Json[] = [{ type: "promise", epoch: String(this.epoch), positions: this.positions }];
    let bytes = 0;
    for (const key of this.keysAfter(this.snapshot.savedTo)) {
      chunk.push({ type: "entry", ...this.copyOf(key) });
      this.snapshot.savedTo = key;
      bytes += sizeOf(this.copyOf(key));
      if (bytes >= this.config.max_piece_bytes) return this.addWrite("bulk", ++this.lastBulkWrite, "chunk", chunk);
    }
    this.addWrite("bulk", ++this.lastBulkWrite, "chunk", chunk);
    this.addWrite("bulk", ++this.lastBulkWrite, "commit", [], this.snapshot.covers);
    this.snapshot = undefined;
  }
}

async function main(): Promise<void> {
  if (process.argv.length > 2) {
    const host = await import("../small_host/store_adapter.ts");
    return host.main((config, seed) => {
      const node = new Node(config, String(seed));
      return (line) => node.answer(line);
    });
  }
  if (process.stdin.isTTY) {
    process.exitCode = 1;
    return console.error(HELP);
  }
  let node: Node | undefined;
  for await (const line of linesOf(process.stdin.setEncoding("utf8"))) {
    const told: Json = JSON.parse(line);
    if (told.config) node = new Node(told.config, told.seed); // a new life begins
    process.stdout.write(`${JSON.stringify(node!.answer(told))}\n`);
  }
}

await main();
