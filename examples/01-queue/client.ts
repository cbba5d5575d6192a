// What the producer and the worker in TypeScript share: how to ask the broker until it answers.
// Node 26 or newer runs TypeScript as it stands.
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";

const answerLimitMs = 5_000; // then the request is given up
const firstPauseMs = 200;
const longestPauseMs = 10_000;
const maxRetryAfterMs = 60_000;
// Too much, no broker behind a proxy, stopping, disk full: later it may be taken.
const notNow = [408, 429, 500, 502, 503, 504, 507];
export const notABroker = "the response is not from a queue broker";

export type Answer = { status: number; body: any };

const stop = new AbortController();
for (const signal of ["SIGTERM", "SIGINT"]) process.on(signal, () => stop.abort());

export function stopping(): boolean {
  return stop.signal.aborted;
}

// Ends early when the program is to stop, or `sooner` is aborted.
export async function pause(ms: number, sooner = stop.signal): Promise<void> {
  await sleep(ms, undefined, { signal: sooner }).catch(() => {});
}

// Retry-After is a number of seconds or, from some proxies, a date.
function msUntil(retryAfter: string | null): number {
  const seconds = Number(retryAfter ?? 0);
  const ms = Number.isNaN(seconds) ? Date.parse(retryAfter!) - Date.now() : 1_000 * seconds;
  return Number.isNaN(ms) ? 0 : Math.min(ms, maxRetryAfterMs);
}

// A whole number that is too large for a number here is a bigint: no payload loses its last digits.
function exact(_name: string, value: unknown, context?: { source: string }): unknown {
  const source = context?.source ?? "";
  const isRounded = typeof value === "number" && !Number.isSafeInteger(value) && /^-?\d+$/.test(source);
  return isRounded ? BigInt(source) : value;
}

// The answer's JSON. Whatever else answers, such as a proxy, may have none.
function answerIn(status: number, text: string): any {
  try {
    const body = JSON.parse(text, exact);
    if (body !== null && (status < 300 || body.detail)) return body;
  } catch {
    // not JSON
  }
  return { detail: `status ${status}, and ${notABroker}` };
}

// Asks until the broker answers; nothing if the program is to stop before that. The request may
// arrive several times: a lost answer looks like a lost request. So it must be one that does no
// harm when it comes again.
export async function ask(url: string, body: object): Promise<Answer | undefined> {
  for (let limitMs = firstPauseMs; ; limitMs = Math.min(2 * limitMs, longestPauseMs)) {
    let retryAfterMs = 0;
    let cause: string;
    try {
      const response = await fetch(url, {
        method: "POST",
        headers: { "Content-Type": "application/json" },
        body: JSON.stringify(body),
        redirect: "manual",
        signal: AbortSignal.timeout(answerLimitMs),
      });
      const { status } = response;
      const answer = { status, body: answerIn(status, await response.text()) };
      if (!notNow.includes(status)) return answer;
      cause = answer.body.detail;
      retryAfterMs = msUntil(response.headers.get("Retry-After"));
    } catch (error) {
      const { message, code } = ((error as Error).cause ?? error) as NodeJS.ErrnoException;
      if (message === "bad port") {
        return { status: 0, body: { detail: "fetch() blocks this port; move the broker to another" } };
      }
      cause = `no response (${message || code})`;
    }
    console.error(`${new URL(url).host}: ${cause}; trying again`);
    // Jitter keeps clients that failed together from retrying together.
    await pause(Math.max(retryAfterMs, limitMs * (0.5 + Math.random() / 2)));
    if (stopping()) return undefined;
  }
}

// The flags that have a default here, each with a value; numbers where the default is one.
export function readFlags<Flags extends Record<string, string | number>>(defaults: Flags): Flags {
  const names = Object.keys(defaults);
  const usage = `flags: ${names.map((name) => `[--${name} ${defaults[name]}]`).join(" ")}`;
  if (process.argv.includes("--help")) {
    console.log(usage);
    process.exit(0);
  }
  try {
    const options = Object.fromEntries(names.map((name) => [name, { type: "string" as const }]));
    const given: Record<string, unknown> = parseArgs({ options }).values;
    const flags: Record<string, unknown> = { ...defaults, ...given };
    for (const name of names.filter((name) => typeof defaults[name] === "number")) {
      if (!/^[1-9]\d{0,8}$/.test(String(flags[name]))) {
        throw new Error(`--${name} must be a number, 1 or more`);
      }
      flags[name] = Number(flags[name]);
    }
    const server = `http://${flags.server}/`;
    if (!URL.canParse(server) || /^$|\/\/|[@?#\s]|:0$/.test(String(flags.server))) {
      throw new Error("--server: expected HOST:PORT, such as 127.0.0.1:4100");
    }
    return flags as Flags;
  } catch (error) {
    console.error(`${(error as Error).message}\n${usage}`);
    process.exit(2);
  }
}
