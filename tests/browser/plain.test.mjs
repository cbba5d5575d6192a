// A book that mdBook built alone, so it has nothing under web/. The test plays the part of Mermaid's public host.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';

import { open, undrawn, visit } from './book.mjs';

const TIMEOUT = { timeout: 120_000 };
const CHAPTER = '/fundamentals/01-what-is-ds.html';
const MERMAID = readFileSync('node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js', 'utf8');

let book;
before(async () => {
  book = await open();
});
after(() => book.close());

/** `script` is what the public host sends, if it is reachable. The book's own host answers `status` under web/. */
async function visitPlain(context, url, { script, status = 404 } = {}) {
  const page = await book.page();
  context.after(() => page.context().close());
  await page.route(`${book.origin}/web/**`, (route) => route.fulfill({ status }));
  const response = { body: script, contentType: 'text/javascript', headers: { 'access-control-allow-origin': '*' } };
  await page.route(/^https:/, (route) => (script ? route.fulfill(response) : route.abort()));
  await visit(page, url);
  return page;
}

async function assertShowsWords(page) {
  assert.equal(await page.locator('.language-mermaid:visible, .diagram').count(), 0);
  assert.ok(await page.locator('main > pre:has(.language-mermaid) + details p').first().isVisible());
}

test('online, the diagrams are drawn with the public copy of Mermaid', TIMEOUT, async (context) => {
  const page = await visitPlain(context, CHAPTER, { script: MERMAID });
  assert.deepEqual(await undrawn(page), []);
  assert.equal(page.seen.outside.length, 1);
});

test('offline, or if that copy was altered, the diagrams show their words', TIMEOUT, async (context) => {
  for (const script of [undefined, `${MERMAID};`]) {
    await assertShowsWords(await visitPlain(context, CHAPTER, { script }));
  }
});

test('a failing server does not send the page to another host', TIMEOUT, async (context) => {
  const page = await visitPlain(context, CHAPTER, { script: MERMAID, status: 503 });
  await assertShowsWords(page);
  assert.deepEqual(page.seen.outside, []);
});

test('the front page says what is missing, and offers nothing that is', TIMEOUT, async (context) => {
  const page = await visitPlain(context, '/index.html');
  await page.getByText('has a playground here, but this copy has only the text').waitFor();
  await page.getByText('There is nothing to install').waitFor({ state: 'detached' });
  assert.equal(await page.locator('.source a[download]').count(), 0);
});

test('the first steps do not offer a download that is missing', TIMEOUT, async (context) => {
  const page = await visitPlain(context, '/reference/prerequisites.html');
  await page.getByText('This copy of the book has no download').first().waitFor();
  assert.equal(await page.locator('main').getByText('course.tar.gz').count(), 0);
});

test('the steps for a terminal are unfolded, unless the reader has chosen the browser', TIMEOUT, async (context) => {
  const page = await visitPlain(context, CHAPTER);
  await page.locator('.way.leads[open] > .on-machine').first().waitFor();
  await page.getByLabel('Where you work').selectOption('browser');
  await page.reload();
  await page.locator('.whole-solution:not(:has(button))').waitFor({ state: 'attached' }); // it has found no editor
  assert.equal(await page.getByLabel('Where you work').inputValue(), 'browser');
});
