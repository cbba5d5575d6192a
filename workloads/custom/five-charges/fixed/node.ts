// Billing tops up the members' print credits: it charges a card, and then credits the account.
import { CARDS, LEDGER, LOW, type Message } from "./given.ts";
import { Node, run } from "./node_support.ts";

const POLL_MS = 500;

class Billing extends Node<never, Message> {
  lastNumber = this.load("last_number", 0);
  outbox = this.load<Record<string, string>>("outbox", {}); // the member of each key

  onStart(): void {
    this.setTimer("poll", POLL_MS);
  }

  onTimer(): void {
    for (const [key, member] of Object.entries(this.outbox)) {
      this.send(CARDS, { type: "charge", key, member });
    }
    this.send(LEDGER, { type: "get_balances" });
    this.setTimer("poll", POLL_MS);
  }

  onMessage(_sender: string, message: Message): void {
    if (message.type === "balances") {
      this.onBalances(message.credits);
    } else if (message.type === "charged") {
      this.onCharged(message.key);
    } else if (message.type === "credited") {
      this.finishTopUp(message.key);
    }
    // After a "rejected", the next poll tries again.
  }

  // ANCHOR: onBalances
  onBalances(credits: Record<string, number>): void {
    for (const [member, balance] of Object.entries(credits)) {
      // ANCHOR: exercise-five-charges-onBalances
      const isInProgress = Object.values(this.outbox).includes(member);
      if (balance < LOW && !isInProgress) this.startTopUp(member);
      // ANCHOR_END: exercise-five-charges-onBalances
    }
  }
  // ANCHOR_END: onBalances

  startTopUp(member: string): void {
    this.lastNumber += 1;
    const key = `top-up-${this.lastNumber}`;
    this.outbox[key] = member;
    this.save("last_number", this.lastNumber);
    this.save("outbox", this.outbox);
    this.send(CARDS, { type: "charge", key, member });
  }

  onCharged(key: string): void {
    if (key in this.outbox) this.send(LEDGER, { type: "credit", key, member: this.outbox[key] });
  }

  finishTopUp(key: string): void {
    delete this.outbox[key];
    this.save("outbox", this.outbox);
  }
}

run({ billing: Billing });
