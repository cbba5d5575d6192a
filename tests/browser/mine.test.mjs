// What a reader is told about their own core under ./lab up --mine, for the solution of every exercise that can run.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';

import { isChosen } from '../chosen.mjs';
import { shot } from './book.mjs';
import { openLab } from './lab.mjs';

const DONE = /^Done/;
const REFUSED = /was last seen leading, but the core refused this request/;
const SUCCESSOR = /-\d is leading/;
/** For each solution: what the default form reports, and the banner after the leader or the only server is killed. */
const ROWS = {
  'hand-out': [/^Added/, /broker is not responding/],
  'worker-dies': [/^Added/, /broker is not responding/],
  'late-worker': [/^Added/, /broker is not responding/, { poison: /has handed out poison\.jpg [\d,]+ times/ }],
  retry: [/^Added/, /broker is not responding/, { poison: /Some tasks are dead letters/, also: 'typescript' }],
  log: [/^Added/, /broker is not responding/, { poison: /1 task is a dead letter/ }],
  albums: [DONE, /store-2 and store-3 are leading/],
  replicate: [DONE, /no responding node is leading/],
  'leader-dies': [DONE, SUCCESSOR],
  'split-brain': [DONE, SUCCESSOR, { partition: '1,2 / 3' }],
  'old-answer': [DONE, SUCCESSOR],
  broadcast: [/hello/, /Reconnecting/],
  rooms: [/hello/, /Reconnecting/],
  history: [/hello/, /Reconnecting/],
  'slow-line': [/hello/, /Reconnecting/],
  'two-leaders': [REFUSED, SUCCESSOR],
  'lost-change': [DONE, SUCCESSOR],
  'raft 1': [REFUSED, SUCCESSOR, { also: 'c++' }],
  'raft 2': [REFUSED, SUCCESSOR],
  'raft 3': [/may or may not have been made/, SUCCESSOR],
  'raft 4': [DONE, SUCCESSOR],
  'raft 5': [DONE, SUCCESSOR],
  'raft 6': [DONE, SUCCESSOR],
  'raft 7': [DONE, SUCCESSOR],
};
const LIST_SOLUTIONS = `
import json, sys
from exercises import read_exercises
steps = [one for exercise in read_exercises(sys.argv[1]).values() for one in exercise.all_steps() if one.node]
print(json.dumps({f"{one.name} {one.step or ''}".strip(): dict(system=one.system, lacks=one.lacks, files=one.solved())
                  for one in steps}))`;

const solutionsIn = (language) =>
  JSON.parse(execFileSync('python3', ['-Bc', LIST_SOLUTIONS, language], { cwd: 'tools/exercise', maxBuffer: 1 << 26 }));
const solutions = Object.fromEntries(['python', 'c++', 'typescript'].map((one) => [one, solutionsIn(one)]));
const banner = (page, text) => page.locator('#status').getByText(text).waitFor();
const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

/** Returns the element that shows the result. */
async function submitDefaultForm(page, system) {
  if (system !== 'chat') {
    await press(page, system === 'queue' ? 'Add a photo' : 'Write');
    return page.locator('#result');
  }
  await page.getByLabel('Your message').fill('hello');
  const [second] = await Promise.all([page.context().waitForEvent('page'), page.locator('#second-user').click()]);
  await banner(second, 'Connected. You are Pat.');
  await press(page, 'Send');
  return second.locator('#messages');
}

test('every solution that can run on real nodes has a row', () => {
  for (const some of Object.values(solutions)) assert.deepEqual(Object.keys(some).sort(), Object.keys(ROWS).sort());
});

for (const [row, [result, afterKill, { also, poison, partition } = {}]] of Object.entries(ROWS)) {
  for (const language of also ? ['python', also] : ['python']) {
    const [{ system, lacks, files }, [name]] = [solutions[language][row], row.split(' ')];
    if (!isChosen(system)) continue;
    test(`${row} in ${language} is described as it is`, async (context) => {
      const lab = await openLab(context);
      const { page, printed } = await lab.upMine(system, name, files);
      if (system === 'chat') {
        await page.getByLabel('Your name').fill('Ann');
        await press(page, 'Come in');
      }
      await banner(page, `This page shows your code in my/${name}. ${lacks}`);
      assert.ok(printed.includes(lacks) && !/takes over|any node|nothing is lost/.test(printed), printed);
      await banner(page, name === 'albums' ? /are leading/ : /-\d is leading|3 workers are taking|Connected/);
      assert.equal(await page.locator('#status').getAttribute('mood'), name === 'albums' ? 'warning' : 'good');
      assert.equal(await page.locator('.lab-broken').count(), 0);

      await (await submitDefaultForm(page, system)).getByText(result).first().waitFor();
      const curls = printed.match(/^ {2}curl .*/gm) ?? [];
      if (result === DONE) assert.match((await lab.run(curls.join(';'))).stdout, /204.*\n(lake.jpg|hello)$/s);
      if (poison) await press(page, 'Add a poison photo').then(() => banner(page, poison));
      if (partition) {
        await lab.run(`./lab partition ${partition}`);
        await banner(page, 'No messages are passing between store-1 and store-3, store-2 and store-3.');
        assert.equal(await page.locator('.lab-broken').count(), 2);
        await shot(page, `mine-${row}-partition`);
        await lab.run('./lab heal');
        await banner(page, /respond, and store-\d is leading/);
      }
      await shot(page, `mine-${row}-${language}`);

      const cards = await page.locator('#experiments').innerText();
      const { stdout: status } = await lab.run('./lab status');
      assert.doesNotMatch(cards, /watch|times out|other server/i);
      for (const [, process] of cards.matchAll(/lab \w+ (\S+)/g)) assert.match(status, new RegExp(`^${process} `, 'm'));
      const [kill, victim] = /\.\/lab kill ((?!worker)\S+)/.exec(cards);
      await lab.run(kill);
      await banner(page, `./lab logs ${victim}`);
      await banner(page, afterKill);
      assert.doesNotMatch(await page.locator('#status').innerText(), /still work|cannot succeed|election is in/);
      await shot(page, `mine-${row}-${language}-killed`);
    });
  }
}
