// Bob's side of the chat. The socket makes its first connection by itself.
import type { WebSocket } from "./web_socket.ts";

// ANCHOR: Client
export class Client {
  socket: WebSocket;
  // ANCHOR: exercise-reconnect-Client
  last = 0;
  backoffMs = 300;
  pending: { id: string; text: string }[] = []; // oldest first
  // ANCHOR_END: exercise-reconnect-Client

  constructor(socket: WebSocket) {
    this.socket = socket;
  }

  onOpen(): void {
    // ANCHOR: exercise-reconnect-onOpen
    this.socket.sendJoin(this.last);
    // ANCHOR_END: exercise-reconnect-onOpen
  }

  onJoined(): void {
    // The server has accepted the join.
    // ANCHOR: exercise-reconnect-onJoined
    this.backoffMs = 300;
    this.sendOldest();
    // ANCHOR_END: exercise-reconnect-onJoined
  }

  onMessage(number: number): void {
    // The server has delivered the room's next message.
    // ANCHOR: exercise-reconnect-onMessage
    this.last = number;
    // ANCHOR_END: exercise-reconnect-onMessage
  }

  post(id: string, text: string): void {
    // Bob has typed a message, whether or not there is a connection. Its ID is unique.
    // ANCHOR: exercise-reconnect-post
    this.pending.push({ id, text });
    if (this.pending.length === 1) this.sendOldest();
    // ANCHOR_END: exercise-reconnect-post
  }

  onSaid(id: string): void {
    // The server has acknowledged this message.
    // ANCHOR: exercise-reconnect-onSaid
    if (this.pending[0]?.id !== id) return; // a repeated acknowledgment
    this.pending.shift();
    this.sendOldest();
    // ANCHOR_END: exercise-reconnect-onSaid
  }
  // ANCHOR: exercise-reconnect-sendOldest

  /** One at a time, so that no message overtakes an older one. */
  sendOldest(): void {
    const [oldest] = this.pending;
    if (oldest) this.socket.sendSay(oldest.id, oldest.text);
  }
  // ANCHOR_END: exercise-reconnect-sendOldest

  onClose(): void {
    // The connection was lost, or an attempt to connect failed.
    // ANCHOR: exercise-reconnect-onClose
    this.socket.reconnectIn(this.socket.random(this.backoffMs / 2, this.backoffMs));
    this.backoffMs = Math.min(2 * this.backoffMs, 5000);
    // ANCHOR_END: exercise-reconnect-onClose
  }
}
// ANCHOR_END: Client
