// The five themes: diagrams follow a change without a reload, and every colour can be read.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { after, afterEach, before, test } from 'node:test';

import {
  BOOK, CHAPTERS, CHOSEN, hasDiagram, inaccessible, open, SAMPLE, sampleOf, THEMES, trouble, undrawn, visit,
} from './book.mjs';

const WITH_DIAGRAMS = CHAPTERS.filter(hasDiagram).map((chapter) => chapter.url);

let book;
before(async () => {
  book = await open();
});
afterEach(() => book.closePages());
after(async () => {
  await book.close();
});

async function choose(page, theme) {
  if (!(await page.locator('#mdbook-theme-list').isVisible()))
    await page.locator('#mdbook-theme-toggle').click();
  await page.locator(`#mdbook-theme-${theme}`).click();
  await page.waitForFunction((name) => document.documentElement.classList.contains(name), theme);
}

/** Waits until every diagram has this theme's colours; gives those of the first one. */
async function colours(page) {
  await page.waitForFunction(
    () => {
      const wanted = getComputedStyle(document.documentElement).backgroundColor;
      return [...document.querySelectorAll('.diagram')].every(
        (picture) =>
          picture.querySelector('svg') && JSON.parse(picture.dataset.theme).background === wanted,
      );
    },
    undefined,
    { timeout: 10000 },
  );
  return page
    .locator('.diagram svg')
    .first()
    .evaluate((svg) => {
      const box = svg.querySelector('rect, path');
      const text = svg.querySelector('text, foreignObject span, foreignObject p');
      const { fill, stroke } = getComputedStyle(box);
      const { background } = JSON.parse(svg.parentElement.dataset.theme);
      return `${fill} ${stroke} ${getComputedStyle(text).color} ${background}`;
    });
}

test('there are diagrams to look at', () => {
  assert.ok(WITH_DIAGRAMS.length > 0);
});

// A theme changes only colors, and pages.test.mjs applies the other rules.
const COLOR_RULES = { runOnly: ['color-contrast', 'link-in-text-block'] };

test('the diagrams of five chapters are drawn in every theme, without a reload [chapter]', async () => {
  for (const { url } of sampleOf(CHOSEN.filter(hasDiagram), 5)) {
    const page = await book.page();
    await visit(page, url);
    await page.evaluate(() => {
      window.sameLoad = true;
    });
    const seen = new Set();
    for (const theme of THEMES) {
      await choose(page, theme);
      seen.add(await colours(page));
      const found = [...(await undrawn(page)), ...(await inaccessible(page, undefined, COLOR_RULES))];
      assert.deepEqual(found.map((problem) => `${url} in ${theme}: ${problem}`), []);
    }
    assert.equal(seen.size, THEMES.length, `${url}: each theme has colors of its own`);
    assert.ok(await page.evaluate(() => window.sameLoad));
    assert.deepEqual(trouble(page), []);
    await page.close(); // or its playground would slow down every later page
  }
});

test('a diagram has one name and its words for a screen reader, and no text besides', async (t) => {
  const sample = await open({}, SAMPLE);
  t.after(() => sample.close());
  const page = await sample.page();
  await visit(page, '/chapter.html');
  const picture = page.getByRole('img', { name: 'The way of a photo' });
  const words = await picture.evaluate(
    (element) => document.getElementById(element.getAttribute('aria-describedby')).textContent,
  );
  assert.match(words, /The producer sends a photo/);
});

test('two changes of theme in a row end in the colours of the last', async () => {
  const page = await book.page();
  await visit(page, WITH_DIAGRAMS[0]);
  await page.evaluate(() => {
    for (const theme of ['coal', 'rust', 'ayu'])
      document.getElementById(`mdbook-theme-${theme}`).click();
  });
  await colours(page);
  assert.deepEqual([...(await undrawn(page)), ...trouble(page)], []);
  assert.equal(await page.locator('.diagram').count(), await page.locator('.diagram svg').count());
});

for (const theme of THEMES) {
  test(`every colour of a listing can be read in ${theme}`, async () => {
    const page = await book.page();
    await visit(page, '/404.html');
    await choose(page, theme);
    await page.evaluate((kinds) => {
      const listing = document.createElement('pre');
      const spans = kinds.map((kind) => `<span class="hljs-${kind}">${kind}</span>`).join('<br>');
      listing.innerHTML = `<code class="hljs">plain<br>${spans}</code>`;
      document.querySelector('main').append(listing);
    }, highlighted());
    assert.deepEqual(await inaccessible(page), []);
  });
}

test('the search and the list of themes are sound in every theme', async () => {
  const page = await book.page();
  await visit(page, '/404.html');
  const found = [];
  for (const theme of THEMES) {
    await page.evaluate((name) => localStorage.setItem('mdbook-theme', name), theme);
    await visit(page, '/404.html');
    await page.keyboard.press('s');
    await page.locator('#mdbook-searchbar').pressSequentially('simulator');
    await page.locator('#mdbook-searchresults a').first().waitFor();
    await page.locator('#mdbook-theme-toggle').click();
    await page.locator('#mdbook-theme-list').waitFor();
    assert.ok(await page.locator('#mdbook-searchresults-header').isVisible());
    found.push(...(await inaccessible(page)).map((problem) => `${theme}: ${problem}`));
  }
  assert.deepEqual(found, []);
});

test('the open sidebar is sound on a phone', async () => {
  const page = await book.page({ size: [360, 740] });
  await visit(page, CHAPTERS[0].url);
  await page.locator('#sidebar-button').click();
  await page.locator('#mdbook-sidebar a').first().waitFor();
  assert.deepEqual([...(await inaccessible(page)), ...trouble(page)], []);
});

/** Every kind of word that one of the book's style sheets for listings colours. */
function highlighted() {
  const index = readFileSync(path.join(BOOK, 'index.html'), 'utf8');
  const sheets = [
    ...index.matchAll(/href="([^"]*highlight-[^"]*\.css|tomorrow-night[^"]*\.css)"/g),
  ];
  assert.equal(sheets.length, 3);
  const kinds = new Set();
  for (const [, sheet] of sheets) {
    for (const [, kind] of readFileSync(path.join(BOOK, sheet), 'utf8').matchAll(
      /\.hljs-([\w-]+)/g,
    ))
      kinds.add(kind);
  }
  return [...kinds].sort();
}

test('a diagram prints in the same colors from the dark theme as from the light theme', async () => {
  const printed = [];
  for (const scheme of ['light', 'dark']) {
    const page = await book.page({ scheme });
    await visit(page, '/consensus/raft-sheet.html');
    assert.deepEqual(trouble(page), []);
    await page.emulateMedia({ media: 'print' });
    const colors = (parts) => parts.map((part) => getComputedStyle(part)).map(({ stroke, color }) => [stroke, color]);
    printed.push(await page.locator('.diagram :is(path[marker-end], p)').evaluateAll(colors));
  }
  assert.ok(printed[0].length > 0);
  assert.deepEqual(printed[1], printed[0]);
});

test('a page that Back resumes takes the theme that was chosen since', async () => {
  const page = await book.page();
  await visit(page, '/routes.html');
  await page.evaluate(() => {
    localStorage.setItem('mdbook-theme', 'navy');
    dispatchEvent(new PageTransitionEvent('pageshow', { persisted: true }));
  });
  assert.match(await page.locator('html').getAttribute('class'), /\bnavy\b/);
});
