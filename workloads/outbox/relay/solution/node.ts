// The shop records orders on its disk, and the printer prints them.
import { type Caller, Node, run } from "./node_support.ts";

const PRINTER = "n2";

type Request = { type: "order"; photo: number } | { type: "read" };
type Reply = { type: "order_ok" } | { type: "read_ok"; photos: number[] };
// Between the nodes. The shop numbers its orders from 1.
type Print = { type: "print"; order: number; photo: number };
type Printed = { type: "printed"; order: number };

// ANCHOR: Shop
class Shop extends Node<Request, Print | Printed, Reply> {
  orders = this.load<number[]>("orders", []); // the photo of each
  // Since step 1: the orders that the printer has not acknowledged.
  outbox = this.load<number[]>("outbox", []);

  onRequest(caller: Caller, request: Request): void {
    if (request.type === "read") {
      this.reply(caller, { type: "read_ok", photos: this.orders });
      return;
    }
    const order = this.orders.push(request.photo);
    this.save("orders", this.orders);
    // Since step 1: one handler's saves are one transaction.
    this.outbox.push(order);
    this.save("outbox", this.outbox);

    this.send(PRINTER, { type: "print", order, photo: request.photo });
    this.reply(caller, { type: "order_ok" });
  }

  // Step 1: the relay, with onStart, onTimer and onMessage.
  onStart(): void {
    this.onTimer();
  }
  onTimer(): void {
    for (const order of this.outbox) this.send(PRINTER, { type: "print", order, photo: this.orders[order - 1] });
    this.setTimer("relay", 500);
  }
  onMessage(_sender: string, { order }: Printed): void {
    this.outbox = this.outbox.filter((other) => other !== order);
    this.save("outbox", this.outbox);
  }
}
// ANCHOR_END: Shop

// ANCHOR: Printer
class Printer extends Node<Request, Print | Printed, Reply> {
  prints = this.load<number[]>("prints", []); // adding a photo prints it
  // Since step 2: the orders that have been printed.
  inbox = this.load<number[]>("inbox", []);

  onRequest(caller: Caller): void {
    this.reply(caller, { type: "read_ok", photos: this.prints });
  }

  onMessage(sender: string, { order, photo }: Print): void {
    // Since step 2: acknowledge a duplicate too, because the first acknowledgment may have been lost.
    if (this.inbox.includes(order)) {
      this.send(sender, { type: "printed", order });
      return;
    }
    this.inbox.push(order);
    this.save("inbox", this.inbox);

    this.prints.push(photo);
    this.save("prints", this.prints);
    // Since step 1: this waits until the print is durable.
    this.send(sender, { type: "printed", order });
  }
}
// ANCHOR_END: Printer

run({ shop: Shop, printer: Printer });
