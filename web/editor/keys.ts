// Where the editor's keys differ from CodeMirror's.
import { Prec } from "@codemirror/state";
import { EditorView } from "@codemirror/view";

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

/** Ctrl+Z elsewhere on the page sends the browser's own undo to the file that was edited last, even a hidden one. */
export const undoNeedsFocus = Prec.high(
  EditorView.domEventHandlers({
    beforeinput: ({ inputType }, view) => inputType.startsWith("history") && !view.hasFocus,
  }),
);
