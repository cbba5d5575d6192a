// <lab-figure name="hash-ring">: replaces the still in the page with the live figure and its controls.
import { Chart } from "../../lib/page/chart.js";
import { element } from "../editor/dom.ts";
import { NotBuilt } from "../engine/assets.ts";
import { FIGURES } from "./catalog.ts";
import { type Choice, type Control, type Figure, type Slider, type State, svgOf, WIDTH } from "./figure.ts";

const RETRY_MS = 2000;

class LabFigure extends HTMLElement {
  #figure!: Figure;
  #state!: State;
  #picture!: HTMLElement;
  #overlay = element("div", {});
  #controls = element("div", { className: "fig-controls" });
  #caption = element("p", { className: "fig-caption", role: "status" });
  /** Controls are kept while their definitions stay the same, so that they keep the focus during a drag. */
  #shown = new Map<string, { node: HTMLElement; show: (value: number) => void }>();

  connectedCallback(): void {
    if (this.#figure) return; // the theme may move a figure within the page
    this.#figure = FIGURES[this.getAttribute("name") ?? ""];
    this.#state = this.#figure.initial;
    this.#picture = this.#figure.chart ? new Chart() : element("div", {});
    const stage = element("div", { className: "fig-stage" }, this.#picture, this.#overlay);
    this.replaceChildren(stage, this.#controls, this.#caption);
    // mdBook turns the page on the arrow keys.
    this.addEventListener("keydown", (event) => event.key.startsWith("Arrow") && event.stopPropagation());
    this.#render();
  }

  #set(key: string, value: number): void {
    const changed = { ...this.#state, [key]: value };
    this.#state = this.#figure.adjust?.(changed, key) ?? changed;
    this.#render();
  }

  async #render(): Promise<void> {
    const state = this.#state;
    if (this.#picture instanceof Chart) this.#picture.state = this.#figure.chart?.(state);
    else this.#picture.innerHTML = svgOf(this.#figure, state);
    this.#showControls(this.#figure.controls(state));
    await this.#showCaption(state);
  }

  /**
   * Some captions come from a checker, which ./lab up may not have built yet.
   * theme/figures.js then shows its progress.
   */
  async #showCaption(state: State): Promise<void> {
    const caption = await Promise.resolve(this.#figure.caption(state)).catch((error: Error) => error);
    if (state !== this.#state) return;
    const isMissing = caption instanceof NotBuilt;
    this.dispatchEvent(new CustomEvent("lab-caption", { bubbles: true, detail: { isMissing } }));
    if (isMissing) setTimeout(() => this.#showCaption(state), RETRY_MS);
    else this.#caption.textContent = caption instanceof Error ? caption.message : caption;
  }

  #showControls(controls: Control[]): void {
    const wanted = new Map(controls.map((control) => [JSON.stringify(control), control]));
    for (const [id, { node }] of this.#shown) {
      if (wanted.has(id)) continue;
      node.remove();
      this.#shown.delete(id);
    }
    let previous: HTMLElement | undefined;
    for (const [id, control] of wanted) {
      const shown = this.#shown.get(id) ?? ("options" in control ? this.#choice(control) : this.#slider(control));
      this.#shown.set(id, shown);
      shown.show(this.#state[control.key]);
      if ("over" in control) {
        if (!shown.node.isConnected) this.#overlay.append(shown.node);
        continue;
      }
      if (!shown.node.isConnected) previous ? previous.after(shown.node) : this.#controls.prepend(shown.node);
      previous = shown.node;
    }
  }

  #choice({ key, label, options }: Choice<string>) {
    const buttons = options.map((option, index) =>
      element("button", { type: "button", onclick: () => this.#set(key, index) }, option),
    );
    const node = element("div", { role: "group", ariaLabel: label }, element("span", {}, label), ...buttons);
    const show = (value: number) => {
      for (const [index, button] of buttons.entries()) button.ariaPressed = String(index === value);
    };
    return { node, show };
  }

  #slider({ key, label, min, max, unit = "", over }: Slider<string>) {
    const input = element("input", { type: "range", min: String(min), max: String(max), ariaLabel: label });
    input.oninput = () => this.#set(key, input.valueAsNumber);
    const output = element("span", { className: "fig-value" });
    if (over) {
      input.style.setProperty("--left", `${(100 * over.left) / WIDTH}%`);
      input.style.setProperty("--width", `${(100 * (over.right - over.left)) / WIDTH}%`);
      input.style.top = `${(100 * over.y) / this.#figure.height}%`;
    }
    const show = (value: number) => {
      input.valueAsNumber = value;
      output.textContent = value + unit;
    };
    return { node: over ? input : element("div", {}, element("span", {}, label), input, output), show };
  }
}

customElements.define("lab-figure", LabFigure);
