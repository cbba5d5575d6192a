// Typing and undo change only what the reader sees. These tests need real key presses and text input.
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';

import { inaccessible } from './book.mjs';
import { openEditor } from './editor.mjs';
import { openSite, tabOf } from './site.mjs';

const TIMEOUT = { timeout: 900_000 };

let site;
before(async () => {
  site = await openSite();
});
afterEach(() => site.chromium.closePages());
after(() => site.close());

function controlsOf(page, host) {
  const editor = page.locator(host);
  return {
    editor,
    code: editor.getByRole('textbox'),
    press: (name) => editor.getByRole('button', { name, exact: true }).click(),
    offer: editor.getByRole('button', { name: 'Restore the replaced code' }),
  };
}

async function edit(name, language, stepIndex) {
  const page = await site.chromium.page();
  page.setDefaultTimeout(120_000);
  const opened = await openEditor(site, tabOf(page), name, language, stepIndex);
  const saved = (file) => page.evaluate((key) => localStorage.getItem(key), `course-answer/${name}/${file}`);
  return { ...opened, ...controlsOf(page, opened.host), page, saved };
}

async function append(code, text) {
  await code.press('Control+End');
  await code.pressSequentially(text);
}

test('the menu bar stays at the top when the sidebar makes room for the code', TIMEOUT, async () => {
  const page = await site.chromium.page({ size: [1280, 800] });
  page.setDefaultTimeout(120_000);
  await page.goto(`${site.root}fundamentals/01-what-is-ds.html`);
  await page.locator('lab-exercise').evaluate((editor) => editor.scrollIntoView());
  await page.getByRole('button', { name: 'Versions' }).click();
  await page.evaluate(() => new Promise(requestAnimationFrame));
  assert.ok((await page.locator('#mdbook-menu-bar').boundingBox()).y <= 0);
});

test('a double click replaces the code once, and Reset leaves the hints open', TIMEOUT, async () => {
  const { editor, code, press, offer, saved } = await edit('hand-out', 'typescript');
  const twice = (button) => button.dblclick({ delay: 75 });
  await append(code, '// first');
  await editor.getByRole('button', { name: /^Hint 1/ }).click();
  await twice(editor.getByRole('button', { name: 'Reset' }));
  assert.equal(await editor.locator('.ex-hints details[open]').count(), 1);
  await twice(offer);
  assert.match(await saved('queue.ts'), /first$/);
  await append(code, ' second');
  await press('Versions');
  await twice(editor.getByRole('button', { name: 'Restore: before Reset' }));
  assert.match(await saved('queue.ts'), /first$/);
  for (const ending of [/second$/, /first$/]) {
    await twice(offer);
    assert.match(await saved('queue.ts'), ending);
  }
});

test('Ctrl+Z never changes a file that is not on screen [short]', TIMEOUT, async () => {
  const { page, code, press, saved, starter } = await edit('two-clocks', 'c++');
  await append(code, '// before Reset');
  await press('Reset');
  await append(code, '// after Reset');
  const typed = `${starter['settings.hpp']}// after Reset`;
  await press('settings.cpp');
  await page.keyboard.press('Control+z'); // on the tab, where the browser's own undo applies
  await code.press('Control+z');
  assert.equal(await saved('settings.hpp'), typed);
  await press('settings.hpp');
  await code.press('Control+z');
  assert.notEqual(await saved('settings.hpp'), typed);
});

test('Ctrl+Z outside an editor changes nothing in it', TIMEOUT, async () => {
  const { page, code, saved, starter } = await edit('hand-out', 'typescript');
  await append(code, '// mine');
  await page.locator('#summary + *').click();
  await page.keyboard.press('Control+z');
  assert.equal(await saved('queue.ts'), `${starter['queue.ts']}// mine`);
});

test('after a Reset in another editor, Ctrl+Z does nothing, and a button returns the code', TIMEOUT, async () => {
  const { page, host, code, saved } = await edit('raft', 'typescript', 1);
  const third = controlsOf(page, host.replace('"2"', '"3"'));
  await code.press('Shift+End');
  await code.pressSequentially('// mine');
  const typed = await saved('node.ts');
  await third.editor.scrollIntoViewIfNeeded();
  await third.press('Reset');
  for (const one of [code, third.code]) await one.press('Control+z');
  assert.equal(await saved('node.ts'), null);
  assert.deepEqual(await inaccessible(page), []);
  await third.offer.press('Enter');
  assert.equal(await saved('node.ts'), typed);
  assert.equal(await page.locator(':focus').getAttribute('aria-label'), 'node.ts');
});

test('text input with a line break changes no line that is out of view', TIMEOUT, async () => {
  const { page, editor, code, press, saved, starter } = await edit('broadcast', 'c++');
  const lines = starter['chat.cpp'].trimEnd().split('\n');
  const index = lines.findLastIndex((line) => line.startsWith('void '));
  await press('chat.cpp');
  await code.press('Control+End');
  await editor.locator('.cm-line:visible', { hasText: lines[index] }).click();
  for (const key of ['Home', 'Home', 'Shift+End', 'Shift+End']) await page.keyboard.press(key);
  await page.keyboard.insertText('// one\n// two');
  assert.deepEqual((await saved('chat.cpp')).trimEnd().split('\n'), lines.toSpliced(index, 1, '// one', '// two'));
});

test("an error's link leads to its line after an edit above it", TIMEOUT, async () => {
  const { page, editor, code, check, starter } = await edit('hand-out', 'typescript');
  await check({ 'queue.ts': starter['queue.ts'].replace(/^ {2}onLease\(.*\n/m, '$&    throw new Error("oops");\n') });
  await code.press('Control+Home');
  await page.keyboard.insertText('\n'.repeat(5));
  await editor.getByRole('button', { name: /^queue\.ts:\d+$/ }).first().click();
  assert.match(await editor.locator('.cm-activeLine:visible').innerText(), /oops/);
});

test('a solution opens at the code to write, and does not claim the result', TIMEOUT, async () => {
  const { editor, press, check, solution } = await edit('hand-out', 'python');
  const verdict = editor.locator('.ex-report > p').first();
  const color = () => verdict.evaluate((one) => getComputedStyle(one).color);
  assert.match(await editor.locator('.ex-note').innerText(), /downloads Python/);
  assert.match(await check({ 'queue.py': `${solution['queue.py']}# mine` }), /^Passed/);
  assert.doesNotMatch(await editor.locator('.ex-note').innerText(), /downloads Python/);
  const passed = await color();
  for (const name of [/^Hint 1/, /^Hint 2/, /^Hint 3/, 'Show a solution']) await press(name);
  assert.match(await editor.locator('.cm-activeLine:visible').innerText(), /def on_lease/);
  assert.notEqual(await color(), passed);
  await press('queue.py');
  assert.equal(await color(), passed);
});

test('once clang is downloaded, no later visit offers the download', TIMEOUT, async () => {
  const { page, editor, check } = await edit('two-clocks', 'c++');
  assert.match(await editor.locator('.pg-primary').innerText(), /^Download clang/);
  assert.match(await check({ 'settings.cpp': 'broken' }), /compile error/);
  await openEditor(site, tabOf(page), 'two-clocks', 'c++');
  assert.equal(await editor.locator('.pg-primary').innerText(), 'Check');
});

test("a seed's replay keeps its names after a fix, and its command needs no plan file", TIMEOUT, async () => {
  const { page, editor, code, press, check, verdict, starter, solution } = await edit('old-caption', 'typescript');
  assert.match(await check(starter), /Ann/);
  await press('Show the whole run');
  await press('Plan');
  assert.match(await editor.locator('.pg-source').innerText(), /installed, run \.\/lab replay .* --seed \d+/);
  await code.press('Control+a');
  await page.keyboard.insertText(solution['node.ts']);
  await press(/^Replay seed/);
  assert.match(await verdict(), /breaks no promise now/);
  const picture = await editor.locator('.ex-playground lab-cluster').innerText();
  assert.match(picture, /Ann/);
  assert.doesNotMatch(picture, /Client 1/);
});
