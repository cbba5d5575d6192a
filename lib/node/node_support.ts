// The node API. The book's reference page "The node API" explains it. You do not need to change this file.
// Times are in milliseconds.
import { createInterface } from "node:readline";

export const UNAVAILABLE = 11; // the request had no effect
export const UNKNOWN = 13; // it may have had one
export const NOT_FOUND = 20;
export const MISMATCH = 22;

/** A request, a reply or a message: plain data, named by its `type`. */
export interface Body {
  type: string;
}

/** A reply to any request. */
export type ErrorReply = { type: "error"; code: number; text?: string };

/** Identifies a request. A client numbers its requests 1, 2, 3, and a retry keeps its number. */
export interface Caller {
  client: string;
  id: number;
}

/** One request as its client saw it. Times are true times, which no node's clock shows. */
export interface Operation<Request = Body, Reply = Body> {
  client: string;
  node: string;
  request: Request;
  reply: Reply | ErrorReply | null;
  called: number;
  returned: number | null;
  final: boolean;
}

// biome-ignore lint/suspicious/noExplicitAny: only your code knows these shapes
type Data = any;

/** The views of the running nodes, by ID. */
export type Views = Record<string, Data>;

const MAX_VALUE_BYTES = 256 << 10;
let input: Data = {}; // the line that is being handled
const MAX_VIEW_DEPTH = 60;
const SYNCHRONOUS = "handlers cannot await or yield. To wait, use setTimer() or send a message, and return";
let actions: string[] | undefined; // of the handler that is running
let places: string[] = []; // of the actions, only in a run that is being explained
let violations = new Map<unknown, object>(); // by their sentences
let given: { nodes: Record<string, NodeClass>; problem: ProblemClass } | undefined;

class Random {
  #state: number = input.seed ?? 0;

  /** An integer from `low` to `high`, both included, that depends only on the seed. */
  random(low: number, high: number): number {
    if (!(low <= high)) throw new RangeError("random() needs low <= high");
    this.#state = (this.#state + 0x6d2b79f5) >>> 0; // Mulberry32, as in the other languages
    let x = Math.imul(this.#state ^ (this.#state >>> 15), this.#state | 1);
    x ^= x + Math.imul(x ^ (x >>> 7), x | 61);
    return low + (((x ^ (x >>> 14)) >>> 0) % (high - low + 1));
  }
}

/** Extend this, and override the handlers that you need. */
export class Node<Request extends Body = Body, Message extends Body = Body, Reply extends Body = Body> extends Random {
  declare readonly id: string;
  declare readonly role: string;
  declare readonly nodes: string[];
  /** The nodes other than this one. */
  declare readonly peers: string[];
  readonly #roles = new Map<string, string>(input.nodes.map((node: string, at: number) => [node, input.roles[at]]));
  readonly #provided: Record<string, unknown>;
  /** Each value as the action that saved it. */
  readonly #saved = new Map(Object.entries(input.saved).map(([key, value]) => [key, JSON.stringify([value])]));

  constructor() {
    super();
    const { id, role, nodes } = input;
    this.#provided = { id, role, nodes: [...nodes], peers: nodes.filter((node: string) => node !== id) };
    provide(this, this.#provided);
  }

  /** Called first, and again on a new instance after every crash. */
  onStart(): void {}

  onRequest(_caller: Caller, _request: Request): void {
    throw new Error(`${this.constructor.name} has no onRequest`);
  }

  onMessage(_sender: string, _message: Message): void {
    throw new Error(`${this.constructor.name} has no onMessage`);
  }

  onTimer(_name: string): void {
    throw new Error(`${this.constructor.name} has no onTimer`);
  }

  /** What explanations and the playground show of this node: by default, its public fields. */
  view(): unknown {
    return Object.fromEntries(Object.entries(this).filter(([name, value]) => value !== this.#provided[name]));
  }

  send(node: string, message: Message): void {
    if (!this.#roles.has(node)) throw new RangeError(`there is no node ${JSON.stringify(node)}`);
    act("send", node, typed(message));
  }

  reply(caller: Caller, message: Reply | ErrorReply): void {
    if (typeof caller?.id !== "number") throw new TypeError("reply() needs the caller that onRequest was given");
    act("reply", caller.client, caller.id, typed(message));
  }

  setTimer(name: string, ms: number): void {
    act("timer", String(name), Math.round(ms));
  }

  cancelTimer(name: string): void {
    act("cancel", String(name));
  }

  /** Whatever the node sends afterwards waits until the value is durable. */
  save(key: string, value: unknown): void {
    this.#saved.set(String(key), act("save", String(key), value));
  }

  load<T>(key: string, fallback: T): T {
    const saved = this.#saved.get(String(key));
    return saved === undefined ? fallback : JSON.parse(saved).at(-1);
  }

  erase(key: string): void {
    act("erase", String(key));
    this.#saved.delete(String(key));
  }

  savedKeys(): string[] {
    return [...this.#saved.keys()].sort();
  }

  now(): number {
    return input.now;
  }

  wallClock(): number {
    return input.wall;
  }

  nodesOf(role: string): string[] {
    return [...this.#roles].flatMap(([node, itsRole]) => (itsRole === role ? [node] : []));
  }

  /** Occupies the node: later output, and all input, waits for so long. */
  busy(ms: number): void {
    act("busy", Math.round(ms));
  }

  /** How many requests and messages are waiting because the node was busy. */
  backlog(): number {
    return input.backlog;
  }
}

/** Your own workload: what clients ask, and what must hold. A check returns what is wrong, or undefined. */
export class Problem<Request extends Body = Body, Reply extends Body = Body> extends Random {
  declare roles: string[];
  declare faults: string;
  declare settings: Record<string, number | string>;
  /** The name of each property, and a sentence that states it. */
  declare promises: Record<string, string>;

  constructor() {
    super();
    provide(this, { roles: ["node", "node", "node"], faults: "all", settings: {}, promises: {} });
  }

  /** Faults in addition to the random ones: a time, and the fault as a plan spells it. */
  script(): [number, string][] {
    return [];
  }

  generate(_role: string, _number: number): Request | undefined {
    return undefined;
  }

  finalRequest(_role: string): Request | undefined {
    return undefined;
  }

  invariant(_views: Views): string | undefined {
    return undefined;
  }

  check(_history: Operation<Request, Reply>[], _views: Views): string | undefined {
    return undefined;
  }

  /** For a check to return. It names the broken promise, and the requests that the explanation starts from. */
  violation(promise: string, what: string, blamed: (Operation<Request, Reply> | Caller)[] = []): string {
    const operations = blamed.filter((one) => "request" in one).map((one) => input.history?.indexOf(one));
    violations.set(what, { promise, what, operations, callers: blamed.filter((one) => !("request" in one)) });
    return what;
  }

  /** In check(): the true times at which each of the run's faults began and ended. */
  faultIntervals(): [number, number][] {
    return input.fault_intervals ?? [];
  }
}

type NodeClass = new () => Node<Data, Data, Data>;
type ProblemClass = new () => Problem<Data, Data>;

/** The last line of an exercise's given.ts. These classes take precedence over those passed to run(). */
export function give(nodes: Record<string, NodeClass>, problem: ProblemClass): void {
  given = { nodes, problem };
}

/** The last line of your program. `nodes` is a class, or one for each role. */
export function run(nodes: NodeClass | Record<string, NodeClass>, problem?: ProblemClass): void {
  if (process.stdin.isTTY) {
    console.error("The simulator runs this program: ./lab sim WORKLOAD --mine NAME");
    process.exit(1);
  }
  // The host kills this process, so Node would never save its cache.
  if (process.env.NODE_COMPILE_CACHE) process.getBuiltinModule("node:module").flushCompileCache();
  console.log = console.error; // console.log() must not corrupt the responses
  let node: Node;

  function step(): string {
    if (input.event === "problem") return JSON.stringify({ result: askProblem(given?.problem ?? problem) }, plain);
    if (input.event === "start") {
      const Class = given?.nodes[input.role] ?? (typeof nodes === "function" ? nodes : nodes[input.role]);
      if (!Class) throw new TypeError(`run() has no class for the role ${input.role}`);
      node = new Class();
      call(node, "onStart");
    }
    if (input.event === "timer") call(node, "onTimer", input.name);
    if (input.event === "message") call(node, "onMessage", input.from, input.body);
    if (input.event === "request") call(node, "onRequest", { client: input.client, id: input.id }, input.body);
    const located = input.locate ? `,"places":${JSON.stringify(places)}` : "";
    return `{"actions":[${actions}]${located},"view":${input.view ? viewOf(node) : null}}`;
  }

  createInterface({ input: process.stdin }).on("line", (line) => {
    [input, actions, places] = [JSON.parse(line), [], []];
    const { setTimeout, setInterval } = globalThis;
    Object.assign(globalThis, { setTimeout: rejectRealTimer, setInterval: rejectRealTimer });
    let response: string;
    try {
      response = step();
    } catch (error) {
      response = JSON.stringify({ error: described(error) });
    }
    Object.assign(globalThis, { setTimeout, setInterval });
    actions = undefined;
    process.stdout.write(`${response}\n`);
  });
}

// Everything below connects your classes to the simulator.

/** Sets the fields, except where your class has a method or a getter of the same name. */
function provide(object: Data, fields: object): void {
  for (const [name, value] of Object.entries(fields)) if (!(name in object)) object[name] = value;
}

function rejectRealTimer(): never {
  throw new Error("setTimeout() and setInterval() use the real clock, not the simulated one; use setTimer()");
}

/** An async handler without `await` has run to its end, so only the others are rejected. */
function call(object: Data, method: string, ...parts: unknown[]): Data {
  const result = object[method](...parts);
  const isAsync = result instanceof Promise;
  const isUnfinished = isAsync ? input.event === "problem" || /\bawait\b/.test(object[method]) : isGenerator(result);
  if (!isUnfinished) return result;
  if (isAsync) result.catch(() => {}); // the error below is the cause
  throw new TypeError(`${method} is ${isAsync ? "async" : "a generator"}: ${SYNCHRONOUS}`);
}

function isGenerator(value: Data): boolean {
  return /Generator$/.test(value?.[Symbol.toStringTag] ?? "");
}

/** A field, a getter or a method with arguments may have the name `view` too. */
function viewMethodOf(owner: object): () => unknown {
  const method = Object.getOwnPropertyDescriptor(owner, "view")?.value;
  return typeof method === "function" && method.length === 0 ? method : viewMethodOf(Object.getPrototypeOf(owner));
}

function viewOf(node: Node): string {
  try {
    const view = viewMethodOf(node).call(node);
    if (view instanceof Promise) throw new TypeError("it cannot be async");
    return JSON.stringify(displayable(view, node)) ?? "null";
  } catch (error) {
    throw Object.assign(new Error(`view() failed with ${error}`), { stack: (error as Error | undefined)?.stack });
  }
}

function typed(message: Body): Body {
  if (typeof message?.type !== "string") throw new TypeError('a message needs a type, as in { type: "ping" }');
  return message;
}

/** Rejects what JSON would silently change. */
function plain(this: unknown, _key: string, value: unknown): unknown {
  if (value instanceof Set) throw new TypeError("a Set cannot be sent or saved; use [...set]");
  if (value instanceof Map) throw new TypeError("a Map cannot be sent or saved; use [...map]");
  const isLost = typeof value === "number" ? !Number.isFinite(value) : value === undefined && Array.isArray(this);
  if (isLost) throw new TypeError(`${value} cannot be sent or saved`);
  if (typeof value === "function") throw new TypeError("a function cannot be sent or saved");
  return value;
}

/** Also rejects an object that load() would return as less than it was. Your own toJSON() decides for its object. */
function restorable(this: Data, key: string, value: unknown): unknown {
  const result = plain.call(this, key, value);
  const original = this[key];
  const isTime = /^\[object (Date|Temporal\.)/.test(Object.prototype.toString.call(original));
  const object = isTime || ArrayBuffer.isView(original) ? original : value;
  if (typeof object !== "object" || object === null || !hasBehavior(Object.getPrototypeOf(object))) return result;
  throw new TypeError(
    `an instance of ${object.constructor.name} cannot be saved, because load() would return it without its methods ` +
      "and private fields; save its data as a plain object, and build the instance again from that",
  );
}

function hasBehavior(prototype: object | null): boolean {
  if (prototype === null || prototype === Object.prototype || prototype === Array.prototype) return false;
  const hasPrivateField = /[\s;{]#\w+\s*[=;}]/.test(String(prototype.constructor));
  return Reflect.ownKeys(prototype).length > 1 || hasPrivateField || hasBehavior(Object.getPrototypeOf(prototype));
}

/** A view may hold anything, including references back to itself. */
function displayable(view: unknown, node: Node): unknown {
  const unfinished = new Set<unknown>(view === node ? [] : [node]); // values that enclose this one, or lead to a cycle
  let cycles = 0;

  function shown(value: Data, depth: number): unknown {
    if (typeof value === "bigint") return String(value);
    if (typeof value !== "object" || value === null) return value;
    if (unfinished.has(value)) {
      cycles += 1;
      return "<cycle>";
    }
    if (depth > MAX_VIEW_DEPTH) return "<too deep>";
    if (typeof value.toJSON === "function") return shown(value.toJSON(), depth + 1);
    const cyclesBefore = cycles;
    unfinished.add(value);
    const isList = Array.isArray(value) || value instanceof Set;
    const entries = isList ? [] : value instanceof Map ? [...value] : Object.entries(value);
    const result = isList
      ? [...value].map((item) => shown(item, depth + 1))
      : Object.fromEntries(entries.map(([key, item]) => [key, shown(item, depth + 1)]));
    if (cycles === cyclesBefore) unfinished.delete(value);
    return result;
  }

  return shown(view, 0);
}

function act(...action: unknown[]): string {
  if (!actions) throw new Error(`this ran after its handler had returned: ${SYNCHRONOUS}`);
  if (actions.length >= input.allowance) {
    throw new Error("a storm: too many messages, saves and timers in one second; do retries multiply?");
  }
  const text = JSON.stringify(action, action[0] === "save" ? restorable : plain);
  if (text.length > MAX_VALUE_BYTES) throw new RangeError(`this value has ${text.length} bytes; the limit is 256 KiB`);
  actions.push(text);
  if (input.locate) places.push(placeOf(new Error()));
  return text;
}

/** The innermost line of your code in the error's stack. */
function placeOf(error: unknown): string {
  return (error as Error | undefined)?.stack?.match(/\/((?!node_support)[\w.-]+\.ts:\d+):\d+/)?.[1] ?? "";
}

function described(error: unknown): string {
  const place = placeOf(error);
  return place ? `${error}, at ${place}` : String(error);
}

function askProblem(Class: ProblemClass | undefined): unknown {
  if (!Class) throw new TypeError("run() was not given a Problem");
  violations = new Map();
  const problem = new Class();
  const verdict = (what: unknown) => violations.get(what) ?? what;
  if (input.call === "generate") return call(problem, "generate", input.role, input.number);
  if (input.call === "final_request") return call(problem, "finalRequest", input.role);
  if (input.call === "script") return call(problem, "script");
  if (input.call === "invariant") return verdict(call(problem, "invariant", input.views));
  if (input.call === "check") return verdict(call(problem, "check", [...input.history], input.views));
  const { roles, faults, settings, promises, invariant, script } = problem;
  const declared = { roles, faults, settings, promises };
  for (const [name, value] of Object.entries(declared)) {
    if (typeof value === "function") throw new TypeError(`a Problem's ${name} must be a value, not a method`);
  }
  if (typeof script !== "function") throw new TypeError("a Problem's script must be a method that returns its faults");
  const defaults = Problem.prototype;
  return { ...declared, has_invariant: invariant !== defaults.invariant, has_script: script !== defaults.script };
}
