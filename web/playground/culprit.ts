// Marks a moment of a whole run: the marked event of its explanation, or else where its finding was made.
import type { Explanation } from "../editor/explanation.ts";
import type { Finding } from "../engine/events.ts";
import type { Flight, Recording } from "./recording.ts";
import { historyOf } from "./systems/world.ts";

/** `from` is just before the request that goes wrong, and by `at` the picture shows what is wrong. */
export type Culprit = { from: number; at: number; flight?: Flight; isRejected?: boolean };

/** A handler runs within this time after its message has arrived. */
const TURN_US = 1000;

/** The reply that a finding is about, or the message that a node was handling. It shows the symptom, not the cause. */
export function symptomAt({ run, flights, latency }: Recording, { at, text }: Finding): Culprit {
  const { operations, operationOf } = historyOf(run);
  const operation = operations.find(({ ends }) => ends === at) ?? operations.find((one) => one.at === at);
  const own = flights.filter(({ body, fate, ends }) =>
    operation ? operationOf(body) === operation : fate === "delivered" && ends <= at && at - ends < TURN_US,
  );
  // Of messages that arrive together, the finding names the subject of the right one.
  const isNamed = ({ label }: Flight) => !operation && text.includes(label.split(" ").at(-1) ?? label);
  const flight = own.findLast(isNamed) ?? own.at(-1);
  return { from: Math.max(0, (operation?.at ?? flight?.sent ?? at) - latency), at: operation?.ends ?? at, flight };
}

export function causeIn({ flights, end }: Recording, { messages, cause_at }: Explanation): Culprit {
  const arrow = messages.find(({ rejected }) => rejected);
  const alike = flights.filter(({ from, to, sent }) => from === arrow?.from && to === arrow.to && sent === arrow.sent);
  const flight = alike.length === 1 ? alike[0] : undefined;
  const at = Math.min(Math.max(cause_at, flight?.ends ?? 0), end);
  return { from: at, at, flight, isRejected: arrow !== undefined };
}
