// Plays a recording: the cluster, the controls, the diagram, the panels and the plan.
import "../../lib/page/cluster.js";
import type { LabCluster } from "../../lib/page/cluster.js";
import { keep, setAttribute, setText } from "../../lib/page/part.js";
import { button, element } from "../editor/dom.ts";
import { type Action, actorActions, messageActions } from "./actions.ts";
import { Diagram } from "./diagram.ts";
import { Panels } from "./panels.ts";
import type { Recording } from "./recording.ts";
import { sceneAt } from "./scene.ts";
import type { Actor } from "./systems/system.ts";
import { Transport } from "./transport.ts";

/** An action takes effect in the next millisecond, which must precede the end. */
const LAST_ACTION_US = 2000;

/** Makes a viewer interactive. */
export interface Controller {
  onAction(action: Action): void;
  onDraw(recording: Recording, now: number): void;
}

export class Viewer {
  readonly transport = new Transport(() => this.#draw());
  /** These three are for the controller to fill. */
  readonly header = element("div", { className: "pg-header" });
  readonly verdict = element("div", { className: "pg-verdict" });
  readonly tools = element("div", { className: "pg-tools" });
  readonly element = element("div", { className: "pg-frame", role: "group" });
  readonly #cluster = document.createElement("lab-cluster") as LabCluster;
  readonly #latest = element("p", { className: "pg-latest" });
  readonly #target = element("strong", {});
  readonly #help = element("small", {});
  readonly #actions = element("div", { role: "group" });
  readonly #diagram = new Diagram(() => this.#draw());
  readonly #panels = new Panels();
  readonly #hash = element("code", { className: "pg-hash" });
  readonly #command = element("code", {});
  readonly #plan = element("pre", { tabIndex: 0 });
  readonly #download = element("a", { download: "plan.txt" }, "plan.txt");
  readonly #controller: Controller | undefined;
  #recording: Recording | undefined;
  #actor: Actor = "";
  #message: string | undefined;

  constructor(label: string, controller?: Controller) {
    this.#controller = controller;
    this.element.ariaLabel = label;
    const source = element(
      "details",
      { className: "pg-source" },
      element("summary", {}, "Plan and trace hash ", this.#hash),
      element("p", {}, "The same run on your machine: ", this.#command, ". Download ", this.#download, "."),
      this.#plan,
    );
    this.element.append(
      this.header,
      this.#cluster,
      this.#latest,
      element("div", { className: "pg-actions", hidden: !controller }, this.#target, this.#help, this.#actions),
      this.transport.element,
      this.verdict,
      this.#diagram.element,
      this.#panels.element,
      element("div", { className: "pg-footer" }, source, this.tools),
    );
    this.#cluster.addEventListener("lab-select", (event) => this.select((event as CustomEvent<string>).detail));
    new IntersectionObserver((entries) => {
      if (!entries.at(-1)?.isIntersecting) this.transport.pause();
    }).observe(this.element);
  }

  load(recording: Recording, command: string, now: number): void {
    const { hash, plan } = recording.run;
    this.#recording = recording;
    this.#message = undefined;
    if (![...recording.nodes, ...recording.clients].includes(this.#actor)) this.#actor = recording.nodes[0];
    this.#hash.textContent = hash;
    this.#command.textContent = command;
    this.#plan.textContent = plan;
    this.#download.href = `data:text/plain,${encodeURIComponent(plan.toWellFormed())}`;
    this.transport.load(recording, now);
  }

  /** Takes an actor, or the key of a message. */
  select(id: string): void {
    this.#message = id.startsWith("m") ? id : undefined;
    if (this.#message) this.transport.pause();
    else this.#actor = id;
    this.#draw();
  }

  #draw(): void {
    const recording = this.#recording;
    if (!recording) return;
    const { now, isPlaying } = this.transport;
    const scene = sceneAt(recording, now);
    if (!scene.packets?.some(({ id, isLost }) => id === this.#message && !isLost)) this.#message = undefined;
    const selected = this.#controller && (this.#message ?? this.#actor);
    this.#cluster.state = { ...scene, selected, isMoving: isPlaying };
    const latest = recording.notes.findLast(({ at }) => at <= now);
    setAttribute(this.#latest, "aria-live", isPlaying ? "off" : "polite");
    setAttribute(this.#latest, "data-tone", latest?.tone ?? "quiet");
    setText(this.#latest, latest?.text ?? "Nothing has happened yet.");
    this.#diagram.draw(recording, now);
    this.#panels.draw(recording, now);
    if (this.#controller) this.#drawActions(recording, now, this.#controller);
    this.#controller?.onDraw(recording, now);
  }

  #drawActions(recording: Recording, now: number, controller: Controller): void {
    const flight = recording.flights.find(({ key }) => key === this.#message);
    const actions = flight ? messageActions(flight, recording) : actorActions(this.#actor, recording, now);
    const target = flight ? `“${flight.label}” to ${recording.name(flight.to)}` : recording.name(this.#actor);
    setText(this.#target, target);
    setAttribute(this.#actions, "aria-label", `Actions for ${target}`);
    const isOver = now + LAST_ACTION_US > recording.end;
    setText(this.#help, isOver ? "The run is over. Rewind to act." : "Select a node, client or message");
    const hadFocus = this.#actions.contains(document.activeElement);
    keep(
      this.#actions,
      [...actions.entries()],
      ([index]) => String(index),
      () => button("", () => {}),
      (one, [, action]) => {
        setText(one, action.label);
        one.disabled = isOver;
        one.onclick = () => controller.onAction(action);
      },
    );
    if (hadFocus && !this.#actions.contains(document.activeElement)) this.#actions.querySelector("button")?.focus();
  }
}
