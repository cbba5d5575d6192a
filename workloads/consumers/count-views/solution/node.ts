// The consumers read views from the broker's log, and the store keeps each photo's total.
import { type Caller, Node, run } from "./node_support.ts";

const BROKER = "n1";
const STORE = "n2";
const HEARTBEAT_MS = 300;

// From and to the store's clients.
type Read = { type: "read" };
type ReadOk = { type: "read_ok"; views: Record<string, number> };

// To and from the broker, which is given.
type Heartbeat = { type: "heartbeat" };
// This consumer owns `partitions`. `committed` has the committed offsets of partitions 0, 1 and 2.
type Assignment = { type: "assignment"; generation: number; partitions: number[]; committed: number[] };
type Fetch = { type: "fetch"; partition: number; offset: number };
type Records = { type: "records"; partition: number; offset: number; photos: string[] };
// ANCHOR: exercise-count-views-GetOffset

// Between the consumers and the store.
type GetOffset = { type: "get_offset"; partition: number };
type NextOffset = { type: "next_offset"; partition: number; offset: number };
type Add = { type: "add"; partition: number; offset: number; photos: string[] };

type Message = Heartbeat | Assignment | Fetch | Records | GetOffset | NextOffset | Add;
// ANCHOR_END: exercise-count-views-GetOffset

// ANCHOR: Consumer-to-Store
class Consumer extends Node<Read, Message, ReadOk> {
  // ANCHOR: exercise-count-views-Consumer
  // ANCHOR_END: exercise-count-views-Consumer
  onStart(): void {
    this.onTimer();
  }

  onTimer(): void {
    this.send(BROKER, { type: "heartbeat" });
    this.setTimer("heartbeat", HEARTBEAT_MS);
  }

  // ANCHOR: exercise-count-views-onMessage
  // Each assignment starts a round. If a message is lost, the next round makes up for it.
  onMessage(_sender: string, message: Message): void {
    if (message.type === "assignment") {
      for (const partition of message.partitions) this.send(STORE, { type: "get_offset", partition });
    } else if (message.type === "next_offset") {
      this.send(BROKER, { type: "fetch", partition: message.partition, offset: message.offset });
    } else if (message.type === "records" && message.photos.length > 0) {
      const { partition, offset, photos } = message;
      this.send(STORE, { type: "add", partition, offset, photos });
    }
  }
  // ANCHOR_END: exercise-count-views-onMessage
}

class Store extends Node<Read, Message, ReadOk> {
  views = this.load<Record<string, number>>("views", {});
  // ANCHOR: exercise-count-views-Store
  // For each partition, the first record that the totals do not include.
  offsets = this.load<number[]>("offsets", [0, 0, 0]);
  // ANCHOR_END: exercise-count-views-Store

  onRequest(caller: Caller): void {
    this.reply(caller, { type: "read_ok", views: this.views });
  }

  // ANCHOR: exercise-count-views-onMessage_2
  onMessage(sender: string, message: GetOffset | Add): void {
    const { partition } = message;
    if (message.type === "get_offset") {
      this.send(sender, { type: "next_offset", partition, offset: this.offsets[partition] });
      return;
    }
    if (message.offset !== this.offsets[partition]) return; // the batch is out of date
    this.count(message.photos);
    // One handler's saves are one transaction.
    this.offsets[partition] = message.offset + message.photos.length;
    this.save("offsets", this.offsets);
  }
  // ANCHOR_END: exercise-count-views-onMessage_2

  count(photos: string[]): void {
    for (const photo of photos) this.views[photo] = (this.views[photo] ?? 0) + 1;
    this.save("views", this.views);
  }
}
// ANCHOR_END: Consumer-to-Store

run({ store: Store, consumer: Consumer });
