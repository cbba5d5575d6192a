// Three phones with their sets of tags, and what they remember about removals.
import { marked, missing, rows, tags } from "../../web/playground/systems/drawings.ts";
import { pictureOf } from "../../web/playground/systems/generic.ts";
import type { World } from "../../web/playground/systems/world.ts";
import { ownerOf, PHONES } from "../broadcast/picture.ts";

/** The reply to each tag's latest change, if all were made on this phone. It says what the phone should have. */
function ownChanges({ self, operations }: World): Map<string, string | undefined> {
  const changes = new Map(operations.map(({ request, reply }) => [request.tag, reply?.type]));
  for (const { client, request } of operations) if (client !== ownerOf(self)) changes.delete(request.tag);
  return changes;
}

/** The simulator writes a view's keys as identifiers, so the ID n1:1 arrives as n1_1. */
const withIds = (adds: Record<string, string>): Record<string, string> =>
  Object.fromEntries(Object.entries(adds).map(([id, tag]) => [id.replace(/(?<=^n\d+)_/, ":"), tag]));

export const picture = pictureOf({
  names: PHONES,
  routine: "gossip",
  roles: {
    node: {
      draw(view, world) {
        const changes = ownChanges(world);
        const who = world.name(ownerOf(world.self));
        const items = view.tags.map((tag: string) =>
          changes.get(tag) === "remove_ok" ? marked(tag, `back, though ${who} removed it`) : tag,
        );
        const ignored = [...changes.keys()].filter((tag) => changes.get(tag) === "add_ok" && !view.tags.includes(tag));
        return [
          tags("tags", [...items, ...ignored.map((tag) => missing(tag, `absent, though ${who} just added it`))]),
          ...(view.adds ? [rows("adds", withIds(view.adds))] : []),
          ...(view.removed ? [tags("removed", view.removed)] : []),
        ];
      },
      badge: (view) => [view.tags.join(", ") || "no tags"],
      changed(view, before) {
        const added = view.tags.find((tag: string) => !before.tags.includes(tag));
        const removed = before.tags.find((tag: string) => !view.tags.includes(tag));
        if (added) return `now has the tag ${added}`;
        return removed ? `no longer has the tag ${removed}` : "";
      },
    },
  },
  types: {
    add: ({ tag }) => [`add ${tag}`, `{from} adds the tag ${tag}`],
    remove: ({ tag }) => [`remove ${tag}`, `{from} removes the tag ${tag}`],
    add_ok: (_, { tag }) => [`added ${tag}`, `{to} is told that ${tag} was added`, "good"],
    remove_ok: (_, { tag }) => [`removed ${tag}`, `{to} is told that ${tag} was removed`, "good"],
    read_ok: (reply) => [reply.tags.join(", ") || "no tags", `{to} sees ${reply.tags.join(", ") || "no tags"}`],
    state: () => ["gossip", "", "quiet"],
  },
  fits: () => true,
  requests: () => ({ "Add lake": { type: "add", tag: "lake" }, "Remove lake": { type: "remove", tag: "lake" } }),
});
