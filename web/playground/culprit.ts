// Finds the moment at which a failed run goes wrong, and the message that shows it.
import type { Operation } from "../editor/explanation.ts";
import type { Event, Finding } from "../engine/events.ts";
import type { Flight, Recording } from "./recording.ts";
import { SYSTEMS } from "./systems/index.ts";
import { type Actor, actorOf } from "./systems/system.ts";
import { historyOf } from "./systems/world.ts";

/** `from` is just before the request that goes wrong, and by `at` the picture shows what is wrong. */
type Moment = { from: number; at: number; flight?: Flight };
export type Culprit = Moment & { text: string; operations: Operation[] };

/** A handler runs within this time after its message has arrived. */
const TURN_US = 1000;

const isFinalRequest = ({ data }: Event) => data?.command?.final;

/** When the lesson's picture comes to mark something as wrong, if it still does at `until`. */
function markedSince(recording: Recording, until: number): number | undefined {
  const isMarked = (at: number) => {
    const { rows } = recording.momentAt(at).observer.table(at, () => false);
    return rows.some(({ drawings = [] }) => drawings.some(({ chips }) => chips.some(({ mark }) => mark)));
  };
  if (!isMarked(until)) return undefined;
  let [good, bad] = [0, until];
  while (bad - good > 1) {
    const middle = Math.floor((good + bad) / 2);
    [good, bad] = isMarked(middle) ? [good, middle] : [middle, bad];
  }
  return bad;
}

/** Whatever happens to end or arrive at the end of the run is not to blame. */
function momentAt({ run, flights, latency, end }: Recording, at: number, text: string): Moment {
  const { operations, operationOf } = historyOf(run);
  const operation = operations.find(({ ends }) => ends === at) ?? operations.find((one) => one.at === at);
  if (operation && at < end) {
    const own = flights.filter(({ body, sent }) => operationOf(body) === operation && sent <= (operation.ends ?? at));
    return { from: operation.at - latency, at: operation.ends ?? at, flight: own.at(-1) };
  }
  const isHandled = ({ fate, ends }: Flight) => fate === "delivered" && ends <= at && at - ends < TURN_US && at < end;
  const [arrived, sent] = [flights.filter(isHandled).reverse(), flights.filter((one) => one.sent === at)];
  const mentions = ({ label }: Flight) => label.match(/\w{3,}/g)?.filter((word) => text.includes(word)).length ?? 0;
  // A system's checkers judge what a node sends, and a workload's mostly the state that a message leaves behind.
  const [flight] =
    run.system in SYSTEMS
      ? [...sent.filter(({ tone }) => tone !== "quiet"), ...sent, ...arrived]
      : [...sent.filter(({ fate }) => fate === "lost"), ...arrived, ...sent].sort((a, b) => mentions(b) - mentions(a));
  return { from: ((arrived[0] ?? flight)?.sent ?? at) - latency, at, flight };
}

/** Otherwise the caption would be that of an unrelated event: an earlier one, or a bystander's. */
function narrate(recording: Recording, { from, at, flight }: Moment): void {
  const { notes, name } = recording;
  const index = notes.findLastIndex((note) => note.at <= at);
  if (notes[index]?.at >= from && !bystandersOf(recording).some((client) => client === notes[index].actor)) return;
  const sent = flight && `${name(flight.from)} sends “${flight.label}” to ${name(flight.to)}.`;
  notes.splice(index + 1, 0, { at, tone: "bad", text: sent ?? "It has gone wrong by now." });
}

/** Sets the culprit. A finding about the final state does not say when it arose, so then the picture's marks decide. */
export function blame(recording: Recording, { at, text }: Finding, operations: Operation[] = []): void {
  const isFinal = at >= (recording.run.events.find(isFinalRequest)?.at ?? recording.end);
  let moment = momentAt(recording, (isFinal && markedSince(recording, at)) || at, text);
  const times = operations.map(({ called, returned }) => returned ?? called);
  if (!moment.flight && times.length > 0) moment = momentAt(recording, Math.max(...times), text);
  if (moment.flight) moment.flight.tone = "bad";
  recording.culprit = { ...moment, from: Math.max(0, moment.from), text, operations };
  narrate(recording, moment);
}

/** The clients that have no part in a failure: they only make final requests, and none of those is blamed. */
export function bystandersOf({ run, clients, culprit }: Recording): Actor[] {
  if (!culprit || !run.events.some(isFinalRequest)) return [];
  const earlier = run.events.filter((event) => event.kind === "call" && !isFinalRequest(event)).map(actorOf);
  const blamed = [...culprit.operations.map(({ client }) => client), culprit.flight?.from, culprit.flight?.to];
  return clients.filter((client) => !earlier.includes(client) && !blamed.includes(client));
}
