// Stops a script's endless loop from the inside, so that its line and its earlier output can be reported.

export const ENDLESS = "One step ran for too long. Is this an endless loop?";
const MAX_MS = 3000;
const MAX_MS_PER_LOOK = 25; // a longer gap may be a stall of the machine, which is not the script's fault
const MAX_TURNS = 5_000_000; // a loop that allocates would exhaust the memory before the time is up
const TURNS_PER_LOOK = 256; // reading the clock is slow

export class Watchdog {
  #turns = 0;
  #elapsedMs = 0;
  #lookedAt = Infinity;
  #isOverdue = false;

  /** Called before each step of the script. */
  reset(): void {
    [this.#turns, this.#elapsedMs, this.#lookedAt, this.#isOverdue] = [0, 0, Infinity, false];
  }

  /** Called over and over while the script runs. */
  isOverdue(): boolean {
    if (++this.#turns % TURNS_PER_LOOK === 0) {
      const now = performance.now();
      this.#elapsedMs += Math.min(Math.max(now - this.#lookedAt, 0), MAX_MS_PER_LOOK);
      this.#lookedAt = now;
      this.#isOverdue = this.#elapsedMs > MAX_MS || this.#turns > MAX_TURNS;
    }
    return this.#isOverdue;
  }
}
