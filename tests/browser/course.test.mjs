// A visitor's path through the static site: the front page, the two ways, progress, and taking the work along.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';

import { exportExercises } from '../../web/site/exercises.ts';
import { BOOK, inaccessible, open, SAMPLE, trouble, visit } from './book.mjs';
import { openSite } from './site.mjs';

const TIMEOUT = { timeout: 900_000 };
const ANSWER = 'course-answer/hand-out/queue.ts';
const FORMAT = 'distributed-systems-course/1';
const WITH_REPOSITORY = '<head><meta name="lab-repository" content="https://example.org/course">';

let site;
before(async () => {
  site = await openSite();
});
after(() => site.close());

/** The front page, in a browser that has `stored` in its localStorage. */
async function front(context, stored = {}) {
  const page = await site.chromium.page();
  context.after(() => page.context().close());
  await page.goto(`${site.root}toc.html`);
  await page.evaluate((items) => Object.assign(localStorage, items) && null, stored);
  await page.goto(site.root);
  return page;
}

const storage = (page) => page.evaluate(() => ({ ...localStorage }));

/** Scrolls to a page's summary, and stays for this long. The page's clock must be installed. */
async function read(page, name, ms) {
  await page.goto(site.root + name);
  await page.locator('#summary').evaluate((heading) => {
    heading.scrollIntoView();
    dispatchEvent(new Event('scroll'));
  });
  await page.clock.fastForward(ms);
}

async function imported(page, content) {
  const status = page.locator('.work [role=status]');
  await status.evaluate((element) => element.replaceChildren());
  const file = { name: 'work.json', mimeType: 'text/plain', buffer: Buffer.from(content) };
  await page.locator('.work input').setInputFiles(file);
  return status.filter({ hasText: /./ }).innerText();
}

for (const browser of ['Chromium', 'Firefox']) {
  test(`${browser}: a visitor starts, passes the first check, and continues`, TIMEOUT, async (context) => {
    const tab = await site.openTab(browser);
    context.after(() => tab.close());
    const text = (at) => tab.run((one) => document.querySelector(one).textContent, at);
    const [{ solution }] = exportExercises().find(({ name }) => name === 'hand-out').languages.typescript.steps;
    await tab.goto(site.root);
    assert.equal(await text('.start a'), 'Start session 1');
    await tab.run(([key, code]) => localStorage.setItem(key, code), [ANSWER, solution['queue.ts']]);
    await tab.goto(await tab.run(() => document.querySelector('.start a').href));
    assert.equal(await tab.run(() => document.querySelector('.on-machine').checkVisibility()), false);
    await tab.until(() => {
      document.querySelector('lab-exercise').scrollIntoView();
      return document.querySelector('.ex-frame') !== null;
    });
    await tab.run(() => document.querySelector('.ex-frame .pg-primary').click());
    await tab.until(() => document.querySelector('.ex-report:not([data-state=busy])') !== null);
    assert.match(await text('.ex-report'), /^Passed/);
    assert.match(await text('.chapter .done'), /^Exercise 1/);

    await tab.goto(site.root);
    assert.equal(await text('.start a'), 'Continue: What is a distributed system?');
    assert.match(await text('.map-status'), /^1 exercise done, 0 of 3 pages finished/);
    assert.match(await text('.map-total'), /1 check passed/);
  });
}

test("on a wide screen, the task, the code and the result are in view together", TIMEOUT, async (context) => {
  const page = await front(context);
  await page.getByRole('link', { name: 'Start session 1' }).click();
  await page.locator('.bench').evaluate((bench) => scrollBy(0, bench.getBoundingClientRect().top - 60));
  await page.locator('lab-exercise').getByRole('button', { name: 'Check' }).click();
  await page.locator('.ex-report[data-state=failed]').waitFor({ timeout: 0 });
  await page.getByRole('button', { name: 'Back to the text' }).click();
  const [task, code, result] = await Promise.all(
    ['.bench > :first-child', '.cm-editor:visible', '.ex-results'].map((at) => page.locator(at).boundingBox()),
  );
  assert.ok(task.x + task.width < code.x);
  for (const box of [task, code, result]) assert.ok(box.y >= 0 && box.y + 50 < page.viewportSize().height);
  assert.equal(await page.locator('.chapter .done').count(), 0);
  assert.equal(await page.locator('.chapter a:visible', { hasText: 'What happens if' }).count(), 0);

  await page.locator('lab-exercise').getByLabel('Language', { exact: true }).selectOption('python');
  assert.equal(await page.getByLabel('Language of the course').inputValue(), 'python');
  await page.getByLabel('Language of the course').selectOption('cpp');
  assert.equal(await page.locator('lab-exercise').getByRole('textbox').getAttribute('aria-label'), 'queue.cpp');
});

test('an experiment that is followed to its end ticks its exercise', TIMEOUT, async (context) => {
  const page = await front(context);
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto(`${site.root}fundamentals/03-queue-pattern.html`);
  const playground = page.locator('lab-playground[name="broker-dies"]');
  await playground.scrollIntoViewIfNeeded();
  const done = page.locator('.chapter .done');
  while ((await done.count()) === 0) {
    await playground.evaluate((one) => {
      const ready = one.querySelector('.pg-frame:not([aria-busy])');
      const next = ready?.querySelector('.pg-step .pg-primary');
      (next?.checkVisibility() && !next.disabled ? next : ready?.querySelector('[aria-label^=Skip]'))?.click();
    });
  }
  assert.match(await done.innerText(), /Kill the broker/);
  await page.goto(site.root);
  assert.match(await page.locator('.map-total').innerText(), /1 playground completed/);
});

test('the way that leads depends on who serves the book, and the reader can switch', async (context) => {
  const html = readFileSync(`${SAMPLE}/chapter.html`, 'utf8');
  const sample = await open({ '/served.html': html.replace('<head>', '<head><meta name="lab-served">') }, SAMPLE);
  context.after(() => sample.close());
  const page = await sample.page();
  const shown = () => page.locator(':is(.on-machine, .in-browser):visible').allInnerTexts();
  await visit(page, '/served.html');
  assert.deepEqual(await shown(), ['Kill the real worker.']);
  assert.equal(await page.getByLabel('Language of the course').inputValue(), 'cpp');
  await visit(page, '/chapter.html');
  assert.deepEqual(await shown(), ['Crash the simulated worker.']);
  await page.locator('summary', { hasText: 'On your machine' }).press('Enter');
  assert.equal((await shown()).length, 2);
  await page.getByLabel('Where you work').selectOption('machine');
  await visit(page, '/chapter.html');
  assert.deepEqual(await shown(), ['Kill the real worker.']);
  assert.deepEqual([...trouble(page), ...(await inaccessible(page))], []);
});

test('what the first release stored still counts', async (context) => {
  const page = await front(context, {
    'course-editor-language': 'c++',
    'course-done': JSON.stringify([
      'fundamentals/01-what-is-ds.html',
      'fundamentals/01-what-is-ds.html#exercise-1-one-photo-one-worker-15-minutes',
      'consensus/raft-homework.html#exercise-1-your-raft-step-5-persistence-10-minutes',
    ]),
  });
  assert.equal(await page.getByLabel('Language of the course').inputValue(), 'cpp');
  assert.equal(await page.locator('.start a').innerText(), 'Continue: Message passing');
  for (const name of ['What is a distributed system?', 'The replicated store']) {
    await page.locator('.chapter ol details', { hasText: name }).locator('summary').click();
    await page.locator('.chapter').getByRole('link', { name }).click();
    await page.locator('.header-item .done').waitFor();
  }
});

test('"Continue" leads from session 10 to the server, the design chapters and the later sessions', async (context) => {
  const done = ['consensus/06-state-machine.html'];
  const page = await front(context, { 'course-last-page': done[0], 'course-done': JSON.stringify(done) });
  const start = page.locator('.start a');
  assert.equal(await start.innerText(), 'Continue: From a core to a server');
  await page.goto(`${site.root}overload/02-defenses.html`);
  await page.getByLabel('I have done this exercise').first().check();
  await page.goto(site.root);
  assert.equal(await start.innerText(), 'Continue: Surviving overload');
});

test('"Continue" returns to the work, also on a route, until its page is finished', TIMEOUT, async (context) => {
  const page = await front(context);
  await page.clock.install();
  const continued = async () => {
    await page.goto(site.root);
    return (await page.locator('.start a').evaluate(({ href }) => href)).replace(site.root, '');
  };
  await page.goto(`${site.root}data-store/store-homework.html`);
  await page.getByLabel('I have done this exercise').first().check();
  await read(page, 'consensus/02-raft-overview.html', 5000);
  assert.match(await continued(), /store-homework.html#exercise-/);
  await page.locator('.start a').click();
  await page.getByLabel('I have finished this page').check();
  assert.equal(await continued(), 'data-store/06-consistency-models.html');
  await read(page, 'consensus/02-raft-overview.html', 120_000);
  assert.match(await continued(), /02-raft-overview.html#/);

  await page.goto(`${site.root}routes.html`);
  await page.getByRole('link', { name: 'Follow this route' }).first().click();
  const first = await continued();
  await read(page, first, 5000);
  assert.match(await continued(), new RegExp(`^${first}#.`));
});

test("looking something up does not set a new visitor's place, but reading the first page does", async (context) => {
  const page = await front(context);
  await page.clock.install();
  const shared = readFileSync('web/tests/released/links-7242259.txt', 'utf8').match(/.*#play=cut-cable&.*/)[0];
  for (const [url, ms, label] of [
    ['consensus/06-state-machine.html', 5000, 'Start session 1'],
    ['consensus/06-state-machine.html?highlight=split%20brain', 120_000, 'Start session 1'],
    [shared, 120_000, 'Start session 1'],
    ['fundamentals/01-what-is-ds.html', 5000, 'Continue: What is a distributed system?'],
  ]) {
    await read(page, url, ms);
    await page.goto(site.root);
    assert.equal(await page.locator('.start a').innerText(), label, url);
  }
});

test('answering a question moves the place, but playing a shared run does not', TIMEOUT, async (context) => {
  const page = await front(context);
  const place = async () => (await storage(page))['course-last-page'];
  await page.goto(`${site.root}fundamentals/03-queue-pattern.html`);
  await page.locator('#self-check ~ .choice summary').first().click();
  const answered = await place();
  assert.equal(answered.split('#')[1], await page.locator('#self-check ~ h3').first().getAttribute('id'));

  const chapter = 'transactions/02-two-phase-commit.html';
  const links = readFileSync('web/playground/tests/released-lesson-links.txt', 'utf8');
  await page.goto(site.root + chapter + links.match(/#play=unsaved-vote&.*/)[0]);
  const frame = page.locator('lab-playground[name=unsaved-vote] .pg-frame:not([aria-busy])');
  const play = () => frame.getByRole('button', { name: /^Play/ }).first().click({ timeout: 0 });
  await play();
  assert.equal(await place(), answered);
  await frame.getByRole('button', { name: 'Start over' }).click();
  await play();
  assert.equal((await place()).split('#')[0], chapter);
});

test('changing a setting in the menu bar keeps the passage in view', async (context) => {
  const page = await front(context);
  for (const url of ['fundamentals/04-queue-implementation.html', 'data-store/07-quorum.html']) {
    await visit(page, site.root + url);
    const heading = page.locator('#self-check');
    await heading.evaluate((one) => scrollBy(0, one.getBoundingClientRect().top - 100));
    for (const [label, value] of [['Where', 'machine'], ['Language of', 'python'], ['Where', 'browser']]) {
      await page.locator('.settings').getByLabel(label).selectOption(value);
      assert.ok(Math.abs((await heading.boundingBox()).y - 100) < 5, `${url}: ${value}`);
    }
  }
});

test('"Continue" returns to an exercise edited on a finished page, until it is done', TIMEOUT, async (context) => {
  const chapter = 'fundamentals/01-what-is-ds.html';
  const page = await front(context, { 'course-done': JSON.stringify([chapter]) });
  page.setDefaultTimeout(120_000);
  await page.goto(site.root + chapter);
  await page.locator('lab-exercise').evaluate((editor) => editor.scrollIntoView());
  await page.getByRole('textbox', { name: 'queue.ts' }).press('Enter');
  await page.goto(site.root);
  await page.getByRole('link', { name: 'Continue: What is' }).click();
  assert.match(page.url(), /#exercise-/);
  await page.locator('.mark').getByText('I have done this exercise').first().click();
  await page.goto(site.root);
  assert.equal(await page.locator('.start a').innerText(), 'Continue: Message passing');
});

test('closing the search returns to the same position, also after Back', TIMEOUT, async (context) => {
  const page = await front(context);
  await page.goto(`${site.root}consensus/02-raft-overview.html#summary`);
  page.setDefaultTimeout(120_000);
  const close = () => page.keyboard.press('Escape');
  const visitResult = async () => {
    await page.locator('#mdbook-searchresults a[href*="07-quorum"]').first().click();
    await page.waitForURL(/07-quorum/);
    await page.goBack();
    await close();
  };
  for (const leave of [close, () => page.goBack(), visitResult]) {
    await page.keyboard.press('s');
    await page.waitForFunction(() => scrollY === 0);
    await page.locator('#mdbook-searchbar').pressSequentially('quorums');
    await leave();
    await page.waitForFunction(() => Math.abs(document.getElementById('summary').getBoundingClientRect().top) < 900);
  }
});

test('an export opens in another browser, whose own progress and code are kept', async (context) => {
  const work = { [ANSWER]: '// <b>é</b>', 'course-done': '["a.html"]', 'course-language': 'python' };
  const first = await front(context, work);
  const [download] = await Promise.all([first.waitForEvent('download'), first.getByText('Export my work').click()]);
  const second = await front(context, { [ANSWER]: '// mine', 'course-done': '["b.html"]' });
  const withBom = `\uFEFF${readFileSync(await download.path(), 'utf8').replaceAll('\n', '\r\n')}`;
  assert.match(await imported(second, withBom), /^Imported .* 1 answer\. .*Versions/);
  const stored = await storage(second);
  assert.deepEqual([stored[ANSWER], stored['course-done']], ['// <b>é</b>', '["b.html","a.html"]']);
  assert.equal(await second.getByLabel('Language of the course').inputValue(), 'python');

  await second.getByLabel('Language of the course').selectOption('typescript');
  await second.locator('.work').getByRole('link', { name: 'One photo, one worker' }).click();
  await second.getByRole('button', { name: 'Versions' }).click();
  await second.getByRole('button', { name: 'Restore: before an import' }).click();
  assert.equal((await storage(second))[ANSWER], '// mine');
});

test('following a route keeps a place that is on it', async (context) => {
  const place = 'consensus/02-raft-overview.html#summary';
  const page = await front(context, { 'course-last-page': place });
  await page.goto(`${site.root}routes.html`);
  await page.locator('#consensus-only ~ .route').getByRole('link', { name: 'Follow this route' }).click();
  await page.waitForURL(site.root + place);
  assert.equal((await storage(page))['course-last-page'], place);
});

test('a shared link opens the fold around its playground', TIMEOUT, async (context) => {
  const page = await front(context, { 'course-way': 'machine' });
  const links = readFileSync('web/tests/released/links-7242259.txt', 'utf8');
  await page.goto(site.root + links.match(/.*#play=cut-cable&.*/)[0]);
  const frame = page.locator('lab-playground[name="cut-cable"] .pg-frame');
  await frame.waitFor({ state: 'attached', timeout: 0 });
  assert.equal(await frame.isVisible(), true);
  await page.waitForFunction((one) => Math.abs(one.getBoundingClientRect().top) < 400, await frame.elementHandle());
});

test('a malformed or oversized import changes nothing', async (context) => {
  const page = await front(context, { [ANSWER]: '// mine', 'course-done': '["b.html"]' });
  const unchanged = await storage(page);
  const file = (more) => JSON.stringify({ format: FORMAT, items: { [ANSWER]: '// theirs', ...more } });
  for (const [content, message] of [
    ['', /not a file that/],
    ['null', /not a file that/],
    [file({}).slice(0, -3), /damaged/],
    [file({}).replace(FORMAT, 'other'), /not a file that/],
    [file({ 'mdbook-theme': 'coal' }), /not a file that/],
    [file({ 'course-done': '{"a": 1}' }), /damaged/],
    [file({ 'course-answer/a/b': 7 }), /damaged/],
    [Buffer.from(`\uFEFF${file({})}`, 'utf16le'), /not in UTF-8/],
    [file({ 'course-answer/a/b': 'x'.repeat(7e6) }), /no room/],
    [file({ 'course-answer/a/b': 'x'.repeat(11e6) }), /larger than 10 MB/],
  ]) {
    const said = await imported(page, content);
    assert.match(said, message);
    assert.match(said, /Nothing was changed\.$/);
    assert.deepEqual(await storage(page), unchanged);
  }
});

test('the front page offers the source, or else a configured repository', async (context) => {
  const page = await front(context);
  const [download] = await Promise.all([page.waitForEvent('download'), page.locator('.source a').click()]);
  const listed = execFileSync('tar', ['-tvzf', await download.path()], { encoding: 'utf8' });
  assert.match(listed, /^-rwx.* course\/lab$/m);
  assert.doesNotMatch(listed, /course\/(my|build|\.lab|\.git)\//);

  const body = readFileSync(`${BOOK}/index.html`, 'utf8').replace('<head>', WITH_REPOSITORY);
  await page.route(site.root, (route) => route.fulfill({ body, contentType: 'text/html' }));
  await page.reload();
  assert.match(await page.locator('.source').innerText(), /git clone https:\/\/example\.org\/course course/);
});

test("each system's first steps get the course in the way that this copy offers", async (context) => {
  const page = await front(context);
  const url = `${site.root}reference/prerequisites.html`;
  const lists = page.locator(':is(#linux, #macos, #windows-with-wsl-2) + ol');
  await page.goto(url);
  await lists.last().locator('a[download]').waitFor();
  const links = await lists.locator('a[download]').evaluateAll((all) => all.map(({ href }) => href));
  assert.deepEqual(links, Array(3).fill(`${site.root}web/course.tar.gz`));
  assert.match(await lists.last().innerText(), /wsl --install.*tar .*\/mnt\/c\/Users.*\.\/lab up.*minutes/s);

  const body = readFileSync(`${BOOK}/reference/prerequisites.html`, 'utf8').replace('<head>', WITH_REPOSITORY);
  await page.route(url, (route) => route.fulfill({ body, contentType: 'text/html' }));
  await page.reload();
  assert.equal(await lists.getByText('git clone https://example.org/course ~/course').count(), 3);
  assert.equal(await lists.getByText('course.tar.gz').count(), 0);
});
