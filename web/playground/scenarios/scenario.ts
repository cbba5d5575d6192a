// A scenario is a system, a stage and a small plan. It is a challenge, a guided experiment, or free play.
import type { Goal, Picture } from "../goals.ts";
import type { Panel } from "../panels.ts";
import type { System } from "../systems/system.ts";

export interface Scenario {
  system: string;
  stage: string;
  title: string;
  seed: number;
  options: string;
  /** The fields of the plan's `conditions`. Slow links make the messages visible. */
  conditions: string;
  /** A client without a name is not drawn. */
  clients: string[];
  /** Actions at time 0 that shape the network, and that the reader cannot edit. */
  setup?: string[];
  /** The plan's first lines, one `250ms action{...}` each. */
  lines: string;
  /** The run lasts this long at first. It continues after an action for as long as it did after `startMs`. */
  durationMs: number;
  /** `end`, or a `heal`, after which the simulator runs on unseen to check liveness. */
  ending: string;
  /** The time and the actor that the playground opens with. */
  startMs: number;
  selected?: string;
  /** The panels that are open at first; by default only the table. */
  panels?: Panel[];
  /** Replaces parts of how the system is shown, such as the clients' buttons. */
  picture?: Partial<System>;
  task?: string;
  /** Versions of a free-play scenario, by the label of their button. */
  tabs?: Record<string, Partial<Scenario>>;
  challenge?: Challenge;
  steps?: Step[];
  /** Shown when the challenge is solved, or after the last step. */
  lesson?: string;
  /** The promise that is broken by then. */
  breaks?: string;
  fix?: { stage: string; options?: string; lesson: string };
}

export interface Challenge {
  goal: Goal;
  /** Says what the picture shows instead of the goal. */
  miss(picture: Picture): string;
  hint: string;
  /** Lines to add to the scenario's. */
  solution: string;
}

/** A name in the picture and one of its buttons, the action of a plan line, or milliseconds to wait. */
export type Move = [name: string, label: string] | string | number;

/** `text` is shown only for a run that has made the earlier steps' moves and no others, and shows the previous goal. */
export type Step = [text: string, button: string, moves: Move[], goal: Goal];

/** Writes the actions that give work to one client. */
export const client =
  (number: number) =>
  (work: string): string =>
    `client ${number}: ${work}`;

/** More messages than a link carries in the longest run. */
const SLOW_MESSAGES = 1000;

/** The setup for a link that is slower in both directions. */
export function slowLink(a: number, b: number, ms: number): string[] {
  return Array.from({ length: SLOW_MESSAGES }, (_, number) => [
    `delay{from=${a} to=${b} lane=control number=${number} by=${ms}ms}`,
    `delay{from=${b} to=${a} lane=control number=${number} by=${ms}ms}`,
  ]).flat();
}
