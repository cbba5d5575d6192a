// A scenario is a system, a stage and a small plan, and usually a challenge.
import type { Recording } from "../recording.ts";

export interface Scenario {
  system: string;
  stage: string;
  title: string;
  seed: number;
  options: string;
  /** The fields of the plan's `conditions`. Slow links make the messages visible. */
  conditions: string;
  clients: string[];
  /** The plan's first lines, one `250ms action{...}` each. */
  lines: string;
  durationMs: number;
  /** `end`, or a `heal`, after which the simulator runs on unseen to check liveness. */
  ending: string;
  /** The time and the actor that the playground opens with. */
  startMs: number;
  selected: string;
  challenge?: Challenge;
}

export interface Challenge {
  task: string;
  /** A promise to break, or a `fact` that the system's observer reports. */
  goal: { promise: string } | { fact: string };
  hint: string;
  /** Lines to add to the scenario's. */
  solution: string;
  /** Labels a prominent button that plays the solution, for a reader who has not learned the controls. */
  shortcut?: string;
  /** Shown when the goal is reached. */
  lesson: string;
  fix?: { stage: string; lesson: string };
}

/** When the run reaches the goal, if it does. */
export function reachedAt({ goal }: Challenge, { findings, notes }: Recording): number | undefined {
  const evidence =
    "fact" in goal ? notes.find(({ fact }) => fact === goal.fact) : findings.find(({ name }) => name === goal.promise);
  return evidence?.at;
}
