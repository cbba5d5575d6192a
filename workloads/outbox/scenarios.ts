// The playgrounds of "The outbox", and what those of the whole session share.
import { all, firstOf, type Goal, holds, isEmpty, isHealthy, not, says } from "../../web/playground/goals.ts";
import { sandbox } from "../../web/playground/scenarios/sandbox.ts";
import type { Scenario } from "../../web/playground/scenarios/scenario.ts";
import { picture } from "./picture.ts";

/** Pat's order reaches the shop at 550 ms, and a message between nodes takes 200 ms. */
export const ordering = (workload: string, stage: string, order: object): Scenario => ({
  ...sandbox(workload),
  stage,
  conditions: "client_min=50ms client_max=50ms peer_min=200ms peer_max=200ms sync_min=1ms sync_max=1ms",
  clients: ["Pat", "", ""],
  lines: `500ms client 1: ${JSON.stringify({ type: "order", ...order })}`,
  startMs: 520,
  durationMs: 6000,
});
export const first = (from: number, to: number): string => `from=${from} to=${to} lane=control number=0`;
export const reboot = (node: number): string => `crash{node=${node} power=false at_sync=false down=100ms}`;
export const STILL_BROKEN: [Goal, string] = [not(isHealthy), "Bring every node back, and see what the protocol does."];

const isSettled: Goal = all(isHealthy, ({ packets = [] }) => packets.length === 0);

export const scenarios: Record<string, Scenario> = {
  "dual-write": {
    ...ordering("outbox", "dual-write", { photo: 7 }),
    picture,
    title: "Lose an order",
    task: "The shop saves Pat's order, and retries until the printer acknowledges. Make sure that it is never printed.",
    challenge: {
      goal: all(isSettled, holds("Printer", /not printed/)),
      miss: firstOf(
        [STILL_BROKEN],
        "No saved order went unprinted. A lost message is sent again, while the shop remembers it.",
      ),
      hint: "Drop the print message. Then crash and restart the shop before it retries.",
      solution: `600ms drop{${first(1, 2)}}\n800ms ${reboot(1)}`,
    },
    lesson: "The order was on disk, but the need to send it was only in memory. Nothing will ever send it again.",
    breaks: "printed",
    fix: { stage: "inbox", lesson: "This shop saved its outbox together with the order, and resumed from it." },
  },
  "enqueue-first": {
    ...ordering("outbox", "enqueue-first", { photo: 7 }),
    picture,
    title: "Send first, then save",
    seed: 8, // one in which the power cut loses the write
    steps: [
      ["This shop sends the job before it saves the order.", "Cut its power during the save",
        ["crash{node=1 power=true at_sync=true down=500ms}"], says("Shop", /crashed/)],
      ["The job has left. What will the shop know when it restarts?", "Wait", [],
        all(isHealthy, isEmpty("Shop: orders"), holds("Printer", /no such order/))],
    ],
    lesson: "The printer has made a print for which the shop has no order.",
    breaks: "ordered",
  },
  "printed-twice": {
    ...ordering("outbox", "at-least-once", { photo: 7 }),
    picture,
    title: "Print an order twice",
    task: "This shop has a durable outbox. Get two prints out of Pat's one order.",
    challenge: {
      goal: holds("Printer", /printed again/),
      miss: firstOf([STILL_BROKEN], "No order was printed twice. The shop must send again what has already arrived."),
      hint: "Let the print message arrive, and drop the acknowledgment.",
      solution: `800ms drop{${first(2, 1)}}`,
    },
    lesson: "To the shop, a lost acknowledgment looks like a lost job, so it has to send the job again.",
    breaks: "printed-once",
    fix: { stage: "inbox", lesson: "This printer remembers the order's number, so it acknowledges without printing." },
  },
};
