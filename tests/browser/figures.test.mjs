// The figures in a real browser. web/figures/tests checks what they draw.
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';

import { openSite } from './site.mjs';

let site;
before(async () => {
  site = await openSite();
});
after(() => site.close());

test('a linearization point moves by mouse and keyboard, and lib/check judges it [short]', {
  timeout: 300_000,
}, async () => {
  const path = globSync('**/*.md', { cwd: 'src' }).find((one) =>
    readFileSync(`src/${one}`, 'utf8').includes('<lab-figure name="linearize"'),
  );
  const url = site.root + path.replace(/md$/, 'html');
  const page = await site.chromium.page();
  page.setDefaultTimeout(120_000);
  await page.goto(url);
  const figure = page.locator('lab-figure[name=linearize]');
  await figure.getByText('Not with these points').waitFor();
  await figure.getByLabel('When Bob reads 10').press('Home');
  await figure.getByLabel('When Bob reads 10').press('ArrowRight');
  const write = figure.getByLabel('When Pat writes 20');
  const { width, height } = await write.boundingBox();
  await write.click({ position: { x: 12 + ((width - 24) * 15) / 70, y: height / 2 } }); // between the two reads
  await figure.getByText('The history is linearizable').waitFor();
  assert.equal(page.url(), url);
});

test('a chart marks the fault, and gives the recorded values by mouse and keyboard [short]', async () => {
  const { requests, p99 } = JSON.parse(readFileSync('tools/traffic/recorded.json', 'utf8')).slow;
  const page = await site.chromium.page();
  page.setDefaultTimeout(120_000);
  await page.goto(`${site.root}running-a-service.html`);
  const figure = page.locator('lab-figure[name=slow-node]');
  await figure.scrollIntoViewIfNeeded();
  await figure.getByRole('button', { name: 'p99' }).click();
  const chart = figure.getByRole('slider');
  await chart.getByText('a link becomes slow').waitFor();
  await chart.hover({ position: { x: 42, y: 200 } });
  await chart.getByText(`all nodes: ${requests.consensus[0]}`).waitFor();
  for (let step = 0; step < 7; step++) await chart.press('ArrowRight');
  const values = `^14 s. Requests.*: ${requests.consensus[7]}. Errors.*: 0. Latency.*: ${p99.consensus[7]}$`;
  assert.match(await chart.getAttribute('aria-valuetext'), new RegExp(values));
});
