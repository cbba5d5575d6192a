// A chat server with Node's own modules alone: rooms, ordered history and presence.
//
//   ./lab run node examples/03-chat/server.ts --port 4310      then open http://127.0.0.1:4310 twice
//   ./lab sim chat --core 'node examples/03-chat/server.ts' --seeds 0..99
//
// The class Chat adds limits to stages/3-history, and does no I/O, so the simulator can run it too.
// The class Server connects it to real WebSockets and a file. It needs Node 26 or later.
import { isUtf8 } from "node:buffer";
import { spawnSync } from "node:child_process";
import { createHash, randomInt } from "node:crypto";
import * as fs from "node:fs";
import { createServer, STATUS_CODES } from "node:http";
import type { IncomingMessage } from "node:http";
import { dirname, extname, join, resolve } from "node:path";
import * as querystring from "node:querystring";
import type { Duplex } from "node:stream";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import * as stage from "./stages/3-history/chat.ts";
import * as chat from "./stages/3-history/chat_support.ts";

type Json = Record<string, any>;
type Line = Parameters<chat.Node["step"]>[0];

// ---- The core: stage 3, with limits -------------------------------------------------------------

class Chat extends stage.Chat {
  limits = { max_rooms: 250, max_joined: 20, max_name_bytes: 64, max_text_bytes: 4_000 };

  step(line: Line): Json {
    Object.assign(this.limits, line.config); // another host has its own
    const answer = super.step(line);
    const { input } = line;
    if (input.type !== "request" && input.type !== "closed") return answer;
    // Stage 3 keeps every room that was ever named.
    for (const name of input.type === "request" ? [input.command.room] : this.rooms.keys()) {
      const { readers, numbers } = this.rooms.get(name);
      if (readers.size === 0 && numbers.size === 0) this.rooms.delete(name);
    }
    return answer;
  }

  onJoin(request: chat.Request, join: chat.Join): void {
    const others = [...this.rooms].filter(([name, room]) => name !== join.room && room.readers.has(request.connection));
    if (!this.isName(join.room) || !this.isName(join.name)) this.refuse(request, join, "invalid");
    else if (others.length >= this.limits.max_joined) this.refuse(request, join, "too_many_rooms");
    else super.onJoin(request, join);
  }

  onSay(request: chat.Request, say: chat.Say): void {
    const { readers, numbers } = this.rooms.get(say.room);
    const usedRooms = () => [...this.rooms.values()].filter((room) => room.numbers.size > 0).length;
    if (!readers.has(request.connection)) this.refuse(request, say, this.isName(say.room) ? "not_in_room" : "invalid");
    else if (!this.isName(say.id) || say.text === "") this.refuse(request, say, "invalid");
    else if (Buffer.byteLength(say.text) > this.limits.max_text_bytes) this.refuse(request, say, "too_long");
    else if (numbers.size === 0 && usedRooms() >= this.limits.max_rooms) this.refuse(request, say, "too_many_rooms");
    else super.onSay(request, say);
  }

  onRead(request: chat.Request, read: chat.Read): void {
    if (this.isName(read.room)) super.onRead(request, read);
    else this.refuse(request, read, "invalid");
  }

  onLeave(request: chat.Request, leave: chat.Leave): void {
    if (this.isName(leave.room)) super.onLeave(request, leave);
    else this.refuse(request, leave, "invalid");
  }

  isName(name: string): boolean {
    return name !== "" && Buffer.byteLength(name) <= this.limits.max_name_bytes;
  }

  refuse(request: chat.Request, command: chat.Command, reason: string): void {
    this.reply(request, { type: "refused", room: command.room, id: "id" in command ? command.id : "", reason });
  }

  lastIn(room: string): number {
    return this.rooms.has(room) ? this.rooms.get(room).messages.length : 0;
  }
}

// ---- WebSockets, as much of RFC 6455 as a server needs ------------------------------------------

const [TEXT, BINARY, CLOSE, PING, PONG] = [1, 2, 8, 9, 10];
const CLOSE_CODES = [[1000, 1003], [1007, 1014], [3000, 4999]];
const MAX_BYTES = 64 << 10; // of a text from a client; and of what waits for one that reads slowly
const SILENCE_MS = 20_000; // then a client is asked whether it is still there

class WebSocket {
  stream: Duplex;
  heardAt = Date.now();
  isAsked = false;
  isSlow = false;
  private unread = Buffer.alloc(0);
  private parts: Buffer[] = []; // of a text of which more is to come
  private bytes = 0; // in them
  private onText: (text: string) => void;

  constructor(request: IncomingMessage, stream: Duplex, onText: (text: string) => void) {
    this.stream = stream;
    this.onText = onText;
    const key = `${request.headers["sec-websocket-key"]}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
    const lines = ["HTTP/1.1 101 Switching Protocols", "Upgrade: websocket", "Connection: Upgrade",
      `Sec-WebSocket-Accept: ${createHash("sha1").update(key).digest("base64")}`];
    if (request.headers["sec-websocket-protocol"]) lines.push("Sec-WebSocket-Protocol: chat.1");
    stream.write(`${lines.join("\r\n")}\r\n\r\n`);
    stream.on("data", (data: Buffer) => this.onData(data));
    stream.on("drain", () => {
      stream.resume();
      this.onData(Buffer.alloc(0)); // the frames that arrived before the pause
    });
  }

  send(payload: Buffer | string, kind = TEXT): void {
    const body = Buffer.from(payload);
    const head = Buffer.alloc(body.length < 126 ? 2 : body.length < 1 << 16 ? 4 : 10);
    head[0] = 0x80 | kind;
    head[1] = head.length === 2 ? body.length : head.length === 4 ? 126 : 127;
    if (head.length === 4) head.writeUInt16BE(body.length, 2);
    if (head.length === 10) head.writeBigUInt64BE(BigInt(body.length), 2);
    // A client that does not read gets no more responses queued.
    if (this.stream.writable && !this.stream.write(Buffer.concat([head, body]))) this.stream.pause();
  }

  close(code: number, why: string): void {
    this.send(Buffer.concat([Buffer.from([code >> 8, code & 0xff]), Buffer.from(why)]), CLOSE);
    this.stream.removeAllListeners("data").resume().end(); // nothing more is listened to
  }

  private onData(data: Buffer): void {
    this.unread = Buffer.concat([this.unread, data]);
    this.heardAt = Date.now();
    this.isAsked = false;
    while (this.stream.writable && !this.stream.isPaused() && this.unread.length >= 2) {
      const [first, second] = this.unread;
      const [kind, isLast, short] = [first & 0xf, first >= 0x80, second & 0x7f];
      const start = 6 + (short === 127 ? 8 : short === 126 ? 2 : 0); // of what is said
      const isKnown = [0, TEXT, BINARY, CLOSE, PING, PONG].includes(kind) && !(first & 0x70);
      const isControlInParts = kind >= CLOSE && (short > 125 || !isLast);
      if (!isKnown || second < 0x80) return this.close(1002, "unmasked frame, or reserved bit or opcode");
      if (isControlInParts) return this.close(1002, "long or fragmented control frame");
      if (this.unread.length < start) return;
      const size = short < 126 ? short : Number(`0x${this.unread.toString("hex", 2, start - 4)}`);
      if (size > MAX_BYTES) return this.close(1009, "message exceeds 64 KiB");
      if (this.unread.length < start + size) return;
      const mask = this.unread.subarray(start - 4, start);
      const masked = this.unread.subarray(start, start + size);
      this.unread = this.unread.subarray(start + size);
      this.onFrame(kind, isLast, Buffer.from(masked.map((byte, i) => byte ^ mask[i & 3])));
    }
  }

  private onFrame(kind: number, isLast: boolean, payload: Buffer): void {
    if (kind === PING) return this.send(payload, PONG);
    if (kind === PONG) return;
    if (kind === CLOSE) {
      const code = payload.length === 0 ? 1000 : payload.readUIntBE(0, Math.min(2, payload.length));
      const isValid = CLOSE_CODES.some(([from, to]) => from <= code && code <= to);
      if (!isValid) return this.close(1002, "invalid close code");
      return isUtf8(payload.subarray(2)) ? this.close(code, "") : this.close(1007, "invalid UTF-8");
    }
    if (kind === BINARY) return this.close(1003, "only text frames are accepted");
    const begins = this.parts.length === 0;
    if ((kind === TEXT) !== begins) return this.close(1002, "fragments out of order");
    if (begins || payload.length > 0) this.parts.push(payload);
    this.bytes += payload.length;
    if (this.bytes > MAX_BYTES) return this.close(1009, "message exceeds 64 KiB");
    if (!isLast) return;
    const whole = Buffer.concat(this.parts);
    [this.parts, this.bytes] = [[], 0];
    if (!isUtf8(whole)) return this.close(1007, "invalid UTF-8");
    this.onText(whole.toString());
  }
}

// ---- The server: the same core, with real people ------------------------------------------------

const CONFIG = { id: 1, broker: 1, shownMessages: 50, reportMs: 0, silenceMs: 0, askAgainMs: 0 };
const MAX_CONNECTIONS = 1_000;
const COMMANDS = new Map([["join", ["room", "name", "log", "after"]], ["leave", ["room"]],
  ["read", ["room", "before"]], ["say", ["room", "id", "seen", "text"]]]);
const OPTIONAL = ["log", "after", "before"];
const NUMBERS = ["seen", ...OPTIONAL];
const WRITE_MODIFIERS = ["if", "if-match", "if-none-match", "if-unmodified-since", "range", "content-range",
  "content-encoding", "idempotency-key"];
const FORWARDING = ["forwarded", "x-forwarded-for", "x-forwarded-proto"];
const TYPES = new Map([[".html", "text/html"], [".css", "text/css"], [".js", "text/javascript"]]);

// Throws an Error: it is none.
function commandIn(text: string): Json {
  const told = JSON.parse(text);
  const members = COMMANDS.get(told?.type);
  if (!members) throw new Error(`type must be one of ${[...COMMANDS.keys()].join(", ")}`);
  const unknown = Object.keys(told).find((name) => name !== "type" && !members.includes(name));
  if (unknown !== undefined) throw new Error(`unknown field ${JSON.stringify(unknown)}`);
  for (const name of members.filter((one) => one in told || !OPTIONAL.includes(one))) {
    const value = told[name];
    if (NUMBERS.includes(name)) {
      const isValid = Number.isInteger(value) && value >= 0 && value < 2 ** 32;
      if (!isValid) throw new Error(`${name} must be an integer from 0 to 4294967295`);
    } else if (typeof value !== "string" || !value.isWellFormed()) {
      throw new Error(`${name} must be a string of valid Unicode`);
    }
  }
  return told;
}

type Reply = { status: number; headers?: Record<string, string>; body?: string };

function problem(status: number, detail: string, headers = {}): Reply {
  const body = JSON.stringify({ type: "about:blank", title: STATUS_CODES[status], status, detail });
  return { status, headers: { "Content-Type": "application/problem+json", ...headers }, body };
}

// RFC 6455, section 4.2.1. Node has checked the Connection header if `isUpgrade`.
function handshake({ headers, httpVersion }: IncomingMessage, isUpgrade: boolean): Reply {
  const isWebSocket = isUpgrade && headers.upgrade?.toLowerCase().split(/\s*,\s*/).includes("websocket");
  const offered = (headers["sec-websocket-protocol"] || "chat.1").split(/\s*,\s*/);
  if (!isWebSocket || !offered.includes("chat.1") || headers["sec-websocket-version"] !== "13") {
    const detail = "This path requires a WebSocket of version 13, with subprotocol chat.1 or none.";
    return problem(426, detail, { Upgrade: "websocket", "Sec-WebSocket-Version": "13" });
  }
  const hasKey = /^[A-Za-z0-9+/]{22}==$/.test(headers["sec-websocket-key"] ?? "");
  if (httpVersion === "1.1" && hasKey) return { status: 101 };
  return problem(400, "The handshake requires HTTP/1.1 and a 16-byte Sec-WebSocket-Key.");
}

// Two servers on one file would give the same number to different messages. Node has no flock(), so on Linux the
// program flock locks our open file, and the lock lasts until this process exits. On macOS, open() takes the lock.
function openLocked(path: string): number {
  const { O_RDWR, O_CREAT, O_APPEND, O_NONBLOCK } = fs.constants;
  const O_EXLOCK = 0x20;
  const inUse = new Error(`${path} is in use by another process. Nothing was changed. Use another --file`);
  try {
    if (process.platform === "darwin") return fs.openSync(path, O_RDWR | O_CREAT | O_APPEND | O_NONBLOCK | O_EXLOCK);
  } catch (error) {
    throw (error as NodeJS.ErrnoException).code === "EAGAIN" ? inUse : error;
  }
  const file = fs.openSync(path, "a+");
  const { status } = spawnSync("flock", ["-n", "0"], { stdio: [file] });
  if (status === 1) throw inUse;
  if (status !== 0) console.error(`server: flock is missing or failed, so start no second server on ${path}`);
  return file;
}

// A new file's name is stored in its folder, so syncing only the file could still lose it.
function syncFolder(folder: string): void {
  if (process.platform === "win32") return;
  const descriptor = fs.openSync(folder, "r");
  fs.fsyncSync(descriptor);
  fs.closeSync(descriptor);
}

function defaultFile(port: number): string {
  const folder = resolve(`data/chat-1-${port}`);
  fs.mkdirSync(folder, { recursive: true });
  for (const parent of ["data", "."]) syncFolder(parent);
  return join(folder, "messages.jsonl");
}

const plainHost = (name: string): string => name.replace(/[ [\]]/g, "").toLowerCase();

class Server {
  private chat = new Chat(CONFIG);
  private sockets = new Map<string, WebSocket>(); // by session
  private lastSession = 0;
  private hosts: string[];
  private log = 1; // names the history in the file
  private roomLogs = new Map<string, number>(); // replaces it for rooms that were once deleted
  private file: number | undefined;
  private path: string | undefined;
  private countsLinks: boolean;

  constructor(path: string | undefined, restored: boolean, hosts: string[]) {
    this.hosts = ["localhost", "127.0.0.1", "::1", ...hosts].map(plainHost).filter((name) => name !== "");
    this.file = path === undefined ? undefined : openLocked(path);
    this.path = path;
    // An open file still takes writes after it has been deleted. Some file systems always report 0 links.
    this.countsLinks = this.file !== undefined && fs.fstatSync(this.file).nlink > 0;
    if (path !== undefined) syncFolder(dirname(path));
    const records = path === undefined ? [] : this.readFile(path);
    for (const record of records) this.apply(record);
    if (restored || records.length === 0) this.openLog();
    setInterval(() => this.watch(), 100);
  }

  // Starts a new log for one room, deleting its messages, or for all rooms, keeping theirs.
  private openLog(room?: string): void {
    const opened = { type: "opened", log: randomInt(1, 2 ** 32), room };
    this.save([opened]);
    this.apply(opened);
  }

  private apply({ type, ...record }: Json): void {
    if (type === "message") {
      this.chat.onStart([record as chat.Message]);
    } else if (record.room !== undefined) {
      this.roomLogs.set(record.room, record.log);
      for (const connection of this.chat.rooms.get(record.room).readers.keys()) {
        this.sockets.get(String(connection))?.close(1013, "The room was deleted.");
      }
      this.chat.rooms.delete(record.room);
    } else {
      this.log = record.log;
      this.roomLogs.clear();
    }
  }

  private logOf(room: string): number {
    return this.roomLogs.get(room) ?? this.log;
  }

  // Half a line at the end is of a write that a crash cut off: nobody was told of it.
  private readFile(path: string): Json[] {
    const data = fs.readFileSync(path);
    const end = data.lastIndexOf("\n") + 1;
    const lines = data.toString("utf8", 0, end).split("\n").slice(0, -1);
    try {
      const records: Json[] = lines.map((line) => JSON.parse(line));
      if (data.length > 0 && records[0].type !== "opened") throw new Error();
      fs.ftruncateSync(this.file!, end);
      console.log(records.length > 0 ? `Recovered ${path}` : `Started empty: ${path} has no records`);
      return records;
    } catch {
      throw new Error(`${path} is damaged or not a chat file. Nothing was changed. Use another --file`);
    }
  }

  private save(records: Json[]): void {
    if (this.file === undefined) return;
    fs.appendFileSync(this.file, records.map((record) => `${JSON.stringify(record)}\n`).join(""));
    fs.fsyncSync(this.file);
    if (this.countsLinks && fs.fstatSync(this.file).nlink === 0) {
      const advice = "Stop the server before you delete its data";
      fail(new Error(`${this.path} has been deleted, so new messages would be lost. ${advice}`));
    }
  }

  // Tells the core what has happened, and does what it wants done.
  private tell(input: Json): void {
    const { ready } = this.chat.step({ now: { mono: "0", wall: String(Date.now() * 1000) }, input } as Line);
    for (const { session, result } of ready.replies) {
      this.send(session, result.type === "joined" ? { ...result, log: this.logOf(result.room) } : result);
    }
    for (const { sessions, event } of ready.pushes) {
      for (const session of sessions) this.send(session, event);
    }
    for (const { seq, records } of ready.writes) {
      this.save(records);
      this.tell({ type: "persisted", lane: "control", seq });
    }
  }

  private send(session: string, told: Json): void {
    this.sockets.get(session)?.send(JSON.stringify(told));
  }

  // Who reads slowly gets no more until it has read. Who is silent is asked for a sign.
  private watch(): void {
    for (const [session, socket] of this.sockets) {
      const isSlow = socket.stream.writableLength > MAX_BYTES;
      if (isSlow !== socket.isSlow) {
        socket.isSlow = isSlow;
        this.tell({ type: "backlog", session, full: isSlow });
      }
      const silenceMs = Date.now() - socket.heardAt;
      if (silenceMs > 2 * SILENCE_MS) {
        socket.stream.destroy();
      } else if (silenceMs > SILENCE_MS && !socket.isAsked) {
        socket.isAsked = true;
        socket.send("", PING);
      }
    }
  }

  shutDown(): void {
    for (const socket of this.sockets.values()) socket.close(1001, "The server is shutting down.");
    setImmediate(() => process.exit(0));
  }

  route(request: IncomingMessage, isUpgrade: boolean): Reply {
    const { method, url = "", headers: { origin } } = request;
    const { host = request.httpVersion === "1.0" ? "localhost" : "" } = request.headers; // only HTTP/1.1 requires it
    if (!this.hosts.includes(plainHost(host.replace(/:\d+$/, "")))) {
      return problem(421, "This server does not accept that Host header. To allow it, use --allow-host NAME.");
    }
    const [path] = url.split("?");
    if (path === "/chat" && origin !== undefined && URL.parse(origin)?.host !== host.toLowerCase()) {
      return problem(403, "Origin does not match Host. A proxy must forward the Host header, with its port.");
    }
    const room = /^\/rooms\/([^/]+)$/.exec(path);
    if (room && method !== "DELETE") return problem(405, "Use DELETE.", { Allow: "DELETE" });
    if (room) return this.deleteRoom(querystring.unescape(room[1]), request);
    if ((path === "/chat" || path === "/ready") && this.sockets.size >= MAX_CONNECTIONS) {
      return problem(503, "The server has too many connections. Retry later.");
    }
    if (method !== "GET" && (method !== "HEAD" || path === "/chat")) return problem(405, "Use GET.", { Allow: "GET" });
    if (path === "/health" || path === "/ready") {
      const body = JSON.stringify({ status: path === "/health" ? "ok" : "ready" });
      return { status: 200, headers: { "Content-Type": "application/json" }, body };
    }
    return path === "/chat" ? handshake(request, isUpgrade) : pageFile(path);
  }

  private deleteRoom(room: string, { headers, socket }: IncomingMessage): Reply {
    const isLocal = ["127.0.0.1", "::1", "::ffff:127.0.0.1"].includes(socket.remoteAddress ?? "");
    if (!isLocal || ["origin", ...FORWARDING].some((name) => name in headers)) {
      return problem(403, "Rooms can be deleted only from this machine, without a browser or proxy.");
    }
    const unsupported = WRITE_MODIFIERS.find((name) => name in headers);
    if (unsupported) return problem(400, `The ${unsupported} header is not supported. Nothing was changed.`);
    if (this.chat.lastIn(room) === 0) return problem(404, "No such room.");
    this.openLog(room);
    return { status: 204 };
  }

  onUpgrade(request: IncomingMessage, stream: Duplex): void {
    stream.on("error", () => {}); // it closes then
    stream.on("end", () => stream.end());
    stream.on("finish", () => setTimeout(() => stream.destroy(), 5_000));
    const { status, headers, body = "" } = this.route(request, true);
    if (status !== 101) {
      const all = { ...headers, Connection: "close", "Content-Length": Buffer.byteLength(body) };
      const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`);
      return void stream.resume().end(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${lines.join("")}\r\n${body}`);
    }
    const session = String(++this.lastSession);
    this.sockets.set(session, new WebSocket(request, stream, (text) => this.onText(session, text)));
    stream.on("close", () => {
      this.sockets.delete(session);
      this.tell({ type: "closed", session });
    });
  }

  private onText(session: string, text: string): void {
    let command: Json;
    try {
      command = commandIn(text);
    } catch (error) {
      return this.send(session, { type: "misunderstood", detail: (error as Error).message.toWellFormed() });
    }
    const log = this.logOf(command.room);
    // The client's offset may belong to another history.
    if ((command.log ?? log) !== log || command.after > this.chat.lastIn(command.room)) delete command.after;
    this.tell({ type: "request", session, request: "0", command });
  }
}

// The page to talk in, which the servers in C++ have, too.
function pageFile(path: string): Reply {
  const found = /^\/(page\/)?([a-z_]+\.(?:css|js))$/.exec(path);
  const folder = found?.[1] ? "../../lib/page/" : "programs/page/";
  const file = fileURLToPath(new URL(found ? folder + found[2] : "client.html", import.meta.url));
  if (!(found || path === "/") || !fs.existsSync(file)) return problem(404, "No such path. The WebSocket is at /chat.");
  const headers = { "Content-Type": `${TYPES.get(extname(file))}; charset=utf-8` };
  return { status: 200, headers, body: fs.readFileSync(file, "utf8") };
}

const USAGE = `./lab run node examples/03-chat/server.ts [--port 4310] [--host 127.0.0.1] [--allow-host NAME]...
  [--file FILE | --in-memory] [--restored]

A chat server with rooms, ordered history and presence. It stores messages in FILE, by default in
data/chat-1-PORT; with --in-memory, it loses them on exit. Use --restored once after restoring FILE from
a backup. --allow-host also accepts that name in the Host header (default: the names in LAB_ALLOW_HOSTS).
With no flags and piped input, it runs as a simulator core: ./lab sim chat --core 'node server.ts'`;

function main(): void {
  const text = { type: "string" } as const;
  const toggle = { type: "boolean" } as const;
  const texts = { type: "string", multiple: true } as const;
  const options = { port: text, host: text, "allow-host": texts, file: text, "in-memory": toggle, restored: toggle,
    help: toggle };
  const flags = parseArgs({ options }).values;
  const { port = "4310", host = "127.0.0.1", restored = false } = flags;
  if (flags.help) return console.log(USAGE);
  if (!/^\d+$/.test(port) || Number(port) > 65535) throw new Error("--port must be a number up to 65535");
  if (flags["in-memory"] && flags.file !== undefined) throw new Error("--in-memory excludes --file");
  const file = flags["in-memory"] ? undefined : (flags.file ?? defaultFile(Number(port)));
  const allowed = flags["allow-host"] ?? process.env.LAB_ALLOW_HOSTS?.split(",") ?? [];
  const server = new Server(file, restored, [host, ...allowed]);
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => server.shutDown());
  const http = createServer((request, response) => {
    const { status, headers, body } = server.route(request, false);
    response.writeHead(status, headers).end(body);
  });
  http.setTimeout(SILENCE_MS).on("error", fail);
  http.on("upgrade", (request, stream, begun) => {
    stream.unshift(begun);
    server.onUpgrade(request, stream);
  });
  http.listen(Number(port), host, () => {
    console.log(`The chat is at http://${host}:${port}, its WebSocket at /chat`);
  });
}

function fail(error: unknown): void {
  console.error(`server: ${(error as Error).message}`);
  process.exit(1);
}

if (process.argv.length === 2 && fs.fstatSync(0).isFIFO()) {
  chat.run((config) => new Chat(config));
} else {
  process.on("uncaughtException", fail);
  main();
}
