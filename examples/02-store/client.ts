// A client for the store. Any node will do, because nodes forward writes to the leader. Needs Node 26,
// which runs TypeScript directly.
//
//   ./lab run node examples/02-store/client.ts put albums/alps lake.jpg
//   ./lab run node examples/02-store/client.ts get albums/alps
//   ./lab run node examples/02-store/client.ts get albums/alps --level one
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";

const answerLimitMs = 10_000; // longer than a node waits for the others
const pauseMs = 200;

type Answer = { status: number; version?: string; body: Uint8Array };

class NotDone extends Error {} // nothing was changed, and nothing will be
class Unknown extends Error {} // the write may have been made, or may still be made, or not

// The store's problem document, or a substitute if something else responded.
function problemIn({ status, body }: Answer): { detail: string; reason?: string; outcome?: string } {
  const text = new TextDecoder().decode(body);
  if (status === 0 || status === 599) return { detail: text };
  const substitute = { detail: `unexpected HTTP ${status} response; is this a store node?` };
  try {
    const problem = JSON.parse(text);
    return typeof problem.detail === "string" ? problem : substitute;
  } catch {
    return substitute;
  }
}

// Remembers the version of each key that it has written or read, and asks for nothing older. So it
// reads its own writes, and never an old value after a newer one, whichever node answers.
class Store {
  readonly versions = new Map<string, string>();
  private servers: string[]; // the first is asked
  private patienceMs: number;

  constructor(servers: string[], patienceMs: number) {
    for (const server of servers) {
      if (/[/?#@\s]|:0*$/.test(server) || !URL.canParse(`http://${server}`)) {
        throw new TypeError(`a server must be HOST:PORT, such as 127.0.0.1:4201, not '${server}'`);
      }
    }
    if (!Number.isFinite(patienceMs) || patienceMs < 0) {
      throw new TypeError("the timeout must be a finite number of seconds, 0 or more");
    }
    const first = Math.floor(Math.random() * servers.length);
    this.servers = [...servers.slice(first), ...servers.slice(0, first)];
    this.patienceMs = patienceMs;
  }

  async ask(method: string, key: string, level: string, value?: string): Promise<Answer> {
    if (["", ".", ".."].includes(key)) throw new NotDone('a key cannot be empty, "." or ".."');
    const reported = new Set<string>();
    const end = Date.now() + this.patienceMs;
    while (true) {
      const answer = await this.askOnce(method, key, level, value);
      const { status, version } = answer;
      if (version !== undefined) {
        this.versions.set(key, version);
        return answer;
      }
      const problem = problemIn(answer);
      const words = `${this.servers[0]}: ${problem.detail}`;
      // An error that does not say is the host's: below 500 the store was not asked.
      const outcome = problem.outcome ?? (status < 500 ? "not_done" : "unknown");
      // Made a second time, a write could put its value over a newer one.
      if (outcome === "unknown" && method !== "GET") throw new Unknown(words);
      const isLate = Date.now() > end;
      // The cluster may have lost that version, or been reset. Report it once, then start over.
      const isLost = problem.reason === "too_old" || (isLate && words.includes("at-least"));
      if (isLost && this.versions.delete(key)) throw new NotDone(words);
      const isFinal = status < 500 && status !== 0 && status !== 429;
      if (isFinal || isLate) throw new NotDone(words);
      if (!reported.has(words)) console.error(`${words} (retrying for up to ${this.patienceMs / 1000} s)`);
      reported.add(words);
      this.servers.push(this.servers.shift()!);
      await sleep(pauseMs * (0.5 + Math.random() / 2));
    }
  }

  // Status 0: the node was not reached, 599: it did not answer.
  private async askOnce(method: string, key: string, level: string, body?: string): Promise<Answer> {
    const seen = this.versions.get(key);
    const query = `level=${level}` + (seen === undefined ? "" : `&at-least=${seen}`);
    const url = `http://${this.servers[0]}/kv/${encodeURIComponent(key)}?${query}`;
    try {
      const response = await fetch(url, { method, body, redirect: "manual", signal: AbortSignal.timeout(answerLimitMs) });
      const version = response.headers.get("ETag")?.match(/^"(\d+\.\d+)"$/)?.[1];
      return { status: response.status, version, body: new Uint8Array(await response.arrayBuffer()) };
    } catch (error) {
      const { code, syscall, message } = ((error as Error).cause ?? error) as NodeJS.ErrnoException;
      const notSent = code === "ECONNREFUSED" || syscall === "connect" || syscall === "getaddrinfo" ||
        message === "bad port";
      const cause = `${notSent ? "cannot connect" : "no response"}: ${message || code}`;
      return { status: notSent ? 0 : 599, body: Buffer.from(cause) };
    }
  }
}

const usage =
  "client.ts [--server HOST:PORT]... [--level one|quorum|all] [--timeout-s 30] get KEY | put KEY VALUE | delete KEY";

async function main(): Promise<number> {
  const { values: flags, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      server: { type: "string", multiple: true, default: [1, 2, 3].map((id) => `127.0.0.1:${4200 + id}`) },
      level: { type: "string", default: "quorum" },
      "timeout-s": { type: "string" },
      "patience-s": { type: "string", default: "30" }, // an alias
      help: { type: "boolean", default: false },
    },
  });
  const [what, key, value, ...more] = positionals;
  if (flags.help) return (console.log(usage), 0);
  const known = what === "put" ? value !== undefined : ["get", "delete"].includes(what!) && value === undefined;
  if (!known || key === undefined || more.length > 0) throw new TypeError("expected one of the commands below");
  if (!["one", "quorum", "all"].includes(flags.level)) throw new TypeError("--level must be one, quorum or all");
  // Node has already replaced invalid bytes in the arguments, so the original text is lost.
  if (`${key}${value}`.includes("\uFFFD")) throw new NotDone("the key and the value must be valid UTF-8");
  const store = new Store(flags.server, 1_000 * Number(flags["timeout-s"] ?? flags["patience-s"]));
  const { status, body } = await store.ask(what!.toUpperCase(), key, flags.level, value);
  if (status === 404) console.error("no such key");
  else if (what === "get") process.stdout.write(body);
  else console.log("version", store.versions.get(key));
  return status === 404 ? 1 : 0;
}

try {
  process.exitCode = await main();
} catch (error) {
  const words = (error as Error).message;
  if (error instanceof NotDone) console.error(`not done: ${words}`);
  else if (error instanceof Unknown) console.error(`the write may or may not have been applied: ${words}`);
  else console.error(`${words}\n${usage}`);
  process.exitCode = error instanceof NotDone ? 1 : error instanceof Unknown ? 3 : 2;
}
