// The playgrounds of "Handing over a shard".
import { firstOf, holds, isHealthy, not } from "../../web/playground/goals.ts";
import { sandbox } from "../../web/playground/scenarios/sandbox.ts";
import type { Scenario } from "../../web/playground/scenarios/scenario.ts";
import { picture } from "./picture.ts";

const add = (client: number, photo: number): string => `client ${client}: {"type":"add","shard":0,"photo":${photo}}`;
const MOVE = 'client 4: {"type":"move","shard":0,"to":"n2"}';

/** A message between nodes takes 200 ms, so clients wait longer than in the exercise. */
const moving: Scenario = {
  ...sandbox("reshard", ["timeout_ms=1500"]),
  conditions: "client_min=50ms client_max=50ms peer_min=200ms peer_max=200ms sync_min=1ms sync_max=1ms",
  picture,
  startMs: 520,
  durationMs: 6000,
};

export const scenarios: Record<string, Scenario> = {
  "copy-then-switch": {
    ...moving,
    stage: "no-freeze",
    panels: ["table", "diagram"],
    title: "Lose a photo in the move",
    clients: ["Pat", "", "", "Admin"],
    lines: `100ms ${add(1, 1)}\n500ms ${MOVE}`,
    task: "The album is about to move to Server 2. Have Pat add a photo that is acknowledged, and then lost.",
    challenge: {
      goal: holds(undefined, /but missing/),
      miss: firstOf(
        [[not(isHealthy), "Bring every node back, so that the move can finish."]],
        "No photo is lost. Pat's must reach Server 1 after the copy has left, and before the ack arrives.",
      ),
      hint: "Pause while the album is on its way to Server 2. Then select Pat, and add a photo.",
      solution: `850ms ${add(1, 2)}`,
    },
    lesson: "Server 1 accepted a photo that was not in the copy, and then deleted the only album that had it.",
    breaks: "one-album",
    fix: { stage: "table-moves", lesson: "This server stopped serving the album before it sent the copy." },
  },
  "retry-follows-shard": {
    ...moving,
    stage: "table-stays",
    title: "Add one photo twice",
    clients: ["", "", "Bob", "Admin"],
    lines: `500ms ${add(3, 1)}\n1000ms ${MOVE}`,
    task: "Bob adds one photo, and then the album moves. Every server detects retries. Get the photo in twice.",
    challenge: {
      goal: holds(undefined, /added again/),
      miss: firstOf(
        [[not(isHealthy), "Bring every node back, so that a retry can reach the new owner."]],
        "No photo is in the album twice. Server 1 must apply the request, and Server 2 must get the retry.",
      ),
      hint: "Let the request reach Server 1, and drop the result. Bob retries after 1.5 s.",
      solution: "800ms drop{from=1 to=3 lane=control number=0}",
    },
    lesson: "The photo moved to Server 2, but the record of Bob's request stayed on Server 1.",
    breaks: "added-once",
    fix: { stage: "table-moves", lesson: "The table traveled with the album, so Server 2 recognized the retry." },
  },
};
