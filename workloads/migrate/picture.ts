// The caption of one photo in both stores, and how far the migration has got.
import { marked, namePhotos, received, value } from "../../web/playground/systems/drawings.ts";
import { type Lesson, pictureOf } from "../../web/playground/systems/generic.ts";
import type { Letter, View, World } from "../../web/playground/systems/world.ts";

export const KEY = 1;
export const CAPTIONS = ["Night owl", "Barn owl"];
const ORIGINAL_ROWS = 100;

const copiesOf = (key: number, { messages }: World): Letter[] =>
  messages.filter(({ to, body }) => to === "n5" && body.rows?.some((row: View) => row.key === key));

/** A store's view lists only its edited rows. */
function captionIn(store: string, key: number, world: World): string {
  const { edited } = world.views[store];
  if (key in edited) return edited[key][0] ?? "none";
  const hasRow = store === "n4" ? key <= ORIGINAL_ROWS : copiesOf(key, world).some(({ fate }) => fate === "delivered");
  return hasRow ? "original" : "none";
}

const versionIn = (store: View | undefined, key: number): number => store?.edited[key]?.[1] ?? 0;

/** Whether the old store took a change after the migrator had stopped reading its log. */
function isLeftBehind(key: number, { views: { n3: migrator, n4: old, n5: copy } }: World): boolean {
  return versionIn(old, key) > Math.max(versionIn(copy, key), migrator?.lastVersion ?? Infinity);
}

/** Whether the stores differ, although the scan has passed the key, no request is open and nobody follows the log. */
function hasDiverged(key: number, world: World): boolean {
  const mayStillChange =
    (key <= ORIGINAL_ROWS && copiesOf(key, world).every(({ fate }) => fate === "in-flight")) ||
    world.operations.some(({ request, isOver }) => request.key === key && !isOver) ||
    world.messages.some(({ body, fate }) => (fate === "in-flight" && body.key === key) || body.type === "changes");
  return !mayStillChange && captionIn("n4", key, world) !== captionIn("n5", key, world);
}

const quoted = (caption: string | null): string => (caption === null ? "no caption" : `“${caption}”`);

function editIn(body: View, key: number): string | undefined {
  if (body.type === "put" && body.key === key) return `put ${quoted(body.value)}`;
  const edit = body.rows?.findLast((row: View) => row.key === key && row.version > 0);
  return edit && `copy ${quoted(edit.value)}`;
}

function drawStore(store: View, key: number, world: World, mark: string | false) {
  const caption = { text: captionIn(world.self, key, world), note: `version ${versionIn(store, key)}` };
  return [value("caption", mark ? marked(caption, mark) : caption), received(world, (body) => editIn(body, key))];
}

const lessonOf = (key: number): Lesson => ({
  names: ["Web 1", "Web 2", "Migrator", "Old store", "New store"],
  links: [[1, 3], [1, 4], [1, 5], [2, 3], [2, 4], [2, 5], [3, 4], [3, 5]],
  places: {
    c1: [0.14, 0.15], n1: [0.5, 0.15],
    n4: [0.14, 0.5], n3: [0.5, 0.5], n5: [0.86, 0.5],
    c2: [0.14, 0.85], n2: [0.5, 0.85],
  },
  roles: {
    web: {
      draw: () => [],
      badge: ({ store, held, isHolding }) => {
        if (!held || !store) return undefined; // this stage never switches
        if (store === "n5") return ["uses new"];
        return [isHolding ? "on hold" : "uses old"];
      },
      changed: ({ store }, before) => (store === before.store ? "" : "switches to the new store"),
    },
    migrator: { draw: () => [], changed: () => "" },
    old_store: {
      draw: (store, world) => drawStore(store, key, world, isLeftBehind(key, world) && "not copied"),
      badge: ({ closed }) => (closed ? ["closed"] : undefined),
    },
    new_store: {
      draw: (store, world) => drawStore(store, key, world, hasDiverged(key, world) && "differs from the old store"),
    },
  },
  types: {
    write: (request) => [`write ${quoted(request.value)}`, `{from} changes the caption to ${quoted(request.value)}`],
    write_ok: () => ["saved", "{to} is told that the caption is saved", "good"],
    read: () => ["read", "{from} asks for the caption"],
    read_ok: (reply) => [quoted(reply.value), `{to} reads ${quoted(reply.value)}`],
    get: () => ["get", ""],
    got: ({ row }) => [quoted(row.value), ""],
    put: (put) => [`put ${quoted(put.value)}`, `{from} sends ${quoted(put.value)} to {to}`],
    stored: ({ row }) => [`stored v${row.version}`, "", "good"],
    dump: () => ["all rows?", "", "quiet"],
    dump_ok: () => ["all rows", "The check reads every row of {from}", "quiet"],
    scan: () => ["scan", "", "quiet"],
    scanned: () => ["rows", "", "quiet"],
    changes: () => ["changes?", "", "quiet"],
    changed: (page) => [page.rows.length > 0 ? "changes" : "no changes", "", "quiet"],
    copy: (copy) => (copy.rows.length > 1 ? ["copy", "", "quiet"] : ["copy", "{from} copies the change to {to}"]),
    copied: () => ["copied", "", "quiet"],
    hold: () => ["hold", "{from} asks {to} to hold new requests"],
    holding: () => ["holding", "{from} promises to send the old store nothing more"],
    close: () => ["close", "{from} closes the old store"],
    closed: ({ latest }) => [`closed at v${latest}`, ""],
    rejected: () => ["rejected", "{from} is closed, and rejects the request", "warning"],
    switch: () => ["switch", ""],
    switched: () => ["switched", "", "good"],
  },
  routine: "copying",
  requests: (client) => ({
    "Read the caption": { type: "read", key },
    "Change the caption": { type: "write", key, value: CAPTIONS[client - 1] },
  }),
  reword: namePhotos,
  fits: () => true,
  about: (finding) => lessonOf(Number(finding.match(/(?:photo |key=)(\d+)/)?.[1] ?? key)),
});

export const picture = pictureOf(lessonOf(KEY));
