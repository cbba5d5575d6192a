// What helps a reader along: commands that can be copied, boxes to tick, diagrams that a phone shows.
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';

import { CHAPTERS, hasDiagram, open, SAMPLE, tabTo, tooSmall, trouble, visit } from './book.mjs';

const CHAPTER = '/chapter.html';
const EXERCISE = 'I have done this exercise';
const PAGE = 'I have finished this page';

let book;
let sample;
before(async () => {
  book = await open();
  sample = await open({}, SAMPLE);
});
afterEach(() => book.closePages());
after(async () => {
  await book.close();
  await sample.close();
});

const marked = (page) => page.locator('#mdbook-sidebar .done').allInnerTexts();

test('the copy button takes the commands, and nothing that they printed', async () => {
  const page = await sample.page();
  await page.context().grantPermissions(['clipboard-read']);
  await visit(page, CHAPTER);
  const block = page.locator('pre', { has: page.locator('.language-console') }).first();
  const commands = (await block.innerText()).match(/(?<=^\$ ).*$/gm);
  assert.ok(commands.length > 1);
  await block.hover();
  await block.getByRole('button', { name: 'Copy the commands' }).click();
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), commands.join('\n'));
  assert.deepEqual(trouble(page), []);
});

test('what is ticked stays ticked, and the sidebar shows it', async () => {
  const page = await sample.page();
  await visit(page, CHAPTER);
  assert.deepEqual(await marked(page), []);
  await tabTo(page, '.mark input');
  await page.keyboard.press('Space');
  await visit(page, CHAPTER);
  assert.equal(await page.getByLabel(EXERCISE).isChecked(), true);
  assert.equal(await page.getByLabel(PAGE).isChecked(), false);
  assert.match((await marked(page)).join(), /^Exercise 1: /);
  await page.getByLabel(EXERCISE).uncheck();
  await visit(page, CHAPTER);
  assert.deepEqual(await marked(page), []);
  assert.deepEqual(trouble(page), []);
});

test('who follows the way on has finished the page', async () => {
  const page = await sample.page();
  await visit(page, CHAPTER);
  await page.locator('#next ~ p a').click();
  await visit(page, CHAPTER);
  assert.equal(await page.getByLabel(PAGE).isChecked(), true);
  assert.match((await marked(page)).join(), /A sample chapter/);
});

test('a browser that keeps nothing, or something else, does no harm', async () => {
  const page = await sample.page();
  await page.addInitScript(() => localStorage.setItem('course-done', '{no list'));
  await visit(page, CHAPTER);
  await page.getByLabel(PAGE).check();
  assert.equal(await page.getByLabel(PAGE).isChecked(), true);
  assert.deepEqual(trouble(page), []);
});

test('a table of sentences fits on a phone, and each cell has its heading', async () => {
  const page = await book.page({ size: [390, 800] });
  await visit(page, '/isolation/01-anomalies.html');
  const table = page.locator('.table-wrapper', { hasText: 'read uncommitted' }).first();
  assert.ok(await table.evaluate((box) => box.clientWidth > 0 && box.scrollWidth <= box.clientWidth));
  const heading = await table.locator('th').nth(1).textContent();
  const cell = table.locator('td').nth(1);
  assert.equal(await cell.evaluate((box) => getComputedStyle(box, '::before').content), `"${heading}" / ""`);
});

test('inline code does not wrap inside a flag', async () => {
  const page = await book.page();
  await visit(page, '/consensus/05-log-replication.html');
  const lineCounts = await page.evaluate(() => {
    course.choose('language', 'python');
    const flags = [];
    for (const code of document.querySelectorAll('main :not(pre) > code')) {
      course.unfold(code);
      code.style = 'display: block; width: 0; overflow-wrap: normal'; // so it wraps wherever it may
      const texts = document.createTreeWalker(code, NodeFilter.SHOW_TEXT);
      while (texts.nextNode()) {
        for (const { 0: flag, index } of texts.currentNode.data.matchAll(/--\w+/g)) {
          const range = new Range();
          range.setStart(texts.currentNode, index);
          range.setEnd(texts.currentNode, index + flag.length);
          flags.push(range.getClientRects().length);
        }
      }
    }
    return flags;
  });
  assert.equal(Math.max(...lineCounts), 1);
});

test("on a phone, the bar's buttons and menus are large enough for a finger", async () => {
  const page = await book.page({ size: [390, 800] });
  await visit(page, '/routes.html');
  const targets = await page.locator('#mdbook-menu-bar :is(.icon-button, select):visible').all();
  const boxes = await Promise.all(targets.map((one) => one.boundingBox()));
  assert.equal(boxes.filter(({ x, width, height }) => Math.min(width, height) >= 44 && x + width <= 390).length, 5);
});

test('after a jump upward, the bar is at the top of the window', async () => {
  const page = await book.page({ size: [800, 800] }); // beside the sidebar, it never leaves the top
  await visit(page, '/routes.html');
  for (const top of [1000, 800]) {
    await page.evaluate(async (y) => {
      scrollTo(0, y);
      await new Promise((resolve) => document.addEventListener('scroll', resolve, { once: true }));
    }, top);
  }
  assert.ok((await page.locator('#mdbook-menu-bar').boundingBox()).y <= 0);
});

test('a diagram is drawn anew when the window becomes narrow', async () => {
  const page = await book.page();
  await visit(page, CHAPTERS.find(hasDiagram).url);
  await page.setViewportSize({ width: 390, height: 800 });
  await page.waitForFunction(
    () =>
      document.querySelector('main').clientWidth > 300 && // the sidebar is gone
      [...document.querySelectorAll('.diagram')].every((picture) => JSON.parse(picture.dataset.theme).phone),
  );
  assert.deepEqual(await tooSmall(page), []);
});

test('in a space-time diagram messages fall', async () => {
  const page = await book.page();
  await visit(page, '/fundamentals/02-message-passing.html');
  const falls = await page
    .locator('.diagram line[data-et="message"]')
    .evaluateAll((lines) => lines.map((line) => line.getAttribute('y2') - line.getAttribute('y1')));
  assert.ok(falls.length > 2);
  assert.ok(falls.every((fall) => fall > 10), falls.join());
});
