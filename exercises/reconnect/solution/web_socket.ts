// The checker's stand-in for a WebSocket and a timer. You do not need to change this file.

export class WebSocket {
  calls: { name: string; number: number; id: string; text: string }[] = [];
  readonly #permille: number;

  constructor(permille: number) {
    this.#permille = permille;
  }

  /** Joins the room, and asks for the messages after this number. */
  sendJoin(after: number): void {
    this.#record("join", after);
  }

  /** Like anything sent, it is lost if the connection is closed or closes too soon. */
  sendSay(id: string, text: string): void {
    this.#record("say", 0, id, text);
  }

  /** Tries to connect after this delay, which ends in onOpen() or onClose(). */
  reconnectIn(ms: number): void {
    this.#record("reconnect", Math.round(ms));
  }

  /** A random number from `low` to `high`, inclusive. */
  random(low: number, high: number): number {
    return Math.round(low + ((high - low) * this.#permille) / 1000);
  }

  #record(name: string, number: number, id = "", text = ""): void {
    this.calls.push({ name, number, id, text });
  }
}
