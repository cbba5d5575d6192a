// A challenge's task above the picture, and its verdict below the controls.
import { setAttribute, setText } from "../../lib/page/part.js";
import { button, element } from "../editor/dom.ts";
import type { Recording } from "./recording.ts";
import { type Challenge, reachedAt, type Scenario } from "./scenarios/scenario.ts";
import type { Viewer } from "./viewer.ts";

interface Listener {
  onSolution(): void;
  onStage(stage: string): void;
}

interface Verdict {
  tone: string;
  title: string;
  text: string;
  /** The stage to offer a replay on. */
  next?: string;
}

export class Brief {
  readonly #scenario: Scenario;
  readonly #challenge: Challenge;
  readonly #viewer: Viewer;
  readonly #stage = element("code", {});
  readonly #task = element("p", { className: "pg-task" });
  readonly #title = element("strong", {});
  readonly #text = element("span", {});
  readonly #next = button("", () => {}, "pg-button pg-primary");
  readonly #listener: Listener;

  constructor(viewer: Viewer, scenario: Scenario, challenge: Challenge, listener: Listener) {
    this.#viewer = viewer;
    this.#scenario = scenario;
    this.#challenge = challenge;
    this.#listener = listener;
    const { hint, shortcut } = challenge;
    const solve = button(
      shortcut ?? "Play a solution",
      listener.onSolution,
      `pg-button ${shortcut ? "pg-primary" : ""}`,
    );
    const help = element(
      "details",
      { className: "pg-hint" },
      element("summary", {}, "Hint"),
      element("p", {}, hint, " ", solve),
    );
    const kicker = element("span", { className: "pg-kicker" }, shortcut ? "Try it" : "Challenge");
    const stage = element("span", { className: "pg-stage" }, "stage ", this.#stage);
    viewer.header.append(
      element("p", { className: "pg-title" }, kicker, " ", element("strong", {}, scenario.title), " ", stage),
      this.#task,
      shortcut ? solve : help,
    );
    viewer.verdict.append(element("p", { role: "status" }, this.#title, " ", this.#text), this.#next);
  }

  draw(stage: string, recording: Recording, now: number): void {
    const verdict = this.#verdict(stage, recording, now);
    const { task, fix } = this.#challenge;
    setText(this.#stage, stage);
    setText(this.#task, stage === fix?.stage ? `This stage has the fix. On the previous one, the task was: ${task}` : task);
    setAttribute(this.#viewer.verdict, "data-tone", verdict?.tone);
    setText(this.#title, verdict?.title);
    setText(this.#text, verdict?.text);
    const next = verdict?.next;
    const label = `${next === this.#scenario.stage ? "Back to" : "Replay on"} stage ${next}`;
    if (!next && document.activeElement === this.#next) this.#viewer.transport.element.querySelector("button")?.focus();
    setText(this.#next, next && label);
    this.#next.onclick = () => next && this.#listener.onStage(next);
  }

  #verdict(stage: string, recording: Recording, now: number): Verdict | undefined {
    const { lesson, fix } = this.#challenge;
    const isReached = (reachedAt(this.#challenge, recording) ?? Infinity) <= now;
    const isOver = now >= recording.end;
    if (stage !== fix?.stage) {
      if (isReached) return { tone: "good", title: "Solved.", text: lesson, next: fix?.stage };
      return isOver ? { tone: "warning", title: "Not yet.", text: "Rewind and try something else." } : undefined;
    }
    const next = this.#scenario.stage;
    if (isReached) return { tone: "bad", title: "This plan defeats the next stage too.", text: "", next };
    if (!isOver) return { tone: "quiet", title: "Same plan, next stage.", text: "The verdict comes at the end.", next };
    return { tone: "accent", title: "The fix holds.", text: fix.lesson, next };
  }
}
