// The shop charges a member at n2, and has n3 print. The simulator plays the printer.
import { type Caller, Node, run } from "./node_support.ts";

const [CREDITS, PRINTER] = ["n2", "n3"];
const OPENING_BALANCE = 10;

type Order = { type: "order"; order: number; member: string; price: number };
type Reply = { type: "order_ok"; accepted: boolean } | { type: "read_ok"; balances: Record<string, number> };
type Payment = { type: "charge" | "refund"; order: number; member: string; price: number };
type Result = { type: "charged" | "printed"; order: number; ok: boolean } | { type: "refunded"; order: number };
type Message = Payment | { type: "print"; order: number } | Result;
// Since step 1: an unfinished order, and the step whose result it is waiting for.
type Step = "charge" | "print" | "refund";
type Saga = { step: Step; member: string; price: number };

// ANCHOR: Shop
class Shop extends Node<Order, Message, Reply> {
  // Since step 1: the saga log, and the members who are waiting for a reply.
  sagas = this.load<Record<number, Saga>>("sagas", {});
  #callers = new Map<number, Caller>();

  onRequest(caller: Caller, { order, member, price }: Order): void {
    // Step 1: run the saga. You will need more handlers.
    this.#callers.set(order, caller);
    this.sagas[order] = { step: "charge", member, price };
    this.advance(order, "charge");
  }

  // Since step 1: a result counts only while its step is the current one.
  onMessage(_sender: string, result: Result): void {
    const { type, order } = result;
    const step = this.sagas[order]?.step;
    if (type === "charged" && step === "charge") this.advance(order, result.ok ? "print" : "done");
    if (type === "printed" && step === "print") this.advance(order, result.ok ? "done" : "refund");
    if (type === "refunded" && step === "refund") this.advance(order, "done");
  }

  // Since step 1: give up on a charge, but never on a refund, or on a print, which cannot be undone.
  onStart(): void {
    for (const name of Object.keys(this.sagas)) this.onTimer(name);
  }
  onTimer(name: string): void {
    const order = Number(name);
    const saga = this.sagas[order];
    if (!saga) return;
    const nextStep = saga.step === "charge" ? "refund" : saga.step;
    this.advance(order, nextStep);
  }

  // Since step 1: log the next step, and then take it.
  advance(order: number, step: Step | "done"): void {
    const { member, price } = this.sagas[order];
    if (step === "done") delete this.sagas[order];
    else this.sagas[order].step = step;
    this.save("sagas", this.sagas);
    if (step === "charge") this.send(CREDITS, { type: "charge", order, member, price });
    if (step === "print") this.send(PRINTER, { type: "print", order });
    if (step === "refund") this.send(CREDITS, { type: "refund", order, member, price });
    if (step !== "done") this.setTimer(String(order), 600);
    const caller = this.#callers.get(order);
    if (!caller || step === "charge") return;
    this.reply(caller, { type: "order_ok", accepted: step === "print" });
    this.#callers.delete(order);
  }
}
// ANCHOR_END: Shop

// ANCHOR: Credits
class Credits extends Node<{ type: "read" }, Message, Reply> {
  balances = this.load<Record<string, number>>("balances", {});
  // Since step 2: by order, whether it is paid. False is final.
  paid = this.load<Record<number, boolean>>("paid", {});

  onRequest(caller: Caller): void {
    this.reply(caller, { type: "read_ok", balances: this.balances });
  }

  onMessage(sender: string, payment: Payment): void {
    if (payment.type === "charge") {
      const ok = this.charge(payment);
      this.send(sender, { type: "charged", order: payment.order, ok });
    } else {
      this.refund(payment);
      this.send(sender, { type: "refunded", order: payment.order });
    }
  }

  charge(payment: Payment): boolean {
    const balance = this.balances[payment.member] ?? OPENING_BALANCE;
    const ok = balance >= payment.price;

    // Since step 2: only an order's first message can charge.
    if (payment.order in this.paid) return this.paid[payment.order];
    this.paid[payment.order] = ok;
    this.save("paid", this.paid);

    this.setBalance(payment.member, ok ? balance - payment.price : balance);
    return ok;
  }

  refund(payment: Payment): void {
    const balance = this.balances[payment.member] ?? OPENING_BALANCE;

    // Since step 2: only a paid order is refunded, but every refund leaves a record.
    const wasPaid = this.paid[payment.order] ?? false;
    this.paid[payment.order] = false;
    this.save("paid", this.paid);
    if (!wasPaid) return;

    this.setBalance(payment.member, balance + payment.price);
  }

  setBalance(member: string, balance: number): void {
    this.balances[member] = balance;
    this.save("balances", this.balances);
  }
}
// ANCHOR_END: Credits

run({ shop: Shop, credits: Credits });
