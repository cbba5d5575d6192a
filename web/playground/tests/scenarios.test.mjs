// Every scenario against the real cores.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { run } from '../../engine/node.ts';
import { parseLines } from '../plan.ts';
import { record, SCENARIOS } from '../scenarios/index.ts';
import { reachedAt } from '../scenarios/scenario.ts';
import { sceneAt } from '../scene.ts';

const play = (scenario, stage, more = '') =>
  record(run, scenario, stage, parseLines(`${scenario.lines}\n${more}`, scenario));

for (const [name, scenario] of Object.entries(SCENARIOS)) {
  const { stage, challenge } = scenario;
  if (!challenge) {
    test(`${name}: the full system serves a request and keeps its promises`, async () => {
      const { findings, notes } = await play(scenario, stage);
      assert.deepEqual(findings, []);
      assert.ok(notes.some(({ tone }) => tone === 'good'));
    });
    continue;
  }

  test(`${name}: the solution reaches the goal, and doing nothing does not`, async () => {
    assert.equal(reachedAt(challenge, await play(scenario, stage)), undefined);
    const solved = await play(scenario, stage, challenge.solution);
    assert.ok(reachedAt(challenge, solved) > scenario.startMs * 1000);
    const forward = solved.stops.map((at) => sceneAt(solved, at));
    const backward = solved.stops.toReversed().map((at) => sceneAt(solved, at));
    assert.deepEqual(backward.reverse(), forward);
    assert.doesNotMatch(JSON.stringify([solved.notes, forward]), /undefined|NaN|\[object/);
  });

  if (!challenge.fix) continue;
  test(`${name}: stage ${challenge.fix.stage} withstands the solution and breaks no promise`, async () => {
    const fixed = await play(scenario, challenge.fix.stage, challenge.solution);
    assert.equal(reachedAt(challenge, fixed), undefined);
    assert.deepEqual(fixed.findings, []);
  });
}
