// What the database, the cache and each member hold.
import type { Data } from "../../web/engine/events.ts";
import { aliasOf, counted, type Item, marked, received, tags, value } from "../../web/playground/systems/drawings.ts";
import { type Lesson, pictureOf } from "../../web/playground/systems/generic.ts";
import { type System, unique } from "../../web/playground/systems/system.ts";
import type { Operation, World } from "../../web/playground/systems/world.ts";

const CAPTIONS = ["Owl", "Barn owl", "Tawny owl", "Eagle owl", "Snowy owl"];
const CLIENT_TIMEOUT_US = 1_000_000;

const captionOf = (number: number): string => aliasOf(`value ${number}`, `“${unique(CAPTIONS, number)}”`);
const queued = (count: number): string => `${counted(count, "select")} queued`;

/** Whether a write that was acknowledged before `at` had replaced this value. */
function isStale(shown: number, at: number, { operations, messages }: World): boolean {
  const versionOf = (number: number): number =>
    messages.find(({ body }) => body.type === "updated" && body.value === number)?.body.version ?? 0;
  return operations.some(
    ({ request, reply, ends = Infinity }) =>
      reply?.type === "write_ok" && ends < at && versionOf(request.value) > versionOf(shown),
  );
}

/** Whether this lease has turned a read away although it was granted more than a client's timeout earlier. */
function isStuck(lease: number, { messages }: World): boolean {
  const granted = messages.find(({ body }) => body.type === "miss" && body.lease === lease)?.ends ?? Infinity;
  return messages.some(({ body, ends }) => body.type === "wait" && ends > granted + CLIENT_TIMEOUT_US);
}

/** Of one key, whose values are called by `nameOf`. */
function pictureOfKey(key: string, nameOf: (value: number) => string, own: Lesson): System {
  function outcomeOf({ at, request, reply, isOver }: Operation, world: World): Item {
    if (!reply) return isOver ? marked("no reply", "gave up") : "waiting";
    if (reply.type === "write_ok") return `saved ${nameOf(request.value)}`;
    const seen = `read ${nameOf(reply.value)}`;
    return isStale(reply.value, at, world) ? marked(seen, "already replaced") : seen;
  }

  function entryOf({ values, leases = {} }: Data, world: World): Item {
    if (key in values && isStale(values[key], Infinity, world)) return marked(nameOf(values[key]), "stale");
    if (key in leases) return isStuck(leases[key], world) ? marked("leased", "for over a second") : "leased";
    return key in values ? nameOf(values[key]) : "empty";
  }

  const commandOf = (body: Data): Item => (body.type === "fill" ? `fill ${nameOf(body.value)}` : body.type);
  const logOf = (world: World) => (key === "ranking" ? [] : [received(world, commandOf)]);

  return pictureOf({
    names: ["Web 1", "Web 2", "Cache", "Database"],
    links: [[1, 3], [1, 4], [2, 3], [2, 4]],
    roles: {
      web: { draw: () => [] },
      cache: { draw: (view, world) => [value("entry", entryOf(view, world)), ...logOf(world)] },
      database: {
        draw: (view) => [
          key === "ranking"
            ? tags("queue", Array(view.queue).fill({ text: "select the ranking", tone: "warning" }))
            : value("row", nameOf(view.values[key] ?? 0)),
        ],
        badge: ({ queue }) => (queue > 1 ? [queued(queue), "warning"] : undefined),
        changed: key === "ranking" ? ({ queue }) => `has ${queued(queue)}` : undefined,
      },
    },
    client: (operations, world) => [tags("requests", operations.map((one) => outcomeOf(one, world)))],
    types: {
      read: () => ["read", "{from} sends a read"],
      read_ok: (reply) => [nameOf(reply.value), `{to} is shown ${nameOf(reply.value)}`, "accent"],
      write: (write) => [`write ${nameOf(write.value)}`, `{from} changes the caption to ${nameOf(write.value)}`],
      write_ok: () => ["saved", "{to} is told that the change is saved", "good"],
      get: () => ["get", ""],
      hit: () => ["hit", "{to} gets a hit"],
      miss: () => ["miss", "{to} gets a miss"],
      wait: () => ["wait", "{to} is told to wait", "warning"],
      select: () => ["select", ""],
      row: (row) => [`row: ${nameOf(row.value)}`, `The database returns ${nameOf(row.value)} to {to}`],
      fill: (fill) => [`fill: ${nameOf(fill.value)}`, `{from} sends ${nameOf(fill.value)} to the cache`],
      update: (update) => [`update: ${nameOf(update.value)}`, ""],
      updated: () => ["updated", ""],
      invalidate: () => ["invalidate", "{from} tells the cache to delete its entry"],
      invalidated: () => ["invalidated", ""],
    },
    fits: ({ request }) => request.key === key,
    ...own,
  });
}

export const captionPicture = pictureOfKey("owl", captionOf, {
  requests: (_, serial) => ({
    Read: { type: "read", key: "owl" },
    "Change the caption": { type: "write", key: "owl", value: serial },
  }),
  reword: (finding) => finding.replace(/(?<=returned |value=)\d+/g, (number) => captionOf(Number(number))),
});

export const rankingPicture = pictureOfKey("ranking", () => "the ranking", {
  requests: () => ({ Read: { type: "read", key: "ranking" } }),
});
