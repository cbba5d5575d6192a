// The part of raft_support.ts for steps 6 and 7: their types, and how a snapshot is stored and sent.

// ANCHOR: session
export type Session = {
  readonly sequence: number; // of the session's latest write
  readonly result: object; // of that write, from execute()
};
// ANCHOR_END: session

// ANCHOR: snapshot
export type Snapshot = {
  readonly lastIndex: number; // of the last entry that it replaces
  readonly lastTerm: number; // of that entry
  readonly state: State; // from copyState()
  readonly sessions?: Map<number, Session>; // for step 7
};

export type InstallSnapshot = {
  type: "InstallSnapshot";
  term: number;
  snapshot: Snapshot;
};
// ANCHOR_END: snapshot

export type State = { type: "pair" | "changes"; key?: string; value?: string; version: string }[];

/** A record or a message of the line protocol. */
export type Wire = { type: string; piece?: State[number]; parts?: Wire[]; [field: string]: unknown };
export type Recovered = { last_control: string; last_bulk: string; snapshot: Wire[]; log: { records: Wire[] }[] };
type Write = { lane: string; seq: string; kind: string; covers: string; records: Wire[] };

/** A bad field is rejected while the stack still has the line of your code. */
export function rejectField(name: string, value: unknown, wanted: string): never {
  const shown = typeof value === "string" || typeof value === "object" ? JSON.stringify(value) : String(value);
  throw new TypeError(`${name} is ${shown.slice(0, 100)}, but must be ${wanted}`);
}

/** A number on the wire. */
export function digits(name: string, value: unknown): string {
  const text = String(value);
  return /^\d+$/.test(text) ? text : rejectField(name, value, "an integer of 0 or more");
}

export function checkedResult(result: object): object {
  return "type" in Object(result) ? result : rejectField("a write's result", result, "what execute() returned");
}

function lastIncluded({ lastIndex, lastTerm }: Snapshot): object {
  return {
    last_included_index: digits("Snapshot.lastIndex", lastIndex),
    last_included_term: digits("Snapshot.lastTerm", lastTerm),
  };
}

export function encodeSnapshot(snapshot: Snapshot): Wire[] {
  const members = { voters: [], learners: [], outgoing: [] };
  const parts: Wire[] = [{ type: "snapshot_head", ...lastIncluded(snapshot), members, members_index: "0" }];
  for (const [id, latest] of snapshot.sessions ?? []) {
    const [session, sequence] = [digits("a key of Snapshot.sessions", id), digits("Session.sequence", latest.sequence)];
    parts.push({ type: "session_state", session, sequence, answer: checkedResult(latest.result), used_at: "0" });
  }
  for (const piece of snapshot.state) parts.push({ type: "machine_part", piece });
  return parts;
}

function decodeSnapshot(parts: Wire[]): Snapshot {
  const sessions = new Map<number, Session>();
  for (const { session, sequence, answer } of parts.filter(({ type }) => type === "session_state")) {
    sessions.set(Number(session), { sequence: Number(sequence), result: answer as object });
  }
  const lastIndex = Number(parts[0]?.last_included_index ?? 0);
  const lastTerm = Number(parts[0]?.last_included_term ?? 0);
  return { lastIndex, lastTerm, state: parts.flatMap(({ piece }) => piece ?? []), sessions };
}

/** Ends with the part that reaches maxBytes. A part's size is an estimate. */
function chunkAt(parts: Wire[], offset: number, maxBytes: number): Wire[] {
  let end = offset;
  for (let size = 0; end < parts.length && size < maxBytes; ) {
    const { type, piece } = parts[end++];
    size += 64 + (piece?.key?.length ?? 0) + (piece?.value?.length ?? 0);
    if (type === "log_from") break; // its entry may be large
  }
  return parts.slice(offset, end);
}

/** A host orders writes only within a lane: control for the log, and bulk for snapshots. This orders all writes. */
export class Disk {
  snapshot = decodeSnapshot([]);
  vote: Wire = { type: "term_and_vote", current_term: "0", voted_for: 0 };
  #maxChunkBytes: number;
  #lastBulk = 0;
  #queue: { write: Write; place: string }[] = [];
  #inFlight: Write | undefined; // the last write, until it is durable

  constructor(maxChunkBytes: number) {
    this.#maxChunkBytes = maxChunkBytes;
  }

  /** Returns all records in order. */
  recover({ last_bulk, snapshot, log }: Recovered): Wire[] {
    this.#lastBulk = Number(last_bulk);
    this.snapshot = decodeSnapshot(snapshot);
    const records = [...snapshot, ...log.flatMap((write) => write.records)];
    this.vote = records.findLast(({ type }) => type === "term_and_vote") ?? this.vote;
    return records;
  }

  /** Once write `seq` of the log is durable, so are the records, even if they are a snapshot. */
  write(seq: number, records: Wire[], place: string): void {
    const add = (kind: string, records: Wire[], covers = 0) => {
      const [lane, number] = kind === "log" ? ["control", seq] : ["bulk", ++this.#lastBulk];
      this.#queue.push({ write: { lane, seq: String(number), kind, covers: String(covers), records }, place });
    };
    const isSnapshot = records[0].type === "snapshot_head";
    if (isSnapshot) {
      add("begin", []);
      for (let offset = 0; offset < records.length; ) {
        const chunk = chunkAt(records, offset, this.#maxChunkBytes);
        add("chunk", chunk);
        offset += chunk.length;
      }
      add("commit", [], seq - 1);
    }
    add("log", isSnapshot ? [this.vote] : records);
  }

  onPersisted(lane: string, seq: string): void {
    if (this.#inFlight?.lane === lane && this.#inFlight.seq === seq) this.#inFlight = undefined;
  }

  flush(writes: object[], places?: string[]): void {
    while (this.#queue.length > 0 && (!this.#inFlight || this.#inFlight.lane === this.#queue[0].write.lane)) {
      this.#inFlight = this.#queue[0].write;
      writes.push(this.#inFlight);
      places?.push(this.#queue[0].place);
      this.#queue.shift();
    }
  }
}

/** `offset` is the number of parts that the receiver has acknowledged. */
type Transfer = { header: Wire; parts: Wire[]; offset: number; retryAtUs: number };
type Limits = { heartbeat_ms: number; max_message_bytes: number };

function isSameTransfer(first: Wire, second: Wire): boolean {
  return first.term === second.term && first.last_included_index === second.last_included_index;
}

/** Sends a large snapshot one chunk at a time. Each method returns the messages to send. */
export class Transfers {
  #limits: Limits;
  #outgoing = new Map<number, Transfer>(); // by peer
  #incoming: { header: Wire; parts: Wire[] } | undefined;

  constructor(limits: Limits) {
    this.#limits = limits;
  }

  /** Repeats a chunk that seems lost. A transfer that has made progress is finished before a newer one begins. */
  send(to: number, { term, snapshot }: InstallSnapshot, nowUs: number): Wire[] {
    const header = { type: "install_snapshot", term: digits("InstallSnapshot.term", term), ...lastIncluded(snapshot) };
    let transfer = this.#outgoing.get(to);
    if (transfer?.header.term !== header.term || (transfer.offset === 0 && !isSameTransfer(transfer.header, header))) {
      transfer = { header, parts: encodeSnapshot(snapshot), offset: 0, retryAtUs: 0 };
      this.#outgoing.set(to, transfer);
    }
    return nowUs >= transfer.retryAtUs ? this.#nextChunk(to, transfer, nowUs) : [];
  }

  #nextChunk(to: number, transfer: Transfer, nowUs: number): Wire[] {
    transfer.retryAtUs = nowUs + 1000 * this.#limits.heartbeat_ms;
    const parts = chunkAt(transfer.parts, transfer.offset, this.#limits.max_message_bytes);
    const done = transfer.offset + parts.length === transfer.parts.length;
    const chunk = { ...transfer.header, offset: String(transfer.offset), done, parts };
    if (done && transfer.offset === 0) {
      this.#outgoing.delete(to);
      return [chunk];
    }
    // The follower's handlers see no chunks, so without a heartbeat it would start an election.
    const empty = { prev_log_index: "0", prev_log_term: "0", entries: [], leader_commit: "0", round: "0" };
    return [{ type: "append_entries", term: transfer.header.term, ...empty }, chunk];
  }

  onAcknowledgment(sender: number, message: Wire, nowUs: number): Wire[] {
    const transfer = this.#outgoing.get(sender);
    if (!transfer || !isSameTransfer(transfer.header, message)) return [];
    const before = transfer.offset;
    transfer.offset = Number(message.next_offset);
    if (transfer.offset >= transfer.parts.length) {
      this.#outgoing.delete(sender);
      return [];
    }
    return transfer.offset > before ? this.#nextChunk(sender, transfer, nowUs) : [];
  }

  /** Calls `install` if this chunk completes the snapshot. */
  onChunk(chunk: Wire, install: (snapshot: Snapshot) => void): Wire[] {
    const { term, last_included_index, offset, done, parts: added = [] } = chunk;
    if (done && offset === "0") {
      install(decodeSnapshot(added));
      return [];
    }
    if (!this.#incoming || !isSameTransfer(this.#incoming.header, chunk)) this.#incoming = { header: chunk, parts: [] };
    const { parts } = this.#incoming;
    if (Number(offset) === parts.length) {
      for (const part of added) parts.push(part);
      if (done) {
        this.#incoming = undefined;
        install(decodeSnapshot(parts));
      }
    }
    return [{ type: "snapshot_received", term, last_included_index, next_offset: String(parts.length) }];
  }
}
