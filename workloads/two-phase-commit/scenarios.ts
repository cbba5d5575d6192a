// The playgrounds of "Two-phase commit".
import { all, firstOf, holds, not, says, sends } from "../../web/playground/goals.ts";
import type { Scenario } from "../../web/playground/scenarios/scenario.ts";
import { ordering, reboot, STILL_BROKEN } from "../outbox/scenarios.ts";
import { picture } from "./picture.ts";

const ORDER = { order: 1, credit: 101, frame: 201 };
const isInDoubt = holds(undefined, /prepared/);
const areBothPrepared = holds(undefined, /prepared/, 2);

const splitting = (stage: string, flaw: string, hint: string, solution: string): Scenario => ({
  ...ordering("two-phase-commit", stage, ORDER),
  picture,
  task: `${flaw} Make Pat's order commit at one service and not at the other.`,
  challenge: {
    goal: holds(undefined, /but the other service committed/),
    miss: firstOf(
      [
        [isInDoubt, "A participant is still prepared, so it can go either way."],
        STILL_BROKEN,
        [holds("Shop", /committed/), "Both services committed."],
        [says("Pat", /aborted/), "The order was aborted everywhere, so the services agree. Let the shop commit first."],
      ],
      "The two services agree. Let the shop commit first.",
    ),
    hint,
    solution,
  },
  breaks: "atomic",
  fix: {
    stage: "recovery",
    lesson: "This participant stays prepared until it learns the decision that the shop saved.",
  },
});

export const scenarios: Record<string, Scenario> = {
  "unsaved-vote": {
    ...splitting("unsaved-vote", "These participants keep their votes in memory.",
      "Crash and restart the stock once its yes is on the way.", `800ms ${reboot(3)}`),
    title: "Forget a vote",
    lesson: "The shop committed on the strength of a promise that the participant no longer remembered.",
  },
  "unsaved-decision": {
    ...splitting(
      "unsaved-decision",
      "This shop keeps its decisions in memory, and answers abort for an unknown order.",
      "Drop one of the two commits, then crash and restart the shop.",
      `1000ms drop{from=1 to=3 lane=control number=1}\n1200ms ${reboot(1)}`,
    ),
    title: "Forget a decision",
    lesson: "The shop told one participant to commit and, after its restart, told the other to abort.",
  },
  impatient: {
    ...splitting(
      "impatient",
      "Everything is saved, but a prepared participant aborts after four seconds without a decision.",
      "Partition the stock once its yes has arrived, and wait.",
      "1000ms partition{left=[3] for=4500ms}",
    ),
    title: "Give up waiting",
    lesson: "The participant took silence for an abort, but the shop had committed.",
  },
  "blocked-commit": {
    ...ordering("two-phase-commit", "recovery", ORDER),
    picture,
    title: "The correct protocol, without its coordinator",
    steps: [
      ["Pat's order is on its way.", "Run until both have voted", [], all(areBothPrepared, sends("Stock", /yes/))],
      [
        "Both participants are prepared.",
        "Crash the shop",
        [["Shop", "Crash"]],
        all(areBothPrepared, says("Pat", /no reply/)),
      ],
      [
        "Pat has given up, but the credit and the frame are still held.",
        "Wait 5 s, then restart the shop",
        [5000, ["Shop", "Restart"]],
        not(isInDoubt),
      ],
    ],
    lesson: "Both participants were healthy all along, but they could do nothing until the shop was back to say abort.",
  },
};
