// The playgrounds of "Replicated data types".
import { all, firstOf, holds, not, says } from "../../web/playground/goals.ts";
import { client, type Scenario } from "../../web/playground/scenarios/scenario.ts";
import { phones } from "../broadcast/scenarios.ts";
import { picture } from "./picture.ts";

const change = (type: string): string => client(1)(JSON.stringify({ type, tag: "lake" }));
const hasTag = holds("Pat's phone: tags", /^lake/);

const TAGGED: Scenario = {
  ...phones("tags", " tags=1"),
  picture,
  clients: ["Pat", "", ""],
  lines: `100ms ${change("add")}`,
  startMs: 1500,
  durationMs: 5000,
  selected: "c1",
};

export const scenarios: Record<string, Scenario> = {
  "tag-returns": {
    ...TAGGED,
    stage: "union",
    title: "Remove a tag",
    steps: [
      [
        "All three phones have the tag lake. There are no faults. Watch Pat's.",
        "Remove it as Pat",
        [change("remove")],
        not(hasTag),
      ],
      [
        "The tag is gone from Pat's phone, and the others keep gossiping.",
        "Wait",
        [],
        all(says("Pat", /removed/), hasTag),
      ],
    ],
    breaks: "causality",
    lesson: "To a phone, a tag that it has removed looks exactly like one that it has not heard of yet.",
    fix: {
      stage: "or-set",
      lesson: "Pat's phone remembers which add it has undone, and that record spreads like any other.",
    },
  },

  "useless-add": {
    ...TAGGED,
    stage: "remove-by-name",
    title: "Make an add have no effect",
    task:
      "These phones also gossip the names of removed tags. " +
      "Have Pat told that lake was added, while his own phone lacks the tag.",
    challenge: {
      goal: all(says("Pat", /added/), not(hasTag)),
      miss: firstOf(
        [[hasTag, "Pat's phone has the tag. What would make it ignore an add?"]],
        "Pat's phone lacks the tag, but he has not added it since.",
      ),
      hint: "Select Pat. Remove the tag, and then add it again.",
      solution: `1501ms ${change("remove")}\n2500ms ${change("add")}`,
    },
    breaks: "add-wins",
    lesson: "The record says that lake was removed, but not which add of it. So it also undoes every future one.",
    fix: { stage: "or-set", lesson: "The second add has an ID of its own, which no remove has named." },
  },
};
