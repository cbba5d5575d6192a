// The chart of a run under load: what was asked, sent on and served in each second so far.
import { makeSvg, percent } from "../../lib/page/cluster.js";
import { keep, setAttribute, setText } from "../../lib/page/part.js";
import { element } from "../editor/dom.ts";
import type { Recording } from "./recording.ts";
import { ratesOf, SECOND } from "./systems/load.ts";

const HEIGHT = 130;
/** Above every rate of the surge, so that the charts of its versions can be compared. */
const MIN_TOP_RATE = 30;
const LEGEND = { served: "served (goodput)", requests: "requests", jobs: "jobs sent, with retries" };

type Shape = [tag: "line" | "rect" | "text", attributes: Record<string, string | number>, text?: string];

export class GoodputChart {
  readonly #svg = makeSvg("svg");
  readonly element = element(
    "div",
    { className: "pg-goodput", hidden: true },
    element(
      "div",
      {},
      "Per second:",
      ...Object.entries(LEGEND).map(([name, label]) => element("span", { className: `pg-${name}` }, label)),
    ),
    this.#svg,
  );

  constructor() {
    this.#svg.role = "img";
    this.#svg.ariaLabel = "Chart of requests, jobs and goodput. The list of events has the same numbers.";
    setAttribute(this.#svg, "height", String(HEIGHT + 18));
  }

  draw({ run, end, outages }: Recording, now: number): void {
    const rates = ratesOf(run);
    const top = 10 * Math.ceil(Math.max(MIN_TOP_RATE, ...rates.flatMap(Object.values)) / 10);
    const x = (at: number) => percent(at / end);
    const y = (rate: number) => HEIGHT * (1 - rate / top);
    const level = (style: string, rate: number, from: number, to: number): Shape => [
      "line",
      { class: style, x1: x(from), x2: x(to), y1: y(rate), y2: y(rate) },
    ];
    const shapes: Shape[] = [];
    for (const rate of [0, top / 2, top]) {
      shapes.push(level("pg-lane", rate, 0, end), ["text", { x: -12, y: y(rate) + 4 }, String(rate)]);
    }
    for (let at = 0; at < end; at += SECOND * (end > 60 * SECOND ? 20 : 10)) {
      shapes.push(["text", { x: x(at), y: HEIGHT + 15 }, `${at / SECOND} s`]);
    }
    for (const { kind, from, to } of outages.filter((one) => one.from <= now)) {
      shapes.push(["rect", { class: "pg-fault", x: x(from), width: x(Math.min(to, now) - from), height: HEIGHT }]);
      shapes.push(["text", { x: x((from + Math.min(to, now)) / 2), y: -3 }, kind]);
    }
    for (const [index, { requests, jobs, served }] of rates.slice(0, now / SECOND).entries()) {
      const [from, to] = [index * SECOND, (index + 1) * SECOND];
      const bar = { x: x(from), width: x(0.85 * SECOND), y: y(served), height: HEIGHT - y(served) };
      shapes.push(["rect", { class: "pg-served", ...bar }], level("pg-jobs", jobs, from, to));
      shapes.push(level("pg-requests", requests, from, to));
    }
    keep(
      this.#svg,
      [...shapes.entries()],
      ([index, [tag, attributes]]) => `${index} ${tag} ${attributes.class}`,
      ([, [tag]]) => makeSvg(tag),
      (shape, [, [, attributes, text]]) => {
        for (const [name, value] of Object.entries(attributes)) setAttribute(shape, name, String(value));
        if (text) setText(shape, text);
      },
    );
  }
}
