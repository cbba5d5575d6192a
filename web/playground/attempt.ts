// What the reader has made of a scenario, and how far that gets. Nothing here touches the page.
import { type Action, actorActions } from "./actions.ts";
import { firstShown } from "./goals.ts";
import { type Line, MAX_LINES, MAX_RUN_MS, parseLines, printLines } from "./plan.ts";
import type { Recording } from "./recording.ts";
import { record, type Simulate } from "./scenarios/index.ts";
import type { Move, Scenario } from "./scenarios/scenario.ts";
import { type Progress, progressOf } from "./steps.ts";

export interface Attempt {
  tab?: string;
  stage: string;
  lines: Line[];
  endMs: number;
}

/** A challenge has one goal to reach, and so has an experiment that is replayed with its fix. */
export interface Outcome extends Progress {
  attempt: Attempt;
  recording: Recording;
  /** When the picture shows the last goal. */
  solved?: number;
  /** When everything that the reader set in motion has happened. */
  settled: number;
}

const SETTLING_LATENCIES = 3;

export const versionOf = (scenario: Scenario, tab = ""): Scenario => ({ ...scenario, ...scenario.tabs?.[tab] });

export function opening(scenario: Scenario, tab = Object.keys(scenario.tabs ?? {}).at(0)): Attempt {
  const { stage, lines, durationMs } = versionOf(scenario, tab);
  return { tab, stage, lines: parseLines(lines, durationMs), endMs: durationMs };
}

/** Makes the run long enough to show what follows from an action at `ms`. */
export function lengthened({ durationMs, startMs }: Scenario, attempt: Attempt, ms: number): Attempt {
  return { ...attempt, endMs: Math.min(MAX_RUN_MS, Math.max(attempt.endMs, ms + durationMs - startMs)) };
}

/** The next millisecond, so that everything already shown still happens, and not before everyone has started. */
export const actionMs = ({ started }: Recording, now: number): number => Math.floor(Math.max(now, started) / 1000) + 1;

export function edited(scenario: Scenario, attempt: Attempt, edit: Action["edit"], ms: number): Attempt {
  if (ms >= MAX_RUN_MS) throw new Error(`A run lasts at most ${MAX_RUN_MS / 1000} seconds. Rewind, or start over.`);
  return lengthened(scenario, { ...attempt, lines: edit(attempt.lines, ms) }, ms);
}

export function withSolution(scenario: Scenario): Attempt {
  const start = opening(scenario);
  const solution = parseLines(scenario.challenge?.solution ?? "", MAX_RUN_MS);
  return lengthened(scenario, { ...start, lines: [...start.lines, ...solution] }, solution.at(-1)?.ms ?? 0);
}

export async function outcomeOf(simulate: Simulate, scenario: Scenario, attempt: Attempt): Promise<Outcome> {
  const { tab, stage, lines, endMs } = attempt;
  if (lines.length > MAX_LINES) throw new Error(`A plan has at most ${MAX_LINES} lines. Undo, or start over.`);
  const { challenge, steps = [], startMs, fix } = scenario;
  const version = versionOf(scenario, tab);
  const options = (stage === fix?.stage && fix.options) || version.options;
  const recording = await record(simulate, { ...version, options, durationMs: endMs }, stage, lines);
  const given = opening(scenario, tab).lines;
  const goal = challenge?.goal ?? (stage === fix?.stage ? steps.at(-1)?.[3] : undefined);
  const shown = goal && firstShown(goal, recording, challenge ? 0 : startMs * 1000);
  const progress = goal
    ? { reached: shown === undefined ? [] : [shown], begun: [] }
    : progressOf(scenario, given, lines, recording);
  const hasActed = printLines(lines) !== printLines(given);
  const last = hasActed ? (recording.notes.at(-1)?.at ?? 0) : recording.end;
  const settled = Math.min(recording.end, last + SETTLING_LATENCIES * recording.latency);
  return { attempt, recording, ...progress, solved: goal ? shown : progress.reached[steps.length - 1], settled };
}

/** Returns nothing if a button that the moves need is not there. */
function moved(scenario: Scenario, { attempt, recording }: Outcome, moves: Move[], now: number): Attempt | undefined {
  let ms = actionMs(recording, now);
  let result = lengthened(scenario, attempt, ms);
  for (const move of moves) {
    if (typeof move === "number") {
      ms += move;
    } else if (typeof move === "string") {
      result = edited(scenario, result, (lines) => [...lines, { ms, action: move }], ms);
    } else {
      const actor = recording.actorNamed(move[0]);
      const action = actor && actorActions(actor, recording, now).find(({ label }) => label === move[1]);
      if (!action) return undefined;
      result = edited(scenario, result, action.edit, ms);
    }
  }
  return result;
}

async function tryStep(simulate: Simulate, scenario: Scenario, before: Outcome, index: number, at: number) {
  const attempt = moved(scenario, before, scenario.steps?.[index][2] ?? [], at);
  const after = attempt && (await outcomeOf(simulate, scenario, attempt));
  return after && after.reached.length > index ? after : undefined;
}

/** The time that the text of step `index` describes. */
export const stepTime = ({ startMs }: Scenario, { reached }: Outcome, index: number): number =>
  reached[index - 1] ?? startMs * 1000;

/** Takes the first `count` steps from the opening, each as soon as it is offered. */
export async function retrace(simulate: Simulate, scenario: Scenario, count: number): Promise<Outcome> {
  let outcome = await outcomeOf(simulate, scenario, opening(scenario));
  for (let index = 0; index < count; index++) {
    const next = await tryStep(simulate, scenario, outcome, index, stepTime(scenario, outcome, index));
    if (!next) throw new Error(`Step ${index + 1} did not have its expected result.`);
    outcome = next;
  }
  return outcome;
}

/**
 * Makes the moves of step `index` at `now`. If the run has moved on so that they no longer work, the steps up to this
 * one are taken again from the opening. Returns the new outcome, and the time of the moves.
 */
export async function takeStep(
  simulate: Simulate,
  scenario: Scenario,
  current: Outcome,
  index: number,
  now: number,
): Promise<[Outcome, number]> {
  const direct = await tryStep(simulate, scenario, current, index, now);
  if (direct) return [direct, now];
  const outcome = await retrace(simulate, scenario, index + 1);
  return [outcome, stepTime(scenario, outcome, index)];
}
