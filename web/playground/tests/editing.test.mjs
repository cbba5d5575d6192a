// Actions as edits of a plan, and plans in links.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { run } from '../../engine/node.ts';
import { actorActions, messageActions } from '../actions.ts';
import { fragmentOf, parseFragment } from '../link.ts';
import { parseLines } from '../plan.ts';
import { record, SCENARIOS } from '../scenarios/index.ts';
import { sceneAt } from '../scene.ts';

/** Each move is [ms, an actor or a function that picks a message, the start of an action's label]. */
async function play(scenario, ...moves) {
  let lines = parseLines(scenario.lines, scenario);
  let recording = await record(run, scenario, scenario.stage, lines);
  for (const [ms, target, label] of moves) {
    const actions =
      typeof target === 'string'
        ? actorActions(target, recording, ms * 1000)
        : messageActions(recording.flights.find(target), recording);
    lines = actions.find((action) => action.label.startsWith(label)).edit(lines, ms + 1);
    recording = await record(run, scenario, scenario.stage, lines);
  }
  return recording;
}

const spans = ({ outages }) =>
  outages.map(({ kind, actors, from, to }) => `${kind} ${actors} ${from / 1e3}-${to / 1e3}`);

test('a fault lasts until the reader ends it', async () => {
  const recording = await play(
    SCENARIOS.consensus,
    [2000, 'n1', 'Crash'],
    [2100, 'c1', 'Freeze'],
    [2200, 'n2', 'Partition'],
    [2300, 'n3', 'Switch sides'],
    [2400, 'n1', 'Restart'],
    [2500, 'c1', 'Resume'],
    [2600, 'n4', 'Heal'],
  );
  assert.deepEqual(spans(recording), [
    'crashed n1 2001-2401',
    'frozen c1 2101-2501',
    'partitioned n2 2201-2301',
    'partitioned n2,n3 2301-2601',
  ]);
  assert.equal(sceneAt(recording, 2350e3).links.filter(({ isBroken }) => isBroken).length, 6);
});

test('one message is dropped or delayed', async () => {
  const scenario = SCENARIOS['power-cut'];
  const isVote = ({ label, to }) => label === 'vote?' && to === 'n2';
  const vote = async (...moves) => (await play(scenario, ...moves)).flights.find(isVote);
  const { ends } = await vote();
  assert.equal((await vote([150, isVote, 'Drop'])).fate, 'lost');
  assert.equal((await vote([150, isVote, 'Delay by 1 s'])).ends, ends + 1e6);
});

for (const system of ['queue', 'store', 'chat', 'consensus']) {
  test(`${system}: every action changes the run`, async () => {
    const scenario = { ...SCENARIOS[system], durationMs: 5000 };
    const base = await play(scenario);
    const busy = system === 'queue' ? 1000 : 3500;
    for (const actor of [base.nodes.at(-1), base.clients.at(-1)]) {
      // Freezing an idle client changes nothing.
      for (const { label } of actorActions(actor, base, busy * 1000).filter(
        (one) => actor[0] + one.label !== 'cFreeze',
      )) {
        assert.notEqual((await play(scenario, [busy, actor, label])).run.hash, base.run.hash, `${actor} ${label}`);
      }
    }
  });
}

test('a link carries a plan, and an invalid one is rejected with its cause', () => {
  const scenario = SCENARIOS['figure-8'];
  const shared = { stage: '3-disk', lines: parseLines(scenario.lines, scenario), ms: 1234 };
  const open = (changes) => parseFragment(fragmentOf('figure-8', { ...shared, ...changes }), 'figure-8', scenario);
  const repeated = (length, action, ms = 1) => ({ lines: Array.from({ length }, () => ({ ms, action })) });
  assert.deepEqual(open({}), shared);
  assert.equal(parseFragment('#play=other&plan=', 'figure-8', scenario), undefined);
  assert.throws(() => open({ stage: '--core' }), /stage is unknown/);
  assert.throws(() => open({ ms: 'soon' }), /time is outside/);
  assert.throws(() => open(repeated(1, '<script>')), /Line 1 .* not an action/);
  assert.throws(() => open(repeated(1, 'duplicate{ppm=1000000 for=9s}')), /Line 1 .* not an action/);
  assert.throws(() => open(repeated(1, 'cut{client=1}', 999_999)), /after the end/);
  assert.throws(() => open(repeated(201, 'cut{client=1}')), /at most 200 lines/);
  assert.throws(() => open(repeated(1, 'x'.repeat(100_000))), /longer than/);
});
