// Prepares a failure's run for playback, in the picture of the exercise's lesson if that can show it.
import type { Run } from "../engine/events.ts";
import { causeIn, symptomAt } from "../playground/culprit.ts";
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

/** An incident's page has named its clients. A client that acts for other members too keeps its number. */
function peopleOf({ name, is_investigation }: Exercise, run: Run): Record<string, string> {
  const scenario = Object.values(SCENARIOS).find(({ stage }) => is_investigation && stage === name);
  if (!scenario) return {};
  const { operations } = historyOf(run);
  const people = scenario.clients.map((person, index) => [`c${index + 1}`, person]);
  const isOwn = ([id, person]: string[]) =>
    person && operations.every(({ client, request }) => client !== id || (request.member ?? person) === person);
  return Object.fromEntries(people.filter(isOwn));
}

export function recordingOf(exercise: Exercise, failure: Failure): Recording | undefined {
  const { run, what = "", explanation } = failure;
  if (!run) return undefined;
  const lesson = lessonOf(exercise, run, what);
  const names = { ...failure.names, ...explanation?.names, ...peopleOf(exercise, run) };
  const recording = new Recording(run, run.end, [], false, lesson && adapted(lesson), names);
  // A run can have findings besides the one of the verdict.
  const index = run.findings.findIndex(({ text }) => what.toLowerCase().startsWith(text.toLowerCase()));
  const finding = recording.findings[Math.max(0, index)];
  recording.culprit = explanation ? causeIn(recording, explanation) : finding && symptomAt(recording, finding);
  return recording;
}

/** The picture of a run has its own words, such as "Ann" for "client 1". */
export function inWordsOf(recording: Recording, { what, explanation, ...rest }: Failure): Failure {
  const reworded = (text: string) => recording.rename(text);
  const labeled = <Item extends { label: string }>(item: Item): Item => ({ ...item, label: reworded(item.label) });
  return {
    ...rest,
    what: what && reworded(what),
    explanation: explanation && {
      ...explanation,
      names: Object.fromEntries(Object.keys(explanation.names).map((id) => [id, recording.name(id)])),
      summary: reworded(explanation.summary),
      cause_label: reworded(explanation.cause_label),
      events: explanation.events.map((event) => ({ ...labeled(event), text: reworded(event.text) })),
      messages: explanation.messages.map(labeled),
      subject: reworded(explanation.subject),
      views: explanation.views.map((view) => ({ ...view, cells: view.cells.map(reworded) })),
    },
  };
}
