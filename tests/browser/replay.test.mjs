// ./lab replay --open writes a page that needs no server.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';

import { inaccessible, openAt, SHOTS } from './book.mjs';

const FIGURE_8 = ['replay', 'consensus', '--stage', 'commit-by-counting', '--seed', '4'];
const lab = (...words) => spawnSync('./lab', words, { encoding: 'utf8', maxBuffer: 1 << 26 });

test('a native failure opens in the viewer, with its violation and its hash', async (context) => {
  const { status, stdout, stderr } = lab(...FIGURE_8, '--open');
  assert.equal(status, 1, stderr);
  const browser = await openAt('file://', () => {});
  context.after(() => browser.close());
  const page = await browser.page();
  await page.goto(pathToFileURL(/The run is in (.*)/.exec(stdout)[1]).href);
  await page.getByRole('button', { name: 'Plan' }).click();
  const shown = await page.locator('.pg-frame').innerText();
  const [, violation, hash] = /^broken: (.*)[\s\S]*^trace hash (\w+)/m.exec(lab(...FIGURE_8).stdout);
  await page.screenshot({ path: `${SHOTS}/replay.png` });
  assert.ok(shown.includes(violation.replace(/\bnode (?=\d)/g, 'Node ')) && shown.includes(hash), shown);
  assert.deepEqual([...page.seen.errors, ...(await inaccessible(page))], []);
});

test('with --explain, the page begins with the explanation, at the marked event', async (context) => {
  const { stdout } = lab(...FIGURE_8, '--explain', '--open');
  const browser = await openAt('file://', () => {});
  context.after(() => browser.close());
  const page = await browser.page();
  await page.goto(pathToFileURL(/The run is in (.*)/.exec(stdout)[1]).href);
  assert.match(await page.locator('.pg-explained').innerText(), /Goes wrong here[\s\S]*Node 1.*\bt1\b/);
  assert.deepEqual([...page.seen.errors, ...(await inaccessible(page))], []);
});

test('a run of real processes opens in the viewer, with its own names and without a plan', async (context) => {
  const flags = '-w g-counter --node-count 2 --time-limit 2 --rate 50 --settle 0 --seed 1 --open';
  const node = ['--bin', 'tests/maelstrom/nodes/glomers.py', '--', 'local'];
  const { status, stdout, stderr } = lab('maelstrom', 'test', ...flags.split(' '), ...node);
  assert.equal(status, 1, stdout + stderr);
  const browser = await openAt('file://', () => {});
  context.after(() => browser.close());
  const page = await browser.page();
  await page.goto(pathToFileURL(/The run is in (.*)/.exec(stdout)[1]).href);
  assert.match(await page.locator('.pg-frame').innerText(), /This run breaks total[\s\S]*n0[\s\S]*seq-kv/);
  assert.equal(await page.getByRole('button', { name: 'Plan' }).count(), 0);
  assert.deepEqual([...page.seen.errors, ...(await inaccessible(page))], []);
});
