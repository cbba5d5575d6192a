// An interactive playground. Each action edits the plan, which is then simulated again from its start.
import { motionIsWelcome } from "../../lib/page/part.js";
import { button, element } from "../editor/dom.ts";
import type { Action } from "./actions.ts";
import { Brief } from "./brief.ts";
import { fragmentOf, parseFragment } from "./link.ts";
import { type Line, MAX_LINES, parseLines } from "./plan.ts";
import { record, type Simulate } from "./scenarios/index.ts";
import type { Scenario } from "./scenarios/scenario.ts";
import { Viewer } from "./viewer.ts";

interface State {
  stage: string;
  lines: Line[];
}

export interface Setup {
  scenario: Scenario;
  simulate: Simulate;
  command(stage: string): string;
  /** The name in a shared link. A run of the reader's own core has none. */
  name?: string;
}

const MAX_UNDO = 100;

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

export class Session {
  readonly viewer: Viewer;
  readonly #setup: Setup;
  readonly #brief: Brief | undefined;
  readonly #notice = element("p", { className: "pg-notice", role: "status" });
  readonly #undo: (State & { now: number })[] = [];
  #state: State;
  /** Edits run one after another, so that each starts from the result of the one before. */
  #pending: Promise<unknown> = Promise.resolve();

  constructor(setup: Setup) {
    const { scenario, name } = setup;
    this.#setup = setup;
    this.#state = this.#initial();
    this.viewer = new Viewer(`Playground: ${scenario.title}`, {
      onAction: (action) => this.#act(action),
      onDraw: (recording, now) => this.#brief?.draw(this.#state.stage, recording, now),
    });
    const listener = { onSolution: () => this.#solve(), onStage: (stage: string) => this.#replayOn(stage) };
    this.#brief = scenario.challenge && new Brief(this.viewer, scenario, scenario.challenge, listener);
    if (!this.#brief) this.viewer.header.append(element("p", {}, element("strong", {}, scenario.title)));
    const tool = (label: string, onClick: () => void) => button(label, onClick, "pg-button pg-quiet");
    this.viewer.tools.append(
      tool("Undo", () => this.#undoLast()),
      tool("Start over", () => this.#startOver()),
    );
    if (name) this.viewer.tools.append(tool("Copy link", () => this.#share(name)));
    this.viewer.verdict.after(this.#notice);
  }

  #initial(): State {
    const { scenario } = this.#setup;
    return { stage: scenario.stage, lines: parseLines(scenario.lines, scenario) };
  }

  /** Rejects if the scenario itself cannot run. */
  async open(): Promise<void> {
    const { startMs, selected } = this.#setup.scenario;
    this.viewer.select(selected);
    await this.#load(this.#state, () => startMs * 1000);
  }

  /** Plays the scenario up to the point where the reader takes over. */
  playOpening(): void {
    if (!motionIsWelcome()) return;
    this.viewer.transport.seek(0);
    this.viewer.transport.play(this.#setup.scenario.startMs * 1000);
  }

  /** Opens the run in the URL's fragment, and returns whether that is meant for this playground. */
  followLink(): boolean {
    const { name, scenario } = this.#setup;
    const failure = "This link cannot be opened, so the playground is unchanged.";
    try {
      const shared = name && parseFragment(location.hash, name, scenario);
      if (!shared) return false;
      this.viewer.transport.pause();
      this.#change(
        () => shared,
        () => shared.ms * 1000,
        failure,
      );
    } catch (error) {
      this.#notify(`${failure} ${messageOf(error)}`);
    }
    return true;
  }

  #notify(text: string): void {
    this.#notice.textContent = text;
  }

  async #load({ stage, lines }: State, now: () => number): Promise<void> {
    const { scenario, simulate, command } = this.#setup;
    if (lines.length > MAX_LINES) throw new Error(`A plan has at most ${MAX_LINES} lines. Undo, or start over.`);
    const recording = await record(simulate, scenario, stage, lines);
    this.#state = { stage, lines };
    this.viewer.load(recording, command(stage), now());
  }

  #enqueue(work: () => Promise<void>, failure: string): void {
    const { element: frame } = this.viewer;
    frame.ariaBusy = "true";
    const done = this.#pending.then(work).then(
      () => this.#notify(""),
      (error) => this.#notify(`${failure} ${messageOf(error)}`),
    );
    this.#pending = done;
    done.then(() => {
      if (this.#pending === done) frame.ariaBusy = null;
    });
  }

  /** `arrive` is called once the new run is ready, and returns the time to show. */
  #change(next: (state: State) => State, arrive: () => number, failure = "Nothing was changed."): void {
    this.#enqueue(async () => {
      const before = { ...this.#state, now: this.viewer.transport.now };
      await this.#load(next(this.#state), arrive);
      this.#undo.push(before);
      if (this.#undo.length > MAX_UNDO) this.#undo.shift();
    }, failure);
  }

  #act({ edit }: Action): void {
    const { transport } = this.viewer;
    // The next millisecond, so that everything already shown still happens.
    const ms = Math.floor(transport.now / 1000) + 1;
    this.#change(
      ({ stage, lines }) => ({ stage, lines: edit(lines, ms) }),
      () => Math.max(transport.now, ms * 1000),
    );
  }

  #playFrom(ms: number): number {
    this.viewer.transport.seek(ms * 1000);
    this.viewer.transport.play();
    return ms * 1000;
  }

  #solve(): void {
    const { scenario } = this.#setup;
    const { stage, lines } = this.#initial();
    const solution = parseLines(scenario.challenge?.solution ?? "", scenario);
    this.#change(
      () => ({ stage, lines: [...lines, ...solution] }),
      () => this.#playFrom(scenario.startMs),
    );
  }

  #replayOn(stage: string): void {
    const firstMs = Math.min(this.#setup.scenario.startMs, this.viewer.transport.now / 1000);
    this.#change(
      ({ lines }) => ({ stage, lines }),
      () => this.#playFrom(firstMs),
    );
  }

  #startOver(): void {
    this.viewer.transport.pause();
    this.#change(
      () => this.#initial(),
      () => this.#setup.scenario.startMs * 1000,
    );
  }

  #undoLast(): void {
    this.viewer.transport.pause();
    this.#enqueue(async () => {
      const before = this.#undo.pop();
      if (!before) throw new Error("There is nothing to undo.");
      await this.#load(before, () => before.now);
    }, "Nothing was changed.");
  }

  async #share(name: string): Promise<void> {
    history.replaceState(
      null,
      "",
      fragmentOf(name, { ...this.#state, ms: Math.ceil(this.viewer.transport.now / 1000) }),
    );
    try {
      await navigator.clipboard.writeText(location.href);
      this.#notify("The link to this run is copied.");
    } catch {
      this.#notify("The link to this run is in the address bar.");
    }
  }
}
