// The playgrounds of "Dual writes and backfills" and "The cut-over".
import { all, firstOf, holds, isHealthy, not, says } from "../../web/playground/goals.ts";
import { sandbox } from "../../web/playground/scenarios/sandbox.ts";
import type { Scenario } from "../../web/playground/scenarios/scenario.ts";
import { CAPTIONS, KEY, picture } from "./picture.ts";

/** A message takes 20 ms, so the scan is over after 1.74 s. Members wait long enough for a delayed message. */
const editing = (stage: string, ...settings: string[]): Scenario => ({
  ...sandbox("migrate", ["timeout_ms=2000", ...settings]),
  stage,
  picture,
  panels: ["table", "diagram"],
  clients: ["Pat", "Ann", "", "", ""],
  durationMs: 4500,
});
const write = (ms: number, client: number): string =>
  `${ms}ms client ${client}: ${JSON.stringify({ type: "write", key: KEY, value: CAPTIONS[client - 1] })}`;

const differs = holds("New store", /differs/);
const patIsAcknowledged = says("Pat", /saved/);
const bothAreAcknowledged = all(patIsAcknowledged, says("Ann", /saved/));

export const scenarios: Record<string, Scenario> = {
  "crossed-writes": {
    ...editing("backfill", "keep_old=1"),
    lines: `${write(2000, 1)}\n${write(2030, 2)}`,
    startMs: 2035,
    title: "Make the stores disagree",
    task:
      "Each web server writes to the old store and then to the new one. " +
      "Get both edits saved, and the stores to differ.",
    challenge: {
      goal: all(bothAreAcknowledged, differs),
      miss: firstOf(
        [
          [
            not(bothAreAcknowledged),
            "Both members must be told that their caption is saved. Delay instead of dropping.",
          ],
        ],
        "The stores agree, because both got the edits in the same order.",
      ),
      hint: "Let Pat's put reach the old store. Then delay the reply, or his put to the new store.",
      solution: "2050ms delay{from=4 to=1 lane=control number=0 by=1s}",
    },
    lesson: "The stores got the same edits in different orders. That takes no crash and no lost message.",
    breaks: "complete",
    fix: { stage: "follow-log", lesson: "Here only the old store decides the order, and the new one follows it." },
  },
  "half-written": {
    ...editing("versioned-writes", "keep_old=1"),
    lines: write(2000, 1),
    startMs: 2050,
    title: "Crash between the writes",
    steps: [
      ["The old store has Pat's edit, and is returning its version.", "Restart Web 1",
        ["crash{node=1 power=false at_sync=false down=100ms}"], says("Web 1", /crashed/)],
      ["Pat will get no reply. Who will tell the new store?", "Wait", [], all(isHealthy, differs)],
    ],
    lesson: "Nobody does. Members can read the edit now, and would lose it on the day of the switch.",
    breaks: "complete",
    fix: { stage: "follow-log", lesson: "This migrator finds the edit in the old store's log." },
  },
  "late-write": {
    ...editing("asks-web-servers"),
    lines: write(1750, 1),
    startMs: 1778,
    title: "Lose a saved caption",
    task:
      "The migrator is about to put both web servers on hold, copy the last changes and switch. " +
      "Make it miss Pat's edit.",
    challenge: {
      goal: all(patIsAcknowledged, holds("Old store", /not copied/)),
      miss: firstOf(
        [[not(patIsAcknowledged), "Pat must be told that his caption is saved. Delay instead of dropping."]],
        "Pat's edit reached the old store before the migrator's last look at the log, so it was copied.",
      ),
      hint: "Delay the put that is on its way from Web 1 to the old store.",
      solution: "1780ms delay{from=1 to=4 lane=control number=0 by=1s}",
    },
    lesson:
      "Web 1 kept its promise, but its put had already left. The old store took it when nobody was copying anymore.",
    breaks: "complete",
    fix: {
      stage: "close-first",
      lesson: "This old store was closed. It rejected the put, and Web 1 sent it to the new store.",
    },
  },
};
