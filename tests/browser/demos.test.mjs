// The four demos as a reader does them: under ./lab up, through the pages, with the commands that the pages suggest.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { isChosen } from '../chosen.mjs';
import { inaccessible, shot } from './book.mjs';
import { openLab } from './lab.mjs';

const demo = (system, name, steps) => isChosen(system) && test(name, steps);
const headline = (page, text) => page.locator('#status strong').getByText(text).waitFor();
const press = (page, name) => page.getByRole('button', { name, exact: true }).click();
const event = (page, text) => page.locator('lab-events li').getByText(text).first().waitFor();
const cells = (page, name, count) => page.getByRole('cell', { name }).nth(count - 1).waitFor();
const card = (page, title) => page.locator('#experiments li', { has: page.getByRole('heading', { name: title }) });

/** Runs an experiment's commands, with one of the observers between each two. */
async function experiment(lab, page, title, ...observers) {
  const commands = card(page, title).locator('code');
  await commands.nth(1).waitFor();
  const [fault, ...undo] = await commands.allTextContents();
  await lab.run(fault);
  for (const [index, command] of undo.entries()) {
    await observers[index]();
    await lab.run(command);
  }
}

/** Runs an experiment until it interrupts a lease, because a worker that stops between two photos holds no lease. */
async function interruptLease(lab, page, title, worker, observer) {
  const silence = page.locator(`[data-key="worker ${worker}"]`).getByText('No contact for');
  const expiry = page.locator('lab-events li').getByText(new RegExp(`${worker}'s lease on .* expired`));
  for (let attempt = 1, hasExpired = false; !hasExpired; attempt++) {
    assert.ok(attempt <= 5, `the page never says that ${worker}'s lease expired`);
    await press(page, 'Add 20 photos');
    await experiment(lab, page, title, async () => {
      await silence.waitFor();
      hasExpired = (await expiry.count()) > 0;
      if (hasExpired) await observer?.();
    });
    await silence.waitFor({ state: 'hidden' });
  }
}

async function audit(page, name) {
  const boxOf = (selector) => page.locator(selector).first().boundingBox();
  const [picture, command] = [await boxOf('lab-picture, lab-cluster, #chat'), await boxOf('.command')];
  assert.ok(command.x > picture.x + picture.width && command.y < page.viewportSize().height, 'beside the picture');
  assert.deepEqual(await inaccessible(page), []);
  await shot(page, `demo-${name}`);
}

async function leaderOf(page, state) {
  const text = await page.locator('#status strong').getByText(state).textContent();
  return /(\S+) leads/.exec(text)[1];
}

/** Fills in the form and presses a button. It retries, because on a busy machine an election may come between. */
async function ask(page, { node, level, value }, button, expected) {
  if (node) await page.getByLabel('Send to').selectOption({ label: node });
  if (level) await page.getByLabel('Level').selectOption(level);
  if (value) await page.getByLabel('Value').fill(value);
  for (let attempt = 1; ; attempt++) {
    await press(page, button);
    const result = await page.locator('#result', { hasNotText: 'Waiting' }).textContent();
    if (expected.test(result) || attempt === 10) return assert.match(result, expected);
    await page.waitForTimeout(1000);
  }
}

/** Checks the last election that `leader` won, as the page lists it. */
async function assertCausal(page, leader, votesNeeded) {
  const told = await page.waitForFunction(([name, needed]) => {
    const all = [...document.querySelectorAll('lab-events li > span')].map((line) => line.textContent);
    const term = all.findLast((line) => line.startsWith(`${name} became`))?.match(/\(.*\)/)[0];
    const lines = all.filter((line) => line.includes(term));
    const followers = lines.flatMap((line) => line.match(/-\d(?=.* followed)/g) ?? []);
    return followers.length >= Math.max(1, 2 * needed - 1) && lines; // every survivor has reported
  }, [leader, votesNeeded]);
  const lines = await told.jsonValue();
  const at = (pattern) => lines.findIndex((line) => new RegExp(pattern).test(line));
  const [started, won] = [at(`${leader}.* started an election`), at(`${leader} became the leader`)];
  const votes = (some) => some.flatMap((line) => line.match(new RegExp(`-\\d(?=.* voted for ${leader})`, 'g')) ?? []);
  assert.ok(started >= 0 && started < won && won < at(`followed ${leader}`), lines.join('\n'));
  assert.deepEqual(votes(lines.slice(0, started)), [], lines.join('\n'));
  assert.ok(votes(lines.slice(started, won)).length >= votesNeeded, lines.join('\n'));
}

async function type(page, label, text) {
  await page.getByLabel(label).fill(text);
  await page.keyboard.press('Enter');
}

/** A pending message makes the page reconnect. The server accepts the join without its broker. */
async function rejoinDuringOutage(page) {
  await page.route('**/ready', (route) => route.abort()); // or the next probe would correct a wrong headline
  const socket = await page.waitForEvent('websocket', { timeout: 120_000 });
  await socket.waitForEvent('framesent', ({ payload }) => payload.includes('"say"'));
  await headline(page, 'new messages must wait');
  await page.unroute('**/ready');
}

for (const language of ['C++', 'Python']) {
  demo('queue', `${language}: the queue processes photos, and survives a worker and its broker`, async (context) => {
    const lab = await openLab(context);
    const page = await lab.up('queue', language);
    await headline(page, 'The broker is running, and 3 workers are taking tasks.');
    await press(page, 'Add a poison photo');
    await event(page, /poison\.jpg.*attempt 3 of 3/);
    await page.getByRole('row', { name: /3 attempts( failed|.*nack).*poison\.jpg/ }).waitFor();
    await interruptLease(lab, page, 'Kill a worker', 'worker-1', async () => {
      await headline(page, 'worker-1 is silent. The broker is running, and 2 workers are taking tasks.');
      await page.locator('lab-chart').getByText('worker-1 silent').waitFor();
      await press(page, 'Add 20 photos');
      await page.locator('lab-chart').getByText(/pending: \d\d/).waitFor();
      await page.locator('[data-key=completed]').getByText(/^[a-z]+\d+\.jpg/).first().waitFor();
      await page.locator('lab-chart').getByText(/completed: [1-3]/).waitFor();
      await audit(page, 'queue');
    });
    await interruptLease(lab, page, 'Freeze a worker', 'worker-2');
    await experiment(lab, page, 'Kill the broker', async () => {
      await headline(page, 'The broker is not responding');
      await page.locator('lab-chart').getByText('pending: no data').waitFor();
    });
    await headline(page, '3 workers are taking tasks');
    await page.getByText('1 task is a dead letter').waitFor();
  });

  demo('store', `${language}: the store replicates, fails over, and honors each consistency level`, async (context) => {
    const lab = await openLab(context);
    const page = await lab.up('store', language);
    await headline(page, 'All 3 nodes respond, and store-3 leads.');
    await ask(page, { value: 'lake.jpg' }, 'Write', /^Done/);
    await cells(page, 'lake.jpg', 3);
    await experiment(lab, page, 'Kill the leader', async () => {
      await headline(page, 'store-3 is not responding, but store-2 leads a majority');
      await card(page, 'Kill the leader').locator('code').first().getByText('./lab restart store-3').waitFor();
      await event(page, 'lost contact with store-3');
      await assertCausal(page, 'store-2', 0);
      await ask(page, { value: 'owl.jpg' }, 'Write', /^Done/);
      await audit(page, 'store');
    });
    await cells(page, 'owl.jpg', 3);
    await headline(page, 'All 3 nodes respond, and store-3 leads.');
    await experiment(lab, page, 'Freeze one replica', async () => {
      await ask(page, { level: 'all', value: 'elk.jpg' }, 'Write', /may or may not/);
      assert.equal(await page.locator('#result').getAttribute('mood'), 'warning');
      await cells(page, 'elk.jpg', 2);
    });
    await experiment(lab, page, 'Lose the majority', async () => {
      await headline(page, 'No majority: only 1 of 3 nodes responds, so quorum reads and writes cannot succeed.');
      await ask(page, { level: 'quorum' }, 'Read', /Too few replicas/);
      assert.equal(await page.locator('#result').getAttribute('mood'), 'bad');
      await ask(page, { level: 'one' }, 'Read', /elk\.jpg/);
    });
    await lab.run('./lab isolate store-1');
    await headline(page, 'store-1 is cut off from the leader, but store-3 leads a majority');
    await ask(page, { node: 'store-3', level: 'quorum', value: 'fox.jpg' }, 'Write', /^Done/);
    await ask(page, { node: 'store-1', level: 'one' }, 'Read', /elk\.jpg/);
    await ask(page, { node: 'store-2', level: 'quorum' }, 'Read', /fox\.jpg/);
  });

  demo('chat', `${language}: the chat has rooms, presence, order and history on two servers`, async (context) => {
    const lab = await openLab(context);
    const pat = await lab.up('chat', language);
    const message = (page, text) => page.getByRole('log').locator('li', { hasText: text }).waitFor();
    await type(pat, 'Your name', 'Pat');
    const [ann] = await Promise.all([pat.context().waitForEvent('page'), pat.getByText('Open Ann on').click()]);
    await pat.getByText('Ann online').waitFor();
    await type(pat, 'Another room', 'alps');
    await type(pat, 'Your message', 'first');
    await press(ann, 'alps join');
    await message(ann, /#1, from history.*first/);
    assert.equal(await ann.getByText('#1, from history').isVisible(), false);
    await ann.getByRole('switch').check();
    for (const text of ['#1, from history', 'Your server is chat-2']) await ann.getByText(text).waitFor();
    await experiment(lab, pat, 'Kill your server', async () => {
      await headline(pat, 'Reconnecting to chat-1');
      await type(pat, 'Your message', 'third');
      await message(pat, /pending.*third/);
      await type(ann, 'Your message', 'second');
      await message(ann, /stored#2, live.*second/);
      await headline(ann, 'chat-1 is not responding, but you can chat on chat-2.');
      await ann.getByText('Pat offline').waitFor();
      assert.equal(await ann.getByRole('link', { name: 'other server' }).count(), 0);
      await audit(pat, 'chat');
    });
    await message(pat, /#2, from history.*second/);
    await message(pat, /stored#3.*third/);
    await experiment(lab, pat, 'Freeze the other server', () => pat.getByText('Ann offline').waitFor());
    await experiment(lab, pat, 'Kill the broker', async () => {
      await type(pat, 'Your message', 'fourth');
      await headline(pat, 'new messages must wait');
      if (language === 'C++') await rejoinDuringOutage(pat);
    });
    await message(ann, /#4.*fourth/);
    await press(ann, 'Leave');
    await ann.getByRole('button', { name: 'alps join' }).waitFor();
    assert.equal(await ann.getByRole('log', { name: 'darkroom' }).locator('li').count(), 0);
  });

  demo('consensus', `${language}: Raft lists ten elections in causal order, and needs a majority`, async (context) => {
    const lab = await openLab(context);
    const page = await lab.up('consensus', language);
    for (let round = 1; round <= 10; round++) {
      await headline(page, 'All 5 nodes respond');
      await experiment(lab, page, round === 10 ? 'Freeze the leader' : 'Kill the leader', async () => {
        await page.locator('.lab-faulty').first().waitFor();
        const node = await leaderOf(page, /is not responding, but .* so writes still work/);
        await ask(page, { value: `${round} MB` }, 'Write', /^Done/);
        await assertCausal(page, node, 2);
      });
      await cells(page, `= ${round} MB`, 5);
    }
    await ask(page, { node: 'node-1' }, 'Read', /10 MB/);
    await audit(page, 'raft'); // while there is a leader, because the first cards have no commands otherwise
    await experiment(lab, page, 'Lose the majority', async () => {
      await headline(page, 'No majority: only 2 of 5 nodes respond, so writes cannot succeed.');
      // The Python leader does not step down without a majority, so a write to it times out.
      const failure = language === 'C++' ? /Nothing was changed/ : /Nothing was changed|may or may not/;
      await ask(page, { value: '11 MB' }, 'Write', failure);
      await ask(page, {}, 'Read locally (may be stale)', /10 MB/);
      assert.deepEqual(await inaccessible(page), []);
    }, async () => {
      await headline(page, /node-4 and node-5 are not responding, but .* writes still work/);
      await ask(page, {}, 'Write', /^Done/);
    });
    await headline(page, 'All 5 nodes respond');
  });
}

test('each page links to its chapter and to the running systems, and copies its commands', async (context) => {
  const lab = await openLab(context);
  const queue = await lab.up('queue');
  await queue.getByRole('link', { name: 'Queue' }).waitFor();
  assert.equal(await queue.getByRole('link', { name: /Book|chapter|Store/ }).count(), 0);
  await (await lab.up('book')).close();
  for (const [system, name] of [['store', 'Store'], ['chat', 'Chat'], ['consensus', 'Raft'], ['queue']]) {
    const page = name ? await lab.up(system) : queue;
    const url = page.url();
    await page.getByRole('link', { name: 'Read the chapter' }).click();
    await page.locator('.duration').waitFor();
    if (!name) break;
    await page.close();
    const link = queue.getByRole('link', { name });
    assert.equal(await link.evaluate(({ href }) => href), url);
    await lab.run(`./lab down ${system}`);
    await link.waitFor({ state: 'detached' });
  }
  await queue.route('**/links.json', (route) => route.fulfill({ json: [] })); // as if ./lab had not started it
  await queue.goto('/');
  await queue.getByLabel('I started this with Docker Compose').waitFor();
  assert.equal(await queue.locator('.command').count(), 0);
  await queue.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await queue.getByLabel('I started this with Docker Compose').check();
  await card(queue, 'Freeze a worker').getByRole('button').last().click();
  await queue.getByText('Copied').waitFor();
  assert.equal(await queue.evaluate(() => navigator.clipboard.readText()), 'docker compose unpause worker-2');
});
