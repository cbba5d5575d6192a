// The page in which people talk, with real nodes behind it: a broker and two servers.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { inaccessible, openAt, shot, tabTo, trouble, wider } from './book.mjs';
import { openFirefox } from './firefox.mjs';
import { threeNodes } from './nodes.mjs';

const HOSTILE = [
  '<b>bold</b> <img src=x onerror="document.title=1">',
  '"quoted" & \u{1F4F7}',
  '\u202eturned around',
  '<!--',
];
const [BROKER, ONE, TWO] = [0, 1, 2];

const { start, stop, startAll, stopAll, originOf } = await threeNodes(process.env.CHAT, `${process.env.DATA}/chat`);
let browser;

/** Somebody who has come in, at the page of that server. */
async function comeIn(name, server, options = {}, prepare = () => {}) {
  const page = await browser.page({ at: originOf(server), ...options });
  await prepare(page);
  await page.goto('/');
  await page.getByLabel('Your name').fill(name);
  await page.getByRole('button', { name: 'Come in' }).click();
  await page.getByText(`You are ${name}.`).waitFor();
  return page;
}

async function enter(page, room) {
  await page.getByLabel('Another room').fill(room);
  await page.keyboard.press('Enter');
  await page.getByRole('log', { name: `Messages in ${room}` }).waitFor();
}

async function say(page, text) {
  await page.getByLabel('Your message').fill(text);
  await page.keyboard.press('Enter');
}

/** Stands between a page and its server, and is too busy once. */
function refusingTheFirstSay(socket) {
  const server = socket.connectToServer();
  let says = 0;
  socket.onMessage((text) => {
    const { type, room, id } = JSON.parse(text);
    if (type !== 'say' || ++says > 1) return server.send(text);
    socket.send(JSON.stringify({ type: 'refused', room, id, reason: 'too_busy' }));
  });
}

const texts = '[role=log]:not([hidden]) .text';
const heard = (page, text) => page.locator(texts).getByText(text, { exact: true }).waitFor();
const all = (page) => page.locator(texts).allTextContents();
/** Comes back when the room has these messages and no others. */
const hasOnly = (page, ...wanted) =>
  page.waitForFunction(
    ([selector, list]) => [...document.querySelectorAll(selector)].map((item) => item.textContent).join('|') === list,
    [texts, wanted.join('|')],
  );

before(async () => {
  await startAll();
  browser = await openAt(originOf(ONE), stopAll);
});
after(async () => {
  await browser.close();
});

test('two people at two servers talk, and what they write stays text', async () => {
  const ann = await comeIn('Ann', ONE);
  const bob = await comeIn('Bob', TWO);
  await say(ann, 'Who has the lake?');
  await heard(bob, 'Who has the lake?');
  for (const text of HOSTILE) {
    await say(bob, text);
    await heard(ann, text);
  }
  assert.deepEqual(await all(ann), ['Who has the lake?', ...HOSTILE]);
  assert.deepEqual(await all(bob), await all(ann));
  for (const page of [ann, bob]) {
    await page.getByText('Here: Ann, Bob').waitFor();
    assert.equal(await page.title(), 'Photo club chat');
    assert.deepEqual([...trouble(page), ...(await inaccessible(page))], []);
  }
});

test('who loses the server comes back to the same list, and nothing is there twice', async () => {
  const ann = await comeIn('Ann', ONE);
  const bob = await comeIn('Bob', ONE);
  const pat = await comeIn('Pat', TWO);
  for (const page of [ann, bob, pat]) await enter(page, 'alps');
  await say(ann, 'before');
  await heard(bob, 'before');
  await stop(ONE);
  for (const page of [ann, bob]) await page.getByText('Reconnecting').waitFor();
  await say(pat, 'meanwhile');
  await say(ann, 'said without a server');
  await ann.getByText('on its way').waitFor();
  await start(ONE);
  for (const page of [ann, bob, pat]) await hasOnly(page, 'before', 'meanwhile', 'said without a server');
  await bob.getByText('While you were away').waitFor();
});

test('what must be said again is not overtaken by what the same person says next', async () => {
  const ann = await comeIn('Ann', ONE, {}, (page) => page.routeWebSocket(/chat$/, refusingTheFirstSay));
  const bob = await comeIn('Bob', TWO);
  for (const page of [ann, bob]) await enter(page, 'order');
  await say(ann, 'first');
  await say(ann, 'second');
  for (const text of ['first', 'second']) await heard(bob, text);
  assert.deepEqual(await all(bob), ['first', 'second']);
});

test('Chromium and Firefox talk, lose their server, and come back to the same list', async () => {
  const ann = await comeIn('Ann', ONE);
  const bob = await openFirefox(originOf(ONE));
  const list = (selector) => [...document.querySelectorAll(selector)].map((item) => item.textContent);
  const saysStatus = (words) => document.getElementById('status').textContent.startsWith(words);
  const hasAll = ([selector, count]) =>
    document.querySelectorAll(selector).length === count && !document.body.innerText.includes('on its way');
  try {
    await enter(ann, 'peaks');
    await bob.type('[name=name]', 'Bob');
    await bob.type('[name=room]', 'peaks');
    await say(ann, 'from Chromium');
    await bob.until(hasAll, [texts, 1]);
    await bob.type('[name=text]', 'from Firefox');
    await heard(ann, 'from Firefox');
    await stop(ONE);
    await ann.getByText('Reconnecting').waitFor();
    await bob.until(saysStatus, 'Reconnecting');
    await say(ann, 'Ann waits');
    await bob.type('[name=text]', 'Bob waits');
    await start(ONE);
    await ann.waitForFunction(hasAll, [texts, 4]);
    await bob.until(hasAll, [texts, 4]);
    const said = await all(ann);
    assert.deepEqual(await bob.run(list, texts), said);
    assert.deepEqual(said.slice(0, 2), ['from Chromium', 'from Firefox']);
    assert.deepEqual(said.slice(2).sort(), ['Ann waits', 'Bob waits']);
  } finally {
    await bob.close();
  }
});

test('what is said while the broker is gone waits for it', async () => {
  const ann = await comeIn('Ann', ONE);
  const bob = await comeIn('Bob', TWO);
  for (const page of [ann, bob]) await enter(page, 'lakes');
  await say(ann, 'before');
  await heard(bob, 'before');
  await stop(BROKER);
  await say(ann, 'after');
  await start(BROKER);
  for (const page of [ann, bob]) await hasOnly(page, 'before', 'after');
});

test('rooms are apart, and say what is new in them', async () => {
  const ann = await comeIn('Ann', ONE);
  const bob = await comeIn('Bob', TWO);
  for (const page of [ann, bob]) await enter(page, 'birds');
  await bob.getByRole('button', { name: 'darkroom' }).click();
  await say(ann, 'a wren');
  await bob.getByRole('button', { name: 'birds (1 new)' }).click();
  assert.deepEqual(await all(bob), ['a wren']);
  await bob.getByRole('button', { name: 'birds', exact: true }).waitFor();
});

test('old messages are read a page at a time, and a reload forgets nobody', async () => {
  const ann = await comeIn('Ann', ONE);
  await enter(ann, 'many');
  const said = Array.from({ length: 70 }, (_, number) => `message ${number + 1}`);
  for (const text of said) await say(ann, text);
  await heard(ann, 'message 70');
  await ann.waitForFunction(() => !document.body.innerText.includes('on its way'));
  await ann.reload();
  await heard(ann, 'message 70');
  assert.deepEqual(await all(ann), said.slice(-50));
  await ann.getByRole('button', { name: 'Older messages' }).click();
  await heard(ann, 'message 1');
  assert.deepEqual(await all(ann), said);
});

test('everything is reached without a mouse', async () => {
  const page = await browser.page();
  await page.goto('/');
  await tabTo(page, '[name=name]');
  await page.keyboard.type('Ann');
  await page.keyboard.press('Enter');
  await page.getByText('You are Ann.').waitFor();
  await page.keyboard.type('by keyboard'); // the focus is where she writes
  await page.keyboard.press('Enter');
  await heard(page, 'by keyboard');
  await tabTo(page, '[name=room]');
  await page.keyboard.type('keys');
  await page.keyboard.press('Enter');
  await page.getByRole('log', { name: 'Messages in keys' }).waitFor();
  await tabTo(page, '#rooms li:first-child button');
  await page.keyboard.press('Enter');
  await heard(page, 'by keyboard');
  await tabTo(page, '[role=log]');
});

test('it can be read in light and dark, on a desk and on a phone', async () => {
  for (const [name, scheme, size] of [
    ['light', 'light', [1280, 900]],
    ['dark', 'dark', [1280, 900]],
    ['phone', 'light', [390, 844]],
    ['narrow', 'dark', [320, 700]],
  ]) {
    const page = await comeIn('Ann', ONE, { scheme, size });
    await enter(page, 'looks');
    await say(page, `${name}: ${'x'.repeat(200)}`);
    await page.getByText('Here: Ann').waitFor();
    await heard(page, `${name}: ${'x'.repeat(200)}`);
    assert.deepEqual([...trouble(page), ...(await inaccessible(page)), ...(await wider(page))], [], name);
    await shot(page, `chat-${name}`);
  }
});
