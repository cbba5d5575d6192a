// The playgrounds, served under a sub-path by a plain static server.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';

import { inaccessible, SHOTS, THEMES, tabTo, trouble, wider } from './book.mjs';
import { openSite, tabOf } from './site.mjs';

const TIMEOUT = { timeout: 300_000 };
const TIMEOUT_WITH_BUILD = { timeout: 900_000 }; // the first ./lab replay compiles the simulator

/** A number moves to that millisecond, and a string presses the button whose name starts with it. */
const SOLUTIONS = {
  'lost-reply': ['Step forward', 'Step forward', 'accepted from Broker', 'Drop it'],
  'split-brain': ['Partition', 5000, 'Pat', 'Write (one)', 'Bob', 'Write (one)'],
  'two-orders': ['Send a message', 'Bob', 'Send a message'],
  'figure-8': [
    ...['Node 3', 'Crash', 'Node 1', 'Time out', 2250, 'Time out', 2880, 'Partition'],
    ...['Node 3', 'Restart', 3300, 'Time out', 3600, 'Time out'],
  ],
};

let site;
before(async () => {
  site = await openSite();
});
after(() => site.close());

function urlOf(name) {
  const page = globSync('**/*.md', { cwd: 'src' }).find((path) =>
    readFileSync(`src/${path}`, 'utf8').includes(`<lab-playground name="${name}"`),
  );
  return site.root + page.replace(/md$/, 'html');
}

/** Opens a playground, and drives it through what both browsers offer. */
async function openPlayground(tab, name, url = urlOf(name)) {
  const host = `lab-playground[name="${name}"]`;
  const idle = () => tab.until((at) => !!document.querySelector(`${at} .pg-frame:not([aria-busy])`), host);
  await tab.goto('about:blank');
  await tab.goto(url);
  if (!url.includes('#')) await tab.run((at) => document.querySelector(at).scrollIntoView(), host);
  await idle();
  const move = ([at, step]) => {
    const playground = document.querySelector(at);
    if (typeof step === 'number') {
      Object.assign(playground.querySelector('[type=range]'), { value: step }).dispatchEvent(new Event('input'));
    } else {
      const buttons = [...playground.querySelectorAll('button:not([hidden])')];
      buttons.find((button) => (button.ariaLabel ?? button.textContent).startsWith(step)).click();
    }
  };
  const play = async (...steps) => {
    for (const step of steps) {
      await tab.run(move, [host, step]);
      await idle();
    }
  };
  const text = (selector) => tab.run((at) => document.querySelector(at).textContent, `${host} ${selector}`);
  const state = () => Promise.all(['.pg-hash', '.pg-clock', 'lab-cluster table', '.pg-notes'].map(text));
  return { host, play, text, state };
}

async function inChromium(context, options) {
  const page = await site.chromium.page(options);
  context.after(() => page.context().close());
  page.setDefaultTimeout(120_000);
  return page;
}

for (const browser of ['Chromium', 'Firefox']) {
  describe(browser, () => {
    const short = browser === 'Chromium' ? ' [short]' : '';
    let tab;
    before(async () => {
      tab = await site.openTab(browser);
    });
    after(() => tab.close());

    for (const [name, steps] of Object.entries(SOLUTIONS)) {
      test(`${name} is solved with the controls, and its fix holds${short}`, TIMEOUT, async () => {
        const { play, text } = await openPlayground(tab, name);
        await play('Skip to the result');
        assert.match(await text('.pg-verdict'), /^Not yet/);
        await tab.run(() => addEventListener('lab-solved', ({ target }) => Object.assign(window, { solved: target })));
        await play('Start over', ...steps, 'Skip to the result');
        assert.match(await text('.pg-verdict'), /^Solved\./);
        assert.equal(await tab.run(() => window.solved.getAttribute('name')), name);
        await play('Replay with the fix', 'Skip to the result');
        assert.match(await text('.pg-verdict'), /^The fix holds/);
      });
    }

    test('an experiment goes step by step, and pauses on each result', TIMEOUT, async () => {
      const { host, play, text } = await openPlayground(tab, 'cut-cable');
      await play('Cut the cable', 'Skip to the result');
      for (const [button, next] of [
        ['Read as Pat', 'Read as Ann'],
        ['Read as Ann', 'Read at level one'],
      ]) {
        await play(button);
        const offers = ([at, label]) => document.querySelector(`${at} .pg-step .pg-primary`).textContent === label;
        await tab.until(offers, [host, next]);
      }
      assert.match(await text('.pg-latest'), /^Ann's read of alps is rejected/);
      await play('Read at level one', 9000);
      assert.match(await text('.pg-step'), /^Done at/);
      await play('Show that moment');
      assert.match(await text('.pg-latest'), /^Ann reads alps = lake.jpg/);
    });

    test('rewinding and repeating an action gives an equal hash, and so does its link', TIMEOUT, async () => {
      const { play, state } = await openPlayground(tab, 'power-cut');
      await play('Events');
      const untouched = await state();
      await play(2000, 'Crash', 6000);
      const crashed = await state();
      assert.notEqual(crashed[0], untouched[0]);
      await play('Rewind to the start', 6000);
      assert.deepEqual(await state(), crashed);
      await play('Undo');
      assert.equal((await state())[0], untouched[0]);
      await play('Rewind to the start', 2000, 'Crash', 6000, 'Copy link');
      assert.deepEqual(await state(), crashed);
      const linked = await openPlayground(tab, 'power-cut', await tab.run(() => location.href));
      await linked.play('Events');
      assert.deepEqual(await linked.state(), crashed);
    });
  });
}

test('the downloaded plan has the same hash under ./lab replay', TIMEOUT_WITH_BUILD, async (context) => {
  const page = await inChromium(context);
  const { play, text } = await openPlayground(tabOf(page), 'figure-8');
  await play(...SOLUTIONS['figure-8'], 'Plan');
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('link', { name: 'plan.txt' }).click(),
  ]);
  const [lab, ...words] = (await text('.pg-source p code')).split(' ');
  const { stdout, stderr } = spawnSync(lab, words.with(-1, await download.path()), { encoding: 'utf8' });
  assert.ok(stdout.endsWith(`trace hash ${await text('.pg-hash')}\n`), stderr);
});

test('an invalid link is rejected as text, and the playground still works', TIMEOUT, async (context) => {
  const page = await inChromium(context);
  const link = (plan) => `${urlOf('power-cut')}#play=power-cut&stage=2-log&at=0&plan=${encodeURIComponent(plan)}`;
  for (const [plan, cause] of [
    ['<img src=x>', /not an action/],
    ['1ms timeout{node=1}\n'.repeat(5000), /longer than/],
    ['1ms timeout{node=9}', /only nodes 1 to 3/],
  ]) {
    const { play, text } = await openPlayground(tabOf(page), 'power-cut', link(plan));
    assert.match(await text('.pg-notice'), cause);
    await play('Crash');
    assert.match(await text('.pg-latest'), /Node 1 crashes/);
  }
  const write = '500ms client 1: ask{number=1 command=client_request{operation=put{key="k" value="<img src=x>"}}}';
  const { play, text } = await openPlayground(tabOf(page), 'power-cut', link(write));
  await play('Events', 'Skip to the result');
  assert.match(await text('.pg-notes'), /<img src=x>/);
  assert.deepEqual(trouble(page), []);
});

test('the introduction plays by itself, and one click kills a worker', TIMEOUT, async (context) => {
  const page = await inChromium(context, { size: [1280, 720] });
  await page.goto(site.root);
  await page.locator('.pg-clock', { hasText: '1.20 s' }).waitFor();
  const kill = page.getByRole('button', { name: 'Kill Worker 1' });
  const { y, height } = await kill.boundingBox();
  assert.ok(y + height < 720, 'the button is on the first screen');
  await kill.click();
  await page.getByRole('button', { name: 'Worker 1 crashed' }).waitFor();
  await page.getByRole('button', { name: 'Kill the broker' }).waitFor();
});

test('a played solution is not reported as solved, and the run continues past its end', TIMEOUT, async (context) => {
  const page = await inChromium(context);
  const { host, play, text } = await openPlayground(tabOf(page), 'lose-a-photo');
  await page.evaluate(() => addEventListener('lab-solved', () => Object.assign(window, { solved: true })));
  await play('Play a solution', 9000);
  assert.match(await text('.pg-verdict'), /^Solved/);
  assert.equal(await page.evaluate(() => window.solved), undefined);
  await play('Skip to the result');
  await page.locator(`${host} .pg-play`).click();
  await page.locator(`${host} .pg-clock`, { hasText: /^1\d\./ }).waitFor();
});

test('a shared run is recorded for its author after a reload, but not for others', TIMEOUT, async (context) => {
  const [own, other] = [await inChromium(context), await inChromium(context)];
  const { host, play } = await openPlayground(tabOf(own), 'two-orders');
  const solved = (page) => page.evaluate(() => [...progress.listed('course-solved')]);
  await play(...SOLUTIONS['two-orders'], 'Copy link');
  assert.deepEqual(await solved(own), []);
  await other.goto(own.url());
  await own.reload();
  for (const page of [own, other]) {
    const ready = page.locator(`${host} .pg-frame:not([aria-busy])`);
    await ready.getByRole('button', { name: 'Skip to the result' }).click();
    await page.locator(`${host} .pg-verdict`, { hasText: /^Solved/ }).waitFor();
  }
  assert.deepEqual([await solved(own), await solved(other)], [['playground/two-orders/0'], []]);
  assert.equal(await other.locator(host).getByText('so it is not recorded').isVisible(), true);
});

test('on a phone, a tap brings the picture into view, and an arrow key steps', TIMEOUT, async (context) => {
  const page = await inChromium(context, { size: [390, 700] });
  await page.emulateMedia({ reducedMotion: 'reduce' });
  const { host, play, text } = await openPlayground(tabOf(page), 'cut-cable');
  await page.locator(`${host} .pg-step`).evaluate((step) => step.scrollIntoView({ block: 'end', behavior: 'instant' }));
  await play('Cut the cable', 3500);
  const { y, height } = await page.locator(`${host} .lab-map`).boundingBox();
  assert.ok(y >= 0 && y + height <= 700, `the map is at ${y}`);
  const [url, clock] = [page.url(), await text('.pg-clock')];
  await page.locator(`${host} .pg-latest`).click();
  await page.keyboard.press('ArrowRight');
  assert.notEqual(await text('.pg-clock'), clock);
  assert.equal(page.url(), url);
});

test('a message is dropped by keyboard, and the keys do not turn the page', TIMEOUT, async (context) => {
  const page = await inChromium(context);
  const { host, play, text } = await openPlayground(tabOf(page), 'power-cut');
  await play(100);
  await page.locator(`${host} [type=range]`).focus();
  for (let ms = 0; ms < 20; ms++) await page.keyboard.press('ArrowRight');
  await page.locator(`${host} summary`).first().focus();
  for (const target of ['.lab-packet', '.pg-actions button']) {
    await tabTo(page, target);
    await page.keyboard.press('Enter');
  }
  await page.locator(`${host} .pg-frame:not([aria-busy])`).waitFor();
  assert.match(await text('.pg-latest'), /from Node 1 to Node 2 is dropped/);
  assert.equal(await page.locator(`${host} .pg-actions :focus`).count(), 1);
});

test('a detour and a paused clock are announced, and the panels narrow to one node', TIMEOUT, async (context) => {
  const page = await inChromium(context);
  await page.emulateMedia({ reducedMotion: 'reduce' });
  const { host, play, text } = await openPlayground(tabOf(page), 'blocked-commit');
  await play('Credits', 'Crash');
  assert.match(await text('.pg-paused'), /press Play/);
  assert.match(await text('.pg-step'), /left the steps/);
  await play('Return to step 1', 'Events', 'State', 800);
  assert.match(await text('.pg-step'), /^At 0.52 s: Pat's order/);
  assert.match(await text('.pg-notes'), /Credits holds/);
  await page.locator(`${host} .pg-filters select`).first().selectOption('Stock');
  assert.match(await text('.pg-notes'), /Stock holds/);
  assert.doesNotMatch(await text('.pg-notes'), /Credits/);
  assert.match(await text('.pg-state'), /^Stock \(n3\) shows.*has saved.*prepared = \{1=201\}/s);
});

test("on a laptop, the first screen has the languages and the playground's controls", TIMEOUT, async (context) => {
  const page = await inChromium(context, { size: [1366, 800] });
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto(site.root);
  const { y, height } = await page.locator('.pg-transport').boundingBox();
  await page.screenshot({ path: `${SHOTS}/front-laptop.png` });
  assert.ok(y + height <= 800, `the controls end at ${y + height}`);
  const chooser = await page.getByLabel('Language of the course').boundingBox();
  assert.ok(chooser.y >= 0 && chooser.y + chooser.height <= y, `the language chooser starts at ${chooser.y}`);
});

test('the second of two clicks within one frame does nothing', TIMEOUT, async (context) => {
  const page = await inChromium(context);
  const { host, play, text } = await openPlayground(tabOf(page), 'count-then-commit');
  const twice = async (selector) => {
    await page.locator(`${host} ${selector}`).evaluate((button) => [button.click(), button.click()]);
    await page.locator(`${host} .pg-frame:not([aria-busy])`).waitFor();
  };
  while (!/^Done/.test(await text('.pg-step'))) await twice('.pg-step .pg-primary');
  assert.equal(await text('.pg-notice'), '');
  await play('Start over', 'Store');
  await twice('.pg-actions button:text-is("Crash")');
  assert.equal((await text('.pg-source pre')).match(/crash\{/g).length, 1);
});

test('on a phone, a task, its statements in order and its verdict share a screen', TIMEOUT, async (context) => {
  const page = await inChromium(context, { size: [390, 700] });
  await page.emulateMedia({ reducedMotion: 'reduce' });
  const { host, play, text } = await openPlayground(tabOf(page), 'dirty-read');
  await play('Play a solution', 'Skip to the result');
  assert.match(await text('.lab-schedule'), /^Pat: wrote cash = 900 Bob: read cash = 900 Pat: rolled back Bob: comm/);
  await page.locator(host).evaluate((one) => one.scrollIntoView({ behavior: 'instant' }));
  const { y, height } = await page.locator(`${host} .pg-verdict`).boundingBox();
  assert.ok(y + height <= 701, `the verdict ends at ${y + height}`);
  await page.locator(`${host} .pg-footer`).evaluate((one) => one.scrollIntoView({ block: 'end', behavior: 'instant' }));
  assert.ok((await page.locator(`${host} .pg-task`).boundingBox()).y >= 0);
});

test('a run under load has a chart of its goodput so far', TIMEOUT, async (context) => {
  const page = await inChromium(context);
  const { play } = await openPlayground(tabOf(page), 'surge');
  const bars = page.locator('lab-playground[name="surge"] rect.pg-served:visible');
  await play(4000);
  assert.equal(await bars.count(), 4);
  await play(20_000);
  assert.equal(await bars.count(), 11); // then nobody is served
});

test('with reduced motion, nothing starts by itself and playing goes step by step', TIMEOUT, async (context) => {
  const page = await inChromium(context);
  await page.emulateMedia({ reducedMotion: 'reduce' });
  const { play, text } = await openPlayground(tabOf(page), 'kill-a-worker');
  assert.equal(await text('.pg-clock'), '1.20 s');
  await play('Step forward');
  const next = await text('.pg-clock');
  await play(1200);
  const first = await page.evaluate(() => {
    const clock = document.querySelector('.pg-clock');
    document.querySelector('.pg-play').click();
    return new Promise((resolve) =>
      new MutationObserver(() => resolve(clock.textContent)).observe(clock, { childList: true }),
    );
  });
  assert.equal(first, next);
});

for (const [index, theme] of THEMES.entries()) {
  test(`a solved challenge is accessible in the theme ${theme}`, TIMEOUT, async (context) => {
    const page = await inChromium(context, { size: [index % 2 ? 1280 : 390, 900] });
    await page.addInitScript(
      (name) => location.protocol === 'http:' && localStorage.setItem('mdbook-theme', name),
      theme,
    );
    for (const name of ['figure-8', Object.keys(SOLUTIONS)[index % 3]]) {
      const { host, play } = await openPlayground(tabOf(page), name);
      await play(...SOLUTIONS[name], 'Skip to the result', 'Timeline', 'Events', 'Promises', 'Plan');
      await page.locator(host).screenshot({ path: `${SHOTS}/playground-${name}-${theme}.png` });
      assert.deepEqual([...trouble(page), ...(await inaccessible(page)), ...(await wider(page))], []);
    }
  });
}
