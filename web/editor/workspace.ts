// The files of one exercise in one language, each in a CodeMirror editor.
import { indentWithTab, isolateHistory } from "@codemirror/commands";
import { cpp } from "@codemirror/lang-cpp";
import { javascript } from "@codemirror/lang-javascript";
import { python } from "@codemirror/lang-python";
import { indentUnit, syntaxHighlighting } from "@codemirror/language";
import { EditorState, type Extension } from "@codemirror/state";
import { EditorView, keymap } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import { basicSetup } from "codemirror";
import type { Files } from "../engine/command.ts";
import { button, element } from "./dom.ts";
import type { Step, Task } from "./exercise.ts";
import { load, save, watch } from "./storage.ts";

function syntaxOf(file: string): Extension {
  if (file.includes(".py")) return [python(), indentUnit.of("    ")];
  return file.includes(".ts") ? javascript({ typescript: true }) : cpp();
}

// Jumping to a line must not scroll the page, because the editor loads while the reader is reading.
const scrollOnlyEditor = EditorView.scrollHandler.of((view, { head }, { y }) => {
  const line = y === "start" && view.domAtPos(head).node;
  const target = line instanceof Text ? line.parentElement : line;
  if (!(target instanceof HTMLElement)) return false;
  view.scrollDOM.scrollTop = target.offsetTop - view.scrollDOM.clientHeight / 5;
  return true;
});
const COMMON = [basicSetup, syntaxHighlighting(classHighlighter), EditorView.lineWrapping, scrollOnlyEditor];

interface Listener {
  onCheck(): void;
  onEdit(isSaved: boolean): void;
}

function replaceText(view: EditorView, text: string): void {
  if (view.state.doc.toString() === text) return;
  view.dispatch({
    changes: { from: 0, to: view.state.doc.length, insert: text },
    annotations: isolateHistory.of("full"),
  });
}

export class Workspace {
  readonly #tabs = element("div", { className: "ex-tabs", role: "group", ariaLabel: "Files" });
  readonly element = element("div", {}, this.#tabs);
  readonly #files = new Map<string, { view: EditorView; tab: HTMLElement; pane: HTMLElement }>();
  readonly #readOnly: Extension;

  constructor({ exercise, version, step }: Task, listener: Listener) {
    const check = () => {
      listener.onCheck();
      return true;
    };
    const shared = [keymap.of([{ key: "Mod-Enter", run: check }, indentWithTab]), COMMON];
    this.#readOnly = [shared, EditorState.readOnly.of(true)];
    for (const [name, starter] of Object.entries(step.starter)) {
      const key = `course-answer/${exercise.name}/${name}`;
      const saving = EditorView.updateListener.of(({ docChanged, state }) => {
        if (docChanged && load(key) !== state.doc.toString()) listener.onEdit(save(key, state.doc.toString()));
      });
      const view = this.#add(name, name, load(key) ?? starter, [shared, saving]);
      watch(key, () => replaceText(view, load(key) ?? starter));
    }
    for (const [name, text] of Object.entries(version.support)) {
      if (name.includes("_support.")) this.#add(name, `${name} (read-only)`, text, this.#readOnly);
      if (name.includes("_test.")) this.#add(name, "tests (for all languages)", text, this.#readOnly);
    }
  }

  /** The editable ones. */
  get files(): Files {
    const editable = [...this.#files].filter(([, { view }]) => !view.state.readOnly);
    return Object.fromEntries(editable.map(([name, { view }]) => [name, view.state.doc.toString()]));
  }

  has(name: string): boolean {
    return this.#files.has(name);
  }

  /** This is an ordinary edit, so it can be undone. */
  replace(files: Files): void {
    for (const [name, { view }] of this.#files) if (name in files) replaceText(view, files[name]);
  }

  /** Opens the file and the line where the step's work begins. */
  showStartOf({ where, step }: Step): void {
    const files = this.files;
    const words: string[] = where.match(/[\w.]+/g) ?? [];
    const name = words.find((word) => Object.hasOwn(files, word)) ?? Object.keys(files)[0];
    const definitions = words.map((word) => `(::|def |function |private |^ {2}|^\\w\\S* )${word}\\(`);
    const start = new RegExp(step > 0 ? `step ${step}:` : definitions.join("|"), "i");
    this.show(name, files[name].split("\n").findIndex((line) => start.test(line)) + 1);
  }

  /** Opens the files that the solution changes, beside the reader's own, at the first change. */
  showSolutionOf({ starter, solution }: Step): void {
    for (const name of Object.keys(starter).filter((file) => solution[file] !== starter[file])) {
      const label = `${name} (solution)`;
      replaceText(this.#files.get(label)?.view ?? this.#add(label, label, "", this.#readOnly), solution[name]);
      const before = starter[name].split("\n");
      this.show(label, solution[name].split("\n").findIndex((line, index) => line !== before[index]) + 1);
    }
  }

  show(name: string, line?: number): EditorView | undefined {
    for (const [other, { tab, pane }] of this.#files) {
      tab.ariaPressed = String(other === name);
      pane.hidden = other !== name;
    }
    const view = this.#files.get(name)?.view;
    if (!view || !line) return view;
    const anchor = view.state.doc.line(Math.min(line, view.state.doc.lines)).from;
    view.dispatch({ selection: { anchor }, effects: EditorView.scrollIntoView(anchor, { y: "start" }) });
    return view;
  }

  #add(name: string, label: string, doc: string, extensions: Extension): EditorView {
    const [tab, pane] = [button(label, () => this.show(name), ""), element("div", {})];
    const attributes = EditorView.contentAttributes.of({ "aria-label": label, tabindex: "0" });
    const view = new EditorView({
      doc,
      parent: pane,
      extensions: [extensions, attributes, syntaxOf(name)],
    });
    this.#files.set(name, { view, tab, pane });
    this.#tabs.append(tab);
    this.element.append(pane);
    return view;
  }
}
