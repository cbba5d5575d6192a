// Pairs the event that sends each message with the event that ends it.
import type { Data, Event } from "./events.ts";

export interface Message {
  kind: "peer" | "request" | "reply" | "push";
  /** "n1" is node 1, and "c2" is client 2. */
  from: string;
  to: string;
  body: Data;
  sent: number;
  ends: number;
  fate: "delivered" | "lost" | "in-flight";
  /** Of a peer message: the fields of a `drop` or `delay` line in a plan. */
  id?: string;
}

type Envelope = Pick<Message, "kind" | "from" | "to" | "body">;

const SCRIPT_STEP_US = 1000;

export function messagesOf(events: Event[], end: number, isScripted: boolean): Message[] {
  const messages = [
    ...(isScripted ? scriptedMessages(events) : peerMessages(events, end)),
    ...clientMessages(events, end),
  ];
  return messages.sort((a, b) => a.sent - b.sent);
}

function peerEnvelope(node: number | undefined, send: Data): Envelope {
  return { kind: "peer", from: `n${node}`, to: `n${send.to}`, body: send.message };
}

function finish(message: Message | undefined, ends: number, fate: Message["fate"]): void {
  if (message) Object.assign(message, { ends, fate });
}

function peerMessages(events: Event[], end: number): Message[] {
  const messages: Message[] = [];
  const byId = new Map<string, Message>();
  for (const { at, kind, node, data } of events) {
    if (!data) continue;
    // A message to a peer that is not connected never departs.
    if (kind === "send") messages.push({ ...peerEnvelope(node, data), sent: at, ends: at, fate: "lost" });
    if (kind !== "depart" && kind !== "arrive" && kind !== "lost") continue;
    const id = `from=${data.from} to=${data.to} lane=${data.lane} number=${data.number}`;
    const known = byId.get(id);
    const fate = kind === "arrive" ? "delivered" : "lost";
    if (!known) byId.set(id, Object.assign(messages[messages.length - 1], { id, ends: end, fate: "in-flight" }));
    else if (known.fate === "in-flight") finish(known, at, fate);
    else messages.push({ ...known, ends: at, fate }); // a duplicate
  }
  return messages;
}

/** A script has no network, so a received message is matched with the latest equal one that was sent. */
function scriptedMessages(events: Event[]): Message[] {
  const messages: Message[] = [];
  const latest = new Map<string, Message>();
  for (const { at, kind, node, data } of events) {
    if (kind === "send" && data) {
      const message: Message = { ...peerEnvelope(node, data), sent: at, ends: at + SCRIPT_STEP_US, fate: "lost" };
      messages.push(message);
      latest.set(JSON.stringify([node, data.to, data.message]), message);
    } else if (kind === "input" && data?.type === "receive") {
      const message = latest.get(JSON.stringify([data.from, node, data.message]));
      if (message?.fate === "delivered") messages.push({ ...message, ends: at });
      else finish(message, at, "delivered");
    }
  }
  return messages;
}

/** One direction of a client's connection. Like TCP, it delivers in order until it breaks. */
class Stream {
  readonly messages: Message[] = [];
  #delivered = 0;
  #closedAt: number | undefined;

  send(envelope: Envelope, at: number, end: number): void {
    const isOpen = this.#closedAt === undefined;
    this.messages.push({ ...envelope, sent: at, ends: isOpen ? end : at, fate: isOpen ? "in-flight" : "lost" });
  }

  deliver(at: number): void {
    finish(this.messages[this.#delivered++], at, "delivered");
  }

  close(at: number): void {
    if (this.#closedAt !== undefined) return;
    this.#closedAt = at;
    for (const message of this.messages.slice(this.#delivered)) finish(message, at, "lost");
  }
}

interface Connection {
  client: string;
  node: string;
  up: Stream;
  down: Stream;
}

function clientMessages(events: Event[], end: number): Message[] {
  const sessions = new Map<number, Connection>();
  const newest = new Map<number, Connection>();
  // A paused client reads its old connections' input after it has reconnected.
  const unread = new Map<number, Connection[]>();

  function atClient({ at, kind, data }: Event, client: number): void {
    const pending = unread.get(client) ?? [];
    const link = newest.get(client);
    if (kind === "connect" && data) {
      const opened = { client: `c${client}`, node: `n${data.node}`, up: new Stream(), down: new Stream() };
      sessions.set(data.session, opened);
      newest.set(client, opened);
      unread.set(client, [...pending, opened]);
    } else if (kind === "call" && link && pending.includes(link)) {
      link.up.send({ kind: "request", from: link.client, to: link.node, body: data?.command }, at, end);
    } else if (kind === "down") {
      for (const closed of pending.splice(0)) closed.down.close(at);
    } else if (kind === "input" && data) {
      if (data.type === "disconnected") pending.shift()?.down.close(at);
      if (data.type === "pushed" || (data.type === "answer" && data.result.type)) pending[0]?.down.deliver(at);
    }
  }

  function atNode({ at, kind, data }: Event, node: string): void {
    if (kind === "down") {
      for (const link of sessions.values()) if (link.node === node) link.up.close(at);
    } else if (kind === "input" && data) {
      if (data.type === "request") sessions.get(data.session)?.up.deliver(at);
      if (data.type === "closed") sessions.get(data.session)?.up.close(at);
    } else if ((kind === "reply" || kind === "push") && data) {
      for (const session of data.sessions ?? [data.session]) {
        const link = sessions.get(session);
        if (link?.node !== node) continue;
        link.down.send({ kind, from: node, to: link.client, body: data.result ?? data.event }, at, end);
      }
    }
  }

  for (const event of events) {
    if (event.client) atClient(event, event.client);
    else if (event.node) atNode(event, `n${event.node}`);
  }
  return [...sessions.values()].flatMap(({ up, down }) => [...up.messages, ...down.messages]);
}
