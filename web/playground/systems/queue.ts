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
const MAX_CHIPS = 9;

interface Task {
  name: string;
  payload: string;
  state: "waiting" | "leased" | "expired" | "done" | "forgotten";
  attempt: number;
  holder?: Actor;
  since: number;
  until: number;
}

const isWorker = (client: number, run: Run): boolean => client <= run.options.queue.workers;
const nameOf = (id: number, payload: string): string => (payload.endsWith(".jpg") ? payload : `task ${id}`);

class QueueObserver implements Observer {
  readonly #tasks: Task[] = [];
  readonly #byId = new Map<number, Task>();
  readonly #leased = new Set<Task>();
  readonly #sessions = new Map<number, Actor>();
  readonly #requests = new Map<string, Data>();
  readonly #working = new Map<Actor, string>();
  readonly #cast: Cast;
  readonly #say: (note: Note) => void;

  constructor(cast: Cast, say: (note: Note) => void) {
    this.#cast = cast;
    this.#say = say;
  }

  see(event: Event): void {
    const { at, kind, data } = event;
    const actor = actorOf(event);
    this.#expire(at);
    if (kind === "down" || data?.work?.type === "finish") this.#working.delete(actor);
    if (!data) return;
    if (kind === "connect") this.#sessions.set(data.session, actor);
    if (data.work?.type === "produce") {
      const { length } = data.work.tasks;
      this.#say({
        at,
        actor,
        text: `${this.#cast.name(actor)} uploads ${length === 1 ? "a photo" : `${length} photos`}.`,
      });
    }
    if (data.type === "begin") this.#working.set(actor, nameOf(data.task.task, data.task.payload));
    if (data.type === "start" && recovered(data).length === 0) this.#forget(at);
    if (data.type === "request") this.#requests.set(`${data.session} ${data.request}`, data.command);
    const command = kind === "reply" && this.#requests.get(`${data.session} ${data.request}`);
    if (command) this.#onReply(at, this.#sessions.get(data.session) ?? actor, command, data.result);
  }

  #expire(now: number): void {
    for (const task of this.#leased) {
      if (task.state === "leased" && task.until > now) continue;
      this.#leased.delete(task);
      if (task.state !== "leased") continue;
      task.state = "expired";
      const text = `The lease on ${task.name} runs out without an acknowledgement.`;
      this.#say({ at: task.until, text, tone: "warning" });
    }
  }

  #forget(at: number): void {
    const open = this.#tasks.filter(({ state }) => state !== "done" && state !== "forgotten");
    for (const task of open) task.state = "forgotten";
    if (open.length === 0) return;
    this.#say({ at, actor: "n1", tone: "bad", text: "The broker finds no record of its tasks on disk." });
  }

  #onReply(at: number, client: Actor, command: Data, result: Data): void {
    if (result.type === "enqueued") {
      for (const [index, id] of result.tasks.entries()) this.#onEnqueued(at, id, command.tasks[index]?.payload ?? "");
    } else if (result.type === "leased") {
      for (const lease of result.tasks) this.#onLeased(at, client, lease, command.visibility_ms * 1000);
    } else if (["ack", "ack_many", "nack", "extend"].includes(command.type)) {
      for (const held of [command.held].flat()) {
        const isAccepted = result.type === "done" || result.done?.includes(held.task) === true;
        this.#onSettled(at, client, command, this.#byId.get(held.task), isAccepted);
      }
    }
  }

  #taskOf(id: number, payload: string): Task {
    const known = this.#byId.get(id);
    if (known?.payload === payload && known.state !== "forgotten") return known;
    const task: Task = { name: nameOf(id, payload), payload, state: "waiting", attempt: 0, since: 0, until: 0 };
    this.#tasks.push(task);
    this.#byId.set(id, task);
    return task;
  }

  #onEnqueued(at: number, id: number, payload: string): void {
    const twin = this.#tasks.find((task) => task.payload === payload && task.state !== "forgotten");
    const task = this.#taskOf(id, payload);
    const say = (text: string, more?: Partial<Note>) => this.#say({ at, actor: "n1", text, ...more });
    if (!twin) say(`The broker accepts ${task.name}.`);
    else if (twin === task) say(`The broker already has ${task.name}, and replies with the same ID.`, { tone: "good" });
    else say(`The broker stores ${task.name} a second time, as task ${id}.`, { tone: "bad", fact: "duplicate" });
  }

  #onLeased(at: number, holder: Actor, lease: Data, duration: number): void {
    const task = this.#taskOf(lease.task, lease.payload);
    Object.assign(task, { state: "leased", holder, attempt: task.attempt + 1, since: at, until: at + duration });
    this.#leased.add(task);
    const verb = task.attempt > 1 ? "redelivers" : "hands";
    const text = `The broker ${verb} ${task.name} to ${this.#cast.name(holder)}.`;
    this.#say({ at, actor: "n1", text, tone: task.attempt > 1 ? "accent" : undefined });
  }

  #onSettled(at: number, actor: Actor, command: Data, task: Task | undefined, isAccepted: boolean): void {
    if (!task) return;
    const who = this.#cast.name(actor);
    if (!isAccepted) {
      const text = `The broker rejects ${who}'s ${command.type.replace("_many", "")} for ${task.name}.`;
      this.#say({ at, actor: "n1", text, tone: "warning" });
    } else if (command.type === "extend") {
      Object.assign(task, { since: at, until: at + command.visibility_ms * 1000 });
    } else if (command.type === "nack") {
      task.state = "waiting";
      this.#say({ at, actor, text: `${who} returns ${task.name} unfinished.` });
    } else {
      task.state = "done";
      const fact = task.attempt > 1 ? "recovered" : undefined;
      this.#say({ at, actor, text: `${who} has finished ${task.name}.`, tone: "good", fact });
    }
  }

  #stateAt(task: Task, now: number): Task["state"] {
    return task.state === "leased" && task.until <= now ? "expired" : task.state;
  }

  status(actor: Actor, now: number): Status {
    if (actor === "n1") {
      const waiting = this.#tasks.filter(({ state }) => state === "waiting");
      return { tone: "accent", note: `${waiting.length} waiting`, timer: 0 };
    }
    if (!isWorker(numberOf(actor), this.#cast.run)) return { note: "producer" };
    const task = [...this.#leased].find((one) => one.holder === actor && this.#stateAt(one, now) === "leased");
    const note = this.#working.get(actor) ?? task?.name;
    return {
      note: note ?? "idle",
      tone: note ? "accent" : undefined,
      timer: task && (task.until - now) / (task.until - task.since),
    };
  }

  table(now: number, isDown: (actor: Actor) => boolean) {
    const chips = (state: Task["state"], tone: Chip["tone"], holder?: Actor): Chip[][] => {
      const tasks = this.#tasks.filter(
        (one) => this.#stateAt(one, now) === state && (!holder || one.holder === holder),
      );
      const shown: Chip[] = tasks.slice(0, MAX_CHIPS).map(({ name, attempt, until }) => {
        const lease = holder && `lease ${((until - now) / 1e6).toFixed(1)} s`;
        return { text: name, tone, note: lease ?? (attempt > 1 ? `attempt ${attempt}` : undefined) };
      });
      return [tasks.length > MAX_CHIPS ? [...shown, { text: `${tasks.length - MAX_CHIPS} more` }] : shown];
    };
    const workers = this.#cast.clients.filter((client) => isWorker(numberOf(client), this.#cast.run));
    const forgotten = chips("forgotten", "bad");
    const rows = [
      { title: "Waiting", cells: chips("waiting", "quiet") },
      ...workers.map((worker) => ({
        title: this.#cast.name(worker),
        cells: chips("leased", isDown(worker) ? "bad" : "accent", worker),
      })),
      { title: "Expired", cells: chips("expired", "warning") },
      { title: "Done", cells: chips("done", "good") },
      ...(forgotten[0].length > 0 ? [{ title: "Lost", cells: forgotten }] : []),
    ];
    return { caption: "Where each task is", rows };
  }
}

function caption({ type, tasks }: Data): Caption {
  if (type === "lease") return ["request for work", "quiet"];
  if (type === "leased") return tasks[0] ? [nameOf(tasks[0].task, tasks[0].payload), "accent"] : ["no work", "quiet"];
  if (type === "enqueue") return ["upload", "accent"];
  if (type === "ack" || type === "ack_many") return ["ack", "good"];
  if (type === "done" || type === "acked") return ["reply to ack", "quiet"];
  if (type === "enqueued") return ["accepted", "good"];
  return type === "refused" ? ["rejected", "bad"] : [words(type), "warning"];
}

/** The work of a plan line. Each photo's name is also its idempotency key. */
export function upload(number: number, ...photos: string[]): string {
  const tasks = photos.map((photo) => `new_task{payload="${photo}" delay_ms=0 max_attempts=0 key="${photo}"}`);
  return `produce{number=${number} queue="queue-0" tasks=[${tasks.join(" ")}]}`;
}

export const queue: System = {
  nodeName: () => "Broker",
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
    isWorker(client, run) ? {} : { "Upload a photo": upload(serial, unique(PHOTOS, serial)) },
  liveness: ["no-task-lost"],
};
