// The page in which people talk, with real nodes behind it: a broker and two servers.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { connect } from 'node:net';
import { after, afterEach, before, test } from 'node:test';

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
const pages = []; // of the current test

/** Somebody who has come in, at the page of that server. */
async function comeIn(name, server, options = {}, prepare = () => {}) {
  const page = await browser.page({ at: originOf(server), ...options });
  pages.push(page);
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

/** Joins through a connection that the test controls: it can drop either direction, and inject events. */
async function intercepted(room, options = {}, prepare = () => {}) {
  const link = { dropsUp: false, dropsDown: false, sent: [] };
  const page = await comeIn('Ann', ONE, options, async (fresh) => {
    await prepare(fresh);
    await fresh.routeWebSocket(/chat$/, (socket) => {
      const server = socket.connectToServer();
      Object.assign(link, { dropsUp: false, dropsDown: false });
      link.inject = (event) => socket.send(JSON.stringify({ room, ...event }));
      socket.onMessage((text) => {
        link.sent.push(JSON.parse(text));
        if (!link.dropsUp) server.send(text);
      });
      server.onMessage((text) => link.dropsDown || socket.send(text));
    });
  });
  await enter(page, room);
  await page.getByText('Ann online').waitFor();
  return { page, link };
}

/** Opens the page under /club/ of a reverse proxy that overrides some `headers`. */
async function behindProxy(context, headers = {}) {
  const target = { host: '127.0.0.1', port: new URL(originOf(ONE)).port };
  const pathOf = ({ url }) => (url.startsWith('/club/') ? url.slice('/club'.length) : '/outside-the-prefix');
  const proxy = createServer((from, to) => {
    const options = { ...target, method: from.method, path: pathOf(from), headers: { ...from.headers, ...headers } };
    const forwarded = request(options, (reply) => reply.pipe(to.writeHead(reply.statusCode, reply.headers)));
    from.pipe(forwarded.on('error', () => to.destroy()));
  });
  proxy.on('upgrade', (from, socket) => {
    const lines = Object.entries({ ...from.headers, ...headers }).map(([name, value]) => `${name}: ${value}\r\n`);
    const server = connect(target).on('error', () => socket.destroy());
    server.write(`GET ${pathOf(from)} HTTP/1.1\r\n${lines.join('')}\r\n`);
    socket.on('error', () => server.destroy()).pipe(server).pipe(socket);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const page = await browser.page({ at: `http://127.0.0.1:${proxy.address().port}` });
  context.after(() => page.close().then(() => proxy.close()));
  await page.addInitScript(() => sessionStorage.setItem('chat', '{"name":"Ann","rooms":[]}')); // already joined
  await page.goto('/club/');
  return page;
}

const numbered = (number) => ({ type: 'message', number, id: `${number}`, from: 'Bob', text: `#${number}`, at: 1 });
const acknowledged = (page) => page.waitForFunction(() => !document.querySelector('[role=log] [mood=warning]'));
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
afterEach(() => Promise.all(pages.splice(0).map((page) => page.context().close())));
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
    for (const name of ['Ann', 'Bob']) await page.getByText(`${name} online`).waitFor();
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
  await ann.getByText('pending', { exact: true }).waitFor();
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
    document.querySelectorAll(selector).length === count && !document.querySelector('[role=log] [mood=warning]');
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
  await ann.getByText('The broker is not responding').waitFor();
  await start(BROKER);
  for (const page of [ann, bob]) await hasOnly(page, 'before', 'after');
});

test('rooms are apart, and say what is new in them', async () => {
  const ann = await comeIn('Ann', ONE);
  const bob = await comeIn('Bob', TWO);
  for (const page of [ann, bob]) await enter(page, 'birds');
  await bob.getByRole('button', { name: 'darkroom' }).click();
  await say(ann, 'a wren');
  await bob.getByRole('button', { name: 'birds 1 new' }).click();
  assert.deepEqual(await all(bob), ['a wren']);
  await bob.getByRole('button', { name: 'birds', exact: true }).waitFor();
});

test('only web addresses become links, and markup in a name or a room stays text', async () => {
  const markup = '<img src=x>';
  const page = await comeIn(markup, ONE);
  await enter(page, markup);
  const links = ['https://example.org/Owl_(bird)?a=1&b=2', 'http://example.org/'];
  const text = `See ${links[0]}. (${links[1]}) javascript:alert(1) data:text/html,x ftp://x http://[ <a href=x>`;
  await say(page, text);
  await acknowledged(page);
  assert.deepEqual(await all(page), [text]);
  assert.deepEqual(await page.getByRole('log').locator('a').evaluateAll((found) => found.map((a) => a.href)), links);
  const other = await comeIn('Bob', TWO);
  await page.getByRole('button', { name: 'Leave' }).click();
  await other.getByRole('button', { name: `${markup} join` }).click();
  await other.getByText(`${markup} offline`).waitFor();
  for (const one of [page, other]) assert.equal(await one.locator('img').count(), 0);
});

test('leaving reports the pending messages, and a rejoin waits until the leave is acknowledged', async () => {
  const { page, link } = await intercepted('brids');
  link.dropsDown = true;
  for (const text of ['first', 'second']) await say(page, text);
  await page.getByRole('button', { name: 'Leave' }).click();
  assert.equal(await page.getByRole('alert').textContent(), 'Delivery unknown: first Not sent: second');
  await enter(page, 'brids');
  assert.equal(link.sent.at(-1).type, 'leave');
  link.dropsDown = false;
  link.inject({ type: 'left' });
  await hasOnly(page, 'first');
});

test('the list of rooms survives a restart of the broker, and loses a deleted room', async () => {
  const page = await comeIn('Ann', ONE);
  const listed = (room) => page.getByRole('button', { name: `${room} join` });
  for (const room of ['kept', 'removed']) {
    await enter(page, room);
    await say(page, 'hello');
    await acknowledged(page);
    await page.getByRole('button', { name: 'Leave' }).click();
    await listed(room).waitFor();
  }
  await stop(BROKER);
  await start(BROKER);
  await fetch(`${originOf(BROKER)}/rooms/removed`, { method: 'DELETE' });
  await listed('removed').waitFor({ state: 'detached' });
  assert.equal(await listed('kept').count(), 1);
});

test('old messages are read a page at a time, and a reload forgets nobody', async () => {
  const ann = await comeIn('Ann', ONE);
  await enter(ann, 'many');
  const said = Array.from({ length: 70 }, (_, number) => `message ${number + 1}`);
  for (const text of said) await say(ann, text);
  await heard(ann, 'message 70');
  await ann.waitForFunction(() => !document.querySelector('[role=log] [mood=warning]'));
  await ann.reload();
  await heard(ann, 'message 70');
  assert.deepEqual(await all(ann), said.slice(-50));
  await ann.getByRole('button', { name: 'Older messages' }).evaluate((button) => {
    button.click();
    button.click(); // a double click, before the response
  });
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
    await page.getByText('Ann online').waitFor();
    await heard(page, `${name}: ${'x'.repeat(200)}`);
    assert.deepEqual([...trouble(page), ...(await inaccessible(page)), ...(await wider(page))], [], name);
    await shot(page, `chat-${name}`);
  }
});

test('pending messages survive a reload and are stored once, whether or not they had arrived', async () => {
  for (const direction of ['dropsUp', 'dropsDown']) {
    const { page, link } = await intercepted(direction);
    link[direction] = true;
    for (const text of ['first', 'second']) await say(page, text);
    await page.reload();
    await heard(page, 'second');
    await acknowledged(page);
    assert.deepEqual(await all(page), ['first', 'second']);
    const says = link.sent.filter(({ type }) => type === 'say');
    assert.equal(says.at(-1).seen, 1, 'seen is set when a message is sent, not when it is queued');
  }
});

test('a long paste is sent whole, or rejected visibly and kept', async () => {
  const page = await comeIn('Ann', ONE);
  await enter(page, 'a room with quite a long name');
  for (const size of [3000, 5000, 70000]) {
    await page.keyboard.insertText('x'.repeat(size));
    await page.keyboard.press('Enter');
    await acknowledged(page);
    assert.match(await page.getByRole('alert').textContent(), size > 4000 ? /too long/ : /^$/);
    assert.equal((await page.getByLabel('Your message').inputValue()).length, size > 4000 ? size : 0);
    await page.getByLabel('Your message').clear();
  }
  assert.deepEqual(await all(page), ['x'.repeat(3000), 'x'.repeat(5000)]);
});

test('each room keeps its draft, and Shift-Enter breaks a line', async () => {
  const page = await comeIn('Ann', ONE);
  await enter(page, 'drafts');
  for (const key of ['a', 'Shift+Enter', 'b']) await page.keyboard.press(key);
  await enter(page, 'darkroom');
  assert.equal(await page.getByLabel('Your message').inputValue(), '');
  await enter(page, 'drafts');
  await page.keyboard.press('Enter');
  await hasOnly(page, 'a\nb');
  for (const room of ['darkroom', 'drafts']) await enter(page, room);
  assert.equal(await page.getByLabel('Your message').inputValue(), '');
});

test('after scrolling up, new messages are announced, and sending returns to the end', async () => {
  const [ann, bob] = [await comeIn('Ann', ONE), await comeIn('Bob', TWO)];
  for (const page of [ann, bob]) await enter(page, 'scrolled');
  await say(ann, 'line\n'.repeat(100));
  await acknowledged(ann);
  const log = await ann.getByRole('log').elementHandle();
  const atEnd = () => ann.waitForFunction((one) => one.scrollHeight - one.scrollTop - one.clientHeight < 2, log);
  const notice = ann.getByRole('button', { name: '1 new message below' });
  for (const leave of [() => notice.click(), () => say(ann, 'back')]) {
    await atEnd();
    await log.evaluate((one) => one.scrollTo(0, 0));
    await say(bob, 'hello');
    await notice.waitFor();
    await leave();
    await notice.waitFor({ state: 'hidden' });
  }
  await atEnd();
});

test('a new message runs no more code in a long list than in a short one, and keeps the scroll position', async () => {
  const page = await comeIn('Ann', ONE, {}, async (fresh) => {
    await fresh.coverage.startJSCoverage();
    await fresh.addInitScript(() => {
      window.WebSocket = class extends WebSocket {
        constructor(...parameters) {
          super(...parameters);
          window.socket = this;
        }
      };
    });
  });
  await enter(page, 'long');
  await page.getByText('Ann online').waitFor();
  const log = page.getByRole('log');
  let last = 0;
  /** Returns how many blocks of the page's code ran. */
  const receive = async (count) => {
    const messages = Array.from({ length: count }, () => JSON.stringify({ room: 'long', ...numbered(++last) }));
    await page.evaluate((batch) => {
      for (const data of batch) window.socket.dispatchEvent(new MessageEvent('message', { data }));
    }, messages);
    await heard(page, `#${last}`);
    await page.evaluate(() => new Promise((done) => setTimeout(done, 50))); // after the page's own timer
    const scripts = await page.coverage.stopJSCoverage();
    await page.coverage.startJSCoverage();
    const ranges = scripts.flatMap((script) => script.functions).flatMap((one) => one.ranges);
    return ranges.reduce((sum, range) => sum + range.count, 0);
  };
  await receive(60);
  await log.evaluate((list) => list.scrollTo(0, 0));
  const short = await receive(1);
  await receive(1200);
  const long = await receive(1);
  assert.ok(short > 0 && long < short + 500, `${short} blocks, then ${long}`);
  assert.equal(await log.evaluate((list) => list.scrollTop), 0);
  assert.equal(await page.locator(texts).count(), last);
  await log.evaluate((list) => list.scrollTo(0, list.scrollHeight));
  await receive(1);
  assert.ok((await page.locator(texts).count()) <= 1000);
});

test('a page that only reads notices a dead connection and catches up', async () => {
  const { page, link } = await intercepted('dead', {}, (fresh) => fresh.clock.install());
  link.dropsDown = true;
  const bob = await comeIn('Bob', TWO);
  await enter(bob, 'dead');
  await say(bob, 'Anyone?');
  await page.clock.runFor(21000);
  await heard(page, 'Anyone?');
});

test('150 members and many rooms leave space for messages on a phone', async () => {
  const { page, link } = await intercepted('crowd', { size: [390, 664] });
  for (let room = 0; room < 8; room++) await enter(page, `another long room name ${room}`);
  await enter(page, 'crowd');
  link.inject({ type: 'presence', people: Array.from({ length: 150 }, (_, i) => `Member ${i}`), others: 0 });
  for (let number = 1; number <= 20; number++) link.inject(numbered(number));
  await heard(page, '#20');
  assert.ok((await page.getByRole('log').boundingBox()).height > 300);
  assert.deepEqual([...(await inaccessible(page)), ...(await wider(page))], []);
  await shot(page, 'chat-crowd');
});

test('a deleted room is cleared, and works again', async () => {
  const page = await comeIn('Ann', ONE);
  await enter(page, 'deleted');
  await say(page, 'old');
  await acknowledged(page);
  await fetch(`${originOf(BROKER)}/rooms/deleted`, { method: 'DELETE' });
  await page.getByText('The room was reset').waitFor();
  await say(page, 'new');
  await acknowledged(page);
  assert.deepEqual(await all(page), ['new']);
});

test('the page works under the path prefix of a proxy', async (context) => {
  const page = await behindProxy(context);
  await say(page, 'through a proxy');
  await acknowledged(page);
  await heard(page, 'through a proxy');
  assert.deepEqual(trouble(page), []);
});

test('the page names the cause when a proxy breaks its connection', async (context) => {
  const wrongHost = await behindProxy(context, { host: new URL(originOf(ONE)).host });
  await wrongHost.getByText(/HTTP 403.*--allow-origin/).waitFor();
  const headers = { connection: 'close', upgrade: '' };
  const noUpgrade = await behindProxy(context, headers);
  await noUpgrade.getByText('must forward the Upgrade header').waitFor();
  headers.host = new URL(originOf(ONE)).host; // this time after the scripts have loaded
  await noUpgrade.getByText(/rejected \(HTTP 403\).*--allow-origin/).waitFor();
  await shot(noUpgrade, 'chat-rejected');
});
