// Any protocol under any workload. A lesson describes its own picture, and whatever it leaves out has a default.
import type { Drawing, Row, Table, Tone } from "../../../lib/page/cluster.js";
import type { Data, Event, Run } from "../../engine/events.ts";
import { beyond, changesOf, drawView, messageWords, replyWords, requestWords, type Words } from "./defaults.ts";
import { hasRoles, isService, nameByRole, placeOf, roleOf, samplesOf, withNames } from "./roles.ts";
import {
  type Actor,
  actorOf,
  type Cast,
  isClient,
  type Note,
  numberOf,
  type Observer,
  SILENT,
  type Status,
  seconds,
  type System,
} from "./system.ts";
import { historyOf, messagesAt, type Operation, operationsAt, plain, type View, type World } from "./world.ts";

export interface Role {
  draw?(view: View, world: World): Drawing[];
  /** A few words at the node's circle. */
  badge?(view: View, world: World): [text: string, tone?: Tone] | undefined;
  /** A sentence without its subject, which is the node. An empty one says nothing. */
  changed?(view: View, before: View): string | undefined;
}

/** See "Pictures" in workloads/README.md. */
export interface Lesson {
  /** From n1 on. */
  names?: string[];
  /** The pairs of nodes that talk to each other, if not all do. */
  links?: [number, number][];
  /** From 0 to 1. They apply if every node and client of a run has one. */
  places?: Record<Actor, [x: number, y: number]>;
  roles?: Record<string, Role>;
  /** Gives each client a row of the table, too. */
  client?(own: Operation[], world: World): Drawing[] | undefined;
  /** For a reply, `request` is what it answers, and `earlier` has that client's operations before it. */
  types?: Record<string, (body: Data, request: Data, earlier: Operation[]) => Words | undefined>;
  /** What the legend calls the messages whose tone is quiet. */
  routine?: string;
  /** A client's buttons. `serial` differs for each request of a plan. */
  requests?(client: number, serial: number): Record<string, object>;
  /** Puts a finding into the picture's words. */
  reword?(finding: string): string;
  /** The editor draws a failed check with this picture if it tells the truth about each of the run's operations. */
  fits?(operation: Operation): boolean;
  /** The variant to try instead for a failed check, such as the same picture of the key that the finding names. */
  about?(finding: string): Lesson;
}

const MAX_DRAWINGS = 6;
const MAX_CHIPS = 8;
/** The series that look like no verdict and no fault. */
const ROLE_COLORS = [1, 4, 6];
/** A node keeps a note of its latest fault, because that often explains its state. */
const RECOVERIES = { crashed: "restarted", frozen: "woke up", partitioned: "reconnected" };
/** A change stays highlighted for this many latencies. */
const FRESH_LATENCIES = 3;

function wordsOf({ types = {} }: Lesson, run: Run, body: Data, operation?: Operation): Words {
  const own = Object.hasOwn(types, body.type) ? types[body.type] : undefined;
  if (!operation) return own?.(body, body, []) ?? messageWords(body);
  if (body === operation.request) return own?.(body, body, []) ?? requestWords(body);
  if (!own) return replyWords(body, operation.request);
  const { operations } = historyOf(run);
  const earlier = operations.filter(({ client, at }) => client === operation.client && at < operation.at);
  return own(body, operation.request, earlier) ?? replyWords(body, operation.request);
}

/** Keeps the latest items, and those that are highlighted. */
function abridged(drawing: Drawing): Drawing {
  const { chips } = drawing;
  const kept = chips.filter(({ mark, isNew }, index) => mark || isNew || index >= chips.length - MAX_CHIPS);
  const shown = kept.slice(-2 * MAX_CHIPS);
  return { ...drawing, chips: shown, omitted: chips.length - shown.length };
}

function withChanges(drawing: Drawing, before: Drawing | undefined): Drawing {
  const added = new Set(beyond(drawing, before));
  const chips = drawing.chips.map((chip) => (added.has(chip) ? { ...chip, isNew: true } : chip));
  return { ...drawing, chips, isChanged: added.size > 0 || beyond(before, drawing).length > 0 };
}

class LessonObserver implements Observer {
  readonly #views: Record<Actor, View> = {};
  readonly #changes = new Map<Actor, { at: number; before: View }>();
  /** Each client's latest request or outcome. */
  readonly #statuses = new Map<Actor, Status>();
  readonly #lesson: Lesson;
  readonly #cast: Cast;
  readonly #say: (note: Note) => void;

  constructor(lesson: Lesson, cast: Cast, say: (note: Note) => void) {
    this.#lesson = lesson;
    this.#cast = cast;
    this.#say = say;
  }

  see(event: Event): void {
    const { at, kind, data } = event;
    const { run, clients } = this.#cast;
    const actor = actorOf(event);
    if (!data) return;
    if (kind === "state") this.#onView(at, actor, plain(data.value));
    if (kind === "send" && this.#say !== SILENT) {
      this.#narrate(at, wordsOf(this.#lesson, run, plain(data.message)), actor, `n${data.to}`);
    }
    const operation = clients.includes(actor) && historyOf(run).operationOf(kind === "call" ? data.command : data);
    if (operation) this.#onOperation(event, operation);
  }

  #onOperation({ at, kind }: Event, operation: Operation): void {
    const { run, nodes } = this.#cast;
    const { client, request, reply } = operation;
    const node = () => {
      const latest = run.messages.findLast(({ from, sent }) => from === client && sent <= at);
      return latest?.to ?? nodes[0];
    };
    const asked = wordsOf(this.#lesson, run, request, operation);
    const unanswered: Words = ["no reply", `{to} gets no reply to “${asked[0]}”, and gives up`, "warning"];
    if (kind === "call") {
      this.#statuses.set(client, { note: `${asked[0]}…` });
      if (this.#say !== SILENT) this.#narrate(at, [asked[0], asked[1]], client, node());
      return;
    }
    const answered = reply ? wordsOf(this.#lesson, run, reply, operation) : unanswered;
    this.#statuses.set(client, { role: answered[0], tone: answered[2], note: reply ? undefined : asked[0] });
    if (this.#say !== SILENT) this.#narrate(at, answered, node(), client);
  }

  #narrate(at: number, [, sentence, tone]: Words, from: Actor, to: Actor): void {
    if (!sentence) return;
    const text = sentence.replace(/\{(from|to)\}/g, (_, end) => this.#cast.name(end === "from" ? from : to));
    this.#say({ at, actor: isClient(to) ? to : from, tone, text: `${text}.` });
  }

  #onView(at: number, node: Actor, view: View): void {
    const before = this.#views[node];
    this.#views[node] = view;
    if (before === undefined) return;
    this.#changes.set(node, { at, before });
    if (this.#say === SILENT) return;
    const { changed } = this.#role(node);
    const world = this.#world(node, at);
    const name = this.#cast.name(node);
    const own = changed?.(view, before);
    const text = own ?? changesOf(this.#draw(view, world), this.#draw(before, world));
    if (text) this.#say({ at, actor: node, text: own ? `${name} ${text}.` : `${name}: ${text}.` });
  }

  #role(node: Actor): Role {
    return this.#lesson.roles?.[roleOf(node, this.#cast.run)] ?? {};
  }

  #draw(view: View, world: World): Drawing[] {
    return view === undefined ? [] : (this.#role(world.self).draw ?? drawView)(view, world);
  }

  #world(self: Actor, now: number): World {
    const cast = this.#cast;
    return {
      self,
      views: this.#views,
      name: cast.name,
      isDown: (actor) => cast.faultOf(actor, now)?.kind === "crashed",
      get operations() {
        return operationsAt(cast.run, now);
      },
      get messages() {
        return messagesAt(cast.run, now);
      },
    };
  }

  status(actor: Actor, now: number): Status {
    if (isClient(actor)) return this.#statuses.get(actor) ?? {};
    const { run, nodes, outages } = this.#cast;
    const roles = [...new Set(nodes.map((node) => roleOf(node, run)))];
    const series = ROLE_COLORS[roles.indexOf(roleOf(actor, run)) % ROLE_COLORS.length];
    // The reader's code knows its nodes by their IDs.
    if (!this.#lesson.roles) return { series, note: hasRoles(run) && !run.options.names ? actor : undefined };
    const view = this.#views[actor];
    const [role, tone] = (view !== undefined && this.#role(actor).badge?.(view, this.#world(actor, now))) || [];
    const past = outages.findLast(({ actors, to }) => actors.includes(actor) && to <= now);
    const note = past && `${RECOVERIES[past.kind]} at ${seconds(past.to, 2).replace(" ", "\u00a0")}`;
    return { role, tone, series, note };
  }

  #drawNode(node: Actor, now: number): Drawing[] {
    const world = this.#world(node, now);
    const drawings = this.#draw(this.#views[node], world);
    const change = this.#changes.get(node);
    if (!change || now - change.at > FRESH_LATENCIES * this.#cast.latency) return drawings;
    const before = this.#draw(change.before, world);
    return drawings.map((one) =>
      withChanges(
        one,
        before.find(({ title }) => title === one.title),
      ),
    );
  }

  #drawClient(client: Actor, now: number): Drawing[] {
    const world = this.#world(client, now);
    return (
      this.#lesson.client?.(
        world.operations.filter((one) => one.client === client),
        world,
      ) ?? []
    );
  }

  table(now: number, isDown: (actor: Actor) => boolean): Table {
    const { nodes, clients, name } = this.#cast;
    const rowOf = (actor: Actor): Row => {
      const all = isClient(actor) ? this.#drawClient(actor, now) : this.#drawNode(actor, now);
      const shown = all.filter(({ isChanged }, index) => index < MAX_DRAWINGS || isChanged).slice(0, 2 * MAX_DRAWINGS);
      const more = all.length > shown.length ? [{ text: `${all.length - shown.length} more fields` }] : [];
      return { title: name(actor), isStale: isDown(actor), drawings: shown.map(abridged), cells: [more] };
    };
    const rows = [...(this.#lesson.client ? clients : []), ...nodes].map(rowOf);
    const drawn = this.#lesson.roles ? rows.filter(({ drawings = [] }) => drawings.length > 0) : rows;
    return { caption: this.#lesson.client ? "What everyone knows" : "What each node knows", rows: drawn };
  }
}

/** One for each type of request that the workload's generator makes. */
function sampleRequests(client: number, serial: number, run: Run): Record<string, object> {
  const byType = Object.entries(Object.groupBy(samplesOf(client, run), ({ type }) => type));
  return Object.fromEntries(byType.map(([type, all = []]) => [`Send ${type}`, all[serial % all.length]]));
}

export function pictureOf(lesson: Lesson): System {
  const { names = [], links, places = {}, reword = (finding) => finding } = lesson;
  return {
    lesson,
    nodeName: (node, run) => names[node - 1] ?? nameByRole(node, run),
    clientName: (client, run) => (run.options.names ? `c${client}` : `Client ${client}`),
    isUnused: (node, run) => isService(node, run) && !run.messages.some(({ to }) => to === node),
    rename: (finding, cast) => reword(withNames(finding, cast)),
    legend: { ring: "time to its next timer", dot: lesson.routine },
    place(actor, cast) {
      const isPlaced = [...cast.nodes, ...cast.clients].every((one) => one in places);
      return isPlaced ? { x: places[actor][0], y: places[actor][1] } : placeOf(actor, cast);
    },
    hasLink: (a, b) => links?.some((pair) => pair.includes(numberOf(a)) && pair.includes(numberOf(b))) ?? true,
    observe: (cast, say) => new LessonObserver(lesson, cast, say),
    caption(body, run) {
      const operation = historyOf(run).operationOf(body);
      const content = body.type === "invoke" ? (operation?.request ?? plain(body.body)) : plain(body);
      const [label, , tone = "accent"] = wordsOf(lesson, run, content, operation);
      return [body.type === "invoke" && body.final ? `${label} (final check)` : label, tone];
    },
    requests(client, serial, run) {
      const buttons = Object.entries(lesson.requests?.(client, serial) ?? sampleRequests(client, serial, run));
      return Object.fromEntries(buttons.map(([label, request]) => [label, JSON.stringify(request)]));
    },
    timeout: "Fire its next timer",
    liveness: [],
  };
}

export const generic = pictureOf({});
