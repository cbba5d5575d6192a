// The editor's checks, for every exercise in Python and TypeScript. tests/browser covers C++.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { isChosen } from '../../tests/chosen.mjs';
import { coreOf } from '../editor/answer.ts';
import { check } from '../editor/check.ts';
import { execute } from '../engine/node.ts';
import { exportExercises } from '../site/exercises.ts';

/** Shrinking is slow and changes no verdict, so its command prints nothing here. */
async function failuresOf(task, files) {
  let failures = [];
  const hasPassed = await check(task, await coreOf(task, files), {
    execute: (command) => (command.args.includes('--explain') ? { stdout: '' } : execute(command)),
    workers: 1,
    progress() {},
    printed() {},
    warned: ({ title }) => assert.fail(title),
    failed(all) {
      failures = all;
    },
  });
  assert.equal(hasPassed, failures.length === 0);
  return failures.map(({ title, details }) => `${title}: ${details}`);
}

for (const exercise of exportExercises().filter(({ system }) => isChosen(system))) {
  for (const [language, version] of Object.entries(exercise.languages).filter(([name]) => name !== 'c++')) {
    test(`${exercise.name} in ${language}: the starter fails and the solution passes`, async () => {
      for (const step of version.steps) {
        const task = { exercise, language, version, step: { ...step, seeds: 1, failing_seeds: [] } };
        const starting = exercise.tests ? task : { ...task, step: { ...task.step, seeds: step.seeds } };
        const failure = exercise.tests ? /^\d+ of \d+ tests failed/ : /^Seed \d+ breaks (?!.*“error”)/;
        assert.match((await failuresOf(starting, step.starter))[0] ?? 'passed', failure);
        if (step.hints.length > 0) assert.deepEqual(await failuresOf(task, step.solution), []);
      }
    });
  }
}
