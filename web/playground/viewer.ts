// Plays a recording: the picture, the controls, and the panels that the reader has opened.
import "../../lib/page/cluster.js";
import type { LabCluster } from "../../lib/page/cluster.js";
import { keep, motionIsWelcome, setAttribute, setText } from "../../lib/page/part.js";
import { button, element } from "../editor/dom.ts";
import { type Action, actorActions, messageActions } from "./actions.ts";
import { GoodputChart } from "./goodput.ts";
import { type Panel, Panels } from "./panels.ts";
import type { Judge } from "./promises.ts";
import type { Recording } from "./recording.ts";
import { sceneAt } from "./scene.ts";
import { hasGoodput } from "./systems/load.ts";
import type { Actor } from "./systems/system.ts";
import { Transport } from "./transport.ts";

/** More would overlap, and runs of Maelstrom programs often have 25. */
const MAX_PICTURED_NODES = 10;

/** Makes a viewer interactive. */
export interface Controller extends Judge {
  onAction(action: Action): void;
  /** Play was pressed at the end. Returns whether the run will continue. */
  onEnd(): boolean;
  onDraw(now: number): void;
}

export class Viewer {
  readonly transport = new Transport(
    () => this.#draw(),
    () => this.#controller?.onEnd() ?? false,
  );
  /** These three are for the controller to fill. */
  readonly header = element("div", { className: "pg-header" });
  readonly verdict = element("div", { className: "pg-verdict" });
  readonly tools = element("div", { className: "pg-tools" });
  /** A click anywhere focuses it, so that the arrow keys step through the run and do not turn the page. */
  readonly element = element("div", { className: "pg-frame pg-viewer", role: "group", tabIndex: -1 });
  readonly #cluster = document.createElement("lab-cluster") as LabCluster;
  readonly #goodput = new GoodputChart();
  readonly #stage = element("div", { className: "pg-stage" }, this.#cluster, this.#goodput.element);
  readonly #latest = element("p", { className: "pg-latest" });
  readonly #paused = element("span", { className: "pg-paused" });
  readonly #target = element("strong", {});
  readonly #help = element("small", {}, "Select a node, a client or a message to act on it.");
  readonly #actions = element("div", { role: "group" });
  readonly #panels: Panels;
  readonly #controller: Controller | undefined;
  #recording: Recording | undefined;
  #actor: Actor = "";
  #message: string | undefined;
  /** The time at which an action has left the clock paused. */
  #actedAt: number | undefined;

  constructor(label: string, panels: Panel[], controller?: Controller) {
    this.#controller = controller;
    this.#panels = new Panels(
      panels,
      () => this.#draw(),
      (at) => this.transport.seek(at),
      controller,
    );
    this.element.ariaLabel = label;
    this.transport.shortensWaits = !controller;
    if (!controller) {
      this.#stage.append(this.#panels.diagram.element);
      Object.assign(this.#cluster, { tabIndex: 0, role: "group", ariaLabel: "Picture" }); // it may scroll
    }
    this.element.append(
      this.header,
      this.#stage,
      element("div", { className: "pg-narration" }, this.#latest, this.#paused),
      element("div", { className: "pg-actions", hidden: !controller }, this.#target, this.#actions, this.#help),
      this.transport.element,
      this.verdict,
      element("div", { className: "pg-footer" }, this.#panels.switches, this.tools),
      this.#panels.element,
    );
    this.#cluster.addEventListener("lab-select", (event) => this.select((event as CustomEvent<string>).detail));
    this.element.addEventListener("keydown", (event) => this.transport.onKey(event));
    new IntersectionObserver((entries) => {
      if (!entries.at(-1)?.isIntersecting) this.transport.pause();
    }).observe(this.element);
  }

  load(recording: Recording, command: string, now: number): void {
    this.#recording = recording;
    this.#message = undefined;
    this.#actedAt = undefined;
    if (![...recording.nodes, ...recording.clients].includes(this.#actor)) this.#actor = "";
    this.#cluster.hidden = Boolean(recording.run.options.names) && recording.nodes.length > MAX_PICTURED_NODES;
    this.#panels.load(recording, command);
    this.transport.load(recording, now);
  }

  /** Takes an actor, or the key of a message. */
  select(id: string): void {
    this.#message = id.startsWith("m") ? id : undefined;
    if (this.#message) this.transport.pause();
    else if (this.#controller) this.#actor = id;
    else this.#panels.inspector.toggle(id);
    this.#draw();
  }

  /** Says, until the clock moves, that an action has no consequences while the clock is paused. */
  askToPlay(): void {
    this.#actedAt = this.transport.now;
    this.#draw();
  }

  /** Scrolls just far enough to bring the picture into view. */
  reveal(): void {
    this.#stage.scrollIntoView({ block: "nearest", behavior: motionIsWelcome() ? "smooth" : "instant" });
  }

  #draw(): void {
    const recording = this.#recording;
    if (!recording) return;
    const { now, isPlaying } = this.transport;
    const scene = sceneAt(recording, now);
    if (!scene.packets?.some(({ id, isLost }) => id === this.#message && !isLost)) this.#message = undefined;
    const selected = this.#message ?? (this.#controller ? this.#actor : (this.#panels.inspector.filter.actor ?? ""));
    const table = this.#panels.isOpen("table") ? scene.table : undefined;
    this.#cluster.state = { ...scene, table, selected, isMoving: isPlaying };
    this.#cluster.classList.toggle("pg-mapless", !this.#controller && !this.#panels.isOpen("map"));
    if (now === recording.culprit?.at) this.#revealMark();
    const latest = recording.notes.findLast(({ at }) => at <= now);
    // A replay opens by itself, and must not speak over the verdict.
    const isAttended = this.#controller || this.element.contains(document.activeElement);
    setAttribute(this.#latest, "aria-live", isAttended && !isPlaying ? "polite" : "off");
    setAttribute(this.#latest, "data-tone", latest?.tone ?? "quiet");
    setText(this.#latest, latest?.text ?? "Nothing has happened yet.");
    const isWaiting = !isPlaying && now === this.#actedAt;
    setText(this.#paused, isPlaying ? "" : isWaiting ? "Paused: press Play to let time pass" : "Paused");
    this.element.classList.toggle("pg-waiting", isWaiting);
    this.#panels.draw(recording, now);
    this.#goodput.element.hidden = !hasGoodput(recording.run);
    if (!this.#goodput.element.hidden) this.#goodput.draw(recording, now);
    if (this.#controller) this.#drawActions(recording, now, this.#controller);
    this.#controller?.onDraw(now);
  }

  /** Scrolls the table alone, and never the page. */
  #revealMark(): void {
    const mark = this.#cluster.querySelector(".lab-marked")?.getBoundingClientRect();
    if (mark) this.#cluster.scrollBy(0, mark.bottom + mark.height / 2 - this.#cluster.getBoundingClientRect().bottom);
  }

  #drawActions(recording: Recording, now: number, controller: Controller): void {
    const flight = recording.flights.find(({ key }) => key === this.#message);
    const own = this.#actor ? actorActions(this.#actor, recording, now) : [];
    const actions = flight ? messageActions(flight, recording) : own;
    const name = this.#actor && recording.name(this.#actor);
    const target = flight ? `“${flight.label}” to ${recording.name(flight.to)}` : name;
    setText(this.#target, target);
    setAttribute(this.#actions, "aria-label", `Actions for ${target || "the selection"}`);
    const hadFocus = this.#actions.contains(document.activeElement);
    keep(
      this.#actions,
      [...actions.entries()],
      ([index]) => String(index),
      () => button("", () => {}),
      (one, [, action]) => {
        setText(one, action.label);
        one.onclick = () => controller.onAction(action);
      },
    );
    if (!hadFocus || this.#actions.contains(document.activeElement)) return;
    (this.#actions.querySelector("button") ?? this.element).focus({ preventScroll: true });
  }
}
