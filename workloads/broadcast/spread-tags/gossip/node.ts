// Every tag must reach every node. For now, a tag is a number.
import { type Caller, Node, run } from "./node_support.ts";

type Request = { type: "broadcast"; message: number } | { type: "read" };
type Reply = { type: "broadcast_ok" } | { type: "read_ok"; messages: number[] };
type Message = { type: "spread"; tags: number[] };

// ANCHOR: Phone
class Phone extends Node<Request, Message, Reply> {
  tags: number[] = [];

  onStart(): void {
    this.tags = this.load("tags", []);

    // Since step 1: a random offset keeps the nodes' rounds apart.
    this.setTimer("gossip", this.random(1, 250));
  }

  onRequest(caller: Caller, request: Request): void {
    if (request.type === "read") {
      this.reply(caller, { type: "read_ok", messages: this.tags });
      return;
    }
    this.merge([request.message]);
    for (const peer of this.peers) this.send(peer, { type: "spread", tags: [request.message] });
    this.reply(caller, { type: "broadcast_ok" });
  }

  onMessage(_sender: string, message: Message): void {
    this.merge(message.tags);
  }

  // Since step 1: gossip repairs whatever the first message missed.
  onTimer(_name: string): void {
    const chosen = this.random(0, this.peers.length - 1);
    this.send(this.peers[chosen], { type: "spread", tags: this.tags });
    this.setTimer("gossip", 250);
  }

  merge(tags: number[]): void {
    const unseen = tags.filter((tag) => !this.tags.includes(tag));
    this.tags.push(...unseen);
    if (unseen.length > 0) this.save("tags", this.tags);
  }
}
// ANCHOR_END: Phone

run(Phone);
