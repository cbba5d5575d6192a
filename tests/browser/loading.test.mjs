// What a page downloads and when, and what it prints of the parts that have not loaded.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { gzipSync } from 'node:zlib';

import { SCENARIOS } from '../../web/playground/scenarios/index.ts';
import { BOOK, open, trouble, undrawn } from './book.mjs';

const TIMEOUT = { timeout: 600_000 };

let book;
before(async () => {
  book = await open();
});
after(() => book.close());

/** A page, and the paths that it and its Workers download. */
async function watched(context, url) {
  const page = await book.page({ size: [1366, 800] });
  context.after(() => page.context().close());
  page.setDefaultTimeout(120_000);
  const paths = new Set();
  page.context().on('request', (request) => {
    if (request.url().startsWith('http')) paths.add(new URL(request.url()).pathname);
  });
  await page.addInitScript(() => {
    window.print = () => Object.assign(window, { hasPrinted: true });
  });
  await page.goto(url);
  return { page, paths };
}

test('the front page is usable after 1 MB, compressed [short]', TIMEOUT, async (context) => {
  const { page, paths } = await watched(context, '/index.html');
  await page.getByRole('button', { name: 'Kill Worker 1' }).click();
  await page.locator('lab-playground').getByText('crashed').first().waitFor();
  assert.ok(paths.has('/web/queue.wasm'), "the Worker's downloads count");
  assert.ok(!paths.has('/web/mermaid.tiny.js'), 'the diagram must not compete with the playground');
  const bytes = [...paths].reduce((sum, path) => sum + gzipSync(readFileSync(BOOK + path)).length, 0);
  context.diagnostic(`${bytes} bytes in ${paths.size} files`);
  assert.ok(bytes <= 1e6, `${bytes} bytes`);
  await page.locator('.language-mermaid').evaluate((source) => source.scrollIntoView());
  await page.locator('.diagram svg').getByText('Raft').waitFor();
});

test('Mermaid loads only when a diagram nears the screen', TIMEOUT, async (context) => {
  const { page, paths } = await watched(context, '/fundamentals/01-what-is-ds.html');
  await page.locator('.pg-frame').first().waitFor();
  assert.deepEqual([...paths].filter((path) => path.includes('mermaid')), []);
  await page.locator('.language-mermaid').first().evaluate((source) => source.scrollIntoView());
  await page.waitForFunction(() => !document.querySelector('.language-mermaid'));
  assert.deepEqual([...(await undrawn(page)), ...trouble(page)], []);
});

test("Ctrl+P waits for a chapter's pictures, and the browser's menu prints every task", TIMEOUT, async (context) => {
  const { page } = await watched(context, '/isolation/01-anomalies.html');
  const last = page.locator('lab-playground').last();
  const { title, task, steps } = SCENARIOS[await last.getAttribute('name')];
  await page.waitForLoadState('networkidle');
  const printed = await last.evaluate((playground) => {
    dispatchEvent(new Event('beforeprint'));
    const text = playground.textContent;
    dispatchEvent(new Event('afterprint'));
    return text;
  });
  for (const text of [title, task ?? steps[0][0], 'had not loaded']) assert.ok(printed.includes(text), printed);

  await page.keyboard.press('Control+p');
  await page.waitForFunction(() => window.hasPrinted);
  await page.emulateMedia({ media: 'print' });
  assert.equal(await page.locator('lab-cluster:visible').count(), await page.locator('lab-playground').count());
  assert.ok((await last.innerText()).includes(task ?? steps[0][0]));
});
