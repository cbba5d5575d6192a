// The ways from page to page. pages.test.mjs checks the heading and the links of every chapter.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, afterEach, before, test } from 'node:test';

import { CHAPTERS, inaccessible, open, sampleOf, settled, trouble, visit } from './book.mjs';

let book;
before(async () => {
  book = await open();
});
afterEach(() => book.closePages());
after(async () => {
  await book.close();
});

const heading = (page) => page.locator('main h1').first().innerText();

test('the next-chapter link leads on from the first page, and the left arrow key leads back', async () => {
  const page = await book.page();
  await visit(page, '/');
  await page.locator('a.next:visible').first().click();
  await page.waitForURL(`**${CHAPTERS[1].url}`);
  await page.keyboard.press('ArrowLeft');
  await page.waitForURL(`**${CHAPTERS[0].url}`);
  assert.deepEqual(trouble(page), []);
});

test('the arrow finishes a page, and so does its key at the end of the page', async () => {
  const page = await book.page();
  const name = 'fundamentals/02-message-passing.html';
  const pressKey = () => page.keyboard.press('ArrowRight');
  for (const [section, turn, done] of [
    ['', pressKey, []],
    ['#next', pressKey, [name]],
    ['', () => page.locator('a.next:visible').click(), [name]],
  ]) {
    await visit(page, `/${name}${section}`);
    await page.evaluate(() => localStorage.removeItem('course-done'));
    await turn();
    await page.waitForURL(/03-queue-pattern/);
    assert.deepEqual(await page.evaluate(() => [...progress.listed('course-done')]), done);
  }
});

test('after Back, the menus and the boxes show what is in effect', async () => {
  const page = await book.page();
  const menu = page.getByLabel('Language of the course');
  for (const url of ['/', '/fundamentals/02-message-passing.html']) {
    await visit(page, url);
    await menu.selectOption('python');
    await visit(page, '/fundamentals/03-queue-pattern.html');
    await menu.selectOption('typescript');
    await page.evaluate((name) => localStorage.setItem('course-done', JSON.stringify([name])), url.slice(1));
    await page.goBack();
    await settled(page);
    assert.equal(await menu.inputValue(), 'typescript');
    assert.ok(await page.getByLabel(url === '/' ? /^ TypeScript/ : 'I have finished this page').isChecked());
  }
});

test('the sidebar leads to a chapter and marks the one that is open', async () => {
  const page = await book.page();
  await visit(page, '/');
  for (const { title, url } of sampleOf(CHAPTERS, 3)) {
    const link = `a[href$="${url.slice(1)}"]`;
    const closed = page.locator(`#mdbook-sidebar details:not([open]):has(${link}) > summary`);
    while ((await closed.count()) > 0) await closed.first().click();
    await page.locator(`#mdbook-sidebar ${link}`).click();
    await page.waitForURL(`**${url}`);
    await settled(page);
    assert.equal(await heading(page), title);
    assert.ok((await page.locator('#mdbook-sidebar a.active').innerText()).endsWith(title));
  }
  assert.deepEqual(trouble(page), []);
});

test('the sidebar shows the course on one screen, and unfolds only the current session', async () => {
  const page = await book.page({ size: [1366, 800] });
  await visit(page, '/routes.html');
  const opened = () => page.locator('.chapter [open] > summary').allInnerTexts();
  const systems = ['A task queue', 'A data store', 'A chat', 'A Raft cluster'];
  assert.deepEqual(await opened(), systems);
  assert.ok((await page.locator('.chapter summary').last().boundingBox()).y < 800);
  await page.goto('/overload/overload-sheet.html');
  assert.deepEqual(await opened(), [...systems, 'Time, transactions and scale', 'Session 14: Overload']);
});

test('a glossary link shows its definition in place, or else leads to the glossary', async () => {
  const page = await book.page({ size: [390, 700] });
  let canFetch = true;
  await page.route('**/glossary.html', (route, request) =>
    canFetch || request.isNavigationRequest() ? route.continue() : route.abort(),
  );
  await page.goto('/design/03-choosing-a-design.html');
  const link = page.getByRole('link', { name: 'stateless' }).first();
  await link.press('Enter');
  const card = page.getByRole('dialog', { name: 'Stateless' });
  const { x, y, width, height } = await card.boundingBox();
  assert.ok(x >= 0 && x + width <= 390 && y >= 0 && y + height <= 700);
  assert.match(await card.locator('p').innerText(), /survive a restart/);
  assert.deepEqual([...trouble(page), ...(await inaccessible(page))], []);
  await page.keyboard.press('Escape');
  await card.waitFor({ state: 'hidden' });
  canFetch = false;
  await page.keyboard.press('Enter');
  await page.waitForURL('**/glossary.html#stateless');
});

test('a search hit opens its fold, and no other', async () => {
  const page = await book.page();
  await page.goto('/on-call/07-rolled-back.html?highlight=canary%20release#in-your-own-systems');
  await page.locator('mark', { hasText: 'canary' }).first().waitFor();
  assert.equal(await page.locator('main > details[open]:not(.way)').count(), 1);
  assert.equal(await page.locator('.choice[open]').count(), 0);
});

test('a search hit far below its heading opens in view', async () => {
  const page = await book.page({ size: [1280, 800] });
  for (const section of ['the-old-leader-knows-nothing', 'a-leader-needs-votes']) {
    await page.goto('about:blank');
    await visit(page, `/data-store/05-leader-election.html?highlight=split%20brain#${section}`);
    const marks = page.locator('main mark:visible');
    const tops = await marks.evaluateAll((all) => all.map((one) => one.getBoundingClientRect().top));
    assert.ok(tops.some((top) => top >= 0 && top < 800), section);
  }
});

test('the front page offers the languages, and the choice lasts', async () => {
  const page = await book.page();
  await page.goto('/');
  await page.getByRole('radio', { name: /^C\+\+ \d+ MB/ }).check();
  await page.keyboard.press('ArrowRight');
  await page.reload();
  assert.ok(await page.getByRole('radio', { name: 'Python' }).isChecked());
  assert.equal(await page.getByLabel('Language of the course').inputValue(), 'python');
});

test('a route shows its progress, and its pages lead along it until the reader leaves it', async () => {
  const page = await book.page();
  const route = page.locator('.route').first();
  await visit(page, '/');
  await page.locator('.hero').getByRole('link', { name: 'for a backend engineer' }).click();
  await settled(page);
  const urls = await route.locator('table a').evaluateAll((links) => links.map(({ href }) => href));
  await route.getByRole('link', { name: 'Follow this route' }).click();
  await page.waitForURL(urls[0]);
  for (const url of urls.slice(1, 4)) {
    assert.equal(await page.locator('a.next:visible').evaluate(({ href }) => href), url);
    await page.locator('#next + p a:not(.route-name)').first().click();
    await page.waitForURL(url);
  }
  await page.keyboard.press('ArrowLeft');
  await page.waitForURL(urls[2]);
  await visit(page, '/');
  assert.equal(await page.locator('.start a').evaluate(({ href }) => href), urls[3]);
  await visit(page, '/routes.html');
  assert.match(await route.locator('.start').innerText(), /Continue: .*\s+3 of \d+ pages finished/);
  await route.getByRole('button', { name: 'Stop following it' }).click();
  await visit(page, urls[3]);
  assert.equal(await page.locator('.route-name').count(), 0);
  assert.deepEqual(trouble(page), []);
});

test('the links of the introduction lead to every session, interlude and design chapter, in order', async () => {
  const page = await book.page();
  await visit(page, '/introduction.html');
  const linked = await page
    .locator('main .map a')
    .evaluateAll((links) => links.map((a) => new URL(a.href).pathname));
  const rows = readFileSync(new URL('../../tools/book/sessions.txt', import.meta.url), 'utf8');
  const pages = rows
    .match(/^(session|between) .*$/gm)
    .flatMap((row) => row.match(row.startsWith('session') ? /\S+(?=\.md)/g : /(consensus|design)\/\S+(?=\.md)/g))
    .map((name) => `/${name}.html`);
  const position = (path) => CHAPTERS.findIndex(({ url }) => url === path);
  assert.deepEqual(
    linked,
    pages.toSorted((a, b) => position(a) - position(b)),
  );
});

test('the search finds a word and opens the page that has it', async () => {
  const page = await book.page();
  await visit(page, '/');
  await page.keyboard.press('s');
  await page.locator('#mdbook-searchbar').pressSequentially('simulator');
  const first = page.locator('#mdbook-searchresults a').first();
  await first.waitFor();
  await first.click();
  await page.waitForURL(/highlight=simulator/);
  assert.ok(
    await page
      .locator('main mark', { hasText: /simulator/i })
      .first()
      .isVisible(),
  );
  assert.deepEqual(trouble(page), []);
});

test('the search ranks the page about a term above pages with one of its words', async () => {
  const page = await book.page();
  await visit(page, '/index.html?search=write%20skew');
  const first = page.locator('#mdbook-searchresults a:not([href*=glossary])').first();
  assert.match(await first.getAttribute('href'), /^isolation\//);
});

test('the search says so when it finds nothing', async () => {
  const page = await book.page();
  await visit(page, '/');
  await page.keyboard.press('s');
  await page.locator('#mdbook-searchbar').pressSequentially('zyzzyva');
  await page.getByText(/no search results/i).waitFor();
  assert.deepEqual(trouble(page), []);
});
