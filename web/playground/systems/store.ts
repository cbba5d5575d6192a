// The store: each node's replicas from its disk writes, and its leader from its heartbeats.
import type { Chip } from "../../../lib/page/cluster.js";
import { inColumn, inRing } from "../../../lib/page/layout.js";
import { replicaChips } from "../../../lib/page/replicas.js";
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
  numberOf,
  type Observer,
  recovered,
  type Status,
  type System,
  unique,
  words,
} from "./system.ts";

const PHOTOS = ["peak.jpg", "snow.jpg", "hut.jpg", "goat.jpg", "dawn.jpg", "pass.jpg"];
const MAX_KEYS = 3;

const versionOf = ({ epoch, number }: Data): string => `${epoch}.${number}`;

function outcomeOf(command: Data, result: Data): [sentence: string, summary: string, tone: Note["tone"]] {
  const { key, value = "", type } = command;
  const request = `'s ${type === "get" ? "read" : "write"} of ${key}`;
  if (result.type === "written") {
    const change = type === "put" ? `${key} = ${clip(value)}` : `the deletion of ${key}`;
    return [` is told that ${change} is saved as version ${versionOf(result.version)}.`, "saved", "good"];
  }
  if (result.type === "found") {
    const found = clip(result.value);
    return [` reads ${key} = ${found}, version ${versionOf(result.version)}.`, `read ${found}`, "accent"];
  }
  if (result.type === "missing") return [` reads ${key} and finds nothing.`, "not found", "warning"];
  if (result.type === "refused") return [`${request} is rejected: ${words(result.reason)}.`, "rejected", "warning"];
  return [`${request} has an unknown outcome.`, "unknown", "warning"];
}

class StoreObserver implements Observer {
  readonly #disks = new Map<Actor, Map<string, Data>>();
  readonly #keys = new Set<string>();
  readonly #statuses = new Map<Actor, Status>();
  readonly #cast: Cast;
  readonly #say: (note: Note) => void;

  constructor(cast: Cast, say: (note: Note) => void) {
    this.#cast = cast;
    this.#say = say;
  }

  see(event: Event): void {
    const { at, kind, data } = event;
    const actor = actorOf(event);
    if (kind === "down") this.#statuses.delete(actor);
    if (!data) return;
    if (data.type === "start") {
      this.#disks.delete(actor);
      this.#store(actor, recovered(data));
    } else if (kind === "write" && data.kind === "log") {
      this.#store(actor, data.records);
    } else if (kind === "send") {
      this.#onSend(at, actor, data.message);
    } else if (data.type === "submit") {
      const { type, key, value, level } = data.work.command;
      const request = type === "put" ? `write ${key} = ${clip(value)}` : `${type === "get" ? "read" : type} ${key}`;
      this.#statuses.set(actor, { note: "waiting…" });
      this.#say({ at, actor, text: `${this.#cast.name(actor)} asks to ${request} at level ${level}.` });
    } else if (data.type === "learned") {
      const [sentence, note, tone] = outcomeOf(data.command, data.result);
      this.#statuses.set(actor, { note, tone });
      this.#say({ at, actor, tone, text: this.#cast.name(actor) + sentence });
    }
  }

  #store(node: Actor, records: Data[]): void {
    for (const entry of records.filter(({ type }) => type === "entry")) {
      entryOf(this.#disks, node, () => new Map()).set(entry.key, entry);
      this.#keys.add(entry.key);
    }
  }

  #onSend(at: number, node: Actor, { type, leader, epoch }: Data): void {
    if (type !== "heartbeat" && type !== "replicate") return;
    const leads = type === "replicate" || leader === numberOf(node);
    if (leads !== (this.#statuses.get(node)?.role === "leader")) {
      const text = `${this.#cast.name(node)} ${leads ? "now acts as" : "is no longer"} the leader.`;
      this.#say({ at, actor: node, text, tone: leads ? "accent" : undefined });
    }
    const follower = { note: leader ? `follows ${leader}` : "no leader" };
    this.#statuses.set(node, leads ? { role: "leader", tone: "accent", note: `epoch ${epoch}` } : follower);
  }

  status(actor: Actor): Status {
    return this.#statuses.get(actor) ?? {};
  }

  table(_now: number, isDown: (actor: Actor) => boolean) {
    const { nodes, name } = this.#cast;
    const columns = [...this.#keys].slice(0, MAX_KEYS);
    const byKey: Chip[][] = columns.map((key) =>
      replicaChips(
        nodes.map((node) => {
          const entry = this.#disks.get(node)?.get(key);
          return entry && { version: versionOf(entry.version), value: entry.value };
        }),
      ),
    );
    const rows = nodes.map((node, index) => ({
      title: name(node),
      isStale: isDown(node),
      cells: byKey.map((chips) => [chips[index]]),
    }));
    const more = this.#keys.size > MAX_KEYS ? ` (${MAX_KEYS} of ${this.#keys.size} keys)` : "";
    return { caption: `The replicas on each node's disk${more}`, columns, rows };
  }
}

function caption({ type, entry, value }: Data): Caption {
  const captions: Record<string, Caption> = {
    heartbeat: ["heartbeat", "quiet"],
    compare: ["anti-entropy", "quiet"],
    stand: ["vote?", "warning"],
    promised: ["vote", "warning"],
    ask: ["version?", "accent"],
    has: ["ack", "good"],
    written: ["saved", "good"],
    refused: ["rejected", "bad"],
  };
  return captions[type] ?? [clip(entry?.value ?? value ?? words(type)), "accent"];
}

const ask = (number: number, type: string, fields: string): string =>
  `ask{number=${number} command=${type}{key="cover" ${fields} at_least=version{epoch=0 number=0}}}`;

/** The work of a plan line, on the album's cover photo. */
export const put = (number: number, photo: string, level: string): string =>
  ask(number, "put", `value="${photo}" level=${level}`);
export const get = (number: number, level: string): string => ask(number, "get", `level=${level}`);

export const store: System = {
  nodeName: (node) => `Node ${node}`,
  place: (actor, { nodes, clients }) =>
    isClient(actor)
      ? inColumn(clients.indexOf(actor), clients.length, 0.13)
      : inRing(nodes.indexOf(actor), nodes.length, 0.3),
  hasLink: () => true,
  observe: (cast, say) => new StoreObserver(cast, say),
  caption,
  requests: (_client, serial) => ({
    "Write (quorum)": put(serial, unique(PHOTOS, serial), "quorum"),
    "Write (one)": put(serial, unique(PHOTOS, serial), "one"),
    "Read (quorum)": get(serial, "quorum"),
    "Read (one)": get(serial, "one"),
  }),
  liveness: ["copies-agree"],
};
