// Connects an Assistant to CodeMirror: completion, signatures in calls and under the pointer, and underlined problems.
import { autocompletion, type CompletionContext, type CompletionResult } from "@codemirror/autocomplete";
import { syntaxTree } from "@codemirror/language";
import { linter } from "@codemirror/lint";
import { EditorState, type Extension, StateEffect, StateField } from "@codemirror/state";
import { EditorView, hoverTooltip, showTooltip, type Tooltip } from "@codemirror/view";
import type { Files } from "../../engine/command.ts";
import { Remote } from "../../engine/remote.ts";
import { typographyIn } from "../../engine/syntax.ts";
import { element } from "../dom.ts";
import type { Assistant, Description, Place } from "./assistant.ts";
import { outline } from "./outline.ts";
import type { Question } from "./worker.ts";

const compiler = new Remote<Question, unknown>("types.js");

/** Editing must go on if the compiler cannot be downloaded. */
function ask<Answer>(method: keyof Assistant, place: Place, fallback: Answer): Promise<Answer> {
  return (compiler.call({ method, place }) as Promise<Answer>).catch(() => fallback);
}

const typescript: Assistant = {
  suggest: (place) => ask("suggest", place, []),
  describe: (place) => ask("describe", place, undefined),
  problems: (place) => ask("problems", place, []),
};

export function assistantOf(file: string): Assistant {
  return file.endsWith(".ts") ? typescript : outline;
}

function card({ signature, doc }: Partial<Description>): HTMLElement {
  return element("div", { className: "ex-card" }, element("code", {}, signature ?? ""), element("p", {}, doc ?? ""));
}

function tooltipOf(description: Description | undefined, pos: number): Tooltip | null {
  return description ? { pos, above: true, create: () => ({ dom: card(description) }) } : null;
}

/** Where the name ends whose arguments the cursor is in. */
function calleeEnd(state: EditorState): number | undefined {
  const { head, empty } = state.selection.main;
  const before = state.sliceDoc(Math.max(0, head - 300), head);
  for (let index = before.length - 1, depth = 0; empty && index > 0 && before[index] !== ";"; index--) {
    if (")}".includes(before[index])) depth++;
    if (!"({".includes(before[index]) || depth-- > 0) continue;
    if (/\w/.test(before[index - 1])) return head - before.length + index;
    depth = 0;
  }
  return undefined;
}

const setSignature = StateEffect.define<Tooltip | null>();
const signature = StateField.define<Tooltip | null>({
  create: () => null,
  update(shown, { effects, changes }) {
    const effect = effects.find((one) => one.is(setSignature));
    return effect ? effect.value : shown && { ...shown, pos: changes.mapPos(shown.pos) };
  },
  provide: (field) => showTooltip.from(field),
});

/** `files` returns the current text of every file that the code can use. */
export function assistance(file: string, files: () => Files): Extension {
  const assistant = assistantOf(file);
  const placeIn = (state: EditorState, at: number) => ({ files: { ...files(), [file]: `${state.doc}` }, file, at });
  let isInUse = false; // a reader who only scrolls past must not download a compiler

  async function complete(context: CompletionContext): Promise<CompletionResult | null> {
    const from = context.matchBefore(/\w*/)?.from ?? context.pos;
    const isMember = context.matchBefore(/(\.|->|::|\[["'])\w*/) !== null;
    const inside = syntaxTree(context.state).resolveInner(context.pos, -1).name;
    if (/Comment/.test(inside) || (/String/.test(inside) && !isMember && assistant === outline)) return null;
    if (from === context.pos && !isMember && !context.explicit) return null;
    const suggestions = await assistant.suggest(placeIn(context.state, assistant === outline ? from : context.pos));
    const options = suggestions.map((one) => ({
      label: one.name,
      type: one.kind,
      info: one.signature ? () => card(one) : undefined,
    }));
    return { from, options, validFor: /^\w*$/ };
  }

  const followCalls = EditorView.updateListener.of(async ({ view, state, docChanged, selectionSet, focusChanged }) => {
    const isShown = state.field(signature) !== null;
    if (!docChanged && !(isShown && (selectionSet || focusChanged))) return;
    const end = view.hasFocus ? calleeEnd(state) : undefined;
    const description = await (end === undefined ? undefined : assistant.describe(placeIn(state, end)));
    const isCurrent = view.state.doc === state.doc && view.state.selection.eq(state.selection);
    if (isCurrent) view.dispatch({ effects: setSignature.of(tooltipOf(description, end ?? 0)) });
  });

  const languageData = [{ autocomplete: complete }];
  return [
    assistant === outline ? EditorState.languageData.of(() => languageData) : autocompletion({ override: [complete] }),
    signature,
    followCalls,
    EditorView.focusChangeEffect.of((_, isFocused) => {
      isInUse ||= isFocused;
      return null;
    }),
    hoverTooltip(async ({ state }, at) => {
      const word = isInUse ? state.wordAt(at) : null;
      return word && tooltipOf(await assistant.describe(placeIn(state, word.to)), word.from);
    }),
    linter(
      async ({ state }) => {
        const stray = typographyIn(syntaxTree(state), `${state.doc}`);
        const problems = stray.length > 0 || !isInUse ? stray : await assistant.problems(placeIn(state, 0));
        return problems.map((problem) => ({ severity: "error", ...problem }));
      },
      { needsRefresh: ({ focusChanged }) => focusChanged },
    ),
  ];
}
