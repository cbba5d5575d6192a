// The site is replaced under an open tab. The server lets the browser cache every file, as GitHub Pages does.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { BOOK, openAt } from './book.mjs';
import { openEditor } from './editor.mjs';
import { serve } from './server.mjs';
import { tabOf } from './site.mjs';

const TIMEOUT = { timeout: 600_000 };
const UPDATED = 'The course was updated. Reload the page to continue.';
const CHAPTER = '/fundamentals/01-what-is-ds.html';
const read = (name) => readFileSync(BOOK + name, 'utf8');

/** `replaced` maps a path to what the server sends instead of the built file. */
async function openCached(context) {
  const replaced = {};
  const server = await serve(BOOK, replaced, { 'cache-control': 'max-age=600' });
  const book = await openAt(server.origin, server.stop);
  context.after(() => book.close());
  const page = await book.page();
  page.setDefaultTimeout(120_000);
  const versions = JSON.parse(read('/web/versions.json'));
  const publish = (name, content) => {
    replaced[`/web/${name}`] = content;
    replaced['/web/versions.json'] = JSON.stringify(Object.assign(versions, { [name]: 'next' }));
  };
  const open = () => openEditor({ root: `${server.origin}/` }, tabOf(page), 'hand-out', 'typescript');
  return { page, replaced, publish, open };
}

test('a check gives no verdict with a newer file, and a reload gets the newer scripts', TIMEOUT, async (context) => {
  const { page, replaced, publish, open } = await openCached(context);
  const { check, solution } = await open();
  publish('exercise_queue.wasm', 'a format that this page does not know');
  publish('editor.js', `${read('/web/editor.js')};globalThis.isNext = true;`);
  assert.equal(await check(solution), UPDATED);

  delete replaced['/web/exercise_queue.wasm'];
  await open();
  assert.ok(await page.evaluate(() => globalThis.isNext));
  replaced['/web/versions.json'] = ''; // a missing version is not an update
  assert.match(await check(solution), /^Passed/);
});

test('the search of an open page, and the widgets of a cached page, ask for a reload', TIMEOUT, async (context) => {
  const { page, replaced } = await openCached(context);
  const index = read(CHAPTER).match(/searchindex-\w+\.js/)[0];
  const next = read(CHAPTER).replace(index, 'searchindex-00000000.js');
  await page.goto(CHAPTER);
  await page.goto('/toc.html');
  replaced[CHAPTER] = next;
  await page.goto(CHAPTER);
  await page.locator('lab-playground').first().evaluate((one) => one.scrollIntoView());
  await page.locator('lab-playground').first().getByText(UPDATED).waitFor();

  await page.reload();
  await page.locator('.pg-frame').first().waitFor();
  assert.equal(await page.getByText(UPDATED).count(), 0);
  delete replaced[CHAPTER]; // the index that the open page names does not exist
  await page.keyboard.press('s');
  await page.getByRole('alert').getByText(UPDATED).waitFor();
});
