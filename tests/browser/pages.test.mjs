// Every page, light on a desk and dark on a phone: no error in the console, no request that leaves the machine, no
// violation of axe's rules, no sideways scrolling, every diagram drawn. Loading all chapters takes minutes, so a new
// check of every chapter belongs in these two visits.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { CHAPTERS, CHOSEN, inaccessible, open, tooSmall, trouble, undrawn, unneeded, visit, wider } from './book.mjs';
import { uncheckedCommands } from './copy.mjs';

const DEVICES = {
  desk: { size: [1280, 900], scheme: 'light', language: 'cpp', inspect: inspectOnDesk },
  phone: { size: [390, 800], scheme: 'dark', language: 'typescript', inspect: inspectOnPhone },
};

let book;
before(async () => {
  book = await open();
});
after(async () => {
  await book.close();
});

/** Compares a chapter's heading, its entry in the sidebar and its neighbors with SUMMARY.md. */
async function wrongLinks(page, url) {
  const index = CHAPTERS.findIndex((chapter) => chapter.url === url);
  if (index < 0) return [];
  const { title } = CHAPTERS[index];
  const [previous, next] = [CHAPTERS[index - 1]?.url, CHAPTERS[index + 1]?.url];
  const found = await page.evaluate(() => ({
    heading: document.querySelector('main h1').innerText,
    entry: document.querySelector('#mdbook-sidebar a.active').innerText.replace(/^[\d.]+\s/, ''),
    link: document.querySelector('#mdbook-sidebar a.active').pathname,
    previous: document.querySelector('.nav-wide-wrapper a.previous')?.pathname,
    next: document.querySelector('.nav-wide-wrapper a.next')?.pathname,
  }));
  return Object.entries({ heading: title, entry: title, link: url, previous, next })
    .filter(([name, expected]) => found[name] !== expected)
    .map(([name, expected]) => `${name} should be ${expected}, but is ${found[name]}`);
}

async function inspectOnDesk(page, url) {
  return [...(await wrongLinks(page, url)), ...(await uncheckedCommands(page, url))];
}

/** Diagrams must be legible on a common phone. The remaining checks then run at a small phone's width. */
async function inspectOnPhone(page) {
  const found = [...(await tooSmall(page)), ...(await wider(page))];
  await page.setViewportSize({ width: 360, height: 740 });
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  return found;
}

async function problemsOf(urls, device) {
  const { size, scheme, language, inspect } = DEVICES[device];
  const page = await book.page({ scheme });
  page.setDefaultTimeout(120_000);
  await page.addInitScript((name) => location.protocol === 'http:' && localStorage.setItem('course-language', name),
    language);
  const found = [];
  for (const url of urls) {
    await page.setViewportSize({ width: size[0], height: size[1] });
    await visit(page, url);
    const problems = [await inspect(page, url), await undrawn(page), await wider(page), await inaccessible(page)];
    found.push(...problems.flat().map((problem) => `${url}: ${problem}`));
  }
  found.push(...trouble(page));
  await page.close();
  return found;
}

for (const device of Object.keys(DEVICES)) {
  test(`every chapter is sound on a ${device} [chapter]`, async () => {
    const urls = CHOSEN.map(({ url }) => url);
    assert.deepEqual(await problemsOf(urls, device), []);
    if (device === 'phone' && CHOSEN.length === CHAPTERS.length) assert.deepEqual(unneeded(), []);
  });

  test(`the pages that mdBook adds are sound on a ${device}`, async () => {
    assert.deepEqual(await problemsOf(['/index.html', '/404.html'], device), []);
  });
}

test('on a desk a line of 100 columns is seen whole', async () => {
  const page = await book.page({ size: DEVICES.desk.size });
  await visit(page, '/fundamentals/04-queue-implementation.html');
  await page.getByLabel('Where you work').selectOption('machine');
  const cut = await page.evaluate(() =>
    [...document.querySelectorAll('main pre:not(.split pre, details:not([open]) pre) > code')]
      .filter((code) => code.scrollWidth > code.clientWidth)
      .map((code) => code.textContent.slice(0, 40)),
  );
  assert.deepEqual(cut, []);
});

test('without JavaScript the text, the links and the diagrams in words are there', async () => {
  const page = await book.page({ script: false });
  await page.goto(CHAPTERS[0].url);
  assert.ok(await page.locator('main a', { hasText: 'Prerequisites' }).first().isVisible());
  await page.getByRole('link', { name: 'Start session 1' }).click();
  const words = page.locator('details', { hasText: /The (diagram|figure) in words/ }).first();
  await words.locator('summary').click();
  assert.ok(await words.locator('p').first().isVisible());
  assert.deepEqual(await wider(page), []);
  assert.deepEqual(trouble(page), []);
});
