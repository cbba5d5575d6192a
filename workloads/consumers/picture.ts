// The broker's logs, who owns them, and the store's totals.
import { counted, type Item, marked, rows, tags, value } from "../../web/playground/systems/drawings.ts";
import { pictureOf } from "../../web/playground/systems/generic.ts";
import type { World } from "../../web/playground/systems/world.ts";

/** Pat views only a photo of this partition, so the others stay empty. */
const PARTITION = 0;

function totalOf(photo: string, total: number, { operations }: World): Item {
  const views = operations.filter(({ request }) => request.photo === photo).length;
  return total > views ? marked(total, `should be ${views}`) : total;
}

export const picture = pictureOf({
  links: [[1, 3], [1, 4], [2, 3], [2, 4]],
  places: { c1: [0.11, 0.5], n1: [0.38, 0.5], n2: [0.88, 0.5], n3: [0.63, 0.25], n4: [0.63, 0.75] },
  roles: {
    broker: {
      draw: ({ logs, committed }, { views }) => [
        tags(`partition ${PARTITION}`, logs[PARTITION]),
        ...(views.n2?.offsets ? [] : [value("committed offset", committed[PARTITION])]),
      ],
      badge: ({ generation }) => [`generation ${generation}`],
      changed: ({ generation }, before) => (generation > before.generation ? `starts generation ${generation}` : ""),
    },
    store: {
      draw({ views, offsets }, world) {
        const totals = Object.keys(views).map((key) => {
          const photo = key.replace("_", "."); // the simulator's events allow no dot in a key
          return [photo, totalOf(photo, views[key], world)];
        });
        return [
          rows("views", Object.fromEntries(totals)),
          ...(offsets ? [value(`partition ${PARTITION} offset`, offsets[PARTITION])] : []),
        ];
      },
      changed: ({ views }, { views: old }) => (JSON.stringify(views) === JSON.stringify(old) ? "" : "counts the batch"),
    },
    consumer: {
      draw: () => [],
      badge(_, { views, self }) {
        const owned: number[] | undefined = views.n1?.owners[self];
        const noun = owned?.length === 1 ? "partition" : "partitions";
        return owned ? [`owns ${noun} ${owned.join(", ")}`] : ["not a member", "warning"];
      },
      changed: () => "",
    },
  },
  types: {
    view: ({ photo }) => [`view ${photo}`, `{from} looks at ${photo}`],
    view_ok: () => ["logged", "The broker has logged the view", "good"],
    heartbeat: () => ["heartbeat", "", "quiet"],
    assignment: () => ["assignment", "", "quiet"],
    get_offset: () => ["get offset", "", "quiet"],
    next_offset: ({ offset }) => [`offset ${offset}`, "", "quiet"],
    fetch: ({ offset }) => [`fetch from ${offset}`, "", "quiet"],
    records: ({ offset, photos }) =>
      photos.length === 0
        ? ["no records", "", "quiet"]
        : [`records from ${offset}`, `The broker sends {to} the records from offset ${offset} on`],
    add: ({ offset, photos }) => [
      `add ${counted(photos.length, "view")}`,
      `{from} tells the store to count the records from offset ${offset} on`,
    ],
    added: () => ["ack", "The store acknowledges the batch", "good"],
    commit: ({ offset }) => [`commit ${offset}`, `{from} commits offset ${offset}`],
    committed: ({ ok }) =>
      ok
        ? ["committed", "The broker accepts the commit", "good"]
        : ["rejected", "The broker rejects the commit", "bad"],
  },
  routine: "heartbeats and polling",
  fits: () => true,
  requests: () => ({ "View owl.jpg": { type: "view", photo: "owl.jpg" } }),
});
