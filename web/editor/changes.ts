// Edits that do not come from typing: a paste, and a file's new text after a Reset, a restore or an edit elsewhere.
import { history, historyField } from "@codemirror/commands";
import { Compartment, EditorState, type Text, Transaction } from "@codemirror/state";
import { EditorView } from "@codemirror/view";

const emptyHistory = EditorState.create({ extensions: history() }).field(historyField);
/** Reconfiguring this gives the undo history a new initial value. */
const historyStart = new Compartment();

/** The same column of the nearest line that has the same text, or else of the line with the same number. */
export function samePlace(before: Text, after: Text, position: number): number {
  const { number, from, text } = before.lineAt(position);
  const equal = after.toJSON().flatMap((one, index) => (one === text ? [index + 1] : []));
  const [nearest = Math.min(number, after.lines)] = equal.sort((a, b) => Math.abs(a - number) - Math.abs(b - number));
  const line = after.line(nearest);
  return Math.min(line.from + position - from, line.to);
}

/** Clears the undo history. Changes only the range that differs, so that the cursor and the scroll position stay. */
export function replaceText(view: EditorView, text: string): void {
  const { doc, selection } = view.state;
  const replacement = view.state.toText(text); // with normalized line ends
  const [before, after] = [doc.toString(), replacement.toString()];
  view.dispatch({ effects: historyStart.reconfigure(historyField.init(() => emptyHistory)) });
  if (before === after) return;
  let [from, to, end] = [0, before.length, after.length];
  while (before[from] === after[from]) from++;
  while (to > from && end > from && before[to - 1] === after[end - 1]) [to, end] = [to - 1, end - 1];
  const { head } = selection.main;
  view.dispatch({
    changes: { from, to, insert: after.slice(from, end) },
    selection: from < head && head < to ? { anchor: samePlace(doc, replacement, head) } : undefined,
    annotations: [Transaction.remote.of(true), Transaction.addToHistory.of(false)],
  });
}

/** Every editable file needs this, for `replaceText`. */
export const replaceable = historyStart.of([]);

/** Pasted code that has its own indentation replaces the indentation that Enter gave the new line. */
export const pasteAtOwnIndentation = EditorView.domEventHandlers({
  paste({ clipboardData }, view) {
    const text = clipboardData?.getData("text/plain") ?? "";
    const { main, ranges } = view.state.selection;
    const { from } = view.state.doc.lineAt(main.from);
    // A selection that began at Python's "def" lacks the first line's indentation: one level less than the body's.
    const missing = text.match(/^def .*?:\r?\n( *) {4}\S/s)?.[1];
    const hasIndentation = missing !== undefined || /^( {2}|\t)/.test(text);
    if (!hasIndentation || ranges.length > 1 || view.state.sliceDoc(from, main.from).trim() !== "") return false;
    const insert = view.state.toText((missing ?? "") + text);
    const [changes, selection] = [{ from, to: main.to, insert }, { anchor: from + insert.length }];
    view.dispatch({ changes, selection, userEvent: "input.paste", scrollIntoView: true });
    return true;
  },
});
