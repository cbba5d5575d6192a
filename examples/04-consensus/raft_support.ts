// Everything around node.ts that is not Raft: messages, the timer, the disk, clients and the key-value store.
//
// To write a node you need the messages and the public methods of Server. The rest translates them to
// the line protocol of src/reference/any-language.md.
import type { InstallSnapshot, Recovered, Snapshot, State, Wire } from "./snapshot_support.ts";
import { checkedResult, Disk, digits, encodeSnapshot, rejectField, Transfers } from "./snapshot_support.ts";

export type { InstallSnapshot, Session, Snapshot, State } from "./snapshot_support.ts";

/** A client's write or read. Raft stores it in the log and never looks inside. */
export type Command = {
  readonly type: "nothing" | "change";
  readonly operation?: Operation;
  readonly once?: Once;
  readonly client?: number; // set only on the node where the client waits; never sent or saved
};
export const NO_OP: Command = { type: "nothing" };

export type Entry = { readonly term: number; readonly command: Command };

export type RequestVote = { type: "RequestVote"; term: number; lastLogIndex: number; lastLogTerm: number };
export type RequestVoteReply = { type: "RequestVoteReply"; term: number; voteGranted: boolean };

export type AppendEntries = {
  type: "AppendEntries";
  term: number;
  prevLogIndex: number;
  prevLogTerm: number;
  entries: Entry[];
  leaderCommit: number;
};

/** Unlike the paper's RPC results, a reply is not paired with its request, so it carries an index. */
export type AppendEntriesReply = {
  type: "AppendEntriesReply";
  term: number;
  success: boolean;
  matchIndex?: number; // on success: the logs match up to here
  conflictIndex?: number; // after a failed consistency check: resend from here
};

// ANCHOR: pre-vote
/**
 * Optional (section 9.6 of Ongaro's dissertation): would you vote for me in `term`, which is one after mine?
 * Neither side changes its term or its vote.
 */
export type RequestPreVote = { type: "RequestPreVote"; term: number; lastLogIndex: number; lastLogTerm: number };
/** `term` is the sender's own, and `askedTerm` that of the request. */
export type RequestPreVoteReply = {
  type: "RequestPreVoteReply";
  term: number;
  askedTerm: number;
  voteGranted: boolean;
};
// ANCHOR_END: pre-vote

export type Message =
  | RequestVote
  | RequestVoteReply
  | AppendEntries
  | AppendEntriesReply
  | RequestPreVote
  | RequestPreVoteReply;

/** The persistent state found on disk. `log` includes the sentinel at index 0. */
export type Saved = { currentTerm: number; votedFor: number | null; log: Entry[] };

/** The base class of a node. All output of a handler is held until everything saved so far is durable. */
export abstract class Server {
  readonly id: number;
  readonly peers: number[];
  readonly majority: number;
  readonly electionTimeoutMs: number;
  readonly heartbeatMs: number;
  #config: Config;
  #random: bigint;
  #store: KeyValueStore;
  #nowUs = 0;
  #timerUs = Infinity;
  #lastClient = 0;
  #clients = new Map<number, { deadlineUs: number; request: Request }>(); // oldest first
  #savedLog: WireEntry[] = [];
  #records: Wire[] = []; // saved in this step
  #output: Output[] = []; // sent in this step
  #held: (Output & { afterWrite: number })[] = [];
  #lastWrite = 0;
  #lastDurable = 0;
  #places: Record<string, string[]> | undefined; // only in a run that is being explained
  #lastSave = ""; // its place
  #disk: Disk;
  #transfers: Transfers;
  #hasRestored = false;
  #hasSessions = false;

  constructor(config: Config, seed: bigint) {
    this.id = config.self;
    this.peers = config.members.map(({ id }) => id).filter((id) => id !== this.id);
    this.majority = Math.floor(config.members.length / 2) + 1;
    this.electionTimeoutMs = config.election_timeout_ms;
    this.heartbeatMs = config.heartbeat_ms;
    this.#config = config;
    this.#random = seed;
    this.#store = new KeyValueStore(config.machine);
    this.#disk = new Disk(config.max_message_bytes);
    this.#transfers = new Transfers(config);
  }

  abstract onStart(saved: Saved): void;
  abstract onTimeout(): void;
  abstract onRequestVote(sender: number, request: RequestVote): void;
  abstract onRequestVoteReply(sender: number, reply: RequestVoteReply): void;
  abstract onAppendEntries(sender: number, request: AppendEntries): void;
  abstract onAppendEntriesReply(sender: number, reply: Required<AppendEntriesReply>): void;
  abstract onClientRequest(command: Command): boolean;

  // Only for a node that uses pre-vote.
  onRequestPreVote(_sender: number, _request: RequestPreVote): void {}
  onRequestPreVoteReply(_sender: number, _reply: RequestPreVoteReply): void {}

  /** This node's monotonic clock. Only differences mean something, and not across a restart. */
  nowMs(): number {
    return Math.floor(this.#nowUs / 1000);
  }

  /** Calls onTimeout() once, after `ms` milliseconds. Replaces the previous timer. */
  setTimer(ms: number): void {
    if (Number.isNaN(Number(ms))) rejectField("the timer's delay", ms, "a number");
    this.#timerUs = this.#nowUs + Math.round(ms * 1000);
  }

  /** Includes both ends. It depends only on the seed, so a simulation can be replayed. */
  randomBetween(low: number, high: number): number {
    this.#random = BigInt.asUintN(64, this.#random * 6364136223846793005n + 1442695040888963407n); // Knuth's LCG
    return low + (Number(this.#random >> 32n) % (high - low + 1));
  }

  /** The message may be lost, delayed, duplicated or reordered. */
  send(to: number, message: Message | InstallSnapshot): void {
    if (message.type === "InstallSnapshot") this.#send(to, this.#transfers.send(to, message, this.#nowUs));
    else this.#send(to, [encode(message)]);
  }

  /** The entries from index `first` on that fit in one message. */
  batch(log: Entry[], first: number): Entry[] {
    let size = 0;
    return log.slice(first, first + this.#config.max_entries).filter((entry, count) => {
      size += entry.command.operation?.value?.length ?? 0;
      return count === 0 || size <= this.#config.max_message_bytes;
    });
  }

  /** Runs a committed command on the state machine, and replies if its client waits at this node. */
  apply(command: Command): void {
    const { operation, client = 0 } = command;
    const written = operation && this.#store.write(operation);
    const query = this.#clients.get(client)?.request.command.query;
    this.#finish(command, { type: "executed", answer: query ? this.#store.read(query.key) : written });
  }

  saveTermAndVote(term: number, votedFor: number | null): void {
    const vote = Number(digits("votedFor", votedFor ?? 0));
    this.#disk.vote = { type: "term_and_vote", current_term: digits("term", term), voted_for: vote };
    this.#save(this.#disk.vote);
  }

  /** Replaces the saved log from index `first` (1 or more) on with `entries`. */
  saveLog(first: number, entries: Entry[]): void {
    if (first < 1) throw new RangeError("saveLog() starts at index 1 or later: the sentinel is not saved");
    const position = first - this.#disk.snapshot.lastIndex;
    if (position < 1) throw new RangeError(`saveLog() got index ${first}, which is in the snapshot. Is it a position?`);
    const encoded = entries.map(encodeEntry);
    const old = replaceFrom(this.#savedLog, position, encoded);
    let same = 0; // these are not written again, because a whole log may not fit in one write
    while (old[same] && encoded[same] && isSameEntry(old[same], encoded[same])) same++;
    this.#save({ type: "log_from", first: digits("the first index", first + same), entries: encoded.slice(same) });
  }

  // ---- The line protocol ------------------------------------------------------------------------

  #emit(list: Output["list"], item: object): void {
    this.#output.push({ list, item, place: this.#places ? callingLine() : "" });
  }

  #send(to: number, messages: Wire[]): void {
    const recipient = Number(digits("the recipient", to));
    for (const message of messages) this.#emit("messages", { to: recipient, lane: "control", message });
  }

  #save(record: Wire): void {
    this.#records.push(record);
    if (this.#places) this.#lastSave = callingLine(); // a step makes one write, so its last save counts
  }

  /** Maps one parsed input line to its answer. It does no I/O, so any host can call it. */
  step({ now, input, locate }: Line): object {
    this.#nowUs = Number(now.mono);
    const ready: Ready = { writes: [], loads: [], messages: [], replies: [], pushes: [], closes: [] };
    if (locate) this.#places = { writes: [], messages: [], replies: [] };
    if (input.type === "start") {
      ready.peers = this.#config.members.filter(({ id }) => id !== this.id);
      this.#lastWrite = this.#lastDurable = Number(input.recovered.last_control);
      const saved = recover(this.#disk.recover(input.recovered), this.#disk.snapshot);
      this.#savedLog = saved.log.map(encodeEntry);
      this.onStart(saved);
      if (this.#disk.snapshot.lastIndex > 0 && !this.#hasRestored) throw new Error(NOT_RESTORED);
    } else if (input.type === "receive") this.#receive(input.from, input.message);
    else if (input.type === "request") this.#request(input);
    else if (input.type === "persisted") {
      this.#disk.onPersisted(input.lane, input.seq);
      if (input.lane === "control") this.#lastDurable = Number(input.seq);
    } else if (input.type === "timeout") this.#expire();
    this.#flush(ready);
    const [oldestClient] = this.#clients.values();
    const deadlineUs = Math.min(this.#timerUs, oldestClient?.deadlineUs ?? Infinity);
    return { ready, places: this.#places, next_timeout: deadlineUs === Infinity ? undefined : String(deadlineUs) };
  }

  #receive(sender: number, message: WireMessage): void {
    const number = (name: string) => Number(message[name] ?? 0);
    const term = number("term");
    const last = { lastLogIndex: number("last_log_index"), lastLogTerm: number("last_log_term") };
    const voteGranted = message.granted === true;
    if (message.type === "request_vote") {
      this.onRequestVote(sender, { type: "RequestVote", term, ...last });
    } else if (message.type === "voted") {
      this.onRequestVoteReply(sender, { type: "RequestVoteReply", term, voteGranted });
    } else if (message.type === "request_pre_vote") {
      this.onRequestPreVote(sender, { type: "RequestPreVote", term, ...last });
    } else if (message.type === "pre_voted") {
      const askedTerm = number("asked_term");
      this.onRequestPreVoteReply(sender, { type: "RequestPreVoteReply", term, askedTerm, voteGranted });
    } else if (message.type === "append_entries") {
      this.onAppendEntries(sender, {
        type: "AppendEntries",
        term,
        prevLogIndex: number("prev_log_index"),
        prevLogTerm: number("prev_log_term"),
        entries: (message.entries ?? []).map(decodeEntry),
        leaderCommit: number("leader_commit"),
      });
    } else if (["appended", "mismatch", "stale"].includes(message.type)) {
      this.onAppendEntriesReply(sender, {
        type: "AppendEntriesReply",
        term,
        success: message.type === "appended",
        matchIndex: number("match_index"),
        conflictIndex: number("prev_log_index"),
      });
    } else if (["install_snapshot", "snapshot_received"].includes(message.type)) this.#receiveTransfer(sender, message);
  }

  #request(request: Request): void {
    const { operation, query, consistency, once } = request.command;
    if (request.command.type === "open_session" && this.#hasSessions) {
      const session = this.randomBetween(1, 2 ** 16) * 2 ** 32 + this.randomBetween(0, 2 ** 32 - 1);
      this.#reply(request, { type: "session_opened", session: String(session) });
      this.#held.unshift({ ...this.#output.splice(0)[0], afterWrite: 0 }); // the host expects it in the same step
    } else if (!(operation || query) || (once && !this.#hasSessions)) {
      this.#reply(request, { type: "refused", reason: "invalid" });
    } else if (query && consistency === "stale") {
      this.#reply(request, { type: "executed", answer: this.#store.read(query.key) });
    } else if (this.#clients.size >= this.#config.max_waiting) {
      this.#reply(request, { type: "refused", reason: "too_busy" });
    } else {
      const client = ++this.#lastClient;
      // A read is a no-op in the log: committing it proves that this node was still the leader.
      const command: Command = operation ? { type: "change", operation, once, client } : { ...NO_OP, client };
      this.#clients.set(client, { deadlineUs: this.#nowUs + 1000 * this.#config.request_timeout_ms, request });
      if (!this.onClientRequest(command)) this.#finish(command, { type: "refused", reason: "no_leader" });
    }
  }

  #reply({ session, request }: Request, result: object): void {
    this.#emit("replies", { session, request, result });
  }

  #finish({ client = 0 }: Command, result: object): void {
    const request = this.#clients.get(client)?.request;
    if (request && this.#clients.delete(client)) this.#reply(request, result);
  }

  #expire(): void {
    for (const [client, { deadlineUs, request }] of this.#clients) {
      if (deadlineUs > this.#nowUs) break;
      this.#clients.delete(client);
      this.#reply(request, { type: "unknown" });
    }
    if (this.#timerUs > this.#nowUs) return;
    this.#timerUs = Infinity;
    this.onTimeout();
  }

  #flush(ready: Ready): void {
    if (this.#records.length > 0) this.#disk.write(++this.#lastWrite, this.#records.splice(0), this.#lastSave);
    this.#disk.flush(ready.writes, this.#places?.writes);
    for (const { list, item, place } of this.#output.splice(0)) {
      this.#held.push({ list, item, place, afterWrite: this.#lastWrite });
    }
    while (this.#held.length > 0 && this.#held[0].afterWrite <= this.#lastDurable) {
      ready[this.#held[0].list].push(this.#held[0].item);
      this.#places?.[this.#held[0].list].push(this.#held[0].place);
      this.#held.shift();
    }
  }

  // ---- Only for steps 6 and 7: snapshots and client sessions ------------------------------------

  onInstallSnapshot(_sender: number, _request: InstallSnapshot): void {
    console.error("InstallSnapshot was ignored: the handler onInstallSnapshot is missing");
  }

  /** How many entries to apply between two snapshots. */
  snapshotThreshold(): number {
    return Math.max(1, this.#config.keep_entries);
  }

  copyState(): State {
    return this.#store.copy();
  }

  restoreState(state: State): void {
    this.#hasRestored = true;
    this.#store = new KeyValueStore(this.#config.machine, state);
  }

  /** Atomically replaces the saved snapshot and log. `entries` begin at index snapshot.lastIndex + 1. */
  saveSnapshot(snapshot: Snapshot, entries: Entry[]): void {
    this.#disk.snapshot = snapshot;
    this.#records = encodeSnapshot(snapshot);
    this.#savedLog = [{ term: snapshot.lastTerm, command: NO_OP }, ...entries].map(encodeEntry);
    this.#save(this.#disk.vote);
    for (let position = 1; position <= entries.length; position++) {
      const first = String(snapshot.lastIndex + position);
      this.#save({ type: "log_from", first, entries: [this.#savedLog[position]] });
    }
  }

  /** The latest, also after a restart. Its lastIndex is 0 if there is none. */
  savedSnapshot(): Snapshot {
    return this.#disk.snapshot;
  }

  acceptSessions(): void {
    this.#hasSessions = true;
  }

  /** Both are 0 unless the command is a write in a session. */
  sessionOf({ once }: Command): [session: number, sequence: number] {
    return [Number(once?.session ?? 0), Number(once?.sequence ?? 0)];
  }

  /** Like apply(), but returns the result instead of replying. */
  execute({ operation }: Command): object {
    if (!operation) throw new TypeError("execute() needs a write. Call apply() for a command without a session.");
    return this.#store.write(operation);
  }

  sendResult(command: Command, result: object): void {
    this.#finish(command, { type: "executed", answer: checkedResult(result) });
  }

  rejectAsOld(command: Command): void {
    this.#finish(command, { type: "refused", reason: "sequence_is_old" });
  }

  #receiveTransfer(sender: number, message: Wire): void {
    const install = (snapshot: Snapshot) =>
      this.onInstallSnapshot(sender, { type: "InstallSnapshot", term: Number(message.term), snapshot });
    const replies =
      message.type === "snapshot_received"
        ? this.#transfers.onAcknowledgment(sender, message, this.#nowUs)
        : this.#transfers.onChunk(message, install);
    if (message.term === this.#disk.vote.current_term) this.#send(sender, replies);
  }
}

const NOT_RESTORED =
  "the disk has a snapshot, but onStart() did not call restoreState(). " +
  "Nothing was changed. Restore savedSnapshot() there, as step 6 describes.";

// On the wire, 64-bit integers are strings of digits and values are base64.
type Limits = { max_value_bytes: number; max_stored_bytes: string };
type Config = {
  self: number;
  members: { id: number }[];
  election_timeout_ms: number;
  heartbeat_ms: number;
  request_timeout_ms: number;
  max_entries: number;
  max_message_bytes: number;
  max_waiting: number;
  keep_entries: number;
  machine: Limits;
};
type Operation = { type: "put" | "append" | "delete"; key: string; value?: string; expected?: string };
type WireEntry = { term: string; payload: Command };
type WireMessage = Wire & { entries?: WireEntry[] };
type Once = { session: string; sequence: string };
type Request = {
  type: "request";
  session: string;
  request: string;
  command: { type: string; operation?: Operation; query?: { key: string }; consistency?: string; once?: Once };
};
type Input =
  | { type: "start"; recovered: Recovered }
  | { type: "receive"; from: number; message: WireMessage }
  | { type: "persisted"; lane: string; seq: string }
  | { type: "timeout" }
  | Request;
type Line = { now: { mono: string }; config?: Config; seed?: string; input: Input; locate?: boolean };
type Ready = Record<string, object[]>;
type Output = { list: "messages" | "replies"; item: object; place: string };

/** The line of your code that is calling this file, for explanations. Empty if there is none. */
function callingLine(): string {
  const [inStep] = (new Error().stack ?? "").split(/\bstep(?: \(|@).*_support\.ts/);
  return inStep.match(/\/((?!\w+_support\.)[\w.-]+\.ts:\d+):\d/)?.[1] ?? "";
}

const withoutClient = ({ client: _, ...command }: Command): Command => command;
const decodeEntry = ({ term, payload }: WireEntry): Entry => ({ term: Number(term), command: payload });

function encodeEntry(entry: Entry): WireEntry {
  if (!entry || Array.isArray(entry)) rejectField("an item of entries", entry, "an Entry");
  const { term, command } = entry;
  if (!command?.type) rejectField("Entry.command", command, "a client's command or NO_OP");
  return { term: digits("Entry.term", term), payload: command.client ? withoutClient(command) : command };
}

/** Returns the replaced items. splice() takes an argument for each new item, so a long log overflows the stack. */
function replaceFrom<Item>(list: Item[], position: number, items: Item[]): Item[] {
  const old = list.splice(position);
  for (const item of items) list.push(item);
  return old;
}

function isSameEntry(one: WireEntry, other: WireEntry): boolean {
  const [first, second] = [one.payload.operation, other.payload.operation];
  return one.term === other.term && (first === second || JSON.stringify(first) === JSON.stringify(second));
}

/** What is sent of each type of message. A spread, such as { ...request }, may bring other fields along. */
const FIELDS: Record<string, Record<string, 1>> = {
  RequestVote: { type: 1, term: 1, lastLogIndex: 1, lastLogTerm: 1 },
  RequestVoteReply: { type: 1, term: 1, voteGranted: 1 },
  RequestPreVote: { type: 1, term: 1, lastLogIndex: 1, lastLogTerm: 1 },
  RequestPreVoteReply: { type: 1, term: 1, askedTerm: 1, voteGranted: 1 },
  AppendEntries: { type: 1, term: 1, prevLogIndex: 1, prevLogTerm: 1, entries: 1, leaderCommit: 1 },
  AppendEntriesReply: { type: 1, term: 1, success: 1, matchIndex: 1, conflictIndex: 1 },
} satisfies { [One in Message as One["type"]]: Record<keyof One, 1> };

/** A failed check lists these fields, because an extra field may be a misspelled optional field. */
function reportIgnored(kind: string, field: string): void {
  process.getBuiltinModule("node:diagnostics_channel").channel("lab:ignored-field").publish(`${field} in ${kind}`);
}

function encode(message: Message): WireMessage {
  const known = FIELDS[message.type];
  if (!known) rejectField("a message's type", message.type, `one of ${Object.keys(FIELDS).join(", ")}`);
  for (const field in message) if (!known[field]) reportIgnored(message.type, field);
  const number = (name: string, value: unknown) => digits(`${message.type}.${name}`, value);
  const flag = (value: unknown) =>
    typeof value === "boolean" ? value : rejectField(`${message.type}.voteGranted`, value, "true or false");
  const term = number("term", message.term);
  switch (message.type) {
    case "RequestVote":
    case "RequestPreVote": {
      const last_log_index = number("lastLogIndex", message.lastLogIndex);
      const last_log_term = number("lastLogTerm", message.lastLogTerm);
      if (message.type === "RequestPreVote") return { type: "request_pre_vote", term, last_log_index, last_log_term };
      return { type: "request_vote", term, last_log_index, last_log_term, transfer: false };
    }
    case "RequestVoteReply":
      return { type: "voted", term, granted: flag(message.voteGranted) };
    case "RequestPreVoteReply": {
      const asked_term = number("askedTerm", message.askedTerm);
      return { type: "pre_voted", term, asked_term, granted: flag(message.voteGranted) };
    }
    case "AppendEntries":
      if (!Array.isArray(message.entries)) rejectField("AppendEntries.entries", message.entries, "an array");
      return {
        type: "append_entries",
        term,
        prev_log_index: number("prevLogIndex", message.prevLogIndex),
        prev_log_term: number("prevLogTerm", message.prevLogTerm),
        leader_commit: number("leaderCommit", message.leaderCommit),
        round: "0",
        entries: message.entries.map(encodeEntry),
      };
    case "AppendEntriesReply": {
      if (message.success) {
        return { type: "appended", term, match_index: number("matchIndex", message.matchIndex ?? 0), round: "0" };
      }
      if (!message.conflictIndex) return { type: "stale", term };
      const prev_log_index = number("conflictIndex", message.conflictIndex); // core/messages.hpp relates the two
      return { type: "mismatch", term, prev_log_index, hint_index: "0", hint_term: "0", round: "0" };
    }
  }
}

function recover(records: Wire[], { lastIndex, lastTerm }: Snapshot): Saved {
  const saved: Saved = { currentTerm: 0, votedFor: null, log: [{ term: lastTerm, command: NO_OP }] };
  for (const record of records) {
    if (record.type === "term_and_vote") {
      saved.currentTerm = Number(record.current_term);
      saved.votedFor = Number(record.voted_for) || null;
    } else if (record.type === "log_from") {
      replaceFrom(saved.log, Number(record.first) - lastIndex, (record.entries as WireEntry[]).map(decodeEntry));
    }
  }
  return saved;
}

/** The replicated state machine. It gives the same answers as core/kv.cpp. */
class KeyValueStore {
  #limits: Limits;
  #values = new Map<string, { bytes: string; version: number }>(); // one character per byte
  #version = 0;
  #size = 0;

  constructor(limits: Limits, state: State = []) {
    this.#limits = limits;
    for (const { key = "", value = "", version } of state.slice(0, -1)) {
      const bytes = atob(value);
      this.#values.set(key, { bytes, version: Number(version) });
      this.#size += Buffer.byteLength(key) + bytes.length;
    }
    this.#version = Number(state.at(-1)?.version ?? 0);
  }

  copy(): State {
    const pairs = [...this.#values.keys()].map((key) => ({ ...this.read(key), type: "pair", key })) as State;
    return [...pairs, { type: "changes", version: String(this.#version) }];
  }

  read(key: string): object {
    const found = this.#values.get(key);
    return found ? { type: "found", value: btoa(found.bytes), version: String(found.version) } : { type: "missing" };
  }

  write({ type, key, value = "", expected }: Operation): object {
    const old = this.#values.get(key) ?? { bytes: "", version: 0 };
    if (Number(expected ?? old.version) !== old.version) return { type: "conflict", version: String(old.version) };
    const keySize = Buffer.byteLength(key);
    const sizeOfOthers = this.#size - (old.version ? keySize + old.bytes.length : 0);
    if (type === "delete") {
      if (this.#values.delete(key)) this.#version += 1;
      this.#size = sizeOfOthers;
      return { type: "missing" };
    }
    const bytes = (type === "append" ? old.bytes : "") + atob(value);
    const size = sizeOfOthers + keySize + bytes.length;
    if (bytes.length > this.#limits.max_value_bytes || size > Number(this.#limits.max_stored_bytes)) {
      return { type: "too_large" };
    }
    this.#size = size;
    this.#values.set(key, { bytes, version: ++this.#version });
    return { type: "stored", version: String(this.#version) };
  }
}

const IN_BROWSER = process.versions === undefined; // the book's editor, where nothing may block

type NodeClass = new (config: Config, seed: bigint) => Server;

async function runAlone(NodeClass: NodeClass): Promise<void> {
  const isProject = process.getBuiltinModule("node:fs").existsSync(new URL("small_host", import.meta.url));
  const host = await import(`${isProject ? "." : "../../examples"}/small_host/raft_adapter.ts`);
  await host.main((config: Config, seed: bigint) => {
    const node = new NodeClass(config, seed);
    return (line: Line) => node.step(line);
  });
}

/** With flags, runs as a server on the small host. Otherwise answers another host's lines on standard input. */
export function serve(NodeClass: NodeClass): void {
  if (process.argv.length > 2) {
    void runAlone(NodeClass);
    return;
  }
  if (!IN_BROWSER && process.getBuiltinModule("node:tty").isatty(0)) {
    const command = `node ${process.getBuiltinModule("node:path").relative(".", process.argv[1])}`;
    const launcher = process.env.LAB_ROOT ? "./lab run " : ""; // the Node on the PATH may be too old
    console.log("This is a Raft node. Start three, each in its own terminal, with --id 1, 2 and 3:");
    console.log(`  ${launcher}${command} --id 1 --peers 1=127.0.0.1:4411,2=127.0.0.1:4412,3=127.0.0.1:4413`);
    console.log("In the course's folder, you can also run five with a dashboard, or check it in the simulator:");
    console.log(`  ./lab up consensus --core '${command}'\n  ./lab sim consensus --core '${command}' --seeds 0..19`);
    return;
  }
  // The host kills this process, so Node would never save its cache. With it, restarts skip stripping types.
  if (process.env.NODE_COMPILE_CACHE) process.getBuiltinModule("node:module").flushCompileCache();
  console.log = console.error; // console.log() in a handler must not corrupt the protocol
  let node: Server | undefined;
  answerLines((text) => {
    const line: Line = JSON.parse(text);
    // The first line, and the first after each crash.
    if (line.config) node = new NodeClass(line.config, BigInt(line.seed ?? 0));
    return `${JSON.stringify(node?.step(line))}\n`;
  });
}

/** Uses blocking reads and writes, because Node's streams cost more per line than Raft itself. */
function answerLines(answer: (line: string) => string): void {
  if (IN_BROWSER) {
    const lines = process.getBuiltinModule("node:readline").createInterface({ input: process.stdin });
    lines.on("line", (line) => process.stdout.write(answer(line)));
    return;
  }
  const { readSync, writeFileSync } = process.getBuiltinModule("node:fs");
  let buffer = Buffer.alloc(1 << 16);
  let filled = 0;
  for (;;) {
    if (filled === buffer.length) buffer = Buffer.concat([buffer], 2 * filled);
    const count = readSync(0, buffer, filled, buffer.length - filled, null);
    filled += count;
    if (filled === 0) return;
    if (count > 0 && buffer[filled - 1] !== 0x0a) continue; // the rest of the line is still to come
    const lines = buffer.toString("utf8", 0, filled).trimEnd().split("\n");
    for (const line of lines) writeFileSync(1, answer(line), "utf8");
    filled = 0;
  }
}
