// Prepares a failure's run for playback, in the picture of the exercise's lesson if that can show it.
import type { Run } from "../engine/events.ts";
import { blame } from "../playground/culprit.ts";
import { Recording } from "../playground/recording.ts";
import { SCENARIOS } from "../playground/scenarios/index.ts";
import { adapted } from "../playground/systems/adapted.ts";
import { historyOf } from "../playground/systems/world.ts";
import type { Failure } from "./check.ts";
import { type Exercise, SANDBOX } from "./exercise.ts";

function lessonOf({ name, system }: Exercise, run: Run, finding: string) {
  if (name.startsWith(SANDBOX)) return undefined;
  const { operations } = historyOf(run);
  return Object.values(SCENARIOS)
    .filter((scenario) => scenario.system === system && (system !== "custom" || scenario.stage === name))
    .map(({ picture }) => picture?.lesson?.about?.(finding) ?? picture?.lesson)
    .find((lesson) => lesson?.fits && operations.every(lesson.fits));
}

export function recordingOf(exercise: Exercise, { run, what = "", explanation }: Failure): Recording | undefined {
  if (!run) return undefined;
  const lesson = lessonOf(exercise, run, what);
  const recording = new Recording(run, run.end, [], false, lesson && adapted(lesson));
  // A run can have findings besides the one of the verdict.
  const index = run.findings.findIndex(({ text }) => what.toLowerCase().startsWith(text.toLowerCase()));
  const finding = recording.findings[Math.max(0, index)];
  if (finding) blame(recording, finding, explanation?.operations);
  return recording;
}
