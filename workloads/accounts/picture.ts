// Each person's latest transaction, side by side in the order of the statements, and the database's versions.
import type { Chip, Drawing } from "../../lib/page/cluster.js";
import type { Data } from "../../web/engine/events.ts";
import type { Words } from "../../web/playground/systems/defaults.ts";
import { tags } from "../../web/playground/systems/drawings.ts";
import { type Lesson, pictureOf } from "../../web/playground/systems/generic.ts";
import type { System } from "../../web/playground/systems/system.ts";
import type { Operation, World } from "../../web/playground/systems/world.ts";

/** Sums up what a lesson is about, from each key's committed value. */
export type Audit = (committed: Record<string, number>, world: World) => Drawing;

interface Wording {
  keyOf(key: string): string;
  wordFor(key: string, value: unknown): string;
  /** What to show of the values that a read returns. */
  shown(values: number[]): unknown;
}

/** The key of a person holds 1 for an admin, and the last value of a key is its current one. */
const PEOPLE: Record<string, string> = { pat: "Pat", ann: "Ann" };
const CLUB: Wording = {
  keyOf: (key) => PEOPLE[key] ?? key,
  wordFor: (key, value) => (key in PEOPLE ? (Number(value) ? "admin" : "member") : String(value ?? "nothing")),
  shown: (values) => values.at(-1),
};
/** In a check, every key is a list of numbers. */
const LISTS: Wording = { keyOf: String, wordFor: (_, value) => String(value), shown: (all) => `[${all.join(", ")}]` };

const entryOf = (key: string, value: unknown, { keyOf, wordFor }: Wording): string =>
  `${keyOf(key)} = ${wordFor(key, value)}`;

const isEnd = ({ type }: Data): boolean => type === "commit" || type === "rollback";
const hasEnded = (last?: Operation): boolean => !last || isEnd(last.request) || last.reply?.type === "error";

/** A commit or a rollback without a statement before it is no transaction. */
export function transactionOf(client: string, { operations }: World): Operation[] {
  let latest: Operation[] = [];
  for (const one of operations.filter((operation) => operation.client === client && operation.isOver)) {
    if (!hasEnded(latest.at(-1))) latest.push(one);
    else if (!isEnd(one.request)) latest = [one];
  }
  return latest;
}

function chipOf({ type, key, value }: Data, reply: Data | undefined, wording: Wording): Chip {
  if (!reply) return { text: "no reply", tone: "warning" };
  if (reply.type === "error") return { text: "aborted", tone: "bad" };
  if (type === "read") return { text: `read ${entryOf(key, wording.shown(reply.values), wording)}` };
  if (type === "append") return { text: `wrote ${entryOf(key, value, wording)}`, tone: "accent" };
  return type === "commit" ? { text: "committed", tone: "good" } : { text: "rolled back", tone: "warning" };
}

function answered(reply: Data, request: Data, earlier: Operation[], wording: Wording): Words {
  if (isEnd(request) && hasEnded(earlier.at(-1))) {
    return ["nothing to end", `{to}'s ${request.type} does nothing, because no transaction is open`, "warning"];
  }
  const { text, tone } = chipOf(request, reply, wording);
  return [text, text === "aborted" ? "The database aborts {to}'s transaction" : `{to} ${text}`, tone];
}

export const statementOf = ({ type, key = "", value }: Data, wording = CLUB): string =>
  type === "append" ? `write ${entryOf(key, value, wording)}` : `${type} ${wording.keyOf(key)}`.trim();

function versionChip(key: string, all: string[], index: number, { wordFor }: Wording): Chip {
  const text = wordFor(key, all[index].replace("?", ""));
  if (all[index].endsWith("?")) return { text, pending: "not committed" };
  return all.slice(index + 1).every((later) => later.endsWith("?")) ? { text } : { text, note: "old" };
}

function drawDatabase(versions: Record<string, string[]>, world: World, wording: Wording, audit?: Audit): Drawing[] {
  const keys = Object.entries(versions);
  const committed = keys.map(([key, all]) => [key, Number(all.findLast((one) => !one.endsWith("?")) ?? 0)]);
  const lines = keys.map(([key, all]) =>
    tags(wording.keyOf(key), all.map((_, index) => versionChip(key, all, index, wording))),
  );
  return audit && keys.length > 0 ? [...lines, audit(Object.fromEntries(committed), world)] : lines;
}

function lessonOf(wording: Wording, audit?: Audit): Lesson {
  const asked = (request: Data): Words => [statementOf(request, wording)];
  const told = (reply: Data, request: Data, earlier: Operation[]) => answered(reply, request, earlier, wording);
  return {
    names: ["Database"],
    roles: { node: { draw: (view, world) => drawDatabase(view, world, wording, audit), changed: () => "" } },
    client(_, world) {
      const statements = transactionOf(world.self, world);
      const chips = statements.map(({ request, reply, at }) => ({ ...chipOf(request, reply, wording), at }));
      return [{ title: "did", shape: "schedule", chips }];
    },
    types: Object.fromEntries([
      ...["read", "append", "commit", "rollback"].flatMap((type) => [
        [type, asked],
        [`${type}_ok`, told],
      ]),
      ["error", told],
    ]),
  };
}

/** `buttons` has the requests of each client, by label. */
export const pictureWith = (buttons: Record<string, object>[], audit: Audit): System => ({
  ...pictureOf({
    ...lessonOf(CLUB, audit),
    places: { c1: [0.25, 0.5], n1: [0.5, 0.5], c2: [0.75, 0.5] }, // each person heads a column
    requests: (client) => buttons[client - 1] ?? {},
    about: () => ({ ...lessonOf(LISTS), fits: () => true }),
  }),
  nudge: 2.5, // a round trip, so that statements run in the order in which they are pressed
  legend: {},
  timeout: undefined,
});
