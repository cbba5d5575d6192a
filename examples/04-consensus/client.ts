// A client for the Raft cluster. It can use any node, because followers forward requests to the
// leader. It needs Node 26 or later, which runs TypeScript directly.
//
//   ./lab run node examples/04-consensus/client.ts put greeting hello
//   ./lab run node examples/04-consensus/client.ts append greeting ', world'
//   ./lab run node examples/04-consensus/client.ts get greeting
//
// Exit status: 0 done, 1 not done or no such key, 2 bad arguments, 3 outcome unknown.
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";

const attemptTimeoutMs = 10_000; // longer than a node's own request timeout
const firstBackoffMs = 100;
const maxBackoffMs = 2_000;

type Outcome = "done" | "not_done" | "unknown";
// Status 0: no response arrived.
type Reply = { outcome: Outcome; detail: string; status: number; headers: Headers; body: Uint8Array };
type Request = { method: string; path: string; body?: string; headers?: Record<string, string> };

class NotDone extends Error {} // nothing was changed, and nothing will be
class SessionExpired extends NotDone {} // the session was evicted, or the cluster was reset
class NoSessions extends NotDone {} // the cluster cannot make a write happen exactly once
class Unknown extends Error {} // the write may or may not take effect

function pathOf(key: string): string {
  if (["", ".", ".."].includes(key)) throw new NotDone('a key cannot be empty, "." or ".."');
  return `/kv/${encodeURIComponent(key)}`;
}

// Retry-After is a number of seconds or, from some proxies, a date.
function msUntil(retryAfter: string): number {
  const seconds = Number(retryAfter);
  const ms = Number.isNaN(seconds) ? Date.parse(retryAfter) - Date.now() : 1_000 * seconds;
  return Number.isNaN(ms) ? 0 : Math.min(ms, 2 ** 31 - 1); // the longest timer
}

// Empty if the body is something else, such as a proxy's error page.
function jsonObject(body: Uint8Array): { outcome?: Outcome; detail?: string; reason?: string; session?: number } {
  try {
    return JSON.parse(new TextDecoder().decode(body)) ?? {};
  } catch {
    return {};
  }
}

class Cluster {
  private session?: Record<string, string>; // the headers that identify it
  private sequence = 0;
  private servers: string[]; // requests go to the first
  private timeoutMs: number;

  constructor(servers: string[], timeoutMs: number) {
    const first = Math.floor(Math.random() * servers.length);
    this.servers = [...servers.slice(first), ...servers.slice(0, first)];
    this.timeoutMs = timeoutMs;
  }

  // The value, or undefined if there is no such key.
  async get(key: string): Promise<Uint8Array | undefined> {
    const reply = await this.request({ method: "GET", path: pathOf(key) });
    return reply.status === 404 ? undefined : reply.body;
  }

  // Returns the key's new version. Only a session makes it safe to retry after a lost response.
  async write(method: string, path: string, body: string, once: boolean): Promise<string> {
    const send = async () => this.request({ method, path, body, headers: once ? await this.nextInSession() : {} });
    const reply = await send().catch((error: unknown) => {
      if (!(error instanceof SessionExpired)) throw error;
      this.session = undefined;
      return send();
    });
    const version = reply.headers.get("ETag");
    if (version === null) throw new Unknown(`${this.servers[0]} returned no version. Is it a Raft node?`);
    return version;
  }

  private async nextInSession(): Promise<Record<string, string>> {
    if (this.session === undefined) {
      const reply = await this.request({ method: "POST", path: "/sessions" });
      const number = jsonObject(reply.body).session;
      if (!Number.isInteger(number)) throw new NotDone(`${this.servers[0]} returned no session. Is it a Raft node?`);
      this.session = { "Raft-Session": `${number}` };
      const cluster = reply.headers.get("Raft-Cluster");
      if (cluster) this.session["Raft-Cluster"] = cluster;
    }
    return { ...this.session, "Raft-Sequence": `${++this.sequence}` };
  }

  // Retries on the next server until the request succeeds, fails permanently or times out.
  private async request(request: Request): Promise<Reply> {
    const deadline = performance.now() + this.timeoutMs;
    const writes = request.method !== "GET" && request.path !== "/sessions";
    let inDoubt = false; // whether an attempt may have taken effect
    const reported = new Set<string>();
    for (let backoffMs = firstBackoffMs; ; backoffMs = Math.min(2 * backoffMs, maxBackoffMs)) {
      const timeoutMs = Math.min(attemptTimeoutMs, Math.max(1_000, deadline - performance.now()));
      const reply = await this.attempt(request, timeoutMs);
      const { outcome, status, detail } = reply;
      if (outcome === "done") return reply;
      inDoubt ||= writes && outcome === "unknown";
      const temporary = status === 0 || status === 429 || status >= 500;
      const remainingMs = deadline - performance.now();
      if (!temporary || (inDoubt && !request.headers?.["Raft-Session"]) || remainingMs <= 0) {
        if (inDoubt) throw new Unknown(detail);
        if (request.path === "/sessions" && jsonObject(reply.body).reason === "invalid") throw new NoSessions(detail);
        throw status === 410 ? new SessionExpired(detail) : new NotDone(detail);
      }
      if (!reported.has(detail)) console.error(`retrying: ${detail}`);
      reported.add(detail);
      this.servers.push(...this.servers.splice(0, 1));
      // Jitter keeps clients that failed together from retrying together.
      const delayMs = Math.max(msUntil(reply.headers.get("Retry-After") ?? "0"), backoffMs * (0.5 + Math.random() / 2));
      await sleep(Math.min(delayMs, remainingMs));
    }
  }

  private async attempt({ method, path, body, headers }: Request, timeoutMs: number): Promise<Reply> {
    const server = this.servers[0];
    try {
      const signal = AbortSignal.timeout(Math.ceil(timeoutMs));
      const response = await fetch(`http://${server}${path}`, { method, body, headers, signal, redirect: "manual" });
      const { status } = response;
      const bytes = new Uint8Array(await response.arrayBuffer());
      const problem = status >= 300 ? jsonObject(bytes) : {};
      // An error without an outcome never reached the cluster if its status is below 500.
      let outcome = problem.outcome ?? (status < 500 ? "not_done" : "unknown");
      if (status < 300 || (method === "GET" && status === 404 && problem.outcome)) outcome = "done";
      return { outcome, detail: problem.detail ?? `status ${status}`, status, headers: response.headers, body: bytes };
    } catch (error) {
      const { code, syscall, message } = ((error as Error).cause ?? error) as NodeJS.ErrnoException;
      const notSent = code === "ECONNREFUSED" || syscall === "connect" || syscall === "getaddrinfo";
      const detail = `${notSent ? "cannot connect to" : "no response from"} ${server} (${message || code})`;
      const outcome = notSent ? "not_done" : "unknown";
      return { outcome, detail, status: 0, headers: new Headers(), body: new Uint8Array() };
    }
  }
}

const usage =
  "client.ts [--server HOST:PORT]... [--timeout-s 60] [--no-session] get KEY | put KEY VALUE | append KEY VALUE";

function address(text: string): string {
  if (URL.canParse(`http://${text}`) && !/[\s/?#@]|:0*$/.test(text)) return text;
  throw new TypeError(`--server: expected HOST:PORT, such as 127.0.0.1:4401, but got '${text}'`);
}

async function main(): Promise<number> {
  const { values: flags, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      server: { type: "string", multiple: true, default: [1, 2, 3, 4, 5].map((id) => `127.0.0.1:${4400 + id}`) },
      "timeout-s": { type: "string" },
      "patience-s": { type: "string" }, // an alias
      "no-session": { type: "boolean", default: false },
      help: { type: "boolean", default: false },
    },
  });
  if (flags.help) {
    console.log(usage);
    return 0;
  }
  const [command = "", key = "", value = ""] = positionals;
  if (!["get", "put", "append"].includes(command)) throw new TypeError("the command must be get, put or append");
  if (positionals.length !== (command === "get" ? 2 : 3)) throw new TypeError(`wrong number of arguments to ${command}`);
  // Node has already replaced any invalid bytes, so sending the text would corrupt it.
  if ((key + value).includes("\uFFFD")) throw new TypeError("the key and value must be valid UTF-8, without U+FFFD");
  const timeoutS = Number(flags["timeout-s"] ?? flags["patience-s"] ?? 60);
  if (!(timeoutS >= 0)) throw new TypeError("--timeout-s must be a number of seconds, 0 or more");
  const cluster = new Cluster(flags.server.map(address), 1_000 * timeoutS);
  if (command === "get") {
    const found = await cluster.get(key);
    process.stdout.write(found ?? "");
    return found === undefined ? 1 : 0;
  }
  const [method, path] = command === "put" ? ["PUT", pathOf(key)] : ["POST", `${pathOf(key)}/append`];
  const version = await cluster.write(method, path, value, !flags["no-session"]).catch((error: unknown) => {
    if (!(error instanceof NoSessions)) throw error;
    console.error("note: this cluster has no sessions; continuing as with --no-session");
    return cluster.write(method, path, value, false);
  });
  console.log("version", version.replaceAll('"', ""));
  return 0;
}

try {
  process.exitCode = await main();
} catch (error) {
  const { message } = error as Error;
  if (error instanceof NotDone) console.error(`not done: ${message}`);
  else if (error instanceof Unknown) console.error(`outcome unknown: ${message}`);
  else console.error(`${message}\n${usage}`);
  process.exitCode = error instanceof NotDone ? 1 : error instanceof Unknown ? 3 : 2;
}
