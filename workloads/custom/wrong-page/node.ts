// The club's web server. It fetches a member's page from the cache, over a pool of connections.
import { CACHE, type Get, type Page, type Profile, type Value } from "./given.ts";
import { type Caller, Node, run, UNAVAILABLE } from "./node_support.ts";

const TIMEOUT_MS = 300;

class WebServer extends Node<Profile, Get | Value, Page> {
  opened = 0; // how many connections so far
  pool: number[] = []; // the connections that no request is using
  waiting: Record<number, Caller> = {}; // the request that is using each of the others
  buffers: Record<number, string[]> = {}; // each connection's input

  /** A member wants to see their page. */
  onRequest(caller: Caller, request: Profile): void {
    const connection = this.acquire();
    this.waiting[connection] = caller;
    this.send(CACHE, { type: "get", connection, member: request.member });
    this.setTimer(String(connection), TIMEOUT_MS);
    this.read(connection);
  }

  /** The cache has sent a page. */
  onMessage(_sender: string, message: Value): void {
    // ANCHOR: exercise-wrong-page-onMessage
    if (!(message.connection in this.buffers)) return; // it is closed
    // ANCHOR_END: exercise-wrong-page-onMessage
    this.buffers[message.connection].push(message.text);
    this.read(message.connection);
  }

  // ANCHOR: exercise-wrong-page-onTimer
  /** The cache is taking too long. */
  onTimer(name: string): void {
    const connection = Number(name);
    this.reply(this.waiting[connection], { type: "error", code: UNAVAILABLE });
    this.close(connection); // its reply may still come
  }

  close(connection: number): void {
    delete this.waiting[connection];
    delete this.buffers[connection];
  }
  // ANCHOR_END: exercise-wrong-page-onTimer

  read(connection: number): void {
    if (!(connection in this.waiting)) return;
    const text = this.buffers[connection].shift();
    if (text === undefined) return;
    this.reply(this.waiting[connection], { type: "page", text });
    this.cancelTimer(String(connection));
    this.release(connection);
  }

  acquire(): number {
    const idle = this.pool.pop();
    if (idle !== undefined) return idle;
    this.opened += 1;
    this.buffers[this.opened] = [];
    return this.opened;
  }

  release(connection: number): void {
    delete this.waiting[connection];
    this.pool.push(connection);
  }
}

run({ web_server: WebServer });
