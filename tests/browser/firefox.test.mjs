// A sample of the chapters in Firefox. The other tests of the book's pages use Chromium.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { CHOSEN, hasDiagram, open, sampleOf, undrawn, wider } from './book.mjs';
import { openFirefox } from './firefox.mjs';

const TIMEOUT = { timeout: 900_000 };

let book;
let tab;
before(async () => {
  book = await open();
  tab = await openFirefox(book.origin);
});
after(async () => {
  await tab.close();
  await book.close();
});

test('ten chapters render their diagrams and fit the window [chapter]', TIMEOUT, async () => {
  const page = { evaluate: (look) => tab.run(look) };
  const found = [];
  for (const { url } of sampleOf(CHOSEN.filter(hasDiagram), 10)) {
    await tab.goto(book.origin + url);
    await tab.run(() => drawDiagrams()); // as if scrolled to them
    await tab.until(() => document.querySelector('pre > code.language-mermaid') === null);
    found.push(...[...(await undrawn(page)), ...(await wider(page))].map((problem) => `${url}: ${problem}`));
  }
  assert.deepEqual(found, []);
});

test('the search finds a chapter, and the dark theme applies', TIMEOUT, async () => {
  await tab.goto(`${book.origin}/index.html?search=quorums`);
  await tab.until(() => document.querySelector('#mdbook-searchresults a[href*="07-quorum"]') !== null);
  const background = () => getComputedStyle(document.documentElement).backgroundColor;
  const light = await tab.run(background);
  await tab.run(() => document.querySelector('#mdbook-theme-navy').click());
  assert.notEqual(await tab.run(background), light);
});
