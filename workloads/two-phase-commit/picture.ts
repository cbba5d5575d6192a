// Where each order stands at the shop and at its two participants.
import { type Item, marked, rows } from "../../web/playground/systems/drawings.ts";
import { pictureOf, type Role } from "../../web/playground/systems/generic.ts";
import type { View, World } from "../../web/playground/systems/world.ts";

type Standing = (order: number, view: View, world: World) => Item;

const hasSent = ({ self, messages }: World, type: string, order: number): boolean =>
  messages.some(({ from, body }) => from === self && body.type === type && body.order === order);

const atShop: Standing = (order, { voting, committed }, world) => {
  if (committed.includes(order)) return { text: "committed", tone: "good" };
  if (hasSent(world, "commit", order)) return marked("no record", "but it sent commit");
  if (hasSent(world, "abort", order)) return { text: "aborted", tone: "bad" };
  return order in voting ? { text: "collecting votes", tone: "accent" } : "no record";
};

const atParticipant: Standing = (order, { prepared, committed }, world) => {
  const { self, views, messages, isDown } = world;
  const item = self === "n2" ? "credit" : "frame";
  if (order in committed) return { text: "committed", note: `${item} used`, tone: "good" };
  if (order in prepared) {
    const held: Item = { text: "prepared", note: `${item} held`, tone: "warning" };
    return isDown("n1") ? marked(held, "waiting, and the shop is down") : held;
  }
  const arrived = messages.filter(({ to, body, fate }) => to === self && body.order === order && fate === "delivered");
  const wasTold = arrived.some(({ body }) => body.type === "abort");
  if (!wasTold && !hasSent(world, "yes", order)) return "no record";
  const free: Item = { text: wasTold ? "told to abort" : "voted yes", note: `${item} not held`, tone: "bad" };
  const other = views[self === "n2" ? "n3" : "n2"];
  return order in other.committed ? marked(free, "but the other service committed") : free;
};

const ordersOf = ({ operations }: World): number[] => operations.flatMap(({ request }) => request.order ?? []);

const role = (standing: Standing): Role => ({
  draw(view, world) {
    const orders = ordersOf(world).map((order) => [`#${order}`, standing(order, view, world)]);
    return [rows("orders", Object.fromEntries(orders))];
  },
  badge(view, world) {
    const latest = ordersOf(world).at(-1);
    const item = latest && standing(latest, view, world);
    return typeof item === "object" ? [item.text, item.tone === "accent" ? undefined : item.tone] : undefined;
  },
  changed: () => "",
});

const participant: Role = {
  ...role(atParticipant),
  changed(view, before) {
    const [order] = Object.keys(before.prepared).filter((one) => !(one in view.prepared));
    if (!order) return "";
    return order in view.committed ? `commits order ${order}` : `no longer holds anything for order ${order}`;
  },
};

export const picture = pictureOf({
  links: [
    [1, 2],
    [1, 3],
  ],
  roles: { shop: role(atShop), credits: participant, stock: participant },
  types: {
    order: () => ["order", "{from} orders a framed print, which takes a credit and a frame"],
    prepare: ({ order }) => ["prepare", `The shop asks both services to prepare order ${order}`],
    yes: ({ order }) => ["yes", `{from} holds its item for order ${order}, and votes yes`, "good"],
    no: ({ order }) => ["no", `{from} votes no on order ${order}`, "bad"],
    commit: ({ order }) => ["commit", `The shop tells {to} to commit order ${order}`, "good"],
    abort: ({ order }) => ["abort", `The shop tells {to} to abort order ${order}`, "bad"],
    order_ok: ({ committed }) =>
      committed
        ? ["committed", "{to} is told that the order is committed", "good"]
        : ["aborted", "{to} is told that the order was aborted", "bad"],
  },
  fits: () => true,
  requests: (_, serial) => ({ Order: { type: "order", order: serial + 1, credit: serial + 101, frame: serial + 201 } }),
});
