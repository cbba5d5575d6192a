// Three phones, each with its caption and that caption's timestamp or version vector.
import type { Chip } from "../../lib/page/cluster.js";
import type { Data } from "../../web/engine/events.ts";
import { missing, tags } from "../../web/playground/systems/drawings.ts";
import { pictureOf } from "../../web/playground/systems/generic.ts";
import { type System, unique } from "../../web/playground/systems/system.ts";
import type { Operation, View, World } from "../../web/playground/systems/world.ts";
import { ownerOf, PHONES } from "../broadcast/picture.ts";

/** A Lamport timestamp stays far below this, and a wall clock's milliseconds far above. */
const WALL_CLOCK = 1e9;

const stampOf = (time: number): string =>
  time > WALL_CLOCK ? `at ${new Date(time).toISOString().slice(11, 19)}` : `timestamp ${time}`;

const NODES = ["n1", "n2", "n3"];

const vectorOf = (vector: Record<string, number>): string => `[${NODES.map((id) => vector[id] ?? 0).join(" ")}]`;

const isVector = (value: View): boolean => NODES.some((id) => typeof value?.[id] === "number");

function captionsOf(view: View): Chip[] {
  if ("caption" in view) return [{ text: view.caption, note: stampOf(view.time) }];
  if (!Object.values(view).every(isVector)) throw new Error("a view of another shape gets the default picture");
  return Object.keys(view).map((text) => ({ text, note: vectorOf(view[text]) }));
}

const quoted = (captions: string[]): string => captions.map((text) => `“${text}”`).join(" and ") || "no caption";

const carries = (message: Data, caption: string): boolean => JSON.stringify(message).includes(`"${caption}"`);

/** No phone has the edit, although nobody who had seen it wrote another. */
function isLost(edit: Operation, { views, operations, messages }: World): boolean {
  const { caption } = edit.request;
  const hadSeen = (later: Operation) =>
    later.client === edit.client ||
    messages.some(({ to, body, ends, fate }) => {
      return ownerOf(to) === later.client && fate === "delivered" && ends < later.at && carries(body, caption);
    });
  const isKept = Object.values(views).some((view) => captionsOf(view).some(({ text }) => text === caption));
  return !isKept && !operations.some((later) => later.request.type === "edit" && later.at > edit.at && hadSeen(later));
}

/** `clocks` says what is wrong with a node's clock. */
export const pictureWith = (clocks: Record<string, string> = {}): System =>
  pictureOf({
    names: PHONES,
    routine: "gossip",
    roles: {
      node: {
        draw(view, world) {
          const own = world.operations.filter(({ client }) => client === ownerOf(world.self));
          const lost = own.filter((one) => one.reply?.type === "edit_ok" && isLost(one, world));
          const gaps = lost.map(({ request }) => missing(request.caption, "acknowledged, then discarded"));
          return [tags("caption", [...captionsOf(view), ...gaps])];
        },
        badge: (_, { self }) => (self in clocks ? [clocks[self], "warning"] : undefined),
        changed: (view) => `now shows ${quoted(captionsOf(view).map(({ text }) => text))}`,
      },
    },
    types: {
      edit: ({ caption }) => [`write “${caption}”`, `{from} writes the caption “${caption}”`],
      edit_ok: (_, { caption }) => [`saved “${caption}”`, `{to} is told that “${caption}” is saved`, "good"],
      read_ok: ({ captions }) => [quoted(captions), `{to} sees ${quoted(captions)}`],
      state: () => ["gossip", "", "quiet"],
    },
    fits: () => Object.keys(clocks).length === 0, // in a check, other clocks are wrong
    requests: (_, serial) => ({
      "Write a caption": { type: "edit", caption: unique(["dusk", "dawn", "mist", "reeds"], serial) },
    }),
  });
