// Bob's side of the chat. The socket makes its first connection by itself.
import type { WebSocket } from "./web_socket.ts";

export class Client {
  socket: WebSocket;
  last = 0;
  backoffMs = 300;
  pending = new Map<string, string>(); // texts by ID

  constructor(socket: WebSocket) {
    this.socket = socket;
  }

  onOpen(): void {
    this.socket.sendJoin(this.last);
  }

  onJoined(): void {
    // The server has accepted the join.
    this.backoffMs = 300;
    for (const [id, text] of this.pending) this.socket.sendSay(id, text);
  }

  onMessage(number: number): void {
    // The server has delivered the room's next message.
    this.last = number;
  }

  post(id: string, text: string): void {
    // Bob has typed a message, whether or not there is a connection. Its ID is unique.
    this.pending.set(id, text);
    this.socket.sendSay(id, text);
  }

  onSaid(id: string): void {
    // The server has acknowledged this message.
    this.pending.delete(id);
  }

  onClose(): void {
    // The connection was lost, or an attempt to connect failed.
    this.socket.reconnectIn(this.socket.random(this.backoffMs / 2, this.backoffMs));
    this.backoffMs = Math.min(2 * this.backoffMs, 5000);
  }
}
