// Node's HTTP server, with limits on what a client may send.
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { BadRequest, dispatch, problem, type Request, type Response, type Route } from "./api.ts";
import type { Options } from "./options.ts";

const MAX_HEADER_BYTES = 16 * 2 ** 10;
const MAX_BODY_BYTES = 2 ** 20;
const MAX_CONNECTIONS = 512;
const TRANSFER_TIMEOUT_MS = 10_000; // for a client to send its request, and again to read the response
const LOCAL_HOST = /^(localhost|127\.0\.0\.1)(:\d+)?$/i;

export async function startHttpServer(options: Options, routes: Route[]): Promise<void> {
  const server = createServer({
    maxHeaderSize: MAX_HEADER_BYTES,
    requestTimeout: TRANSFER_TIMEOUT_MS,
    connectionsCheckingInterval: 1000,
  });
  server.maxConnections = MAX_CONNECTIONS;
  server.on("request", async (incoming, outgoing) => {
    const client = new AbortController();
    outgoing.on("close", () => client.abort());
    try {
      rejectWebPages(options, incoming);
      send(outgoing, await dispatch(routes, await readRequest(incoming, client.signal)));
    } catch (error) {
      if (error instanceof BadRequest) {
        send(outgoing, error.response);
      } else if (!client.signal.aborted) {
        console.error(error);
        send(outgoing, problem(500, "internal", "The route's handler failed; see the server's output.", "unknown"));
      }
    }
  });
  await once(server.listen(options.port, options.listen), "listening");
}

/** Any page that is open in your browser can send requests to 127.0.0.1. These headers reveal such a page. */
function rejectWebPages(options: Options, { headers }: IncomingMessage): void {
  if ("origin" in headers) throw new BadRequest("Requests from web pages are not allowed.", 403);
  const { host = "localhost" } = headers; // Node accepts only HTTP/1.0 without the header
  if (LOCAL_HOST.test(options.listen) && !LOCAL_HOST.test(host)) {
    throw new BadRequest("The Host header must be 127.0.0.1 or localhost.", 421);
  }
}

async function readRequest(incoming: IncomingMessage, closed: AbortSignal): Promise<Request> {
  const { method = "", url = "", headers } = incoming;
  if ((headers["transfer-encoding"] ?? "chunked").toLowerCase() !== "chunked") {
    throw new BadRequest("Only the chunked transfer encoding is supported.", 501);
  }
  const [path] = url.split("?");
  return { method, path, query: url.slice(path.length), headers, body: await readBody(incoming), closed };
}

async function readBody(incoming: IncomingMessage): Promise<Buffer> {
  checkBodySize(Number(incoming.headers["content-length"] ?? 0));
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of incoming) {
    size += chunk.length;
    if (size <= MAX_BODY_BYTES) chunks.push(chunk); // read to the end anyway, so that the client gets the error
  }
  checkBodySize(size);
  return Buffer.concat(chunks);
}

function checkBodySize(size: number): void {
  if (size > MAX_BODY_BYTES) throw new BadRequest(`The body exceeds ${MAX_BODY_BYTES} bytes.`, 413);
}

function send(outgoing: ServerResponse, { status, body, headers }: Response): void {
  outgoing.statusCode = status;
  if (status !== 204) outgoing.setHeader("Content-Type", "application/octet-stream");
  for (const [name, value] of Object.entries(headers)) outgoing.setHeader(name, value);
  outgoing.setTimeout(TRANSFER_TIMEOUT_MS).end(body);
}
