// A step's hints, which appear one at a time. Only one is open, so that they leave room for the code.
import { button, element } from "./dom.ts";

/** A hint is a paragraph or a numbered list, whose lines are wrapped for a terminal. */
function formatted(hint: string): Node[] {
  const [lead, ...items] = `\n${hint}`.split(/\n\d+\. /).map((text) => text.replace(/\s*\n\s*/g, " ").trim());
  const list = items.length > 0 && element("ol", {}, ...items.map((item) => element("li", {}, item)));
  return [lead && element("p", {}, lead), list].filter((part) => part instanceof Node);
}

let groups = 0;

export class Hints {
  readonly element = element("div", { className: "ex-hints", ariaLive: "polite" });
  readonly button = button("", () => this.#next());
  readonly #group = `hints-${++groups}`;
  readonly #showSolution: () => void;
  #hints: string[] = [];

  /** After the last hint, the button calls `showSolution`. */
  constructor(showSolution: () => void) {
    this.#showSolution = showSolution;
  }

  offer(hints: string[]): void {
    if (hints === this.#hints) return; // after a Reset, those that were shown still apply
    this.#hints = hints;
    this.element.replaceChildren();
    this.#label();
  }

  #next(): void {
    const shown = this.element.children.length;
    if (shown < this.#hints.length) {
      const summary = element("summary", {}, `Hint ${shown + 1}`);
      const fold = element("details", { name: this.#group }, summary, ...formatted(this.#hints[shown]));
      this.element.append(fold);
      fold.open = true;
      this.element.scrollTop = fold.offsetTop;
      this.element.scrollIntoView({ block: "nearest" });
    } else {
      this.#showSolution();
    }
    this.#label();
  }

  #label(): void {
    const [shown, all] = [this.element.children.length, this.#hints.length];
    this.button.textContent = shown < all ? `Hint ${shown + 1} of ${all}` : "Show a solution";
  }
}
