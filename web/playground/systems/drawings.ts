// What a lesson draws a node's state with. See "Pictures" in workloads/README.md.
import type { Chip, Drawing } from "../../../lib/page/cluster.js";
import type { Letter, World } from "./world.ts";

export type Item = string | number | Chip;

const PHOTOS = ["owl", "sunset", "heron", "wren", "peak", "hut", "lake", "crane"];

const chipOf = (item: Item): Chip => (typeof item === "object" ? item : { text: String(item) });

let usesAliases = true;

/** A lesson's name for a number in the code, such as “owl” for tag 0. */
export const aliasOf = (plain: string, alias: string): string => (usesAliases ? alias : plain);

/** The reader's own messages and state show the numbers, so the picture beside them must show the numbers too. */
export function withoutAliases<Result>(describe: () => Result): Result {
  usesAliases = false;
  try {
    return describe();
  } finally {
    usesAliases = true;
  }
}

/** A name for the photo with this number, from 1 on. Wherever it appears, it gets a small picture. */
export function photo(number: number): string {
  const subject = PHOTOS[Math.max(0, number - 1) % PHOTOS.length];
  return aliasOf(`photo ${number}`, `${subject}${number > PHOTOS.length ? number : ""}.jpg`);
}

/** Replaces "photo 2" in a finding with that photo's name. */
export const namePhotos = (text: string): string =>
  text.replace(/\bphoto (\d+)/g, (_, number) => photo(Number(number)));

export const value = (title: string, item: Item): Drawing => ({ title, shape: "value", chips: [chipOf(item)] });

export const tags = (title: string, items: Item[]): Drawing => ({ title, shape: "tags", chips: items.map(chipOf) });

export const log = (title: string, items: Item[]): Drawing => ({ title, shape: "log", chips: items.map(chipOf) });

export function rows(title: string, items: Record<string, Item>): Drawing {
  return { title, shape: "rows", chips: Object.entries(items).map(([label, item]) => ({ ...chipOf(item), label })) };
}

/** The messages that have reached the node, in that order. One for which `itemOf` returns nothing is left out. */
export function received({ self, messages }: World, itemOf: (body: Letter["body"]) => Item | undefined): Drawing {
  const arrived = messages.filter(({ to, fate }) => to === self && fate === "delivered");
  return log("received", arrived.sort((a, b) => a.ends - b.ends).flatMap(({ body }) => itemOf(body) ?? []));
}

export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;

/** `mark` says what is wrong with a queue of this length. */
export function queue(title: string, length: number, mark?: string): Drawing {
  return { title, shape: "queue", length, chips: [{ text: counted(length, "job"), mark }] };
}

/** Highlights an item that is wrong, with a few words that say why. */
export const marked = (item: Item, mark: string): Chip => ({ ...chipOf(item), mark });

/** The gap where an item should be. */
export const missing = (item: Item, mark: string): Chip => ({ ...marked(item, mark), isMissing: true });
