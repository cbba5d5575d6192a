// Raft: each node's role, term and log, judging by what it sends and writes.
import { inColumn, inRing } from "../../../lib/page/layout.js";
import { logTable, ROLE_TONES } from "../../../lib/page/replicas.js";
import type { Data, Event } from "../../engine/events.ts";
import {
  type Actor,
  actorOf,
  type Caption,
  type Cast,
  clip,
  entryOf,
  isClient,
  type Note,
  type Observer,
  recovered,
  type Status,
  type System,
  words,
} from "./system.ts";

const LOG_COLUMNS = 5;
/** The messages whose `term` is their sender's current term. */
const WITH_TERM = ["request_vote", "voted", "append_entries", "appended", "mismatch", "stale"];

class Node {
  role: keyof typeof ROLE_TONES = "follower";
  term = 0;
  commit = 0;
  /** Index 0 is unused, and entries that came in a snapshot are missing. */
  log: Data[] = [];
  snapshot = 0;
  /** Without disk writes, the log is reconstructed from AppendEntries. */
  hasDisk = false;
  unanswered: Data[] = [];
  /** The operations of its clients, by session and request. */
  operations = new Map<string, string>();

  load(records: Data[]): void {
    for (const record of records) {
      if (record.type === "term_and_vote") this.#loadTerm(record.current_term);
      if (record.type === "snapshot_head") this.snapshot = Math.max(this.snapshot, record.last_included_index);
      if (record.type !== "log_from") continue;
      this.hasDisk = true;
      this.log.length = record.first;
      this.log.push(...record.entries);
    }
  }

  #loadTerm(term: number): void {
    if (term > this.term) Object.assign(this, { term, role: "follower" });
  }

  merge({ prev_log_index, entries }: Data): void {
    if (this.hasDisk) return;
    for (const [offset, entry] of entries.entries()) {
      const index = prev_log_index + 1 + offset;
      if (this.log[index]?.term === entry.term) continue;
      this.log.length = index;
      this.log.push(entry);
    }
  }
}

/** In these fields, a record without fields is a plain string. */
function contentOf({ payload }: Data): string {
  if (payload.type === "change") return clip(payload.operation.value ?? payload.operation.type);
  return { nothing: "no-op", open_session: "session" }[String(payload.type ?? payload)] ?? "config";
}

function outcomeOf({ type, answer, reason }: Data): [sentence: string, summary: string, tone: Note["tone"]] {
  if (answer?.type === "stored") return [" is told that the write is committed.", "saved", "good"];
  if (answer?.type === "found") return [` reads ${clip(answer.value)}.`, `read ${clip(answer.value)}`, "accent"];
  if (answer === "missing") return [" finds no value.", "not found", "warning"];
  if (type === "refused") return [`'s request is rejected: ${words(reason)}.`, "rejected", "warning"];
  if (type === "unknown") return ["'s request has an unknown outcome.", "unknown", "warning"];
  const reply = words(answer?.type ?? answer ?? type);
  return [` gets the reply “${reply}”.`, reply, undefined];
}

class RaftObserver implements Observer {
  readonly #nodes = new Map<Actor, Node>();
  readonly #clients = new Map<Actor, Status>();
  readonly #leaders = new Map<number, Actor>();
  /** By index: the entries that a leader has declared committed. */
  readonly #committed: Data[] = [];
  readonly #cast: Cast;
  readonly #report: (note: Note) => void;
  #event: Event = { at: 0, kind: "note" };

  constructor(cast: Cast, report: (note: Note) => void) {
    this.#cast = cast;
    this.#report = report;
  }

  #node(actor: Actor): Node {
    return entryOf(this.#nodes, actor, () => new Node());
  }

  /** Completes a sentence that begins with the actor of the current event. */
  #say(rest: string, tone?: Note["tone"], fact?: string): void {
    const actor = actorOf(this.#event);
    this.#report({ at: this.#event.at, actor, tone, fact, text: this.#cast.name(actor) + rest });
  }

  see(event: Event): void {
    this.#event = event;
    const { kind, data, node, client } = event;
    if (data && client) this.#atClient(actorOf(event), data);
    if (data && node) this.#atNode(actorOf(event), kind, data);
  }

  #atNode(actor: Actor, kind: Event["kind"], data: Data): void {
    if (data.type === "start") this.#nodes.delete(actor);
    const node = this.#node(actor);
    if (data.type === "start") node.load(recovered(data));
    else if (kind === "write") node.load(data.records);
    else if (kind === "send") this.#onSend(actor, node, data.to, data.message);
    else if (data.type === "receive") this.#onReceive(node, data.message);
    else if (data.type === "request")
      node.operations.set(`${data.session} ${data.request}`, JSON.stringify(data.command.operation));
    else if (kind === "reply" && data.result.answer?.type === "stored" && node.role === "leader") {
      // The reply reveals the commit before the next AppendEntries does.
      const operation = node.operations.get(`${data.session} ${data.request}`);
      this.#commit(
        node,
        node.log.findIndex((entry) => entry && JSON.stringify(entry.payload.operation) === operation),
      );
    }
  }

  #atClient(client: Actor, data: Data): void {
    if (data.type === "submit") {
      const { operation, query, type } = data.work.command;
      const write = operation?.value ? `write ${clip(operation.value)} to` : operation?.type;
      this.#clients.set(client, { note: "waiting…" });
      this.#say(
        ` asks to ${operation ? `${write} ${clip(operation.key)}` : query ? `read ${query.key}` : words(type)}.`,
      );
    } else if (data.type === "learned") {
      const [sentence, note, tone] = outcomeOf(data.result);
      this.#clients.set(client, { note, tone });
      this.#say(sentence, tone);
    }
  }

  #enter(node: Node, term: number): void {
    if (term <= node.term) return;
    if (node.role === "leader") this.#say(` sees term ${term} and steps down.`);
    Object.assign(node, { term, role: "follower" });
  }

  #onReceive(node: Node, message: Data): void {
    // A node that has a leader may ignore RequestVote, so only its reply tells.
    if (WITH_TERM.includes(message.type) && message.type !== "request_vote") this.#enter(node, message.term);
    if (message.type !== "append_entries" || message.term < node.term) return;
    if (node.role === "candidate") node.role = "follower";
    node.unanswered = [...node.unanswered.slice(-20), message];
  }

  #onSend(actor: Actor, node: Node, to: number, message: Data): void {
    const { type, term } = message;
    if (!WITH_TERM.includes(type)) return;
    this.#enter(node, term);
    if (term < node.term) return; // it waited for the disk
    if (type === "request_vote" && node.role !== "candidate") {
      node.role = "candidate";
      this.#say(` starts an election for term ${term}.`, "warning");
    } else if (type === "voted") {
      this.#say(
        ` ${message.granted ? "votes for" : "denies its vote to"} ${this.#cast.name(`n${to}`)} in term ${term}.`,
      );
    } else if (type === "append_entries") {
      node.merge(message);
      if (node.role !== "leader") this.#onElected(actor, node);
      this.#commit(node, message.leader_commit);
    } else if (type === "appended") {
      const request = node.unanswered.findLast(
        (one) => one.term === term && one.prev_log_index + one.entries.length === message.match_index,
      );
      if (request) node.merge(request);
      node.role = "follower";
      node.commit = Math.max(node.commit, Math.min(message.match_index, request?.leader_commit ?? 0));
    }
  }

  #onElected(actor: Actor, node: Node): void {
    node.role = "leader";
    const first = entryOf(this.#leaders, node.term, () => actor);
    if (first === actor) this.#say(` becomes the leader of term ${node.term}.`, "accent");
    else
      this.#say(
        ` becomes a second leader of term ${node.term}, after ${this.#cast.name(first)}.`,
        "bad",
        "two-leaders",
      );
    const lost = this.#committed.findLastIndex(
      (entry, index) => entry && index > node.snapshot && JSON.stringify(node.log[index]) !== JSON.stringify(entry),
    );
    if (lost === -1) return;
    this.#say(
      ` leads without entry ${lost} (${contentOf(this.#committed[lost])}), which was committed.`,
      "bad",
      "lost-commit",
    );
  }

  #commit(leader: Node, upTo: number): void {
    for (let index = leader.commit + 1; index <= Math.min(upTo, leader.log.length - 1); index++) {
      const entry = leader.log[index];
      if (!entry || this.#committed[index]) continue;
      this.#committed[index] = entry;
      this.#say(` commits entry ${index} (${contentOf(entry)}) from term ${entry.term}.`, "good");
    }
    leader.commit = Math.max(leader.commit, upTo);
  }

  status(actor: Actor): Status {
    if (isClient(actor)) return this.#clients.get(actor) ?? {};
    const { role, term } = this.#node(actor);
    return { role, tone: ROLE_TONES[role], note: `term ${term}` };
  }

  table(_now: number, isDown: (actor: Actor) => boolean) {
    const logs = this.#cast.nodes.map((actor) => {
      const { log, commit } = this.#node(actor);
      const entries = log.flatMap((entry, index) => [{ index, term: entry.term, change: contentOf(entry) }]);
      return { title: this.#cast.name(actor), isStale: isDown(actor), commit, entries };
    });
    return logTable(logs, LOG_COLUMNS);
  }
}

function caption({ type, entries, granted, prev_log_index, operation }: Data): Caption {
  if (type === "append_entries" && entries.length > 0) {
    const [first, last] = [prev_log_index + 1, prev_log_index + entries.length];
    return [first === last ? `entry ${first}` : `entries ${first}–${last}`, "accent"];
  }
  const captions: Record<string, Caption> = {
    append_entries: ["heartbeat", "quiet"],
    appended: ["ack", "quiet"],
    ping: ["ping", "quiet"],
    request_vote: ["vote?", "warning"],
    voted: granted ? ["yes", "good"] : ["no", "bad"],
    mismatch: ["mismatch", "bad"],
    stale: ["old term", "bad"],
    client_request: [clip(operation?.value ?? "write"), "accent"],
    client_query: ["read", "accent"],
    executed: ["reply", "good"],
    refused: ["rejected", "bad"],
  };
  return captions[type] ?? [words(type), "warning"];
}

/** The work of a plan line, on the club's limit for a photo's size. */
export const write = (number: number, value: string): string =>
  `ask{number=${number} command=client_request{operation=put{key="photo-size" value="${value}"}}}`;
const read = (number: number): string =>
  `ask{number=${number} command=client_query{query=get{key="photo-size"} consistency=linearizable}}`;

export const consensus: System = {
  nodeName: (node) => `Node ${node}`,
  place: (actor, { nodes, clients }) =>
    isClient(actor)
      ? inColumn(clients.indexOf(actor), clients.length, 0.12)
      : inRing(nodes.indexOf(actor), nodes.length, 0.25),
  hasLink: () => true,
  observe: (cast, say) => new RaftObserver(cast, say),
  caption,
  requests: (_client, serial) => ({ Write: write(serial, `${10 + serial} MB`), Read: read(serial) }),
  timeout: "Time out now",
  liveness: ["leader-again", "changes-made"],
};
