// The space-time diagram of a whole run: a line for each actor, and an arrow for each message. Time runs down.
import { makeSvg } from "../../lib/page/cluster.js";
import { keep, setAttribute, setText } from "../../lib/page/part.js";
import { element } from "../editor/dom.ts";
import { markOf } from "../editor/explanation.ts";
import { type Axis, axisOf, LABEL_PX, type Point, yOf } from "./axis.ts";
import type { Flight, Recording } from "./recording.ts";
import { shortened } from "./systems/defaults.ts";
import { type Actor, seconds } from "./systems/system.ts";

const TIMES_PX = 58;
const MIN_LANE_PX = 36;
const LETTER_PX = 6.3;
const MAX_LABEL = 44;
/** The present stays this far from the edges, and this much is drawn beyond them. */
const MARGIN_PX = 64;
export const [HEAD, CROSS] = ["M0 0l-7 -3v6z", "M-4 -4l8 8m0 -8l-8 8"];

type Attributes = Record<string, string | number>;
type Shape = [tag: "line" | "path" | "rect" | "text", attributes: Attributes, text?: string];
type Line = Record<"x1" | "y1" | "x2" | "y2", number>;
/** Where a label belongs, and the side that it prefers. */
type Anchor = [x: number, direction: number, tone: string, isCulprit?: boolean];

/** Whether the line passes through the label whose lower left corner is at `x` and `y`. */
function crosses({ x1, y1, x2, y2 }: Line, x: number, y: number, width: number): boolean {
  const [top, bottom] = [Math.max(y1, y - LABEL_PX + 2), Math.min(y2, y)];
  const xs = [top, bottom].map((one) => x1 + ((x2 - x1) * (one - y1)) / (y2 - y1));
  return top < bottom && Math.min(...xs) < x + width && Math.max(...xs) > x;
}

export class Diagram {
  readonly #names = element("div", { className: "pg-lanes", ariaHidden: "true" });
  readonly #svg = makeSvg("svg");
  readonly element = element("div", { className: "pg-diagram", role: "group", ariaLabel: "Timeline", tabIndex: 0 });
  readonly #isReplay: boolean;
  #recording: Recording | undefined;
  #axis: Axis = { points: [], spans: new Map() };
  #lanes: Actor[] = [];
  #width = 0;
  #now = 0;

  /** A replay has a `seek`, and shows what is still to come. A playground leaves that for the reader to predict. */
  constructor(seek?: (at: number) => void) {
    this.#isReplay = seek !== undefined;
    this.#svg.role = "img";
    this.#svg.ariaLabel = "Space-time diagram, with long waits shortened. The list of events describes the same run.";
    this.#svg.onclick = ({ clientY }) => {
      const y = clientY - this.#svg.getBoundingClientRect().top;
      seek?.(this.#axis.points.find((point) => point.y >= y)?.at ?? Infinity);
    };
    this.element.append(this.#names, this.#svg);
    this.element.onscroll = () => this.#render();
    new ResizeObserver(() => this.draw(this.#now)).observe(this.element);
  }

  load(recording: Recording, flights: Flight[]): void {
    const { nodes, system, name, outages } = recording;
    const faulty = outages.flatMap(({ actors }) => actors);
    const active = new Set([...recording.flights.flatMap(({ from, to }) => [from, to]), ...faulty]);
    const clients = recording.clients.filter((client) => !this.#isReplay || active.has(client));
    const isLeft = (client: Actor) => system.place(client, recording).x <= 0.5;
    this.#lanes = [...clients.filter(isLeft), ...nodes, ...clients.filter((client) => !isLeft(client))];
    this.#names.replaceChildren(...this.#lanes.map((actor) => element("span", {}, name(actor))));
    this.#recording = recording;
    this.#axis = axisOf(recording, flights, this.#isReplay);
  }

  /** Scrolls just far enough to show `now`. */
  draw(now: number): void {
    if (!this.#recording) return;
    const { clientWidth, clientHeight, scrollTop } = this.element;
    const y = yOf(this.#axis, now);
    this.#now = now;
    this.#width = Math.max(clientWidth, TIMES_PX + this.#lanes.length * MIN_LANE_PX);
    this.#names.style.cssText = `width: ${this.#width}px; padding-left: ${TIMES_PX}px`;
    setAttribute(this.#svg, "width", String(this.#width));
    setAttribute(this.#svg, "height", String((this.#isReplay ? yOf(this.#axis, Infinity) : y) + MARGIN_PX / 2));
    this.element.scrollTop = Math.max(Math.min(scrollTop, y - MARGIN_PX), y + MARGIN_PX - clientHeight);
    const { culprit } = this.#recording;
    if (culprit?.flight && now === culprit.at) this.#revealLane(culprit.flight.from);
    this.#render();
  }

  #revealLane(actor: Actor): void {
    const { scrollLeft, clientWidth } = this.element;
    this.element.scrollLeft = Math.max(scrollLeft, this.#x(actor) + MIN_LANE_PX - clientWidth);
  }

  #x(actor: Actor): number {
    return TIMES_PX + ((this.#lanes.indexOf(actor) + 0.5) * (this.#width - TIMES_PX)) / this.#lanes.length;
  }

  /** A run can have thousands of messages, so only those near the visible part become shapes. */
  #render(): void {
    if (!this.#recording) return;
    const { culprit } = this.#recording;
    const { scrollTop, clientHeight } = this.element;
    const present = yOf(this.#axis, this.#now);
    const [top, limit] = [scrollTop - MARGIN_PX, this.#isReplay ? Infinity : present];
    const bottom = Math.min(limit, scrollTop + clientHeight + MARGIN_PX);
    const level = (kind: string, y: number): Shape => ["line", { class: kind, x1: TIMES_PX, x2: "100%", y1: y, y2: y }];
    const bar = (kind: string, actor: Actor, y: number, end: number): Shape => [
      "rect",
      { class: `pg-${kind}`, x: this.#x(actor) - 5, y, width: 10, height: Math.max(0, end - y), rx: 3 },
    ];
    const shapes = this.#lanes
      .map((actor) => this.#x(actor))
      .map((x): Shape => ["line", { class: "pg-lane", x1: x, x2: x, y1: 0, y2: "100%" }]);
    shapes.push(level("pg-now", present));
    const marked = culprit?.flight && this.#axis.spans.get(culprit.flight)?.[0];
    const lines: Line[] = [];
    const labels = new Map<Point, Anchor>();
    for (const [item, [start, end]] of this.#axis.spans) {
      if (start.y > bottom || end.y < top) continue;
      const [y1, y2] = [start.y, Math.min(end.y, limit)];
      if ("actors" in item) {
        shapes.push(...item.actors.map((actor) => bar(item.kind, actor, y1, y2)));
        const anchor: Anchor = [this.#x(item.actors[0]), 1, "warning"];
        for (const point of y2 < end.y ? [start] : [start, end]) labels.set(point, anchor);
        continue;
      }
      const x1 = this.#x(item.from);
      const across = this.#x(item.to) - x1;
      const reach = across - (item.fate === "lost" ? (Math.sign(across) * MIN_LANE_PX) / 2 : 0);
      const line = { x1, y1, x2: x1 + (reach * (y2 - y1)) / (end.y - y1), y2 };
      lines.push(line);
      shapes.push(...this.#arrow(item, line, y2 === end.y));
      labels.set(start, [x1, line.x2 - x1, start === marked ? "bad" : item.tone, start === marked]);
    }
    if (culprit && !culprit.flight) {
      const y = yOf(this.#axis, culprit.at);
      shapes.push(level("pg-found", y));
      labels.set({ at: culprit.at, y: y + LABEL_PX + 4, label: "at this time" }, [TIMES_PX, 1, "bad", true]);
    }
    for (const [point, label] of labels) shapes.push(...this.#label(point, lines, ...label));
    this.#show(shapes);
  }

  #arrow(flight: Flight, line: Line, hasEnded: boolean): Shape[] {
    const isLost = flight.fate === "lost" && hasEnded;
    const kinds = ["pg-message", isLost && "pg-lost", flight === this.#recording?.culprit?.flight && "pg-culprit"];
    const style = { "data-tone": flight.tone, class: kinds.filter(Boolean).join(" ") };
    const degrees = (Math.atan2(line.y2 - line.y1, line.x2 - line.x1) * 180) / Math.PI;
    const transform = `translate(${line.x2} ${line.y2}) rotate(${degrees})`;
    return [["line", { ...style, ...line }], ["path", { ...style, d: isLost ? CROSS : HEAD, transform }]];
  }

  /** The point's time, and its label at the nearest place that none of `lines` crosses. */
  #label({ at, y, label }: Point, lines: Line[], ...[start, direction, tone, isCulprit]: Anchor): Shape[] {
    if (!label) return [];
    const mark = markOf(this.#recording?.culprit?.isRejected);
    const text = isCulprit ? `${mark}: ${shortened(label, MAX_LABEL - 18)}` : shortened(label, MAX_LABEL);
    const width = text.length * LETTER_PX + 6;
    const offsets = direction < 0 ? [-width - 7, 7] : [7, -width - 7];
    const places = [1, 1.5, 2].flatMap((scale) => offsets.map((offset) => start + scale * offset));
    const inside = places.map((place) => Math.max(TIMES_PX, Math.min(place, this.#width - width - 2)));
    const x = inside.find((place) => !lines.some((line) => crosses(line, place, y - 2, width))) ?? inside[0];
    const style = { "data-tone": tone, class: isCulprit ? "pg-label pg-culprit" : "pg-label" };
    return [
      ["rect", { ...style, x, y: y - LABEL_PX, width, height: LABEL_PX - 2, rx: 3 }],
      ["text", { ...style, x: x + width / 2, y: y - 5 }, text],
      ["text", { class: "pg-time", x: TIMES_PX - 4, y: y - 5 }, seconds(at - (at % 1000), 3)],
    ];
  }

  #show(shapes: Shape[]): void {
    keep(
      this.#svg,
      [...shapes.entries()],
      ([index, [tag, attributes]]) => `${index} ${tag} ${Object.keys(attributes)}`,
      ([, [tag]]) => makeSvg(tag),
      (shape, [, [, attributes, text]]) => {
        for (const [name, value] of Object.entries(attributes)) setAttribute(shape, name, String(value));
        if (text !== undefined) setText(shape, text);
      },
    );
  }
}
