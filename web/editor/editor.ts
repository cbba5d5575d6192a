// One exercise: its language and step, the workspace, the hints, and the buttons that run the answer.
import { type Core, execute, NotBuilt } from "../engine/index.ts";
import type { Playground } from "../playground/index.ts";
import { coreOf, hasCompiler } from "./answer.ts";
import { check } from "./check.ts";
import { button, element } from "./dom.ts";
import { type Exercise, LANGUAGES, type Language, type Task } from "./exercise.ts";
import { Report } from "./report.ts";
import { load, save } from "./storage.ts";
import { Workspace } from "./workspace.ts";

const LANGUAGE_KEY = "course-editor-language";
const KEYS = "Ctrl+Enter checks; Esc, then Tab, leaves the editor.";
const ABOUT: Record<Language, string> = {
  typescript: "Types are not checked.",
  python: "The first check downloads Python (13 MB).",
  "c++": "C++ needs clang: a 32 MB download and about 1 GB of memory.",
};
const UNSAVED = "This browser cannot save your work. Download it before you leave the page.";
// A script reports progress after each step, but compiled code only after a whole command.
const TIMEOUT_SECONDS = { script: 10, compiled: 30, compiledShrink: 300 };

export class Editor {
  readonly #exercise: Exercise;
  readonly #workspaces = new Map<Language, Workspace>();
  readonly #language = element("select", { ariaLabel: "Language" });
  readonly #step = element("select", { ariaLabel: "Step" });
  readonly #where = element("p", {});
  readonly #code = element("div", {});
  readonly #check = button(
    "Check",
    () => (this.#running ? this.#running.abort() : this.#runCheck()),
    "pg-button pg-primary",
  );
  readonly #hint = button("", () => this.#nextHint());
  readonly #hints = element("ol", { className: "ex-hints", ariaLive: "polite" });
  readonly #note = element("p", { className: "ex-note", ariaLive: "polite" });
  readonly #report = new Report();
  readonly #playground = element("div", { className: "ex-playground" });
  #running: AbortController | undefined;

  constructor(parent: HTMLElement, exercise: Exercise, firstStep: number) {
    this.#exercise = exercise;
    const preferred = load(LANGUAGE_KEY) ?? load("course-language")?.replace("cpp", "c++");
    for (const [language, label] of Object.entries(LANGUAGES)) {
      if (language in exercise.languages)
        this.#language.add(new Option(label, language, false, language === preferred));
    }
    for (const { step, title } of Object.values(exercise.languages)[0].steps) {
      this.#step.add(new Option(`Step ${step}: ${title}`, String(step), false, step === firstStep));
    }
    this.#step.hidden = this.#step.length < 2;
    this.#step.onchange = () => this.#showTask();
    this.#language.onchange = () => {
      save(LANGUAGE_KEY, this.#language.value);
      this.#showTask();
    };
    const play = button("Run in the playground", () => this.#play());
    play.hidden = exercise.harness !== exercise.system;
    const reset = button("Reset", () => this.#reset(), "pg-button pg-quiet");
    const download = button("Download", () => this.#download(), "pg-button pg-quiet");
    const header = element("div", { className: "ex-bar" }, this.#where, this.#step, this.#language);
    const tools = element(
      "div",
      { className: "ex-bar" },
      this.#check,
      this.#hint,
      play,
      element("span", {}, reset, download),
    );
    const frame = element("div", {
      className: "pg-frame ex-frame",
      role: "group",
      ariaLabel: `Editor: ${exercise.title}`,
    });
    frame.append(header, this.#code, tools, this.#note, this.#hints, this.#report.element);
    parent.replaceChildren(frame, this.#playground);
    this.#showTask();
  }

  get #task(): Task {
    const language = this.#language.value as Language;
    const version = this.#exercise.languages[language];
    if (!version) throw new Error(`${this.#exercise.name} is not available in ${language}`);
    return { exercise: this.#exercise, language, version, step: version.steps[this.#step.selectedIndex] };
  }

  get #workspace(): Workspace {
    const listener = {
      onCheck: () => this.#runCheck(),
      onEdit: (isSaved: boolean) => {
        this.#showNote(isSaved ? "" : UNSAVED);
        this.#report.withdrawPass();
      },
    };
    const workspace = this.#workspaces.get(this.#task.language) ?? new Workspace(this.#task, listener);
    this.#workspaces.set(this.#task.language, workspace);
    return workspace;
  }

  #showTask(): void {
    this.#clearResults();
    this.#where.replaceChildren(element("strong", {}, "Your code"), ` in ${this.#task.step.where}`);
    this.#code.replaceChildren(this.#workspace.element);
    this.#workspace.showStartOf(this.#task.step);
    this.#hints.replaceChildren();
    this.#labelHint();
    this.#showNote("");
  }

  #showNote(urgent: string): void {
    const text = urgent || `Your work is saved in this browser. ${ABOUT[this.#task.language]} ${KEYS}`;
    if (this.#note.textContent !== text) this.#note.textContent = text;
    this.#note.classList.toggle("ex-urgent", urgent !== "");
  }

  #nextHint(): void {
    const hint = this.#task.step.hints[this.#hints.children.length];
    if (hint) this.#hints.append(element("li", {}, hint));
    else this.#workspace.showSolutionOf(this.#task.step);
    this.#labelHint();
  }

  #labelHint(): void {
    const [shown, all] = [this.#hints.children.length, this.#task.step.hints.length];
    this.#hint.textContent = shown < all ? `Hint ${shown + 1} of ${all}` : "Show a solution";
  }

  #reset(): void {
    const { step } = this.#task;
    const starter = step.step > 1 ? `the solution of step ${step.step - 1}` : "the starter code";
    if (!confirm(`Replace your code with ${starter}? Ctrl+Z in the editor undoes this.`)) return;
    this.#workspace.replace(step.starter);
    this.#showTask();
  }

  #download(): void {
    const { exercise, language } = this.#task;
    const files = this.#workspace.files;
    for (const [name, text] of Object.entries(files)) {
      element("a", {
        download: name,
        href: `data:application/octet-stream,${encodeURIComponent(text.toWellFormed())}`,
      }).click();
    }
    this.#showNote(
      `To continue on your machine, run ./lab exercise start ${exercise.name} --in ${language}, ` +
        `then move ${Object.keys(files).join(" and ")} into my/${exercise.name}/.`,
    );
  }

  #setRunning(running: AbortController | undefined): void {
    this.#running = running;
    const needsCompiler = this.#task.language === "c++" && !hasCompiler();
    this.#check.textContent = running ? "Stop" : needsCompiler ? "Download clang (32 MB) and check" : "Check";
  }

  #clearResults(): void {
    this.#running?.abort();
    this.#setRunning(undefined);
    this.#report.clear();
    this.#playground.replaceChildren();
  }

  #newPlayground(): Playground {
    const playground = document.createElement("lab-playground") as Playground;
    this.#playground.replaceChildren(playground);
    return playground;
  }

  #replayCommand(what: string): string {
    const { exercise, step } = this.#task;
    return `./lab replay ${exercise.system} --mine ${exercise.name} --promises ${step.promises.length} ${what}`;
  }

  /** Builds the answer and passes it to `use`. This replaces whatever was running. */
  async #withCore(use: (core: Core, signal: AbortSignal) => Promise<void>): Promise<void> {
    this.#clearResults();
    const running = new AbortController();
    this.#setRunning(running);
    try {
      const report = (status: string) => this.#report.setStatus("busy", status);
      report("Starting…");
      this.#report.element.scrollIntoView({ block: "nearest" });
      await use(await coreOf(this.#task, this.#workspace.files, report, running.signal), running.signal);
    } catch (error) {
      if (this.#running !== running) return;
      if (running.signal.aborted) return this.#report.setStatus("idle", "Stopped.");
      if (error instanceof NotBuilt) return this.#report.setStatus("idle", error.message);
      this.#report.setStatus("failed", "Not passed yet.");
      const details = error instanceof Error ? error.message : String(error);
      this.#report.addFailure({ title: "Your code could not be run to the end", details }, this.#workspace);
    } finally {
      if (this.#running === running) this.#setRunning(undefined);
    }
  }

  #play(): Promise<void> {
    return this.#withCore(async (core, signal) => {
      const command = this.#replayCommand("--plan plan.txt");
      await this.#newPlayground().drive({ system: this.#exercise.system, core, command });
      signal.throwIfAborted();
      this.#report.clear();
    });
  }

  #runCheck(): Promise<void> {
    const { version, step } = this.#task;
    return this.#withCore(async (core, signal) => {
      const hasPassed = await check(this.#task, core, {
        execute: (command) => {
          const compiled = command.args.includes("--explain") ? "compiledShrink" : "compiled";
          return execute(command, { signal, timeoutSeconds: TIMEOUT_SECONDS[core.script ? "script" : compiled] });
        },
        progress: (status, fraction) => this.#report.setStatus("busy", status, fraction),
        printed: (text) => this.#report.showPrinted(text),
        failed: (failures) => {
          this.#report.showFailures(failures, this.#workspace);
          const { run, seed } = failures[failures.length - 1];
          if (run) this.#newPlayground().show({ run, command: this.#replayCommand(`--seed ${seed} --explain`) });
        },
      });
      const passed = `Passed all tests and ${version.seeds.toLocaleString("en")} simulated runs. ${step.done}`;
      this.#report.setStatus(hasPassed ? "passed" : "failed", hasPassed ? passed : "Not passed yet.");
    });
  }
}
