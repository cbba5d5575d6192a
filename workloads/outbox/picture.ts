// The shop's orders and the printer's prints, as photos.
import { aliasOf, type Item, marked, missing, namePhotos, photo, tags } from "../../web/playground/systems/drawings.ts";
import { pictureOf } from "../../web/playground/systems/generic.ts";
import type { View, World } from "../../web/playground/systems/world.ts";

const count = (photos: number[], wanted: number): number => photos.filter((one) => one === wanted).length;

/** A reader's outbox may hold something other than order numbers, so only a lesson shows its entries as photos. */
const outboxOf = ({ outbox, orders }: View): string[] =>
  outbox.map((entry: number) => aliasOf(String(entry), photo(orders[entry - 1])));

/** The photos of saved orders that are not printed, not in the outbox and not on their way. */
function unprinted({ views: { n1: shop, n2: printer }, messages }: World): string[] {
  const isComing = (order: number) =>
    shop.outbox?.includes(order) || messages.some(({ body, fate }) => body.order === order && fate === "in-flight");
  const orders: number[] = shop?.orders ?? [];
  return orders.filter((one, index) => !printer?.prints.includes(one) && !isComing(index + 1)).map(photo);
}

function printOf(prints: number[], index: number, orders: number[]): Item {
  const name = photo(prints[index]);
  const ordered = count(orders, prints[index]);
  if (ordered === 0) return marked(name, "the shop has no such order");
  return count(prints.slice(0, index + 1), prints[index]) > ordered ? marked(name, "printed again") : name;
}

export const picture = pictureOf({
  roles: {
    shop: {
      draw: (shop) => [
        tags("orders", shop.orders.map(photo)),
        ...(shop.outbox ? [tags("to send", outboxOf(shop))] : []),
      ],
    },
    printer: {
      draw: ({ prints, inbox = [] }, world) => [
        tags("prints", [
          ...prints.map((_: number, index: number) => printOf(prints, index, world.views.n1?.orders ?? [])),
          ...unprinted(world).map((name) => missing(name, "not printed")),
        ]),
        ...(inbox.length > 0
          ? [
              tags(
                "inbox",
                inbox.map((entry: number) => aliasOf(String(entry), `order ${entry}`)),
              ),
            ]
          : []),
      ],
      changed: ({ prints }, before) => (prints.length > before.prints.length ? `prints ${photo(prints.at(-1))}` : ""),
    },
  },
  types: {
    order: (request) => [`order ${photo(request.photo)}`, `{from} orders a print of ${photo(request.photo)}`],
    order_ok: () => ["order confirmed", "{to} is told that the order is saved", "good"],
    print: (job) => [`print ${photo(job.photo)}`, `The shop sends the job for ${photo(job.photo)} to the printer`],
    printed: ({ order }) => ["ack", `The printer acknowledges order ${order}`, "good"],
  },
  fits: () => true,
  requests: (_, serial) => ({ "Order a print": { type: "order", photo: serial + 7 } }),
  reword: namePhotos,
});
