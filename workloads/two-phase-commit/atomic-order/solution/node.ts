// An order takes a credit from n2 and a frame from n3: both, or neither.
import { type Caller, Node, run } from "./node_support.ts";

const [SHOP, CREDITS, STOCK] = ["n1", "n2", "n3"];

type Order = { type: "order"; order: number; credit: number; frame: number };
type Reply = { type: "order_ok"; committed: boolean } | { type: "read_ok"; committed: number[]; prepared: number[] };
type Message =
  | { type: "prepare"; order: number; item: number }
  | { type: "yes" | "no" | "commit" | "abort"; order: number };

// ANCHOR: Shop
class Shop extends Node<Order, Message, Reply> {
  voting: Record<number, string[]> = {}; // for each undecided order, who has voted yes
  committed: number[] = [];
  #callers: Record<number, Caller> = {};

  onRequest(caller: Caller, { order, credit, frame }: Order): void {
    // Step 1: begin the first phase.
    this.voting[order] = [];
    this.#callers[order] = caller;
    this.send(CREDITS, { type: "prepare", order, item: credit });
    this.send(STOCK, { type: "prepare", order, item: frame });
    // Since step 2: a vote may never come.
    this.setTimer(String(order), 600);
  }

  onMessage(sender: string, { type, order }: Message): void {
    // Step 1: handle a vote.
    const voters = this.voting[order];
    if (!voters) {
      const decision = this.committed.includes(order) ? "commit" : "abort";
      this.send(sender, { type: decision, order });
    } else if (type === "no") {
      this.decide(order, false);
    } else {
      if (!voters.includes(sender)) voters.push(sender);
      if (voters.length === 2) this.decide(order, true);
    }
  }

  decide(order: number, committed: boolean): void {
    // Step 1: the second phase.
    if (committed) this.committed.push(order);
    // Since step 2: the commit point. An abort needs no record.
    if (committed) this.save("committed", this.committed);
    // Since step 1: announce the decision.
    for (const peer of this.peers) this.send(peer, { type: committed ? "commit" : "abort", order });
    this.reply(this.#callers[order], { type: "order_ok", committed });
    delete this.voting[order];
    delete this.#callers[order];
  }

  // Since step 2: an order that was undecided at a crash is forgotten, which aborts it.
  onStart(): void {
    this.committed = this.load("committed", []);
  }
  onTimer(name: string): void {
    if (name in this.voting) this.decide(Number(name), false);
  }
}
// ANCHOR_END: Shop

// ANCHOR: Participant
class Participant extends Node<{ type: "read" }, Message, Reply> {
  prepared: Record<number, number> = {}; // by order, the item that is held for it
  committed: Record<number, number> = {}; // by order, the item that it got

  onRequest(caller: Caller): void {
    const committed = Object.keys(this.committed).map(Number);
    const prepared = Object.keys(this.prepared).map(Number);
    this.reply(caller, { type: "read_ok", committed, prepared });
  }

  onMessage(_sender: string, message: Message): void {
    // Step 1: handle a prepare, a commit or an abort.
    const { type, order } = message;
    if (type === "prepare") {
      const taken = [...Object.values(this.prepared), ...Object.values(this.committed)];
      if (!taken.includes(message.item)) this.prepared[order] = message.item;
    } else if (order in this.prepared) {
      if (type === "commit") this.committed[order] = this.prepared[order];
      delete this.prepared[order];
    }
    // Since step 2: a vote must be durable before it is sent.
    this.save("prepared", this.prepared);
    this.save("committed", this.committed);
    this.setTimer(String(order), 1000);
    // Since step 1: the vote.
    if (type === "prepare") this.send(SHOP, { type: order in this.prepared ? "yes" : "no", order });
  }

  // Since step 2: repeat a yes until the decision arrives.
  onStart(): void {
    this.prepared = this.load("prepared", {});
    this.committed = this.load("committed", {});
    for (const name of Object.keys(this.prepared)) this.onTimer(name);
  }
  onTimer(name: string): void {
    if (!(name in this.prepared)) return;
    this.send(SHOP, { type: "yes", order: Number(name) });
    this.setTimer(name, 1000);
  }
}
// ANCHOR_END: Participant

run({ shop: Shop, credits: Participant, stock: Participant });
