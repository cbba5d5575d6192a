// The first exercise in Safari's engine. C++ is not compiled, because that takes minutes here.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';

import { openEditor } from './editor.mjs';
import { openSite } from './site.mjs';
import { openWebKit, waitFor } from './webkit.mjs';

const TIMEOUT = { timeout: 1_800_000 };

test('WebKit: a solution in Python passes', TIMEOUT, async (context) => {
  const site = await openSite();
  context.after(() => site.close());
  const tab = await openWebKit();
  context.after(() => tab.close());
  const { check, solution } = await openEditor(site, tab, 'two-clocks', 'python');
  assert.match(await check(solution), /^Passed/);
});

test('WebKit: a reader fails, passes, downloads and returns to an exercise', TIMEOUT, async (context) => {
  const site = await openSite();
  context.after(() => site.close());
  const tab = await openWebKit();
  context.after(() => tab.close());
  const click = (text) =>
    [...document.querySelectorAll('button, a[download]')].findLast((one) => one.textContent === text).click();
  const press = (label) => tab.run(click, label);
  const downloaded = (pattern) => waitFor(() => pattern.test(readdirSync(tab.home).sort().join(' ')));

  const { check, starter, solution } = await openEditor(site, tab, 'hand-out', 'typescript');
  const withLine = (code) => check({ 'queue.ts': solution['queue.ts'].replace('const expiresAt', `${code}\n$&`) });
  assert.match(await withLine('return JSON.parse("{");'), /SyntaxError.*\s+queue\.ts:\d+: return JSON/);
  assert.match(await withLine('for (;;);'), /endless loop\?\s+queue\.ts:\d+: for/);
  assert.match(await check(starter), /sent from queue\.ts:\d+/);
  assert.match(await check(solution), /^Passed/);

  await tab.run(() => course.choose('language', 'cpp'));
  await press('Download');
  await press('queue.cpp');
  await downloaded(/queue\.cpp/);
  await press('queue.hpp');
  await downloaded(/queue\.cpp queue\.hpp/);
  await press('Export my work');
  await downloaded(/course-work-/);
  const termStyle = () => getComputedStyle(document.querySelector("p > a[href*='glossary']")).textDecorationLine;
  assert.equal(await tab.run(termStyle), 'underline');

  await tab.goto(site.root);
  await tab.goto(await tab.run(() => document.querySelector('.start a').href));
  assert.match(await tab.run(() => document.querySelector(':target').textContent), /^Exercise 1/);
});
