// The space-time diagram: a line for each actor, an arrow for each message, and the recent past from left to right.
import { makeSvg, percent } from "../../lib/page/cluster.js";
import { keep, setAttribute } from "../../lib/page/part.js";
import { element } from "../editor/dom.ts";
import type { Recording } from "./recording.ts";
import type { Actor } from "./systems/system.ts";

const LANE_PX = 22;
const LATENCY_PX = 26;
/** The present stays this far across, once the diagram is full. */
const PRESENT = 0.96;

type Shape = [tag: "line" | "circle" | "rect", key: string, attributes: Record<string, string | number>];

export class Diagram {
  readonly #names = element("div", { className: "pg-lanes", ariaHidden: "true" });
  readonly #svg = makeSvg("svg");
  readonly element = element(
    "div",
    { className: "pg-diagram" },
    element("p", { className: "pg-heading", ariaHidden: "true" }, "Messages over time"),
    this.#names,
    this.#svg,
  );
  #width = 600;

  constructor(onResize: () => void) {
    this.#svg.role = "img";
    this.#svg.ariaLabel = "Space-time diagram of the latest messages. The list of events describes the same run.";
    new ResizeObserver(() => {
      this.#width = this.#svg.clientWidth || this.#width;
      onResize();
    }).observe(this.element);
  }

  draw(recording: Recording, now: number): void {
    const lanes = [...recording.nodes, ...recording.clients];
    const span = (this.#width / LATENCY_PX) * recording.latency;
    const left = Math.max(0, now - PRESENT * span);
    const x = (at: number) => percent((at - left) / span);
    const y = (actor: Actor) => (lanes.indexOf(actor) + 0.5) * LANE_PX;
    const shapes = lanes.map(
      (actor): Shape => ["line", actor, { class: "pg-lane", x1: 0, x2: "100%", y1: y(actor), y2: y(actor) }],
    );

    for (const { kind, actors, from, to } of recording.outages.filter((one) => one.from <= now && one.to > left)) {
      const [begin, end] = [Math.max(from, left), Math.min(to, now)];
      for (const actor of actors) {
        const box = { x: x(begin), width: percent((end - begin) / span), y: y(actor) - 6, height: 12, rx: 3 };
        shapes.push(["rect", `${kind} ${actor} ${from}`, { class: `pg-${kind}`, ...box }]);
      }
    }
    for (const { key, from, to, sent, ends, reach, tone, fate } of recording.flights) {
      if (sent > now || ends < left) continue;
      const until = Math.min(now, ends);
      const along = reach * (ends > sent ? (until - sent) / (ends - sent) : 1);
      const tip = (y(from) + along * (y(to) - y(from))).toFixed(1);
      const isLost = fate === "lost" && ends <= now;
      const style = { "data-tone": tone, class: isLost ? "pg-message pg-lost" : "pg-message" };
      shapes.push(["line", key, { ...style, x1: x(sent), y1: y(from), x2: x(until), y2: tip }]);
      shapes.push([
        "circle",
        `${key} tip`,
        { ...style, cx: x(until), cy: tip, r: tone === "quiet" && !isLost ? 1.2 : 2.4 },
      ]);
    }
    shapes.push(["line", "now", { class: "pg-now", x1: x(now), x2: x(now), y1: 0, y2: "100%" }]);

    setAttribute(this.#svg, "height", String(lanes.length * LANE_PX));
    keep(
      this.#names,
      lanes,
      String,
      (actor) => element("span", {}, recording.name(actor)),
      () => {},
    );
    keep(
      this.#svg,
      shapes,
      ([, key]) => key,
      ([tag]) => makeSvg(tag),
      (shape, [, , attributes]) => {
        for (const [name, value] of Object.entries(attributes)) setAttribute(shape, name, String(value));
      },
    );
  }
}
