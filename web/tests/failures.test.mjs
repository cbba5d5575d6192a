// A starter's failed check is drawn with its lesson's picture, at the moment that shows the mistake.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { isChosen } from '../../tests/chosen.mjs';
import { coreOf } from '../editor/answer.ts';
import { check } from '../editor/check.ts';
import { recordingOf } from '../editor/replay.ts';
import { execute } from '../engine/node.ts';
import { sceneAt } from '../playground/scene.ts';
import { marksOf } from '../playground/tests/play.mjs';
import { exportExercises } from '../site/exercises.ts';

/** The marked event, and the marks in the picture. */
const EXPECTED = {
  'lost-edit': /replied read_ok.*\| acknowledged, then discarded$/,
  untag: /replied read_ok.*\| back, though \w+ removed it$/,
  relay: /replied read_ok.*\| not printed$/,
  mvcc: /replied read_ok\{values=\[\d+\]\} \|/,
  backfill: /\| differs from the old store$/,
  'cut-over': /sent get.* to Old store \|/, // a final request, over 10 s after the plan's last line
  'five-charges': /^credit Ann \| not needed/, // an incident has no explanation until the reader asks
  'rolled-back': /^failed \| failed,failed$/,
};

for (const exercise of exportExercises().filter(({ name, system }) => name in EXPECTED && isChosen(system))) {
  test(`${exercise.name}: the starter's failure is in the picture`, async () => {
    const version = exercise.languages.typescript;
    const task = { exercise, language: 'typescript', version, step: version.steps[0] };
    const failures = [];
    const host = { execute, workers: 1, progress() {}, printed() {}, failed: (all) => failures.push(...all) };
    await check(task, await coreOf(task, task.step.starter), host);

    const recording = recordingOf(exercise, failures.at(-1));
    const { explanation } = failures.at(-1);
    const marks = marksOf(sceneAt(recording, explanation?.at ?? recording.culprit.at));
    const marked = explanation ? explanation.events[explanation.cause].text : recording.culprit.flight.label;
    assert.match(`${marked} | ${marks}`, EXPECTED[exercise.name]);
  });
}
