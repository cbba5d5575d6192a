// Web servers look in the cache first, and ask the database after a miss.
import { type Caller, Node, run } from "./node_support.ts";

const CACHE = "n3";
const DATABASE = "n4";
// ANCHOR: exercise-old-caption-TTL_MS
const TTL_MS = 2000;
const MAX_LEASE = 2_000_000_000;
// ANCHOR_END: exercise-old-caption-TTL_MS
// ANCHOR: exercise-stampede-LEASE_MS
const LEASE_MS = 600;
const RETRY_MS = 50;
const MAX_ATTEMPTS = 20; // by then the client has given up
// ANCHOR_END: exercise-stampede-LEASE_MS

// Between a client and a web server.
type Request = { type: "read"; key: string } | { type: "write"; key: string; value: number };
type Reply = { type: "read_ok"; value: number } | { type: "write_ok" };

// Between a web server and the database, which is given. It returns the context as it came, so that is yours to change.
// ANCHOR: exercise-old-caption-Context
type Context = { caller: Caller; lease?: number };
// ANCHOR_END: exercise-old-caption-Context
type Select = { type: "select"; key: string; context: Context };
type Row = { type: "row"; key: string; value: number; version: number; context: Context };
type Update = { type: "update"; key: string; value: number; context: Context };
type Updated = { type: "updated"; key: string; value: number; version: number; context: Context };

// Between a web server and the cache. These are yours to change.
// ANCHOR: exercise-stampede-Get
type Get = { type: "get"; key: string; caller: Caller; attempt?: number };
type Wait = { type: "wait"; get: Get };
// ANCHOR_END: exercise-stampede-Get
type Hit = { type: "hit"; value: number; caller: Caller };
// ANCHOR: exercise-old-caption-Miss
type Miss = { type: "miss"; key: string; caller: Caller; lease: number };
type Fill = { type: "fill"; key: string; value: number; lease?: number };
// ANCHOR_END: exercise-old-caption-Miss
type Invalidate = { type: "invalidate"; key: string; caller: Caller };
type Invalidated = { type: "invalidated"; caller: Caller };

// ANCHOR: exercise-stampede-Message
type Message = Select | Row | Update | Updated | Get | Hit | Miss | Fill | Invalidate | Invalidated | Wait;
// ANCHOR_END: exercise-stampede-Message

class Web extends Node<Request, Message, Reply> {
  // ANCHOR: exercise-stampede-Web
  waiting: Record<string, Get> = {};

  // ANCHOR_END: exercise-stampede-Web
  onRequest(caller: Caller, request: Request): void {
    if (request.type === "read") {
      this.send(CACHE, { type: "get", key: request.key, caller });
    } else {
      this.send(DATABASE, { type: "update", key: request.key, value: request.value, context: { caller } });
    }
  }

  onMessage(_sender: string, message: Message): void {
    switch (message.type) {
      case "hit":
        this.reply(message.caller, { type: "read_ok", value: message.value });
        break;
      case "miss": {
        // ANCHOR: exercise-old-caption-onMessage
        // The lease travels with the select, so a row cannot be paired with a later lease.
        const context = { caller: message.caller, lease: message.lease };
        // ANCHOR_END: exercise-old-caption-onMessage
        this.send(DATABASE, { type: "select", key: message.key, context });
        break;
      }
      case "row":
        // ANCHOR: exercise-old-caption-onMessage_2
        this.send(CACHE, { type: "fill", key: message.key, value: message.value, lease: message.context.lease });
        // ANCHOR_END: exercise-old-caption-onMessage_2
        this.reply(message.context.caller, { type: "read_ok", value: message.value });
        break;
      case "updated":
        this.send(CACHE, { type: "invalidate", key: message.key, caller: message.context.caller });
        break;
      case "invalidated":
        this.reply(message.caller, { type: "write_ok" });
        break;
      // ANCHOR: exercise-stampede-onMessage
      case "wait":
        this.retryLater(message.get);
        break;
      // ANCHOR_END: exercise-stampede-onMessage
    }
  }
  // ANCHOR: exercise-stampede-retryLater

  // ANCHOR: retryLater
  retryLater(get: Get): void {
    const attempt = get.attempt ?? 1;
    if (attempt === MAX_ATTEMPTS) return;
    if (Object.keys(this.waiting).length === 0) this.setTimer("retry", RETRY_MS);
    // One entry for each read, or duplicated messages would multiply with every attempt.
    this.waiting[`${get.caller.client} ${get.caller.id}`] = { ...get, attempt: attempt + 1 };
  }
  // ANCHOR_END: retryLater

  onTimer(): void {
    for (const get of Object.values(this.waiting)) this.send(CACHE, get);
    this.waiting = {};
  }
  // ANCHOR_END: exercise-stampede-retryLater
}

class Cache extends Node<Request, Message, Reply> {
  values: Record<string, number> = {};
  // ANCHOR: exercise-old-caption-Cache
  leases: Record<string, number> = {}; // of the keys that are being filled
  // ANCHOR_END: exercise-old-caption-Cache

  onMessage(sender: string, message: Message): void {
    switch (message.type) {
      case "get":
        this.lookUp(sender, message);
        break;
      case "fill":
        this.store(message);
        break;
      case "invalidate":
        this.forget(message.key);
        this.send(sender, { type: "invalidated", caller: message.caller });
        break;
    }
  }

  // ANCHOR: lookUp
  lookUp(sender: string, get: Get): void {
    const { key, caller } = get;
    if (key in this.values) {
      this.send(sender, { type: "hit", value: this.values[key], caller });
      return;
    }
    // ANCHOR: exercise-stampede-lookUp
    if (key in this.leases) {
      this.send(sender, { type: "wait", get });
      return;
    }
    this.leases[key] = this.random(1, MAX_LEASE);
    this.setTimer(key, LEASE_MS); // the holder may never come back
    this.send(sender, { type: "miss", key, caller, lease: this.leases[key] });
    // ANCHOR_END: exercise-stampede-lookUp
  }
  // ANCHOR_END: lookUp

  store(fill: Fill): void {
    // ANCHOR: exercise-old-caption-store
    if (this.leases[fill.key] !== fill.lease) return;
    delete this.leases[fill.key];
    this.setTimer(fill.key, TTL_MS); // an invalidation may never arrive
    // ANCHOR_END: exercise-old-caption-store
    this.values[fill.key] = fill.value;
  }

  forget(key: string): void {
    delete this.values[key];
    // ANCHOR: exercise-old-caption-forget
    delete this.leases[key];
    this.cancelTimer(key);
    // ANCHOR_END: exercise-old-caption-forget
  }
  // ANCHOR: exercise-old-caption-onTimer

  onTimer(key: string): void {
    this.forget(key);
  }
  // ANCHOR_END: exercise-old-caption-onTimer
}

run({ web: Web, cache: Cache });
