// Gives an editor more room: that of the exercise's text, or the whole window.
import { button } from "./dom.ts";

/** Puts the results beside the code, or back below it. */
export function setBeside(toggle: HTMLButtonElement, isBeside: boolean): void {
  toggle.closest(".ex-frame")?.classList.toggle("ex-beside", isBeside);
  toggle.textContent = isBeside ? "Back to the text" : "Show beside the code";
  toggle.onclick = () => setBeside(toggle, !isBeside);
}

/** Brings new results into view, unless the reader has moved on to another part of the page. */
export function revealResults(results: HTMLElement): void {
  const { top, bottom } = (results.parentElement ?? results).getBoundingClientRect();
  results.scrollTop = 0;
  if (bottom > 0 && top < innerHeight) results.scrollIntoView({ block: "nearest" });
}

/** As a popover, the frame stays where it is in the document, and so keeps all its state. */
export function fullWindowButton(frame: HTMLElement): HTMLButtonElement {
  const toggle = button("Full window", () => cover(!frame.popover), "pg-button pg-quiet ex-window");
  let scrolled = 0;

  function cover(isFull: boolean): void {
    if (isFull === Boolean(frame.popover)) return;
    if (isFull) scrolled = scrollY;
    toggle.textContent = isFull ? "Back to the page" : "Full window";
    frame.popover = isFull ? "manual" : null;
    if (isFull) frame.showPopover();
    else scrollTo(0, scrolled);
  }

  // In the code, Escape has its own uses.
  function closeOnEscape({ key, target }: KeyboardEvent): void {
    if (key === "Escape" && !(target as Element).closest(".cm-editor")) cover(false);
  }

  frame.addEventListener("keydown", closeOnEscape, { capture: true }); // keys do not bubble out of a replay
  // The focus must not go to something that the editor hides.
  frame.addEventListener("focusout", ({ relatedTarget }) => {
    if (relatedTarget instanceof Node && !frame.contains(relatedTarget)) cover(false);
  });
  return toggle;
}
