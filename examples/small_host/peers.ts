// TCP connections to the other nodes. A node sends on the connections that it opens, and receives on those it accepts.
//
// Each message is one line of JSON. Cores expect messages to be lost, so nothing here retries a message.
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { createServer, Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { Json } from "./log.ts";
import type { Address, Options } from "./options.ts";

const MAX_LINE_LENGTH = 16 * 2 ** 20;
const MAX_UNSENT_BYTES = 4 * 2 ** 20;
const MAX_CONNECTIONS = 64;
const CONNECT_TIMEOUT_MS = 2000;
const RECONNECT_DELAY_MS = 100;

type Deliver = (sender: number, message: Json) => void;

export class Peers {
  readonly options: Options;
  readonly deliver: Deliver;
  readonly outgoing = new Map<number, Socket>();

  constructor(options: Options, deliver: Deliver) {
    this.options = options;
    this.deliver = deliver;
  }

  async start(): Promise<void> {
    for (const [node, address] of this.options.addresses) {
      if (node === this.options.id) {
        const server = createServer((socket) => this.accept(socket));
        server.maxConnections = MAX_CONNECTIONS;
        await once(server.listen(address.port, this.options.peerListen), "listening");
      } else {
        void this.stayConnected(node, address);
      }
    }
  }

  async stayConnected(peer: number, { name, port }: Address): Promise<never> {
    for (;;) {
      const socket = new Socket().setNoDelay();
      try {
        // Look up the name each time, because a restarted container may have a new address.
        const { address } = await lookup(name, 4);
        await once(socket.connect(port, address), "connect", { signal: AbortSignal.timeout(CONNECT_TIMEOUT_MS) });
        this.outgoing.set(peer, socket);
        await once(socket.resume(), "close");
      } catch {
        socket.destroy(); // the peer is down or unreachable
      }
      await sleep(RECONNECT_DELAY_MS);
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
    try {
      await this.receive(socket);
    } catch (error) {
      if (error === socket.errored) return; // the peer has stopped, perhaps in the middle of a message
      console.log("Closed a connection that sent no valid message. Do all nodes have the same --peers?");
    } finally {
      socket.destroy();
    }
  }

  // ANCHOR: receive
  async receive(socket: Socket): Promise<void> {
    let partial = "";
    for await (const chunk of socket.setEncoding("utf8")) {
      // TCP delivers bytes, so one read may return half a message, or three messages.
      const lines: string[] = chunk.split("\n");
      lines[0] = partial + lines[0];
      partial = lines.pop() ?? ""; // the text after the last newline waits for the next read
      if (partial.length > MAX_LINE_LENGTH) throw new Error("the line is too long");
      for (const line of lines) this.deliver(...this.unwrap(line));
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
