// Where the editor's keys differ from CodeMirror's.
import { historyKeymap, redo, undo } from "@codemirror/commands";
import type { Extension } from "@codemirror/state";
import { type Command, EditorView, keymap } from "@codemirror/view";

let isTabDown = false;
addEventListener(
  "keydown",
  ({ key }) => {
    isTabDown = key === "Tab";
    setTimeout(() => {
      isTabDown = false;
    });
  },
  { capture: true },
);

/** A reader who tabs into the code may only be passing through, so Tab indents only after another key or a click. */
export const tabPassesThrough = EditorView.domEventObservers({
  focus: (_, view) => isTabDown && view.setTabFocusMode(Infinity),
  mousedown: (_, view) => view.setTabFocusMode(false),
});

/** Calls `earlier` when a file has nothing more to undo, and `later` when it has nothing more to redo. */
export function beyondHistory(earlier: () => boolean, later: () => boolean): Extension {
  const extended = (command: Command, beyond: () => boolean) =>
    historyKeymap
      .filter(({ run }) => run === command)
      .map((binding) => ({ ...binding, run: (view: EditorView) => command(view) || beyond() }));
  return keymap.of([...extended(undo, earlier), ...extended(redo, later)]);
}
