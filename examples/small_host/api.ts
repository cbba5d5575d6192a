// What an adapter builds its routes from: requests, responses, errors and routing.
import { type IncomingHttpHeaders, STATUS_CODES } from "node:http";

const MAX_KEY_BYTES = 512;
// These headers change the meaning of a write, so ignoring one would do something that the client did not ask for.
const WRITE_MODIFIERS = ["If", "If-Match", "If-None-Match", "If-Unmodified-Since", "Range", "Content-Range",
  "Idempotency-Key"];

export type Response = { status: number; body?: Buffer | string; headers: Record<string, string> };

export function jsonResponse(status: number, value: unknown, contentType = "application/json"): Response {
  return { status, body: `${JSON.stringify(value)}\n`, headers: { "Content-Type": contentType } };
}

/** An error. The outcome "not_done" tells the client that nothing was changed, so a retry is safe. */
export function problem(status: number, reason: string, detail: string, outcome = "not_done", more = {}): Response {
  const body = { type: "about:blank", title: STATUS_CODES[status], status, detail, reason, outcome, ...more };
  return jsonResponse(status, body, "application/problem+json");
}

export function unknownOutcome(): Response {
  return problem(504, "unknown", "The request timed out. A change may or may not take effect.", "unknown");
}

/** Throw this to reject a request before it reaches the core. */
export class BadRequest extends Error {
  readonly response: Response;

  constructor(detail: string, status = 400) {
    super(detail);
    this.response = problem(status, "bad_request", `${detail} Nothing was changed.`);
  }
}

export type Request = {
  method: string;
  path: string;
  query: string;
  headers: IncomingHttpHeaders; // the names are in lower case
  body: Buffer;
  closed: AbortSignal; // aborted when the client disconnects
};

/** The query's parameters. Only the names in `defaults` are accepted, so a typo is never ignored. */
export function parameters(request: Request, defaults: Record<string, string>): Record<string, string> {
  const given: Record<string, string> = {};
  for (const [name, value] of new URLSearchParams(request.query)) {
    if (!Object.hasOwn(defaults, name) || name in given) {
      throw new BadRequest(`The query parameter '${name}' is unknown or repeated.`);
    }
    given[name] = value;
  }
  return { ...defaults, ...given };
}

export function checkWriteHeaders(request: Request, ...accepted: string[]): void {
  if ((request.headers["content-encoding"] ?? "identity").toLowerCase() !== "identity") {
    throw new BadRequest("Compressed bodies are not supported: remove the Content-Encoding.", 415);
  }
  rejectHeaders(request, ...WRITE_MODIFIERS.filter((name) => !accepted.includes(name)));
}

export function rejectHeaders(request: Request, ...names: string[]): void {
  const name = names.find((name) => name.toLowerCase() in request.headers);
  if (name) throw new BadRequest(`The small host does not support ${name} on this request.`);
}

export function checkedKey(key: string): string {
  if (key !== "" && Buffer.byteLength(key) <= MAX_KEY_BYTES) return key;
  throw new BadRequest(`A key must have 1 to ${MAX_KEY_BYTES} bytes.`);
}

/** A method, a path such as "/kv/{key}", and a handler that takes the request and one string for each {name}. */
export type Route = [string, string, (request: Request, ...parts: string[]) => Response | Promise<Response>];

export async function dispatch(routes: Route[], request: Request): Promise<Response> {
  const allowed: string[] = [];
  for (const [method, pattern, handler] of routes) {
    const match = new RegExp(`^${pattern.replace(/{\w+}/g, "([^/]*)")}$`).exec(request.path);
    if (match && method === request.method) return handler(request, ...match.slice(1).map(percentDecoded));
    if (match) allowed.push(method);
  }
  if (allowed.length === 0) {
    const known = routes.map(([method, pattern]) => `${method} ${pattern}`).join(", ");
    return problem(404, "no_such_route", `The small host has only these routes: ${known}.`);
  }
  const response = problem(405, "bad_method", `This path supports ${allowed.join(", ")}.`);
  response.headers.Allow = allowed.join(", ");
  return response;
}

function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new BadRequest("The path must be percent-encoded UTF-8.");
  }
}
