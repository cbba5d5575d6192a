// The chat: the messages on each node's disk, and those on each user's screen.
import type { Chip } from "../../../lib/page/cluster.js";
import { inColumn } from "../../../lib/page/layout.js";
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
  unique,
  words,
} from "./system.ts";

const LINES = ["Count me in", "What time?", "At six", "Bring a lens", "See you", "On my way"];
const MAX_MESSAGES = 4;
const BROKER = "n1";

const ROOMS: Record<string, string> = { "room-0": "darkroom", "room-1": "alps" };

const slotOf = ({ room, number }: Data): string => `${room} ${number}`;
const roomOf = (room: string): string => (Object.hasOwn(ROOMS, room) ? ROOMS[room] : clip(room));
/** The main room goes without saying. */
const placeOf = (room: string, number: number): string => `${room === "room-0" ? "" : `${roomOf(room)} `}#${number}`;

class ChatObserver implements Observer {
  readonly #messages = new Map<Actor, Chip[]>();
  /** What each client has sent and not yet seen in the room. */
  readonly #unsent = new Map<Actor, string[]>();
  /** The ID of the first message that a client got with each number. A write to disk may yet be lost. */
  readonly #ids = new Map<string, string>();
  /** By client and room. */
  readonly #last = new Map<string, number>();
  readonly #statuses = new Map<Actor, Status>();
  readonly #cast: Cast;
  readonly #say: (note: Note) => void;

  constructor(cast: Cast, say: (note: Note) => void) {
    this.#cast = cast;
    this.#say = say;
  }

  see(event: Event): void {
    const { at, kind, data, client } = event;
    const actor = actorOf(event);
    if (kind === "down") this.#statuses.delete(actor);
    if (data?.type === "start" || (client && kind === "down")) {
      this.#messages.delete(actor);
      this.#unsent.delete(actor);
    }
    if (!data) return;
    const records =
      data.type === "start" ? recovered(data) : kind === "write" && data.kind === "log" ? data.records : [];
    for (const record of records) if (record.type === "message") this.#add(actor, record);
    if (kind === "send" && data.message.type === "report") {
      const rooms = data.message.rooms.map(({ room }: Data) => roomOf(room));
      this.#statuses.set(actor, { note: rooms.slice(0, 2).join(", ") + (rooms.length > 2 ? ", …" : "") });
    }
    if (client)
      this.#atClient(actor, data, (text, tone) =>
        this.#say({ at, actor, tone, text: `${this.#cast.name(actor)} ${text}.` }),
      );
  }

  #atClient(actor: Actor, data: Data, say: (text: string, tone?: Note["tone"]) => void): void {
    const unsent = entryOf(this.#unsent, actor, () => []);
    if (data.type === "disconnected") this.#statuses.set(actor, { note: "reconnecting…", tone: "warning" });
    if (data.work?.type === "speak") {
      unsent.push(data.work.text);
      say(`sends “${clip(data.work.text)}”`);
    }
    const told = data.type === "heard" ? data.told : {};
    const position = `${actor} ${told.room}`;
    if (["message", "refused", "unknown"].includes(told.type)) {
      this.#unsent.set(
        actor,
        unsent.filter((text) => text !== (told.text ?? data.text)),
      );
    }
    if (told.type === "joined") {
      entryOf(this.#last, position, () => told.first - 1);
      if (!this.#statuses.get(actor)?.note?.startsWith("here")) this.#statuses.set(actor, { note: "in the room" });
      say(`has joined ${roomOf(told.room)}`);
    } else if (told.type === "presence" && told.room === "room-0") {
      const people = told.people.map((name: string) =>
        name.replace(/^member-(\d+)$/, (_, id) => this.#cast.name(`c${id}`)),
      );
      const note = `here: ${people.sort().join(", ") || "nobody"}`;
      if (note !== this.#statuses.get(actor)?.note) say(`now sees “${note}”`);
      this.#statuses.set(actor, { note });
    } else if (told.type === "refused") {
      say(`is rejected: ${words(told.reason)}`, "warning");
    } else if (told.type === "message") {
      const missed = (this.#last.get(position) ?? told.number - 1) + 1;
      const hasGap = told.number > missed;
      this.#last.set(position, told.number);
      if (hasGap) this.#chips(actor).push({ text: "missed", note: placeOf(told.room, missed), tone: "bad" });
      const gap = hasGap ? `, but never got message ${missed}` : "";
      const tone = this.#add(actor, told) ? "good" : "bad";
      say(`receives message ${told.number}, “${clip(told.text)}”${gap}`, hasGap ? "warning" : tone);
    }
  }

  #chips(actor: Actor): Chip[] {
    return entryOf(this.#messages, actor, () => []);
  }

  /** Returns whether others have the same message under this number. */
  #add(actor: Actor, message: Data): boolean {
    const first = this.#ids.get(slotOf(message)) ?? message.id;
    if (isClient(actor)) this.#ids.set(slotOf(message), first);
    const agrees = first === message.id;
    const color = agrees ? { series: message.number } : { tone: "bad" as const };
    this.#chips(actor).push({ text: clip(message.text), note: placeOf(message.room, message.number), ...color });
    return agrees;
  }

  status(actor: Actor): Status {
    const usual: Status = isClient(actor) ? { note: "not in the room" } : { tone: "accent" };
    return { ...usual, ...this.#statuses.get(actor), timer: 0 };
  }

  table(_now: number, isDown: (actor: Actor) => boolean) {
    const { nodes, clients, name } = this.#cast;
    const disks = nodes.filter((node) => node === BROKER || this.#chips(node).length > 0);
    const rows = [...disks, ...clients].map((actor) => {
      const unsent = (this.#unsent.get(actor) ?? []).map(
        (text): Chip => ({ text: clip(text), note: "sending", pending: "not in the room yet" }),
      );
      return {
        title: name(actor),
        isStale: isDown(actor),
        cells: [[...this.#chips(actor), ...unsent].slice(-MAX_MESSAGES)],
      };
    });
    return { caption: "The latest messages on each disk and screen", rows };
  }
}

function caption({ type, text, messages, command, after }: Data): Caption {
  const said = text ?? messages?.[0]?.text ?? command?.text;
  if (said !== undefined) return [clip(said), "accent"];
  if (type === "join" && after !== undefined) return [`join after #${after}`, "warning"];
  if (type === "refused") return ["rejected", "bad"];
  if (type === "joined") return [type, "good"];
  return [type === "said" ? "ack" : words(type), type === "join" ? "warning" : "quiet"];
}

/** The work of a plan line. */
export const join = (room = 0): string => `enter{room="room-${room}"}`;
export const speak = (text: string, room = 0): string => `speak{room="room-${room}" text="${text}"}`;

export const chat: System = {
  nodeName: (node) => (node === 1 ? "Broker" : `Server ${node - 1}`),
  clientName: (client) => `member-${client}`,
  rename: (text) => text.replace(/\broom-\d+/g, roomOf),
  legend: { dot: "heartbeat or other routine message" },
  place(actor, { nodes, clients }) {
    if (isClient(actor)) return inColumn(clients.indexOf(actor), clients.length, 0.14);
    if (actor === BROKER) return inColumn(0, 1, 0.87);
    const servers = nodes.filter((node) => node !== BROKER);
    return inColumn(servers.indexOf(actor), servers.length, nodes.includes(BROKER) ? 0.54 : 0.76);
  },
  hasLink: (a, b) => a === BROKER || b === BROKER,
  // The first three stages do not use the broker.
  isUnused: (node, { messages }) => node === BROKER && !messages.some(({ to }) => to === BROKER),
  observe: (cast, say) => new ChatObserver(cast, say),
  caption,
  requests: (_client, serial) => ({ "Send a message": speak(unique(LINES, serial)), "Join the room": join() }),
  liveness: ["heard-by-all", "who-is-there"],
};
