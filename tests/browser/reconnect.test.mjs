// The book's reconnecting WebSocket client, run on the chat's page as a reader would run it.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { openAt } from './book.mjs';
import { threeNodes } from './nodes.mjs';

test('the client prints each message once across a server restart', async (t) => {
  const chat = await threeNodes(process.env.CHAT, `${process.env.DATA}/reconnect`);
  const browser = await openAt(chat.originOf(1), chat.stopAll);
  t.after(() => browser.close());
  await chat.startAll();
  const ann = ['examples/03-chat/client.py', '--name', 'Ann', '--server', new URL(chat.originOf(2)).host];
  const say = (text) => execFileSync('python3', ann, { input: `${text}\n`, stdio: 'pipe' });
  const page = await browser.page();
  const lines = [];
  page.on('console', (line) => line.type() === 'log' && lines.push(line.text()));
  const printed = (text) => page.waitForEvent('console', (line) => line.text().endsWith(text));

  await page.goto('/');
  say('before');
  await Promise.all([printed('before'), page.evaluate(readFileSync('exercises/harness/chat/reconnect.js', 'utf8'))]);
  await chat.stop(1);
  say('meanwhile');
  await Promise.all([printed('meanwhile'), chat.start(1)]);
  assert.deepEqual(lines, ['1 Ann: before', '2 Ann: meanwhile']);
});
