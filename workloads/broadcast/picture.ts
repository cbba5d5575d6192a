// Three phones and their tags.
import { aliasOf, missing, tags } from "../../web/playground/systems/drawings.ts";
import { pictureOf } from "../../web/playground/systems/generic.ts";
import { unique } from "../../web/playground/systems/system.ts";

export const PHONES = ["Pat's phone", "Ann's phone", "Bob's phone"];

/** Each client uses the phone with its own number. */
export const ownerOf = (phone: string): string => phone.replace("n", "c");

const TAGS = ["owl", "fog", "ice", "elk", "sun", "hut", "pine", "lake", "peak", "snow", "dusk", "trail"];

/** In the code, a tag is a number. */
const nameOf = (tag: number): string => aliasOf(String(tag), `“${unique(TAGS, Math.abs(tag))}”`);
const named = (numbers: number[]): string[] => numbers.map(nameOf);

export const picture = pictureOf({
  names: PHONES,
  roles: {
    node: {
      draw(view, { self, messages }) {
        const sentOrMissed = messages.filter(({ from, to, fate }) => from === self || (to === self && fate === "lost"));
        const expected = new Set(sentOrMissed.flatMap(({ body }) => body.tags));
        const absent = named([...expected].filter((tag) => !view.tags.includes(tag)));
        return [tags("tags", [...named(view.tags), ...absent.map((tag) => missing(tag, "missing"))])];
      },
      badge: (view) => [named(view.tags).join(", ") || "no tags"],
      changed(view, before) {
        const learned = named(view.tags.filter((tag: number) => !before.tags.includes(tag)));
        return learned.length > 0 ? `now has ${learned.join(" and ")}` : "";
      },
    },
  },
  types: {
    broadcast: ({ message }) => [`add ${nameOf(message)}`, `{from} adds the tag ${nameOf(message)}`],
    broadcast_ok: (_, { message }) => [`saved ${nameOf(message)}`, "{to} is told that the tag is saved", "good"],
    spread: (body) => (body.tags.length > 0 ? [named(body.tags).join(", ")] : ["no tags", "", "quiet"]),
  },
  fits: () => true,
  requests: (_, serial) => ({ "Add a tag": { type: "broadcast", message: serial + 7 } }),
  reword: (finding) => finding.replace(/(?<=lacks )\d+/g, (tag) => nameOf(Number(tag))),
});
