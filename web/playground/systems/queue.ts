// The queue: where each task is, judging by the broker's replies.
import type { Chip } from "../../../lib/page/cluster.js";
import { inColumn } from "../../../lib/page/layout.js";
import type { Data, Event, Run } from "../../engine/events.ts";
import {
  type Actor,
  actorOf,
  type Caption,
  type Cast,
  type Note,
  numberOf,
  type Observer,
  recovered,
  type Status,
  type System,
  unique,
  words,
} from "./system.ts";

const PHOTOS = ["fox.jpg", "elk.jpg", "bee.jpg", "yak.jpg", "koi.jpg", "emu.jpg"];
const MAX_CHIPS = 12;
/** A longer row shows only its pictures. */
const MAX_NAMED_CHIPS = 3;

interface Task {
  id: number;
  name: string;
  payload: string;
  state: "waiting" | "leased" | "expired" | "done" | "dead" | "lost" | "forgotten";
  attempt: number;
  /** The worker whose lease was still valid when the task was last handed out. */
  rival?: Actor;
  /** The latest lease. A holder that is gone has crashed, or never got the task. */
  lease?: { holder: Actor; token: string; since: number; until: number; isLast: boolean; isGone: boolean };
  /** Who finished it with an earlier lease. */
  intruder?: Actor;
}

const isWorker = (client: number, run: Run): boolean => client <= run.options.queue.workers;
const nameOf = (id: number, payload: string): string => /^\w+\.jpg/.exec(payload)?.[0] ?? `task ${id}`;
const photos = (count: number): string => (count === 1 ? "a photo" : `${count} photos`);

class QueueObserver implements Observer {
  readonly #tasks: Task[] = [];
  readonly #byId = new Map<number, Task>();
  readonly #leased = new Set<Task>();
  readonly #sessions = new Map<number, Actor>();
  readonly #connected = new Map<Actor, number>();
  readonly #requests = new Map<string, Data>();
  readonly #working = new Map<Actor, string>();
  readonly #begun = new Set<string>();
  readonly #uploads = new Map<Actor, Status & { count: number }>();
  readonly #rejected: Chip[] = [];
  /** When each task is handed out for the last time in the run. Only that tells a lost task from a waiting one. */
  readonly #lastLeased = new Map<number, number>();
  readonly #cast: Cast;
  readonly #say: (note: Note) => void;

  constructor(cast: Cast, say: (note: Note) => void) {
    this.#cast = cast;
    this.#say = say;
    for (const { body, sent } of cast.run.messages) {
      if (body?.type === "leased") for (const { task } of body.tasks) this.#lastLeased.set(task, sent);
    }
  }

  see(event: Event): void {
    const { at, kind, data, client } = event;
    const actor = actorOf(event);
    this.#expire(at);
    if (client && (kind === "down" || data?.type === "disconnected")) this.#onGone(actor, kind === "down");
    if (kind === "down" || data?.work?.type === "finish") this.#working.delete(actor);
    if (!data) return;
    if (kind === "connect") {
      this.#sessions.set(data.session, actor);
      this.#connected.set(actor, data.session);
    }
    if (client) this.#atProducer(at, actor, data);
    if (data.type === "begin") {
      this.#working.set(actor, this.#byId.get(data.task.task)?.name ?? nameOf(data.task.task, data.task.payload));
      this.#begun.add(JSON.stringify(data.task.lease));
    }
    if (data.type === "start" && recovered(data).length === 0) this.#forget(at);
    if (data.type === "request") this.#requests.set(`${data.session} ${data.request}`, data.command);
    const command = kind === "reply" && this.#requests.get(`${data.session} ${data.request}`);
    if (command) this.#onReply(at, data.session, command, data.result);
  }

  #onGone(client: Actor, hasCrashed: boolean): void {
    this.#connected.delete(client);
    for (const { lease } of this.#tasks) {
      if (lease?.holder === client && (hasCrashed || !this.#begun.has(lease.token))) lease.isGone = true;
    }
  }

  #atProducer(at: number, actor: Actor, { type, work, tasks, reason, result }: Data): void {
    const before = this.#uploads.get(actor);
    const batch = work?.type === "produce" ? work.tasks : work?.command?.type === "enqueue" && work.command.tasks;
    const count = (before?.count ?? 0) + (batch ? 1 : 0);
    const tell = (sentence: string, role: string, note: string, tone?: Note["tone"]) => {
      this.#uploads.set(actor, { count, role, note, tone });
      this.#say({ at, actor, tone, text: `${this.#cast.name(actor)} ${sentence}.` });
    };
    if (batch) {
      tell(`uploads ${photos(batch.length)}`, "uploading…", "");
    } else if (type === "produced") {
      const note = tasks.length === 1 ? `upload ${count} is task ${tasks[0]}` : photos(tasks.length);
      tell("learns that the upload is stored", "stored", note, "good");
    } else if (type === "delayed") {
      tell(`is rejected (${words(reason)}) and will retry`, "rejected", `${words(reason)}, will retry`, "warning");
    } else if (type === "answered" && result?.reason === "queue_full") {
      tell("is rejected (queue full), and nothing was stored", "rejected", "queue full", "warning");
    } else if (type === "disconnected" && before?.role === "uploading…") {
      tell("gets no reply, and will retry", "no reply", "will retry", "warning");
    }
  }

  #expire(now: number): void {
    for (const task of this.#leased) {
      const state = this.#stateAt(task, now);
      if (state === "leased") continue;
      this.#leased.delete(task);
      if (task.state !== "leased" || !task.lease) continue;
      task.state = "expired";
      const { until: at, holder } = task.lease;
      const text = `${this.#cast.name(holder)}'s lease on ${task.name} runs out without an ack`;
      if (state === "lost") this.#say({ at, actor: "n1", tone: "bad", text: `${text}, and nobody gets it again.` });
      else this.#say({ at, tone: "warning", text: `${text}.` });
    }
  }

  #forget(at: number): void {
    const open = this.#tasks.filter(({ state }) => state !== "done" && state !== "forgotten");
    for (const task of open) task.state = "forgotten";
    if (open.length === 0) return;
    this.#say({ at, actor: "n1", tone: "bad", text: "The broker restarts with no record of its tasks." });
  }

  #onReply(at: number, session: number, command: Data, result: Data): void {
    const client = this.#sessions.get(session) ?? "n1";
    if (result.type === "enqueued") {
      for (const [index, id] of result.tasks.entries()) this.#onEnqueued(at, id, command.tasks[index]?.payload ?? "");
    } else if (result.type === "leased") {
      const isGone = this.#connected.get(client) !== session;
      for (const lease of result.tasks) this.#onLeased(at, client, lease, command.visibility_ms * 1000, isGone);
    } else if (["ack", "ack_many", "nack", "extend"].includes(command.type)) {
      for (const held of [command.held].flat()) {
        const isAccepted = result.type === "done" || result.done?.includes(held.task) === true;
        this.#onSettled(at, client, command, held, isAccepted);
      }
    }
  }

  #taskOf(id: number, payload: string): Task {
    const known = this.#byId.get(id);
    if (known?.payload === payload && known.state !== "forgotten") return known;
    const task: Task = { id, name: nameOf(id, payload), payload, state: "waiting", attempt: 0 };
    this.#tasks.push(task);
    this.#byId.set(id, task);
    return task;
  }

  #onEnqueued(at: number, id: number, payload: string): void {
    const twins = this.#tasks.filter((task) => task.payload === payload && task.state !== "forgotten");
    const task = this.#taskOf(id, payload);
    const say = (text: string, tone?: Note["tone"]) => this.#say({ at, actor: "n1", text, tone });
    if (twins.length === 0) say(`The broker accepts ${task.name}.`);
    else if (twins.includes(task)) say(`The broker already has ${task.name}, and replies with the same ID.`, "good");
    else {
      say(`The broker stores ${twins[0].name} again, as task ${id}.`, "bad");
      task.name += ` (${twins.length + 1})`;
    }
  }

  #onLeased(at: number, holder: Actor, leased: Data, duration: number, isGone: boolean): void {
    const task = this.#taskOf(leased.task, leased.payload);
    const rival = task.state === "leased" && task.lease?.holder;
    const isLast = leased.attempt === leased.max_attempts;
    task.lease = { holder, token: JSON.stringify(leased.lease), since: at, until: at + duration, isLast, isGone };
    task.state = "leased";
    task.rival = rival || undefined;
    if (!rival) task.attempt++;
    this.#leased.add(task);
    const say = (text: string, tone?: Note["tone"]) =>
      this.#say({ at, actor: "n1", text: `The broker ${text}.`, tone });
    const delivery = `${task.name} to ${this.#cast.name(holder)}`;
    if (rival) say(`hands ${delivery}, although ${this.#cast.name(rival)}'s lease has not run out`, "warning");
    else if (task.attempt > 1) say(`redelivers ${delivery}`, "accent");
    else say(`hands ${delivery}`);
  }

  #onSettled(at: number, actor: Actor, { type, visibility_ms }: Data, held: Data, isAccepted: boolean): void {
    const task = this.#byId.get(held.task);
    if (!task?.lease) return;
    const { name, lease } = task;
    const who = this.#cast.name(actor);
    const say = (text: string, tone?: Note["tone"]) => this.#say({ at, actor, text, tone });
    if (!isAccepted) {
      const request = type === "extend" ? "renewal" : type.replace("_many", "");
      say(`The broker rejects ${who}'s ${request} for ${name}.`, "warning");
      if (request === "ack") this.#rejected.push({ text: name, note: `from ${who}`, tone: "warning" });
    } else if (type === "extend") {
      Object.assign(lease, { since: at, until: at + visibility_ms * 1000 });
      say(`${who} renews its lease on ${name}.`);
    } else if (type === "nack") {
      task.state = lease.isLast && !this.#returns(task, at) ? "dead" : "waiting";
      say(`${who} fails at ${name}${task.state === "dead" ? ", which becomes a dead letter" : ""}.`, "warning");
    } else if (task.state !== "done" && JSON.stringify(held.lease) !== lease.token) {
      Object.assign(task, { state: "done", intruder: actor });
      say(
        `The broker accepts ${who}'s ack for ${name}, which it has since given to ${this.#cast.name(lease.holder)}.`,
        "bad",
      );
    } else {
      task.state = "done";
      say(`${who} has finished ${name}.`, "good");
    }
  }

  #returns({ id }: Task, after: number): boolean {
    return (this.#lastLeased.get(id) ?? 0) >= after;
  }

  #stateAt(task: Task, now: number): Task["state"] {
    const { state, lease } = task;
    if (!lease || (state !== "leased" && state !== "expired") || lease.until > now) return state;
    const hasLoss = this.#cast.run.findings.some(({ name }) => name === "no-task-lost");
    return hasLoss && lease.isGone && !this.#returns(task, lease.since + 1) ? "lost" : "expired";
  }

  status(actor: Actor, now: number): Status {
    if (actor === "n1") {
      const waiting = this.#tasks.filter(({ state }) => state === "waiting");
      return { tone: "accent", note: `${waiting.length} waiting`, timer: 0 };
    }
    if (!isWorker(numberOf(actor), this.#cast.run)) {
      const { role, note, tone } = this.#uploads.get(actor) ?? { note: "producer" };
      return { role, note, tone, timer: 0 };
    }
    const held = [...this.#leased].filter((task) => this.#stateAt(task, now) === "leased");
    const lease = held.findLast((task) => task.lease?.holder === actor)?.lease;
    const note = this.#working.get(actor);
    const timer = lease ? (lease.until - now) / (lease.until - lease.since) : 0;
    return { note: note ?? "idle", tone: note ? "accent" : undefined, timer };
  }

  #chipOf(task: Task, now: number): Chip {
    const { name: text, attempt, lease, rival, intruder } = task;
    const holder = lease && this.#cast.name(lease.holder);
    const again = attempt > 1 ? `attempt ${attempt}` : undefined;
    const chips: Record<Task["state"], Omit<Chip, "text">> = {
      waiting: { tone: "quiet", note: attempt > 0 ? `failed ${attempt}×` : undefined },
      leased: rival
        ? { tone: "bad", note: `${holder}, but also ${this.#cast.name(rival)}` }
        : { tone: "accent", note: again ? `${holder}, ${again}` : holder },
      expired: { tone: "warning", note: `was ${holder}'s` },
      done: intruder
        ? { tone: "bad", note: `late ack from ${this.#cast.name(intruder)}` }
        : { tone: "good", note: again },
      dead: { tone: "bad", note: `failed ${attempt}×` },
      lost: { tone: "bad", note: `with ${holder}` },
      forgotten: { tone: "bad", note: "in the restart" },
    };
    return { text, ...chips[this.#stateAt(task, now)] };
  }

  table(now: number) {
    const row = (title: string, chips: Chip[]) => {
      const shown = chips
        .slice(-MAX_CHIPS)
        .map((chip) => ({ ...chip, isSmall: chips.length > MAX_NAMED_CHIPS && !chip.note }));
      return {
        title,
        cells: [chips.length > MAX_CHIPS ? [{ text: `${chips.length - MAX_CHIPS} more` }, ...shown] : shown],
      };
    };
    const tasks = (...states: Task["state"][]) =>
      this.#tasks.filter((task) => states.includes(this.#stateAt(task, now))).map((task) => this.#chipOf(task, now));
    const unusual = [
      row("Expired", tasks("expired")),
      row("Rejected acks", this.#rejected),
      row("Dead letters", tasks("dead")),
      row("Lost", tasks("lost", "forgotten")),
    ];
    const usual = [row("Waiting", tasks("waiting")), row("Leased", tasks("leased")), row("Done", tasks("done"))];
    return { caption: "Where each task is", rows: [...usual, ...unusual.filter(({ cells }) => cells[0].length > 0)] };
  }
}

function caption({ type, tasks, refused }: Data): Caption {
  if (type === "lease") return ["request for work", "quiet"];
  if (type === "leased") return tasks[0] ? [nameOf(tasks[0].task, tasks[0].payload), "accent"] : ["no work", "quiet"];
  if (type === "enqueue") return ["upload", "accent"];
  if (type === "ack" || type === "ack_many") return ["ack", "good"];
  if (type === "acked" && refused.length > 0) return ["rejected", "bad"];
  if (["done", "acked", "list_dead", "dead_letters"].includes(type)) return [words(type), "quiet"];
  if (type === "extend") return ["renew", "accent"];
  if (type === "enqueued") return ["accepted", "good"];
  return type === "refused" ? ["rejected", "bad"] : [words(type), "warning"];
}

const tasksOf = (names: string[], hasKeys: boolean): string =>
  names.map((name) => `new_task{payload="${name}" delay_ms=0 max_attempts=0 key="${hasKeys ? name : ""}"}`).join(" ");

/** The work of a plan line. The client retries, with each photo's name as its idempotency key. */
export const upload = (...names: string[]): string =>
  `produce{number=1 queue="queue-0" tasks=[${tasksOf(names, true)}]}`;
/** The client makes up new keys, which the broker has never seen. */
export const uploadAnew = (name: string): string =>
  `produce{number=1 queue="queue-0" tasks=[${tasksOf([name], false)}]}`;
/** The client does not retry. */
export const uploadOnce = (...names: string[]): string =>
  `ask{number=1 command=enqueue{queue="queue-0" tasks=[${tasksOf(names, true)}]}}`;

export const queue: System = {
  nodeName: () => "Broker",
  // A photo is stored as a task, so that reply keeps the task's number.
  rename: (text, { run }) =>
    text.replace(/(?<!stored as )\b[Tt]ask (\d+)(?: \(\w+\.jpg\))?/g, (task, id) => {
      const leases = run.messages.flatMap(({ body }) => (body?.type === "leased" ? body.tasks : []));
      const payloads = new Set(leases.filter((lease) => lease.task === Number(id)).map(({ payload }) => payload));
      return payloads.size === 1 ? nameOf(id, [...payloads][0]) : task;
    }),
  legend: { ring: "time left on the lease", dot: "routine message, such as asking for work" },
  place(actor, { clients, run }) {
    if (actor === "n1") return inColumn(0, 1, 0.48);
    const side = isWorker(numberOf(actor), run);
    const group = clients.filter((client) => isWorker(numberOf(client), run) === side);
    return inColumn(group.indexOf(actor), group.length, side ? 0.86 : 0.13);
  },
  hasLink: () => false,
  observe: (cast, say) => new QueueObserver(cast, say),
  caption,
  requests: (client, serial, run): Record<string, string> =>
    isWorker(client, run) ? {} : { "Upload a photo": upload(unique(PHOTOS, serial)) },
  liveness: ["no-task-lost"],
};
