// The sandbox: a protocol of the reader's own is checked, explained, drawn and repaired.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { SHOTS } from './book.mjs';
import { openSite } from './site.mjs';

const STARTER = readFileSync('workloads/custom/node.ts', 'utf8');
const REPAIRED = STARTER.replace('count = 0;', 'count = this.load("count", 0);').replace(
  'this.count += 1;',
  'this.save("count", ++this.count);',
);

test('a custom protocol fails, is drawn, and then passes [short]', { timeout: 900_000 }, async (context) => {
  const site = await openSite();
  context.after(() => site.close());
  const page = await site.chromium.page();
  page.setDefaultTimeout(300_000);
  await page.goto(`${site.root}design/sandbox.html`);
  const press = (name) => page.getByRole('button', { name }).first().click();
  const report = (state) => page.locator(`.ex-report[data-state=${state}]`);
  assert.equal(await page.getByLabel('Workload').inputValue(), 'custom');

  await press(/^Check$/);
  await page.locator('.ex-failure .pg-explained').waitFor();
  assert.match(await report('failed').innerText(), /The ticket n\d-1 was handed out twice.*crashed/s);
  await page.screenshot({ path: `${SHOTS}/sandbox-failure.png`, fullPage: true });

  await press('Run in the playground');
  await page.getByRole('button', { name: 'Start over' }).waitFor();
  await press(/^Client 2\b/);
  await press('Send take');
  await press(/^Play/);
  await page.getByText(/Client 2 gets ticket\{text=n2-1\} for take/).first().waitFor({ state: 'attached' });
  await page.screenshot({ path: `${SHOTS}/sandbox-playground.png`, fullPage: true });

  const settings = page.getByLabel('Settings', { exact: true }).and(page.locator('.ex-menu input'));
  const use = async (text) => {
    await settings.fill(text);
    await settings.press('Enter');
  };
  const invalid = { 'faults=pause:9s-3s': /a limit looks like/, 'nodes 4': /nodes needs/, 'nods=4': /no option nods/ };
  for (const [text, cause] of Object.entries(invalid)) {
    await use(text);
    await press(/^Check$/);
    assert.match(await report('failed').innerText(), new RegExp(`could not start.*${cause.source}`, 's'));
  }
  assert.doesNotMatch(await report('failed').innerText(), /What your code printed/);
  await use('nodes=4 faults=loss,pause:3s');
  assert.ok(page.url().endsWith('#custom&nodes=4&faults=loss,pause:3s'));
  await page.reload();
  assert.equal(await settings.inputValue(), 'nodes=4 faults=loss,pause:3s');
  await press('Run in the playground');
  await page.getByRole('button', { name: /^Client 4\b/ }).first().waitFor();
  await press(/^Check$/);
  assert.match(await report('passed').innerText(), /drawn from loss, pause:3s\./); // only a crash repeats a ticket
  await use('');

  await page.evaluate((text) => {
    const key = 'course-answer/sandbox-custom/node.ts';
    localStorage.setItem(key, text);
    dispatchEvent(new StorageEvent('storage', { key }));
  }, REPAIRED);
  await press(/^Check$/);
  assert.match(await report('passed').innerText(), /^Passed 200 simulated runs/);
  assert.match(await page.locator('.ex-cost').innerText(), /saves per served request\s+1\.0/);
});
