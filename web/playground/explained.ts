// An explanation as a picture: a lane for each actor, a row for each event, and then the state that the verdict names.
// Rows follow the order of the events and not their times, so that no two labels can overlap.
import { type LabCluster, makeSvg, percent } from "../../lib/page/cluster.js";
import { photoIn } from "../../lib/page/photo.js";
import { element } from "../editor/dom.ts";
import { type Arrow, type Explanation, markOf } from "../editor/explanation.ts";
import { CROSS, HEAD } from "./diagram.ts";
import { GoodputChart } from "./goodput.ts";
import type { Recording } from "./recording.ts";
import { sceneAt } from "./scene.ts";
import { counted } from "./systems/drawings.ts";
import { hasGoodput } from "./systems/load.ts";
import { seconds } from "./systems/system.ts";

/** A message that takes longer than this says so. */
const SLOW_US = 100_000;
/** How much of what follows the cause is scrolled into view with it. */
const AFTER_CAUSE_PX = 40;

/** An actor's place, as a fraction of the width. */
type Place = (actor: string) => number;

/** Highlights a line of the reader's code, such as "node.py:12". Only a click may scroll the editor. */
type ShowLine = (line: string, isClicked: boolean) => void;

function shape(tag: "svg" | "line" | "path" | "text", attributes: object, ...children: (Node | string)[]): SVGElement {
  const made = makeSvg(tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, String(value));
  made.append(...children);
  return made;
}

/** A line of its own, centered on `x` as far as the edges allow. */
function labelAt(x: number, kind: string, ...content: (Node | string)[]): HTMLElement {
  const line = element("div", { className: "pg-centered" }, element("span", { className: `pg-${kind}` }, ...content));
  line.style.setProperty("--x", String(x));
  return line;
}

/**
 * One message, or the copies of a broadcast. Only a message that arrived reaches its receiver's lane.
 * `isLast` means that a message that did not arrive may still be in flight when the run ends.
 */
function drawArrows(copies: Arrow[], place: Place, isLast: boolean): Element[] {
  const [{ from, to, label, sent, arrived, rejected }] = copies;
  if (from === to) return [labelAt(place(from), rejected ? "saved pg-rejected" : "saved", ...photoIn(label), label)];
  const looksLost = (copy: Arrow) => copy.arrived === null && !copy.in_flight && !isLast;
  const shapes = copies.flatMap((copy) => {
    const { to, arrived } = copy;
    const direction = Math.sign(place(to) - place(from));
    const end = percent(place(to) - (arrived === null ? direction * 0.04 : 0));
    const isLost = looksLost(copy);
    const kinds = `pg-message${isLost ? " pg-lost" : ""}${rejected ? " pg-culprit" : ""}`;
    const tip = shape("path", { class: kinds, d: isLost ? CROSS : HEAD, transform: `scale(${direction} 1)` });
    const line = shape("line", { class: kinds, x1: percent(place(from)), x2: end, y1: 4, y2: 4 });
    return [line, shape("svg", { x: end, y: 4 }, tip)];
  });
  const delay = arrived !== null && arrived - sent > SLOW_US ? ` (takes ${seconds(arrived - sent)})` : "";
  const progress = copies.every((copy) => copy.in_flight) ? " (still in flight)" : delay;
  const fate = copies.every(looksLost) ? " (not delivered)" : progress;
  const places = [from, ...copies.map(({ to }) => to)].map(place);
  const middle = (Math.min(...places) + Math.max(...places)) / 2;
  const svg = shape("svg", { "data-tone": rejected ? "bad" : "accent" }, ...shapes);
  return [labelAt(middle, "sent", ...photoIn(label), label + fate), svg];
}

/** The arrows as a button, if the line that made them is known. */
function selectable(drawn: Element[], { from, to, place }: Arrow): HTMLElement {
  if (!place) return element("div", { ariaHidden: "true" }, ...drawn);
  const origin = `${from === to ? "saved" : "sent"} from ${place}`;
  drawn[0].firstElementChild?.append(" ", element("small", {}, origin));
  return element("button", { type: "button", className: "pg-output", value: place, title: origin }, ...drawn);
}

/** At first, the output directly above the mark is selected. */
function connectToCode(list: HTMLElement, showLine?: ShowLine): void {
  const outputs = [...list.querySelectorAll("button")];
  const select = (chosen?: HTMLButtonElement, isClicked = false) => {
    for (const output of outputs) output.ariaPressed = String(output === chosen);
    if (chosen) showLine?.(chosen.value, isClicked);
  };
  for (const output of outputs) output.onclick = () => select(output, true);
  select(outputs.find((output) => output.nextElementSibling?.querySelector(".pg-why")));
}

function drawMark(x: number, isRejected: boolean, why: string): HTMLElement {
  const mark = shape("svg", {}, shape("text", { class: "pg-culprit", y: 12 }, markOf(isRejected) + (why && ":")));
  return labelAt(x, "why", mark, why);
}

/** The crashes and pauses that last through an event, as bars on their lanes. */
function drawOutages({ events, actors }: Explanation, index: number, place: Place): HTMLElement[] {
  return events.slice(0, index).flatMap(({ kind, node, until }, fault) => {
    if (kind !== "fault" || !node || !actors.includes(node) || (until ?? 0) <= events[index].at) return [];
    const hasRestarted = events.slice(fault, index + 1).some((one) => one.kind === "start" && one.node === node);
    if (hasRestarted) return [];
    const bar = element("i", { className: "pg-outage" });
    bar.style.left = percent(place(node));
    return [bar];
  });
}

/** A write's box may be wider than its lane, so it must name its node. */
function withWriter(arrow: Arrow, name: string): Arrow {
  if (arrow.from !== arrow.to || arrow.label.toLowerCase().includes(`${name} `.toLowerCase())) return arrow;
  return { ...arrow, label: `${name} ${arrow.label}` };
}

function drawEvent(explanation: Explanation, index: number): HTMLElement {
  const { actors, names, events, messages, cause, cause_label, at } = explanation;
  const { kind, node, label, text } = events[index];
  const place: Place = (actor) => (actors.indexOf(actor) + 0.5) / actors.length;
  const x = node && actors.includes(node) ? place(node) : 0.5;
  const own = messages.filter(({ event }) => event === index).map((one) => withWriter(one, names[one.from]));
  const isRejected = own.some(({ rejected }) => rejected);
  const mark = index === cause ? drawMark(x, isRejected, cause_label) : "";
  const keyOf = (one: Arrow) => `${one.from} ${one.label} ${one.place} ${one.rejected}`;
  const arrows = [...Map.groupBy(own, keyOf).values()].flatMap((copies) => [
    selectable(drawArrows(copies, place, index >= cause && at - copies[0].sent < SLOW_US), copies[0]),
    copies[0].rejected ? mark : "",
  ]);
  const note = label && labelAt(x, node ? kind : `${kind} pg-everywhere`, ...photoIn(label), label);
  if (note) note.ariaHidden = "true";
  const parts = kind === "timer" || kind === "start" ? [note, ...arrows] : [...arrows, note];
  const drawn = actors.length > 0 ? [...drawOutages(explanation, index, place), ...parts] : [text];
  const drawing = element("div", { title: text }, ...drawn, isRejected ? "" : mark);
  const row = element("li", {}, actors.length > 0 ? element("span", { className: "lab-unseen" }, text) : "", drawing);
  if (mark) row.className = isRejected ? "pg-cause" : "pg-cause pg-noticed";
  return row;
}

/** In the same words as the text. */
function drawOmissions(earlier: number, others: number): HTMLElement | string {
  const counts = [
    earlier > 0 && `${counted(earlier, "earlier event")} omitted.`,
    others > 0 && `${counted(others, "other event")} ${others === 1 ? "is" : "are"} not shown.`,
  ].filter(Boolean);
  return counts.length > 0 ? element("div", { className: "pg-omitted" }, counts.join(" ")) : "";
}

function drawEvents(whole: Explanation, showLine?: ShowLine): HTMLElement {
  const { names, events, messages, earlier, omitted, cause } = whole;
  const first = Math.max(0, Math.min(earlier, cause));
  const ends = messages.flatMap(({ event, from, to }) => (event >= first ? [from, to] : []));
  const active = new Set([...ends, ...events.slice(first).map(({ node }) => node)]);
  const actors = whole.actors.filter((actor) => active.has(actor));
  const explanation = { ...whole, actors };
  const lanes = actors.map((actor) => element("span", {}, names[actor]));
  const list = element("ol", {});
  let shownTime = events.some(({ at }) => at > 0) ? "" : seconds(0, 3);
  for (const [index, { at }] of [...events.entries()].slice(first)) {
    const [row, time] = [drawEvent(explanation, index), seconds(at - (at % 1000), 3)];
    if (time !== shownTime) row.prepend(element("time", {}, time));
    shownTime = time;
    list.append(row);
  }
  connectToCode(list, showLine);
  const heading = element("div", { className: "pg-lanes", ariaHidden: "true", hidden: lanes.length === 0 }, ...lanes);
  const view = element("div", { className: "pg-steps", role: "group", ariaLabel: "What happened" }, heading, list);
  view.append(drawOmissions(first, omitted));
  view.style.setProperty("--lanes", String(actors.length));
  new ResizeObserver(() => {
    const mark = list.querySelector(".pg-why")?.getBoundingClientRect();
    if (!mark) return;
    const frame = view.getBoundingClientRect();
    view.scrollTop += mark.bottom + AFTER_CAUSE_PX - frame.bottom;
    view.scrollLeft += mark.right - frame.left - view.clientWidth;
  }).observe(view);
  return view;
}

/** The chart of an overload, or the rows of a lesson's picture that mark something as wrong. */
function drawLesson({ at, cause_at }: Explanation, recording: Recording): HTMLElement | undefined {
  if (hasGoodput(recording.run)) {
    const chart = new GoodputChart();
    chart.draw(recording, recording.end);
    return Object.assign(chart.element, { hidden: false });
  }
  for (const { table } of [at, cause_at].map((time) => sceneAt(recording, time))) {
    const rows = table?.rows.filter(({ drawings }) => drawings?.some(({ chips }) => chips.some(({ mark }) => mark)));
    if (!table || !rows?.length) continue;
    const state = { members: [], links: [], table: { ...table, rows } };
    return Object.assign(document.createElement("lab-cluster") as LabCluster, { className: "pg-mapless", state });
  }
}

/** An entry or a snapshot of a Raft log has the color of its term. */
function drawCell(text: string): HTMLElement {
  const term = /^(?:snapshot )?t(\d+)$/.exec(text)?.[1];
  const entry = element("span", { className: term ? "lab-chip" : "" }, ...photoIn(text), text);
  if (term) entry.dataset.tone = `series-${((Number(term) + 5) % 6) + 1}`;
  return element("td", {}, entry);
}

function drawViews({ subject, columns, views, names }: Explanation): HTMLElement | undefined {
  if (views.length === 0) return undefined;
  const heading = element("tr", {}, element("td", {}), ...columns.map((title) => element("th", {}, title)));
  const rows = views.map(({ node, cells }) =>
    element("tr", {}, element("th", { scope: "row" }, names[node]), ...cells.map(drawCell)),
  );
  return element("table", {}, element("caption", {}, subject), columns.length > 0 ? heading : "", ...rows);
}

/** A run has a `recording`, and a unit test has none. */
export function drawExplanation(explanation: Explanation, recording?: Recording, showLine?: ShowLine): HTMLElement {
  const state = (recording && drawLesson(explanation, recording)) ?? drawViews(explanation);
  const parts = [drawEvents(explanation, showLine)];
  if (state) parts.push(element("div", { className: "pg-outcome", role: "group", ariaLabel: "State" }, state));
  for (const part of parts) part.tabIndex = 0; // it may scroll
  return element("div", { className: "pg-explained" }, ...parts);
}
