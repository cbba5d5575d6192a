// TCP connections to the other nodes. A node sends on the connections that it opens, and receives on those it accepts.
//
// Each message is one line of JSON. Cores expect messages to be lost, so nothing here retries a message.
// The first message on a connection is a hello, with the IDs of the logs that its sender knows. A node that still
// waits for an ID closes the connection after the hello, so its peer reconnects and says what it has learned since.
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { type AddressInfo, createServer, Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { getSystemErrorMap } from "node:util";
import type { Json, Log } from "./log.ts";
import type { Address, Options } from "./options.ts";

const MAX_LINE_LENGTH = 16 * 2 ** 20;
const MAX_UNSENT_BYTES = 4 * 2 ** 20;
const MAX_CONNECTIONS = 64;
const CONNECT_TIMEOUT_MS = 2000;
const RECONNECT_DELAY_MS = 100;
const KEEPALIVE_MS = 1000;
const SILENCE_TIMEOUT_MS = 3000;
const IF_TOO_LARGE = "The sender must split its data into smaller messages. In Raft, use batch.";

type Deliver = (sender: number, message: Json) => void;

class StillWaiting extends Error {}
class TooLarge extends Error {}

/**
 * TCP doubles its delay between retransmissions, so after a partition, a new connection works much sooner.
 * Node cannot set TCP_USER_TIMEOUT, so this watches for the keepalive bytes that the peer's accept() sends.
 */
function closeWhenSilent(socket: Socket): void {
  const timer = setTimeout(() => socket.destroy(), SILENCE_TIMEOUT_MS);
  socket.on("data", () => timer.refresh());
}

function causeOf({ syscall, errno = 0 }: NodeJS.ErrnoException): string {
  if (syscall === "getaddrinfo") return "host not found";
  return getSystemErrorMap().get(errno)?.[1] ?? "connection timed out";
}

async function warnUnlessListening(name: string, listening: string): Promise<void> {
  if (listening === "0.0.0.0" || listening === "::") return;
  const found = await lookup(name, 4).catch(() => undefined);
  if (found?.address === listening) return;
  const advice = "Set --peer-listen to an IP address that the other nodes can reach.";
  console.log(`Warning: --peers lists this node at ${name}, but it listens on ${listening}. ${advice}`);
}

export class Peers {
  readonly options: Options;
  readonly deliver: Deliver;
  readonly outgoing = new Map<number, Socket>();
  log!: Log; // set by start()

  constructor(options: Options, deliver: Deliver) {
    this.options = options;
    this.deliver = deliver;
  }

  async start(log: Log): Promise<void> {
    this.log = log;
    const { id, addresses, peerListen } = this.options;
    const own = addresses.get(id);
    if (!own) return; // there is only one node
    const server = createServer((socket) => this.accept(socket));
    server.maxConnections = MAX_CONNECTIONS;
    await once(server.listen(own.port, peerListen), "listening");
    await warnUnlessListening(own.name, (server.address() as AddressInfo).address);
    for (const [peer, address] of addresses) if (peer !== id) void this.stayConnected(peer, address);
  }

  async stayConnected(peer: number, { name, port }: Address): Promise<never> {
    let inOutage = false;
    for (;;) {
      const delay = sleep(RECONNECT_DELAY_MS); // starts now, so a connection that has lasted is replaced at once
      const socket = new Socket().setNoDelay();
      try {
        // Look up the name each time, because a restarted container may have a new address.
        const { address } = await lookup(name, 4);
        await once(socket.connect(port, address), "connect", { signal: AbortSignal.timeout(CONNECT_TIMEOUT_MS) });
        if (inOutage) console.log(`Connected to node ${peer} at ${name}:${port}`);
        inOutage = false;
        this.outgoing.set(peer, socket);
        this.log.stopIfDeleted(); // or a new log would save the ID of one that never returns
        this.send(peer, { type: "hello", log_ids: this.log.ids });
        closeWhenSilent(socket);
        await once(socket, "close").catch(() => {}); // the next attempt shows whether this is an outage
      } catch (error) {
        const cause = causeOf(error as NodeJS.ErrnoException);
        if (!inOutage) console.log(`Cannot reach node ${peer} at ${name}:${port}: ${cause}. Retrying.`);
        inOutage = true;
        socket.destroy();
      }
      await delay;
    }
  }

  // ANCHOR: send
  send(peer: number, message: Json): void {
    const socket = this.outgoing.get(peer);
    if (!socket?.writable) return;
    // A peer that has stopped reading must neither block this node nor fill its memory.
    if (socket.writableLength > MAX_UNSENT_BYTES) return;
    const envelope = { system: this.options.system, from: this.options.id, to: peer, message };
    socket.write(`${JSON.stringify(envelope)}\n`);
  }
  // ANCHOR_END: send

  async accept(socket: Socket): Promise<void> {
    const sender = socket.remoteAddress;
    const keepalive = setInterval(() => socket.write("\n"), KEEPALIVE_MS);
    let isAdmitted: boolean | undefined; // a peer that is not stays connected, because it would only reconnect
    try {
      await this.receive(socket, (peer, message) => {
        if (isAdmitted) this.deliver(peer, message);
        if (isAdmitted !== undefined) return;
        isAdmitted = this.admit(peer, message);
        if (isAdmitted && this.log.waitingNotice()) throw new StillWaiting();
      });
    } catch (error) {
      if (error instanceof StillWaiting) return;
      if (error === socket.errored) return; // the peer has stopped, perhaps in the middle of a message
      console.log(
        error instanceof TooLarge
          ? `Dropped a message from ${sender}, because it exceeds ${MAX_LINE_LENGTH >> 20} MiB. ${IF_TOO_LARGE}`
          : `Closed a connection from ${sender} that sent no valid message. Do all nodes have the same --peers?`,
      );
    } finally {
      clearInterval(keepalive);
      socket.destroy();
    }
  }

  admit(sender: number, { log_ids: ids }: Json): boolean {
    const isHello = Array.isArray(ids) && ids.every((id) => typeof id === "string");
    if (isHello && ids.length === this.log.ids.length) return this.log.admit(sender, ids);
    throw new Error("not a hello from a cluster of this size");
  }

  // ANCHOR: receive
  async receive(socket: Socket, deliver: Deliver): Promise<void> {
    let partial = "";
    for await (const chunk of socket.setEncoding("utf8")) {
      // TCP delivers bytes, so one read may return half a message, or three messages.
      const lines: string[] = chunk.split("\n");
      lines[0] = partial + lines[0];
      partial = lines.pop() ?? ""; // the text after the last newline waits for the next read
      if (partial.length > MAX_LINE_LENGTH) throw new TooLarge();
      for (const line of lines) deliver(...this.unwrap(line));
    }
  }
  // ANCHOR_END: receive

  /** Returns the sender and the message. This catches mixed-up ports; it does not authenticate anyone. */
  unwrap(line: string): [number, Json] {
    const { system, from, to, message } = JSON.parse(line);
    const isFromPeer = system === this.options.system && from !== to && this.options.members.includes(from);
    if (isFromPeer && to === this.options.id && message?.type) return [from, message];
    throw new Error("not a message from a peer to this node");
  }
}
