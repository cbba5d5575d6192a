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

const slotOf = ({ room, number }: Data): string => `${room} ${number}`;

class ChatObserver implements Observer {
  readonly #messages = new Map<Actor, Chip[]>();
  /** The ID of the first message that was seen with each number. */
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
    const say = (text: string, tone?: Note["tone"]) =>
      this.#say({ at, actor, tone, text: `${this.#cast.name(actor)} ${text}.` });
    if (client && (kind === "down" || data?.type === "disconnected")) this.#statuses.delete(actor);
    if (data?.type === "start" || (client && kind === "down")) this.#messages.delete(actor);
    if (!data) return;
    const records =
      data.type === "start" ? recovered(data) : kind === "write" && data.kind === "log" ? data.records : [];
    for (const record of records) if (record.type === "message") this.#add(actor, record);
    if (data.work?.type === "speak") say(`sends “${clip(data.work.text)}”`);
    const told = data.type === "heard" ? data.told : {};
    if (told.type === "joined") say("has joined the room");
    if (told.type === "presence") this.#statuses.set(actor, { note: `sees ${told.people.length} online` });
    if (told.type === "refused") say(`is rejected: ${words(told.reason)}`, "warning");
    if (told.type === "message") {
      const last = this.#last.get(`${actor} ${told.room}`) ?? told.number - 1;
      this.#last.set(`${actor} ${told.room}`, told.number);
      if (told.number > last + 1) this.#chips(actor).push({ text: "gap", tone: "bad", pending: "not received" });
      say(`receives message ${told.number}, “${clip(told.text)}”`, this.#add(actor, told) ? "good" : "bad");
    }
  }

  #chips(actor: Actor): Chip[] {
    return entryOf(this.#messages, actor, () => []);
  }

  /** Returns whether others have the same message under this number. */
  #add(actor: Actor, message: Data): boolean {
    const agrees = entryOf(this.#ids, slotOf(message), () => message.id) === message.id;
    const color = agrees ? { series: message.number } : { tone: "bad" as const };
    this.#chips(actor).push({
      text: clip(message.text),
      note: `#${message.number}${agrees ? "" : " differs"}`,
      ...color,
    });
    return agrees;
  }

  status(actor: Actor): Status {
    return isClient(actor) ? (this.#statuses.get(actor) ?? { note: "not in the room" }) : { tone: "accent" };
  }

  table(_now: number, isDown: (actor: Actor) => boolean) {
    const { nodes, clients, name } = this.#cast;
    const rows = [...nodes.filter((node) => this.#chips(node).length > 0), ...clients].map((actor) => ({
      title: name(actor),
      isStale: isDown(actor),
      cells: [this.#chips(actor).slice(-MAX_MESSAGES)],
    }));
    return { caption: "The latest messages on each disk and screen", rows };
  }
}

function caption({ type, text, messages, command }: Data): Caption {
  const said = text ?? messages?.[0]?.text ?? command?.text;
  if (said !== undefined) return [clip(said), "accent"];
  if (type === "refused") return ["rejected", "bad"];
  if (type === "joined") return [type, "good"];
  return [type === "said" ? "ack" : words(type), type === "join" ? "warning" : "quiet"];
}

/** The work of a plan line. */
export const JOIN = 'enter{room="room-0"}';
export const speak = (text: string): string => `speak{room="room-0" text="${text}"}`;

export const chat: System = {
  nodeName: (node) => (node === 1 ? "Broker" : `Server ${node - 1}`),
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
  requests: (_client, serial) => ({ "Send a message": speak(unique(LINES, serial)), "Join the room": JOIN }),
  liveness: ["heard-by-all", "who-is-there"],
};
