// The shop's open orders, each member's balance with the messages that made it, and the printer's jobs.
import { counted, type Item, marked, received, rows, value } from "../../web/playground/systems/drawings.ts";
import { pictureOf } from "../../web/playground/systems/generic.ts";
import type { View, World } from "../../web/playground/systems/world.ts";

const OPENING_BALANCE = 10;
const STEPS: Record<string, string> = { charge: "charging", print: "printing", refund: "refunding" };

const credits = (amount: number): string => counted(amount, "credit");
const payment = ({ type, price }: View): string => `${type} ${credits(price)}`;

const byOrder = (orders: View, itemOf: (state: View) => Item): Record<string, Item> =>
  Object.fromEntries(Object.keys(orders).map((order) => [`#${order}`, itemOf(orders[order])]));

/** Those who have ordered. Before the first order, the playgrounds show Pat. */
function membersOf({ operations }: World): string[] {
  const members = new Set(operations.flatMap(({ request }) => request.member ?? []));
  return members.size > 0 ? [...members] : ["Pat"];
}

function balanceOf(member: string, balance: number, { views, operations }: World): Item {
  const printed = operations.filter(({ request }) => request.member === member && views.n3?.printed[request.order]);
  const due = printed.reduce((rest, { request }) => rest - request.price, OPENING_BALANCE);
  const isSettled = views.n1?.sagas && Object.keys(views.n1.sagas).length === 0;
  const text = credits(balance);
  if (balance > due) return marked(text, `began with ${OPENING_BALANCE}; prints cost ${OPENING_BALANCE - due}`);
  return isSettled && balance < due ? marked(text, `${due - balance} paid without a print`) : text;
}

export const picture = pictureOf({
  links: [
    [1, 2],
    [1, 3],
  ],
  roles: {
    shop: {
      draw: ({ sagas }) => [
        rows(
          "open orders",
          byOrder(sagas, ({ step }) => ({ text: STEPS[step] ?? String(step), tone: "accent" })),
        ),
      ],
      changed: ({ sagas }, before) =>
        Object.keys(sagas).length < Object.keys(before.sagas).length ? "closes the order" : "",
    },
    credits: {
      draw: ({ balances }, world) => [
        ...membersOf(world).map((member) =>
          value(`${member} has`, balanceOf(member, balances[member] ?? OPENING_BALANCE, world)),
        ),
        received(world, payment),
      ],
      badge({ balances }, world) {
        const [member] = membersOf(world);
        return [`${member} has ${credits(balances[member] ?? OPENING_BALANCE)}`];
      },
      changed: () => "",
    },
    printer: {
      draw: ({ printed }) => [
        rows(
          "jobs",
          byOrder(printed, (ok) => (ok ? { text: "printed", tone: "good" } : { text: "declined", tone: "bad" })),
        ),
      ],
      changed: () => "",
    },
  },
  types: {
    order: ({ price }) => ["order", `{from} orders a print for ${price} credits`],
    charge: (body) => [payment(body), `The shop asks Credits to ${payment(body)}`],
    charged: ({ ok }) =>
      ok ? ["charged", "Credits confirms the charge", "good"] : ["refused", "Credits refuses the charge", "bad"],
    print: () => ["print", "The shop sends the job to the printer"],
    printed: ({ ok }) =>
      ok ? ["printed", "The printer makes the print", "good"] : ["declined", "The printer declines the job", "bad"],
    refund: (body) => [payment(body), `The shop asks Credits to ${payment(body)}`, "warning"],
    refunded: () => ["ack", "Credits acknowledges the refund"],
    order_ok: ({ accepted }) =>
      accepted
        ? ["accepted", "{to} is told that the order is paid and goes to the printer"]
        : ["canceled", "{to} is told that the order is canceled", "bad"],
  },
  fits: () => true,
  requests: (_, serial) => ({ Order: { type: "order", order: serial + 3, member: "Pat", price: 4 } }),
});
