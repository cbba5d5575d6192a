// The broker's live page, with a real broker behind it.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { after, afterEach, before, test } from 'node:test';

import { inaccessible, openAt, shot, trouble, wider } from './book.mjs';

const HOSTILE = '<img src=x onerror="document.title=1">';
const SURE_AFTER_MS = 600; // from then on a second press of Drop counts

let broker;
let browser;

/** Port 0: any that is free. The port on which it listens. */
async function start(port) {
  broker = spawn(process.env.BROKER, ['--in-memory', '--port', String(port)], { stdio: ['ignore', 'ignore', 'pipe'] });
  let said = '';
  return new Promise((resolve, reject) => {
    broker.stderr.setEncoding('utf8').on('data', (piece) => {
      said += piece;
      const listens = said.match(/listening on http:\/\/127\.0\.0\.1:(\d+)/);
      if (listens) resolve(Number(listens[1]));
    });
    broker.once('exit', () => reject(new Error(`the broker ended: ${said}`)));
  });
}

async function stop() {
  if (broker.exitCode !== null || broker.signalCode !== null) return;
  broker.kill('SIGKILL');
  await once(broker, 'exit');
}

async function ask(method, path, body) {
  const response = await fetch(browser.origin + path, { method, body: body && JSON.stringify(body) });
  assert.ok(response.ok, `${method} ${path}: ${response.status}`);
  return response.status === 204 ? null : response.json();
}

async function lease(queue, worker, visibility_ms = 60000) {
  const { tasks } = await ask('POST', `/queues/${queue}/leases`, { worker, visibility_ms, wait_ms: 30000 });
  return tasks[0];
}

const ack = (queue, { id, lease: token }) => ask('POST', `/queues/${queue}/tasks/${id}/ack`, { lease: token });

/** A task of one attempt, which is used up. Its id. */
async function makeDeadLetter(queue, payload) {
  await ask('POST', `/queues/${queue}/tasks`, { payload, max_attempts: 1 });
  const { id, lease: token } = await lease(queue, 'ann');
  await ask('POST', `/queues/${queue}/tasks/${id}/nack`, { lease: token });
  return id;
}

async function visit(options) {
  const page = await browser.page(options);
  await page.goto('/');
  await page.getByText('The broker is running').waitFor();
  return page;
}

const section = (page, queue) =>
  page.locator('section.queue', { has: page.getByRole('heading', { name: `Queue ${queue}`, exact: true }) });
const node = (page, queue, title) =>
  section(page, queue).locator('lab-node', { has: page.locator('.lab-title', { hasText: title }) });
const count = (page, queue, title, number) =>
  node(page, queue, title).locator('.lab-count', { hasText: new RegExp(`^${number}$`) }).waitFor();
const thing = (page, queue, title, text) => node(page, queue, title).locator('.lab-thing', { hasText: text }).waitFor();

before(async () => {
  const port = await start(0);
  browser = await openAt(`http://127.0.0.1:${port}`, stop);
});
afterEach(() => browser.closePages());
after(async () => {
  await browser.close();
});

test('a page without a queue says how to make one', async () => {
  const page = await visit();
  assert.match(await page.locator('#no-queues').innerText(), /curl http:\/\/127/);
  await page.getByRole('button', { name: 'Add a photo' }).click();
  await thing(page, 'demo', 'Pending', 'owl1.jpg');
  assert.deepEqual([...trouble(page), ...(await inaccessible(page))], []);
});

test('a photo is followed from the queue to a worker and on', async () => {
  const page = await visit();
  await ask('POST', '/queues/flow/tasks', { payload: { photo: 'wren.jpg', width: 320 } });
  await count(page, 'flow', 'Pending', 1);
  await thing(page, 'flow', 'Pending', 'wren.jpg');
  const task = await lease('flow', 'ann');
  await thing(page, 'flow', 'ann', 'wren.jpg');
  await count(page, 'flow', 'Pending', 0);
  await ack('flow', task);
  await thing(page, 'flow', 'Completed', 'wren.jpg');
  await count(page, 'flow', 'Completed', 1);
  await section(page, 'flow').getByText('None so far.').waitFor();
  await ask('POST', '/queues/flow/tasks', { payload: 2, delay_ms: 60000 });
  await thing(page, 'flow', 'Pending', /^task \d+ in (60|59|58) s$/);
  assert.deepEqual(trouble(page), []);
});

test("the page says how long a worker has been silent, and when its photo goes back", async () => {
  const page = await visit();
  await ask('POST', '/queues/silent/tasks', { payload: { photo: 'crane.jpg', width: 320 } });
  await lease('silent', 'ann', 600000);
  await page.route('**/state', async (route) => {
    const response = await route.fetch();
    const state = await response.json();
    await route.fulfill({ response, json: { ...state, now_ms: state.now_ms + 400000 } }); // later, without waiting
  });
  await node(page, 'silent', 'ann')
    .getByText(/^ann has been silent for 4\d\d s\. crane\.jpg is requeued in [12]\d\d s\.$/)
    .waitFor();
  await page.unrouteAll({ behavior: 'ignoreErrors' });
});

test("a silent worker's photo goes to another, and the page tells how", async () => {
  await ask('POST', '/queues/lost/tasks', { payload: { photo: 'crane.jpg', width: 320 } });
  const lost = await lease('lost', 'ann', 1000);
  const again = await lease('lost', 'bob');
  assert.equal(again.attempt, 2);
  const page = await visit();
  await thing(page, 'lost', 'bob', 'crane.jpg attempt 2');
  await ack('lost', again);
  const late = await fetch(`${browser.origin}/queues/lost/tasks/${lost.id}/ack`, {
    method: 'POST',
    body: JSON.stringify({ lease: lost.lease }),
  });
  assert.equal(late.status, 409);
  const photo = `crane.jpg (task ${lost.id})`;
  const events = section(page, 'lost').locator('lab-events li > span');
  await events.filter({ hasText: 'ann reported on' }).waitFor();
  const told = await events.allInnerTexts();
  assert.deepEqual(told.toReversed(), [
    `ann reported on ${photo} after its lease had expired, and was rejected.`,
    `bob completed ${photo}.`,
    `bob leased ${photo}: attempt 2.`,
    `ann's lease on ${photo} expired after 1 s.`,
  ]);
  await node(page, 'lost', 'ann').getByText(/^No contact for \d+ s\.$/).waitFor();
  assert.deepEqual(trouble(page), []);
});

test('the page shows when a wrong core gives one photo to two workers', async () => {
  await ask('POST', '/queues/wrong/tasks', { payload: { photo: 'wren.jpg', width: 320 } });
  await lease('wrong', 'ann');
  const page = await visit();
  await page.route('**/state', async (route) => {
    const response = await route.fetch();
    const state = await response.json();
    const task = { ...state.held.find(({ worker, queue }) => queue === 'wrong' && worker === 'ann'), worker: 'bob' };
    const incident = { at_ms: state.now_ms, turn: 'shared', task };
    await route.fulfill({
      response,
      json: { ...state, held: [...state.held, task], incidents: [...state.incidents, incident] },
    });
  });
  await thing(page, 'wrong', 'bob', 'wren.jpg');
  await thing(page, 'wrong', 'ann', 'wren.jpg');
  const told = /^bob leased wren\.jpg \(task \d+\) while another worker still holds it\.$/;
  await section(page, 'wrong').getByText(told).first().waitFor();
  assert.deepEqual(trouble(page), []);
  await page.unrouteAll({ behavior: 'ignoreErrors' });
});

test('a payload is shown as it came, with all its digits', async () => {
  const payload = '{"order":1970670598291982290, "share":1.50}';
  await fetch(`${browser.origin}/queues/digits/tasks`, {
    method: 'POST',
    body: `{"payload":${payload},"max_attempts":1}`,
  });
  const { id, lease: token } = await lease('digits', 'ann');
  await ask('POST', `/queues/digits/tasks/${id}/nack`, { lease: token });
  const page = await visit();
  await section(page, 'digits').getByText(payload, { exact: true }).waitFor();
});

test('nothing flickers while nothing happens', async () => {
  await ask('POST', '/queues/calm/tasks', { payload: 1 });
  const page = await visit();
  await count(page, 'calm', 'Pending', 1);
  await page.waitForTimeout(6000); // until the rates of the last seconds are 0
  const changes = await section(page, 'calm').locator('lab-picture').evaluate(async (element) => {
    const seen = [];
    const observer = new MutationObserver((records) => seen.push(...records.map(({ target }) => target.outerHTML)));
    observer.observe(element, { subtree: true, childList: true, attributes: true, characterData: true });
    await new Promise((resolve) => setTimeout(resolve, 1500));
    return seen;
  });
  assert.deepEqual(changes, []);
});

test('dead letters are retried and dropped without a mouse, and the focus is not lost', async () => {
  const ids = [await makeDeadLetter('dead', 'a'), await makeDeadLetter('dead', 'b')];
  const page = await visit();
  await page.getByRole('button', { name: `Retry task ${ids[0]}` }).focus();
  await page.waitForTimeout(2500); // the page asks again meanwhile
  await page.keyboard.press('Enter');
  await count(page, 'dead', 'Dead letters', 1);
  await page.getByText(`Task ${ids[0]} is pending again.`).waitFor();
  const focused = () => page.evaluate(() => document.activeElement.getAttribute('aria-label'));
  assert.equal(await focused(), `Retry task ${ids[1]}`);
  await page.keyboard.press('Tab');
  await page.clock.install(); // from here on time passes only when the test says so
  await page.clock.pauseAt(Date.now() + 60_000);
  for (let i = 0; i < 30; ++i) await page.keyboard.down('Enter'); // held down: one press
  await page.clock.runFor(SURE_AFTER_MS);
  await page.keyboard.down('Enter');
  await page.keyboard.up('Enter');
  assert.equal(await focused(), `Really drop task ${ids[1]}?`);
  await page.getByText(`Press again within 5 s to drop task ${ids[1]}.`).waitFor();
  assert.equal((await ask('GET', '/queues/dead')).failed, 1);
  await page.keyboard.press('Enter');
  await count(page, 'dead', 'Dead letters', 0);
  assert.equal((await ask('GET', '/queues/dead')).dropped, 1);
  assert.deepEqual(trouble(page), []);
});

test('a double click drops nothing', async () => {
  const id = await makeDeadLetter('twice', 'a');
  const page = await visit();
  await page.getByRole('button', { name: `Drop task ${id}` }).dblclick({ delay: SURE_AFTER_MS });
  await page.getByRole('button', { name: `Really drop task ${id}?` }).waitFor();
  await page.waitForTimeout(SURE_AFTER_MS);
  assert.equal((await ask('GET', '/queues/twice')).failed, 1);
});

test('a press without an answer is told as unknown, a refused one with its reason', async () => {
  const id = await makeDeadLetter('unknown', 'a');
  const page = await visit();
  const press = () => page.getByRole('button', { name: `Retry task ${id}` }).click();
  let respond = (route) => route.abort();
  await page.route('**/retry', (route) => respond(route));
  await page.reload();
  await press();
  await page.getByText(`No response, so task ${id} may or may not have been retried.`).waitFor();
  respond = (route) => route.fulfill({ status: 507, json: { detail: "the broker's disk is full" } });
  await press();
  await page.getByText("The broker rejected that: the broker's disk is full.").waitFor();
  assert.match(await page.locator('#status').innerText(), /The broker is running/);
});

test('a hidden page asks nothing, and goes on when it is seen', async () => {
  const page = await visit();
  const hide = (hidden) =>
    page.evaluate((value) => Object.defineProperty(document, 'hidden', { value, configurable: true }), hidden);
  let asked = 0;
  page.on('request', () => ++asked);
  await hide(true);
  await page.waitForTimeout(500); // what was under way ends
  asked = 0;
  await page.waitForTimeout(2500);
  assert.equal(asked, 0);
  await hide(false);
  await page.waitForRequest('**/state');
});

test('what comes from outside stays text', async () => {
  const named = await fetch(`${browser.origin}/queues/${encodeURIComponent(HOSTILE)}/tasks`, {
    method: 'POST',
    body: '{"payload": 1}',
  });
  assert.equal(named.status, 400); // such a name comes into no queue, and so not into the page
  await makeDeadLetter('hostile', HOSTILE);
  const page = await visit();
  await section(page, 'hostile').getByText(JSON.stringify(HOSTILE)).waitFor();
  assert.equal(await page.locator('img').count(), 0);
  assert.equal(await page.title(), 'Queue dashboard');
  assert.deepEqual(trouble(page), []);
});

test('it can be read in light and dark, on a desk and on a phone', async () => {
  await makeDeadLetter('looks', { to: 'ann', text: 'x'.repeat(300) });
  for (const [name, scheme, size] of [
    ['light', 'light', [1280, 900]],
    ['dark', 'dark', [1280, 900]],
    ['phone', 'light', [390, 844]],
    ['narrow', 'dark', [320, 700]],
  ]) {
    const page = await visit({ scheme, size });
    assert.deepEqual([...trouble(page), ...(await inaccessible(page)), ...(await wider(page))], [], name);
    await shot(page, `queue-${name}`);
    await page.close();
  }
});

test('a broker that is gone is told of, and found again', async () => {
  const page = await visit();
  await stop();
  await page.getByText(/The broker is not responding.*its last response, from .*Retrying/).waitFor();
  await start(Number(new URL(browser.origin).port));
  await page.getByText('The broker is running').waitFor();
  await ask('POST', '/queues/again/tasks', { payload: 1 });
  await count(page, 'again', 'Pending', 1);
});
