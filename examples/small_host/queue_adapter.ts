// The queue on the small host: its configuration, and the routes that producers and workers need.
import { spawnSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import type { Request, Response, Route } from "./api.ts";
import { BadRequest, checkWriteHeaders, jsonResponse, parameters, problem } from "./api.ts";
import { Host, type MakeCore } from "./host.ts";
import { type Json, stop } from "./log.ts";
import { readOptions } from "./options.ts";

const CONFIG = { max_queue_length: 100_000, default_attempts: 5, backoff_ms: 1000, max_backoff_ms: 300_000,
  max_keys: 1_000_000, key_window_ms: 3_600_000,
  max_waiting: 512 }; // long polls; this host has no more connections than that
const MAX_PAYLOAD_BYTES = 64 * 2 ** 10;
const MAX_BATCH = 100;
const MAX_DEPTH = 64;
const POLL_MS = 100;
const PROBE_TIMEOUT_MS = 60_000;
const NUMBERS: Record<string, [low: number, high: number, fallback: number]> = {
  delay_ms: [0, 604_800_000, 0],
  max_attempts: [1, 100, CONFIG.default_attempts],
  max: [1, MAX_BATCH, 1],
  visibility_ms: [1, 3_600_000, 30_000],
  wait_ms: [0, 30_000, 0],
};
const REFUSALS: Record<string, [number, string]> = {
  no_such_task: [404, "This queue has no such task."],
  stale_lease: [409, "The task is completed, or no longer held under this lease."],
  key_reused: [422, "This idempotency key was already used with another payload; use a new key for a new task."],
  queue_full: [429, "The queue is full; retry later."],
  too_many_keys: [429, "The limit of idempotency keys is reached; retry when old keys have expired."],
};

class QueueHost extends Host {
  startCore(recovered: Json, incarnation: number): void {
    if (recovered.log.length > 0 && lacksLog()) {
      const advice = "No tasks were changed. Choose another --data-dir.";
      stop(`${this.options.dataDir} holds tasks, but this core has no log and would ignore them. ${advice}`);
    }
    // Lease tokens contain the incarnation. A new or restored folder repeats the count, but not the time.
    super.startCore(recovered, Math.max(incarnation, Date.now() * 1000));
  }

  routes(): Route[] {
    return [
      ["POST", "/queues/{queue}/tasks", this.enqueue.bind(this)],
      ["POST", "/queues/{queue}/leases", this.lease.bind(this)],
      ["POST", "/queues/{queue}/tasks/{id}/{verb}", this.updateLease.bind(this)],
    ];
  }

  async enqueue(request: Request, queue: string): Promise<Response> {
    const body = jsonIn(request, "Idempotency-Key");
    const tasks = isObject(body) && "tasks" in body ? fields(body, "tasks").tasks : [body];
    if (!Array.isArray(tasks) || tasks.length < 1 || tasks.length > MAX_BATCH) {
      throw new BadRequest(`"tasks" must be an array of 1 to ${MAX_BATCH} tasks.`);
    }
    const command = { type: "enqueue", queue: checkedName("queue", queue), tasks: tasks.map(newTask) };
    const header = request.headers["idempotency-key"];
    if (header !== undefined) {
      const key = checkedIdempotencyKey(String(header).replace(/^"(.*)"$/, "$1"));
      if (tasks.length !== 1 || !["", key].includes(command.tasks[0].key)) {
        throw new BadRequest("Idempotency-Key needs exactly one task, with no other idempotency_key.");
      }
      command.tasks[0].key = key;
    }
    return responseTo(await this.ask(request, command));
  }

  async lease(request: Request, queue: string): Promise<Response> {
    const body = fields(jsonIn(request), "worker", "max", "visibility_ms", "wait_ms");
    checkedName("worker", body.worker);
    const command = { type: "lease", queue: checkedName("queue", queue), ...body };
    const deadline = performance.now() + body.wait_ms;
    let result = await this.ask(request, command);
    // The stages ignore wait_ms and answer at once. Without this loop, an idle worker would spin.
    while (result.tasks?.length === 0 && performance.now() < deadline) {
      await sleep(POLL_MS);
      result = await this.ask(request, { ...command, wait_ms: 0 });
    }
    return responseTo(result);
  }

  async updateLease(request: Request, queue: string, task: string, verb: string): Promise<Response> {
    if (!["ack", "nack", "extend"].includes(verb) || !/^\d{1,20}$/.test(task)) {
      throw new BadRequest("The path must end with a task's ID and /ack, /nack or /extend.", 404);
    }
    const { lease, ...rest } = fields(jsonIn(request), "lease", ...(verb === "extend" ? ["visibility_ms"] : []));
    const token = typeof lease === "string" && /^(\d{1,20})-(\d{1,20})$/.exec(lease);
    if (!token) throw new BadRequest('"lease" must be the token that came with the task, such as "3-17".');
    const held = { task, lease: { incarnation: token[1], number: token[2] } };
    return responseTo(await this.ask(request, { type: verb, queue: checkedName("queue", queue), held, ...rest }));
  }
}

/**
 * Whether this program's core, on an empty disk, acknowledges a task without a write.
 * It runs in another process, so that the task cannot stay behind in a global variable.
 */
function lacksLog(): boolean {
  const empty = { snapshot: [], covered: "0", log: [], last_control: "0", last_bulk: "0" };
  const command = { type: "enqueue", queue: "probe", tasks: [newTask({ payload: 0 })] };
  const now = { mono: "0", wall: "0" };
  const input = [
    { now, config: CONFIG, seed: "1", input: { type: "start", recovered: empty, incarnation: "1" } },
    { now, input: { type: "request", session: "1", request: "1", command } },
    { now: { ...now, mono: String(60 * 10 ** 6) }, input: { type: "timeout" } },
  ].map((line) => `${JSON.stringify(line)}\n`).join("");
  const options = { input, encoding: "utf8", timeout: PROBE_TIMEOUT_MS } as const;
  const { stdout } = spawnSync(process.execPath, [...process.execArgv, process.argv[1]], options);
  const readies = stdout.split("\n").flatMap((line) => (line.startsWith('{"ready"') ? [JSON.parse(line).ready] : []));
  const results = readies.flatMap(({ replies }) => replies.map(({ result }: Json) => result.type));
  return results.includes("enqueued") && readies.every(({ writes }) => writes.length === 0);
}

const isObject = (value: unknown): value is Json => typeof value === "object" && value !== null;

/** Keeps the digits of any number that JSON.parse() would round, such as a 64-bit ID in a payload. */
function parseExactly(bytes: Buffer): unknown {
  const text = new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  return JSON.parse(text, (_name, value, context?: { source: string }) =>
    typeof value === "number" && !Number.isSafeInteger(value) ? (JSON as Json).rawJSON(context?.source) : value,
  );
}

function jsonIn(request: Request, ...acceptedHeaders: string[]): unknown {
  checkWriteHeaders(request, ...acceptedHeaders);
  parameters(request, {});
  try {
    return parseExactly(request.body);
  } catch (error) {
    throw new BadRequest(`The body must be JSON in UTF-8: ${(error as Error).message}.`);
  }
}

/** Checks an object's members, and fills in the defaults of its numbers. */
function fields(value: unknown, required: string, ...optional: string[]): Json {
  if (!isObject(value) || !(required in value)) {
    throw new BadRequest(`Expected an object with the member "${required}".`);
  }
  for (const name of Object.keys(value)) {
    if (name !== required && !optional.includes(name)) throw new BadRequest(`The member "${name}" is unknown.`);
  }
  for (const name of optional.filter((name) => name in NUMBERS)) {
    const [low, high, fallback] = NUMBERS[name];
    if (!(name in value)) value[name] = fallback;
    if (!Number.isInteger(value[name]) || value[name] < low || value[name] > high) {
      throw new BadRequest(`"${name}" must be an integer from ${low} to ${high}.`);
    }
  }
  return value;
}

function checkedName(kind: string, name: unknown): string {
  if (typeof name === "string" && /^[\w-][\w.-]{0,99}$/.test(name)) return name;
  throw new BadRequest(`A ${kind}'s name has 1 to 100 letters, digits, '-', '_' and '.', and no '.' first.`);
}

function checkedIdempotencyKey(key: unknown): string {
  if (typeof key === "string" && /^[!-~]{1,200}$/.test(key)) return key;
  throw new BadRequest("An idempotency key has 1 to 200 visible ASCII characters.");
}

/** A payload that is too deeply nested to encode would fail every lease request that includes it. */
function checkDepth(value: unknown, depth = 0): void {
  if (depth > MAX_DEPTH) throw new BadRequest(`A payload is nested more than ${MAX_DEPTH} levels deep.`);
  if (isObject(value)) for (const item of Object.values(value)) checkDepth(item, depth + 1);
}

function newTask(value: unknown): Json {
  const task = fields(value, "payload", "delay_ms", "max_attempts", "idempotency_key");
  const { delay_ms, max_attempts } = task;
  const key = "idempotency_key" in task ? checkedIdempotencyKey(task.idempotency_key) : "";
  checkDepth(task.payload);
  const payload = Buffer.from(JSON.stringify(task.payload));
  if (payload.length > MAX_PAYLOAD_BYTES) throw new BadRequest(`A payload exceeds ${MAX_PAYLOAD_BYTES} bytes.`, 413);
  return { payload: payload.toString("base64"), delay_ms, max_attempts, key };
}

function leasedTask(task: Json): Json {
  return {
    id: task.task,
    lease: `${task.lease.incarnation}-${task.lease.number}`,
    attempt: task.attempt,
    max_attempts: task.max_attempts,
    expires_at_ms: Math.floor(Number(task.expires_at) / 1000),
    payload: parseExactly(Buffer.from(task.payload, "base64")),
  };
}

function responseTo(result: Json): Response {
  if (result.type === "enqueued") return jsonResponse(201, { ids: result.tasks });
  if (result.type === "leased") return jsonResponse(200, { tasks: result.tasks.map(leasedTask) });
  if (result.type === "done") return { status: 204, headers: {} };
  const [status, detail] = REFUSALS[result.reason] ?? [400, "This core does not support the request."];
  const reused = { idempotency_key: result.key, id: result.task };
  return problem(status, result.reason, `${detail} Nothing was changed.`, "not_done", reused);
}

export function main(makeCore: MakeCore): Promise<void> {
  return new QueueHost(readOptions("queue", 4100, { hasPeers: false }), makeCore, CONFIG).run();
}
