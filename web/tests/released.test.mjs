// What readers saved or shared with earlier releases. The files in released/ never change. Those of 8610f87 have C++
// answers and backups, and the others a key or a link for everything that a release offered. In tests/browser,
// released.test.mjs and storage.test.mjs open them.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { run } from '../engine/node.ts';
import { outcomeOf } from '../playground/attempt.ts';
import { parseFragment } from '../playground/link.ts';
import { SCENARIOS } from '../playground/scenarios/index.ts';
import { exportExercises } from '../site/exercises.ts';

const read = (name) => readFileSync(new URL(`released/${name}`, import.meta.url), 'utf8');

test('every saved file of code still has its editor', () => {
  const keys = exportExercises().flatMap(({ name, languages }) =>
    Object.values(languages)
      .flatMap(({ steps }) => Object.keys(steps[0].starter))
      .map((file) => `course-answer/${name}/${file}`),
  );
  const exported = ['7242259', '8610f87'].map((release) => JSON.parse(read(`export-${release}.json`)).items);
  const saved = [JSON.parse(read('storage-d52a408.json')), ...exported].flatMap(Object.keys);
  assert.deepEqual(saved.filter((key) => key.startsWith('course-answer/') && !keys.includes(key)), []);
});

for (const link of read('links-7242259.txt').trim().split('\n')) {
  const [, page, fragment, name] = link.match(/^(.*)\.html(#play=([^&]+).*)/);
  test(`a link to ${name} finds its playground and replays, and a solution still solves it`, async () => {
    assert.ok(readFileSync(`src/${page}.md`, 'utf8').includes(`<lab-playground name="${name}"`), page);
    const scenario = SCENARIOS[name];
    const { solved } = await outcomeOf(run, scenario, parseFragment(fragment, name, scenario));
    if (scenario.challenge) assert.ok(solved > 0);
  });
}
