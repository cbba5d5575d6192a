// Finds the lines of a check's results in code that may have been edited since, and highlights the line that made the
// output which is selected in a failure's picture.
import { ChangeSet, MapMode, StateEffect, StateField, type Text } from "@codemirror/state";
import { Decoration, EditorView } from "@codemirror/view";
import { samePlace } from "./changes.ts";

/** A check begins, so its line numbers will refer to the current text. */
export const pinText = StateEffect.define();
/** A line of the pinned text, or 0 for none. */
export const showOrigin = StateEffect.define<number>();

interface Origin {
  pinned: Text;
  /** Since then, so that the highlight follows its line. */
  edits: ChangeSet;
  line: number;
}

const pin = (doc: Text): Origin => ({ pinned: doc, edits: ChangeSet.empty(doc.length), line: 0 });

export const origin = StateField.define<Origin>({
  create: ({ doc }) => pin(doc),
  update(before, { changes, effects, newDoc }) {
    if (effects.some((effect) => effect.is(pinText))) return pin(newDoc);
    const line = effects.find((effect) => effect.is(showOrigin))?.value ?? before.line;
    return { ...before, edits: before.edits.compose(changes), line };
  },
  provide: (field) =>
    EditorView.decorations.compute([field], (state) => {
      const at = positionOf(state.field(field));
      if (at === undefined) return Decoration.none;
      return Decoration.set(Decoration.line({ class: "ex-origin" }).range(state.doc.lineAt(at).from));
    }),
});

/** The number that a line of the pinned text has in `doc`, the current text. A deleted line gets the best guess. */
export function lineNow({ pinned, edits }: Origin, doc: Text, line: number): number {
  const { from } = pinned.line(Math.min(line, pinned.lines));
  return doc.lineAt(edits.mapPos(from, 1, MapMode.TrackDel) ?? samePlace(pinned, doc, from)).number;
}

/** In the current text. A line that has been deleted has none. */
export function positionOf({ pinned, edits, line }: Origin): number | undefined {
  if (line < 1 || line > pinned.lines) return undefined;
  const { from, to } = pinned.line(line);
  return edits.mapPos(from, 1) < edits.mapPos(to, -1) ? edits.mapPos(to, -1) : undefined;
}
