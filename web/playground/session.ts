// An interactive playground. Each action edits the plan, which is then simulated again from its start.
import { motionIsWelcome } from "../../lib/page/part.js";
import { button, element } from "../editor/dom.ts";
import type { Action } from "./actions.ts";
import {
  type Attempt,
  actionMs,
  edited,
  lengthened,
  type Outcome,
  opening,
  outcomeOf,
  retrace,
  stepTime,
  takeStep,
  withSolution,
} from "./attempt.ts";
import { Brief } from "./brief.ts";
import { fragmentOf, parseFragment } from "./link.ts";
import { MAX_RUN_MS } from "./plan.ts";
import type { Simulate } from "./scenarios/index.ts";
import type { Scenario } from "./scenarios/scenario.ts";
import { pausesOf } from "./verdict.ts";
import { Viewer } from "./viewer.ts";

export interface Setup {
  scenario: Scenario;
  simulate: Simulate;
  command(stage: string): string;
  /** The name in a shared link. A run of the reader's own core has none. */
  name?: string;
}

interface State {
  outcome: Outcome;
  /** False if the plan came from somebody else's link or from "Play a solution". */
  isOwn: boolean;
}

const MAX_UNDO = 100;
/** After an action, a paused clock moves on by this part of a latency, so that its messages are in sight. */
const NUDGE = 0.35;
const NOT_OWN = 'This run came from a link or our solution, so it is not recorded. "Start over" begins your own.';

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

export class Session {
  readonly viewer: Viewer;
  readonly #setup: Setup;
  readonly #brief: Brief;
  readonly #notice = element("p", { className: "pg-notice", role: "status" });
  readonly #undo: { attempt: Attempt; isOwn: boolean; now: number }[] = [];
  #state: State;
  #hasReported = false;
  #pendingAction = "";
  /** Edits run one after another, so that each starts from the result of the one before. */
  #pending: Promise<unknown> = Promise.resolve();

  /** Rejects if the scenario itself cannot run. */
  static async open(setup: Setup): Promise<Session> {
    return new Session(setup, await outcomeOf(setup.simulate, setup.scenario, opening(setup.scenario)));
  }

  private constructor(setup: Setup, outcome: Outcome) {
    const { scenario, name } = setup;
    this.#setup = setup;
    this.#state = { outcome, isOwn: true };
    this.viewer = new Viewer(`Playground: ${scenario.title}`, scenario.panels ?? ["table"], {
      onAction: (action) => this.#act(action),
      onEnd: () => this.#runOn(),
      onDraw: (now) => this.#draw(now),
      hasGoal: Boolean(scenario.lesson),
      brokenAt: (now) => (now >= (this.#state.outcome.solved ?? Infinity) ? scenario.breaks : undefined),
    });
    this.#brief = new Brief(this.viewer, scenario, {
      onSolution: () => this.#replay(() => withSolution(scenario), false),
      onStage: (stage) => this.#replay((attempt) => ({ ...attempt, stage }), this.#state.isOwn),
      onTab: (tab) => this.#replay(() => opening(scenario, tab), true),
      onStep: (index) => this.#step(index),
      onReturn: (index) => this.#returnTo(index),
    });
    const tool = (label: string, onClick: () => void) => button(label, onClick, "pg-button pg-quiet");
    this.viewer.tools.append(
      tool("Undo", () => this.#undoLast()),
      tool("Start over", () => this.#startOver()),
    );
    if (name) this.viewer.tools.append(tool("Copy link", () => this.#share(name)));
    this.viewer.verdict.after(this.#notice);
    this.viewer.select(scenario.selected ?? "");
    this.#show(this.#state, scenario.startMs * 1000);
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
    const failure = "This link cannot be opened, so the playground is unchanged. It may be incomplete.";
    try {
      const shared = name && parseFragment(location.hash, name, scenario);
      if (!shared) return false;
      this.viewer.transport.pause();
      const isOwn = history.state?.isOwnRun === true; // after "Copy link" and a reload
      this.#enqueue(async () => this.#change(await this.#simulate(shared), shared.ms * 1000, isOwn), failure);
    } catch (error) {
      this.#notify(`${failure} ${messageOf(error)}`);
    }
    return true;
  }

  #notify(text: string): void {
    this.#notice.textContent = text;
  }

  #draw(now: number): void {
    const { outcome, isOwn } = this.#state;
    this.#brief.draw(outcome, now);
    const isSolved = now >= (outcome.solved ?? Infinity) && outcome.attempt.stage === this.#setup.scenario.stage;
    if (!isSolved || this.#hasReported) return;
    if (!isOwn) {
      if (this.#notice.textContent === "") this.#notify(NOT_OWN);
      return;
    }
    this.#hasReported = true;
    this.viewer.element.parentElement?.dispatchEvent(new CustomEvent("lab-solved", { bubbles: true }));
  }

  #simulate(attempt: Attempt): Promise<Outcome> {
    return outcomeOf(this.#setup.simulate, this.#setup.scenario, attempt);
  }

  #show(state: State, now: number): void {
    const { scenario, command } = this.#setup;
    this.#state = state;
    this.viewer.element.classList.toggle("pg-not-own", !state.isOwn); // for theme/place.js
    this.viewer.transport.pauses = pausesOf(scenario, state.outcome);
    this.viewer.load(state.outcome.recording, command(state.outcome.attempt.stage), now);
  }

  #change(outcome: Outcome, now: number, isOwn = this.#state.isOwn): void {
    this.#undo.push({ attempt: this.#state.outcome.attempt, isOwn: this.#state.isOwn, now: this.viewer.transport.now });
    if (this.#undo.length > MAX_UNDO) this.#undo.shift();
    this.#show({ outcome, isOwn }, now);
  }

  #enqueue(work: () => Promise<void>, failure = "Nothing was changed."): void {
    const { element: frame } = this.viewer;
    frame.ariaBusy = "true";
    const done = this.#pending
      .then(() => this.#notify(""))
      .then(work)
      .catch((error) => this.#notify(`${failure} ${messageOf(error).replace(/ Example: .*/s, "")}`));
    this.#pending = done;
    done.then(() => {
      if (this.#pending !== done) return;
      frame.ariaBusy = null;
      this.#pendingAction = "";
    });
  }

  #act({ label, edit }: Action): void {
    const { transport } = this.viewer;
    if (label === this.#pendingAction) return; // a double click must not crash a node twice
    this.#pendingAction = label;
    const { isPlaying } = transport;
    transport.pause(); // or the picture would run ahead of the action
    this.#enqueue(async () => {
      const { attempt, recording } = this.#state.outcome;
      const ms = actionMs(recording, transport.now);
      const outcome = await this.#simulate(edited(this.#setup.scenario, attempt, edit, ms));
      const goal = outcome.reached.find((at) => at >= ms * 1000) ?? Infinity;
      const nudge = isPlaying ? 0 : (recording.system.nudge ?? NUDGE);
      const nudged = Math.round(ms + (nudge * recording.latency) / 1000) * 1000;
      this.#change(outcome, Math.min(nudged, goal));
      if (isPlaying) transport.play();
      else this.viewer.askToPlay();
      this.viewer.reveal();
    });
  }

  #step(index: number): void {
    const { simulate, scenario } = this.#setup;
    const { transport } = this.viewer;
    transport.pause();
    this.#enqueue(async () => {
      if (this.#state.outcome.reached.length <= index) {
        const now = Math.max(transport.now, scenario.startMs * 1000);
        const [outcome, at] = await takeStep(simulate, scenario, this.#state.outcome, index, now);
        this.#change(outcome, at);
        if (at !== now) this.#notify("The run had moved on, so it went back to where this step works.");
      }
      transport.play(this.#state.outcome.reached[index]);
      this.viewer.reveal();
    });
  }

  #returnTo(index: number): void {
    const { simulate, scenario } = this.#setup;
    this.viewer.transport.pause();
    this.#enqueue(async () => {
      const outcome = await retrace(simulate, scenario, index);
      this.#change(outcome, stepTime(scenario, outcome, index));
    });
  }

  /** Returns whether the run can be made longer. */
  #runOn(): boolean {
    const { attempt } = this.#state.outcome;
    if (attempt.endMs >= MAX_RUN_MS) return false;
    this.#enqueue(async () => {
      const outcome = await this.#simulate(lengthened(this.#setup.scenario, attempt, attempt.endMs));
      this.#show({ ...this.#state, outcome }, this.viewer.transport.now);
      this.viewer.transport.play();
    });
    return true;
  }

  #replay(next: (attempt: Attempt) => Attempt, isOwn: boolean): void {
    const { transport } = this.viewer;
    this.#enqueue(async () => {
      const outcome = await this.#simulate(next(this.#state.outcome.attempt));
      this.#change(outcome, Math.min(this.#setup.scenario.startMs * 1000, outcome.solved ?? Infinity), isOwn);
      transport.play(transport.pauses.at(-1));
      this.viewer.reveal();
    });
  }

  #startOver(): void {
    const { scenario } = this.#setup;
    this.viewer.transport.pause();
    this.#enqueue(async () => {
      const outcome = await this.#simulate(opening(scenario, this.#state.outcome.attempt.tab));
      this.#change(outcome, scenario.startMs * 1000, true);
    });
  }

  #undoLast(): void {
    this.viewer.transport.pause();
    this.#enqueue(async () => {
      const before = this.#undo.pop();
      if (!before) throw new Error("There is nothing to undo.");
      this.#show({ outcome: await this.#simulate(before.attempt), isOwn: before.isOwn }, before.now);
    });
  }

  async #share(name: string): Promise<void> {
    const ms = Math.ceil(this.viewer.transport.now / 1000);
    const { outcome, isOwn } = this.#state;
    history.replaceState({ isOwnRun: isOwn }, "", location.pathname + fragmentOf(name, { ...outcome.attempt, ms }));
    try {
      await navigator.clipboard.writeText(location.href);
      this.#notify("The link to this run is copied.");
    } catch {
      this.#notify("The link to this run is in the address bar.");
    }
  }
}
