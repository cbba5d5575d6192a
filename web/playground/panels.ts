// The panels that open on request: the diagram, the events, the state, the promises and the plan.
// The viewer draws the map and the table.
import { keep, setAttribute, setText } from "../../lib/page/part.js";
import { button, element, withWholeFlags } from "../editor/dom.ts";
import { Diagram } from "./diagram.ts";
import { Inspector } from "./inspector.ts";
import { type Judge, promisesAt } from "./promises.ts";
import type { Recording } from "./recording.ts";
import { SYSTEMS } from "./systems/index.ts";
import { type Filter, showsMessage } from "./trace.ts";

const LABELS = {
  map: "Map",
  table: "Data",
  diagram: "Timeline",
  events: "Events",
  state: "State",
  promises: "Promises",
  plan: "Plan",
};
export type Panel = keyof typeof LABELS;

const FILTERED: Panel[] = ["diagram", "events", "state"];

function panel(title: string, list: HTMLElement): HTMLElement {
  list.ariaLabel = title;
  const heading = element("p", { className: "pg-heading", ariaHidden: "true" }, title);
  return element("div", { className: "pg-panel" }, heading, list);
}

export class Panels {
  readonly switches = element("div", { className: "pg-switches", role: "group", ariaLabel: "Panels" });
  readonly element = element("div", { className: "pg-panels" });
  readonly inspector: Inspector;
  readonly diagram: Diagram;
  readonly #open: Set<Panel>;
  readonly #toggles = new Map<Panel, HTMLElement>();
  readonly #judge: Judge | undefined;
  readonly #promises = element("ul", { className: "pg-promises" });
  readonly #hash = element("code", { className: "pg-hash" });
  readonly #command = element("code", {});
  readonly #plan = element("pre", { tabIndex: 0 });
  readonly #download = element("a", { download: "plan.txt" }, "plan.txt");
  readonly #getPlan = element("span", {}, "download ", this.#download, " and ");
  /** The filter that the diagram has applied. */
  #applied: Filter | undefined;

  constructor(open: Panel[], onChange: () => void, seek: (at: number) => void, judge?: Judge) {
    this.#open = new Set(open);
    this.#judge = judge;
    this.diagram = new Diagram(judge ? undefined : seek);
    this.inspector = new Inspector(onChange, seek, judge === undefined);
    this.element.append(this.inspector.filters);
    const source = element(
      "div",
      { className: "pg-panel pg-source" },
      element("div", {}, element("span", { className: "pg-heading" }, "Trace hash"), " ", this.#hash),
      this.#plan,
      element("p", {}, "The plan is this run's script. A line that starts with a time is a request or a fault; " +
        "the others configure the simulator. The hash is a checksum of all that happened."),
      element("p", {}, "With the course installed, ", this.#getPlan, "run ", this.#command, "."),
    );
    const bodies: Partial<Record<Panel, HTMLElement>> = {
      diagram: this.diagram.element,
      events: panel("Events, newest first", this.inspector.events),
      state: panel("State at this moment", this.inspector.state),
      promises: panel("Promises", this.#promises),
      plan: source,
    };
    for (const name of Object.keys(LABELS) as Panel[]) {
      if (name === "map" && judge) continue; // the reader acts on it
      const body = bodies[name];
      const show = () => {
        toggle.ariaPressed = String(this.isOpen(name));
        if (body) body.hidden = !this.isOpen(name);
      };
      const flip = () => {
        if (!this.#open.delete(name)) this.#open.add(name);
        show();
        onChange();
        if (this.isOpen(name)) body?.scrollIntoView({ block: "nearest" });
      };
      const toggle = button(LABELS[name], flip, "pg-button pg-quiet");
      show();
      toggle.name = name;
      this.switches.append(toggle);
      this.#toggles.set(name, toggle);
      if (body) this.element.append(body);
    }
  }

  isOpen(name: Panel): boolean {
    return this.#open.has(name);
  }

  load(recording: Recording, command: string): void {
    const { system, hash, plan } = recording.run;
    this.inspector.load(recording);
    this.#applied = undefined;
    // The four systems have no views, and their table is their state.
    if (!hash || system in SYSTEMS) this.#toggles.get("state")?.remove();
    // A run of real processes has no hash, no plan and none of the nodes' views.
    for (const name of hash ? [] : (["plan", "table"] as const)) this.#toggles.get(name)?.remove();
    this.#hash.textContent = hash;
    this.#command.replaceChildren(...withWholeFlags(command));
    this.#getPlan.hidden = !command.includes(this.#download.download); // a seed needs no file
    this.#plan.textContent = plan;
    this.#download.href = `data:text/plain,${encodeURIComponent(plan.toWellFormed())}`;
  }

  draw(recording: Recording, now: number): void {
    const { inspector } = this;
    inspector.filters.hidden = !FILTERED.some((name) => this.isOpen(name));
    if (this.isOpen("diagram")) this.#drawDiagram(recording, now);
    if (this.isOpen("events")) inspector.drawEvents(recording, now);
    if (this.isOpen("state")) inspector.drawState(recording, now);
    if (this.isOpen("promises")) this.#drawPromises(recording, now);
  }

  #drawDiagram(recording: Recording, now: number): void {
    const { filter } = this.inspector;
    if (!this.#applied || this.#applied.actor !== filter.actor || this.#applied.request !== filter.request) {
      this.diagram.load(recording, recording.flights.filter((flight) => showsMessage(filter, recording.run, flight)));
    }
    this.#applied = filter;
    this.diagram.draw(now);
  }

  #drawPromises(recording: Recording, now: number): void {
    const makePromise = () => {
      const summary = element("summary", {}, element("code", {}), " ", element("span", {}));
      return element("li", {}, element("details", {}, summary, element("p", {})), element("p", {}));
    };
    keep(
      this.#promises,
      promisesAt(recording, now, this.#judge),
      ({ name }) => name,
      makePromise,
      (item, promise) => {
        const [name, state, sentence, finding] = item.querySelectorAll("code, span, p");
        setAttribute(item, "data-tone", promise.tone);
        setText(name, promise.name);
        setText(state, promise.state);
        setText(sentence, promise.sentence);
        setText(finding, promise.finding);
      },
    );
  }
}
