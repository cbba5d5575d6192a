// A finished run, prepared for playback. Times are in microseconds.
import type { Tone } from "../../lib/page/cluster.js";
import type { Finding, Message, Run } from "../engine/events.ts";
import type { Culprit } from "./culprit.ts";
import { faultNotes, type Outage, outagesOf } from "./faults.ts";
import { isPromise } from "./promises.ts";
import { generic } from "./systems/generic.ts";
import { SYSTEMS } from "./systems/index.ts";
import { hasLoad, SECOND, underLoad } from "./systems/load.ts";
import { samplesOf } from "./systems/roles.ts";
import {
  type Actor,
  actorOf,
  type Cast,
  isClient,
  type Note,
  numberOf,
  type Observer,
  SILENT,
  type System,
} from "./systems/system.ts";

/** A message as it is drawn: at `ends`, it has crossed the fraction `reach` of its link. */
export interface Flight extends Message {
  key: string;
  label: string;
  tone: Tone;
  reach: number;
  /** How long the whole link would take, so that a message does not slow down before it is lost. */
  span: number;
}

/** The state after all events up to some time. */
export interface Moment {
  observer: Observer;
  timers: Map<Actor, { since: number; due: number }>;
  /** The node of each connected client. */
  connections: Map<Actor, Actor>;
}

const DEFAULT_LATENCY = 10_000;
/** A seed may draw latencies of microseconds, and timeouts of seconds. */
const MIN_RAW_PACE = 40_000;
/** What a checker calls the clients: see lib/sim/report.cpp. */
const FIRST_NAMES = ["Ann", "Bob", "Pat", "Eve", "Joe", "Kim", "Lee", "Mia", "Sam", "Zoe"];

const firstName = (client: number): string => FIRST_NAMES[client - 1] ?? `Client ${client}`;

export class Recording implements Cast {
  readonly run: Run;
  readonly system: System;
  readonly isUnderLoad: boolean;
  /** It is a protocol on the node API that no lesson was written for. */
  readonly isRaw: boolean;
  readonly end: number;
  readonly nodes: Actor[];
  readonly clients: Actor[];
  readonly outages: Outage[];
  /** When the last node or client has started for the first time. */
  readonly started: number;
  /** The links that a scenario has slowed down, as "n1 n2". */
  readonly slowLinks: Set<string>;
  readonly latency: number;
  /** Like the latency, for the time between messages and for the diagram's scale. */
  readonly pace: number;
  readonly flights: Flight[];
  readonly findings: Finding[];
  readonly notes: Note[];
  /** The times at which stepping pauses. */
  readonly stops: number[];
  culprit: Culprit | undefined;
  readonly #clientNames: string[];
  readonly #explainedNames: Record<Actor, string>;
  #moment: Moment;
  #seen = 0;
  /** The time that the seen events reach. A workload's findings come last, but have earlier times. */
  #latest = 0;

  /** Findings that the simulator makes after `end` are shown at `end`. */
  constructor(
    run: Run,
    end = run.end,
    clientNames: string[] = [],
    narratesFindings = true,
    own?: Partial<System>,
    explainedNames: Record<Actor, string> = {},
  ) {
    const numbered = (prefix: string, length: number) => Array.from({ length }, (_, index) => prefix + (index + 1));
    this.run = run;
    const system = { ...(SYSTEMS[run.system] ?? generic), ...own };
    this.isUnderLoad = !(run.system in SYSTEMS) && hasLoad(run);
    this.isRaw = !(run.system in SYSTEMS) && (!own || own.isAdapted === true) && !this.isUnderLoad && run.hash !== "";
    this.system = this.isUnderLoad ? underLoad(system) : system;
    this.end = Math.min(end, run.end);
    this.#clientNames = clientNames;
    this.#explainedNames = explainedNames;
    this.nodes = numbered("n", run.nodes).filter((node) => !this.system.isUnused?.(node, run));
    // A shrunk run keeps clients that have nothing left to do.
    const active = new Set(run.events.filter(({ kind }) => kind === "call" || kind === "down").map(actorOf));
    this.clients = numbered("c", run.clients).filter((client, index) =>
      clientNames.length > 0 ? clientNames[index] !== "" : active.has(client) || samplesOf(index + 1, run).length > 0,
    );
    const starts = [...this.nodes, ...this.clients].map((actor) =>
      run.events.find(
        (event) => (isClient(actor) ? event.kind === "up" : event.data?.type === "start") && actorOf(event) === actor,
      ),
    );
    this.started = Math.max(...starts.map((event) => event?.at ?? 0));
    const delays = run.events.filter(({ at, data }) => at === 0 && data?.type === "delay");
    this.slowLinks = new Set(delays.map(({ data }) => `n${data?.from} n${data?.to}`));
    this.outages = outagesOf(run.events);
    // Under load, no messages are drawn, and a second of the run plays as fast as a message otherwise does.
    const messages = this.isUnderLoad ? [] : run.messages;
    const latencies = messages.filter(({ fate }) => fate === "delivered").map(({ sent, ends }) => ends - sent);
    this.latency = run.options.latency ?? (latencies.sort((a, b) => a - b)[latencies.length >> 3] || DEFAULT_LATENCY);
    if (this.isUnderLoad) this.latency = SECOND;
    this.pace = Math.max(this.latency, this.isRaw ? MIN_RAW_PACE : 0);
    this.flights = this.#flights(messages);
    this.findings = run.findings.map(({ at, name, text }) => ({
      at: Math.min(at, this.end),
      name,
      text: this.rename(text),
    }));
    this.notes = this.#narrate(narratesFindings ? this.findings : []);
    const midways = this.flights.filter(({ tone }) => tone !== "quiet").map(({ sent }) => sent + this.latency / 2);
    const stops = [0, ...this.notes.map(({ at }) => at), ...midways, this.end].filter((at) => at <= this.end);
    // Events in quick succession are one step.
    this.stops = stops.sort((a, b) => a - b).filter((at, index) => !(stops[index + 1] - at < this.latency / 8));
    this.#moment = this.#beginning();
  }

  readonly name = (actor: Actor): string => {
    const number = numberOf(actor);
    if (actor in this.#explainedNames) return this.#explainedNames[actor];
    if (!isClient(actor)) return this.run.options.names?.[number - 1] ?? this.system.nodeName(number, this.run);
    return this.#clientNames[number - 1] ?? this.system.clientName?.(number, this.run) ?? firstName(number);
  };

  actorNamed(name: string): Actor | undefined {
    return [...this.nodes, ...this.clients].find((actor) => this.name(actor) === name);
  }

  /** Puts a checker's words into those of the picture. */
  rename(finding: string): string {
    const own = (word: string) => (FIRST_NAMES.includes(word) ? this.name(`c${FIRST_NAMES.indexOf(word) + 1}`) : word);
    const named = this.system.clientName ? finding : finding.replace(/\w+/g, own);
    return (this.system.rename?.(named, this) ?? named)
      .replace(/\bnode (\d+)/g, (_, number) => this.name(`n${number}`))
      .replace(/\b(?:[Cc]lient |member-|worker-)(\d+)/g, (_, number) => this.name(`c${number}`));
  }

  #flights(messages: Message[]): Flight[] {
    const drops = new Map<string | undefined, number>();
    for (const { at, kind, data } of this.run.events) {
      if (kind !== "fault" || data?.type !== "drop") continue;
      drops.set(`from=${data.from} to=${data.to} lane=${data.lane} number=${data.number}`, at);
    }
    const actors = new Set([...this.nodes, ...this.clients]);
    const drawn = messages.filter(({ from, to }) => actors.has(from) && actors.has(to));
    return drawn.map((message, index) => {
      const { sent, fate, id, body } = message;
      const [label, tone] = this.system.caption(body, this.run);
      const flight = { ...message, key: `m${index}`, label, tone, reach: 1, span: message.ends - sent };
      if (fate === "delivered") return flight;
      const late = Math.max(sent + this.latency, this.end + 1);
      if (fate === "in-flight") return { ...flight, ends: late, span: late - sent };
      const halfway = sent + this.latency / 2;
      const dropped = drops.get(id);
      if (dropped === undefined && message.ends > sent) return { ...flight, reach: 0.9 };
      const ends = dropped !== undefined && dropped > sent ? Math.min(dropped, message.ends) : halfway;
      return { ...flight, ends, span: this.latency, reach: Math.min(0.9, (ends - sent) / this.latency) };
    });
  }

  #narrate(findings: Finding[]): Note[] {
    const notes = faultNotes(this.outages, this);
    const observer = this.system.observe(this, (note) => notes.push(note));
    for (const event of this.run.events) if (event.at <= this.end) observer.see(event);
    observer.see({ at: this.end, kind: "note" });
    for (const { at, name, text } of findings) {
      notes.push({ at, tone: "bad", text: `${isPromise(name) ? `${name} is broken` : "What went wrong"}: ${text}.` });
    }
    return notes.filter(({ at }) => at <= this.end).sort((a, b) => a.at - b.at);
  }

  #beginning(): Moment {
    this.#seen = 0;
    this.#latest = 0;
    return { observer: this.system.observe(this, SILENT), timers: new Map(), connections: new Map() };
  }

  /** The result is valid until the next call. Going back in time replays the events from the start. */
  momentAt(now: number): Moment {
    const { events } = this.run;
    if (this.#latest > now) this.#moment = this.#beginning();
    const { observer, timers, connections } = this.#moment;
    for (; events[this.#seen]?.at <= now; this.#seen++) {
      const event = events[this.#seen];
      const { at, kind, data } = event;
      const actor = actorOf(event);
      this.#latest = Math.max(this.#latest, at);
      observer.see(event);
      if (kind === "timer") timers.set(actor, { since: at, due: data?.due ?? at });
      if (kind === "connect") connections.set(actor, `n${data?.node}`);
      if (kind === "down" || data?.type === "disconnected") connections.delete(actor);
    }
    return this.#moment;
  }

  /** The time after playing for as long as this many messages take on the screen. */
  advanced(now: number, flights: number): number {
    const slowly = now + flights * this.latency;
    if (this.pace === this.latency) return slowly;
    const next = this.flights.find(({ sent, ends }) => now < Math.min(ends, sent + 2 * this.latency));
    return Math.max(slowly, Math.min(now + flights * this.pace, next?.sent ?? Infinity));
  }

  outagesAt(now: number): Outage[] {
    return this.outages.filter(({ from, to }) => from <= now && now < to);
  }

  faultOf(actor: Actor, now: number): Outage | undefined {
    return this.outagesAt(now).find(({ kind, actors }) => kind !== "partitioned" && actors[0] === actor);
  }
}
