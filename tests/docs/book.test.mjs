// The playgrounds' and the editors' places in the book.
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

import { SCENARIOS } from '../../web/playground/scenarios/index.ts';
import { exportExercises } from '../../web/site/exercises.ts';

const namesIn = (path) => readFileSync(path, 'utf8').match(/(?<=<lab-playground name=")[^"]+/g) ?? [];

test('the book has each scenario once', () => {
  const placed = Object.keys(SCENARIOS).filter((name) => SCENARIOS[name].task ?? SCENARIOS[name].steps);
  assert.deepEqual(globSync('src/**/*.md').flatMap(namesIn).sort(), placed.sort());
});

test('every session has a challenge with a fix', () => {
  const sessions = readFileSync('tools/book/sessions.txt', 'utf8').match(/^session .*/gm);
  const hasFix = (page) => namesIn(`src/${page}`).some((name) => SCENARIOS[name].fix);
  assert.equal(sessions.length, 16);
  assert.deepEqual(
    sessions.filter((line) => !line.split(' ').slice(2).some(hasFix)),
    [],
  );
});

test("each exercise's pages have its editor", () => {
  for (const exercise of exportExercises()) {
    const name = exercise.name.replace(/^sandbox-.*/, 'sandbox');
    for (const { page } of exercise.languages['c++'].steps) {
      assert.ok(readFileSync(`src/${page}`, 'utf8').includes(`<lab-exercise name="${name}"`), `${page}: ${name}`);
    }
  }
});

test("no transcript starts an exercise in a fixed language, which would override the reader's choice", () => {
  const hasFixedLanguage = (path) => /^\$ \.\/lab exercise start .*--in\b/m.test(readFileSync(path, 'utf8'));
  assert.deepEqual(globSync('src/generated/*.txt').filter(hasFixedLanguage), []);
});
