// The C++ / Python / TypeScript tabs, and the --in flag that follows them.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';

import { inaccessible, open, SAMPLE, shot, tabTo, trouble, visit, wider } from './book.mjs';

const CHAPTER = '/chapter.html';
const EXPLICIT = './lab exercise reset retry --in cpp';
const COMPOSE = 'docker compose -f examples/01-queue/docker-compose.yml';
const LIST = `import exercises, json
print(json.dumps({name: list(one.languages) for name, one in exercises.read_exercises().items()}))`;
const EXERCISES = JSON.parse(execFileSync('python3', ['-B', '-c', LIST], { cwd: 'tools/exercise' }));

let sample;
before(async () => {
  const html = readFileSync(SAMPLE + CHAPTER, 'utf8');
  const commands = [...Object.keys(EXERCISES).map((name) => `./lab exercise start ${name}`), EXPLICIT];
  const inline = commands.map((command) => `<code>${command}</code>`).join(' ');
  const compose = `<code class="language-console">$ ${COMPOSE} up\n$ ${COMPOSE} down</code>`;
  const pages = {
    '/commands.html': html.replace('</main>', `<p id="commands">${inline}</p></main>`),
    '/compose.html': html.replace('</main>', () => `<pre id="compose">${compose}</pre></main>`),
    '/no-python.html': html.replace(/<details>\s*<summary>Python.*?<\/details>/s, ''),
  };
  sample = await open(pages, SAMPLE);
});
after(() => sample.close());

async function opened(url = CHAPTER, options = {}) {
  const page = await sample.page(options);
  await visit(page, url);
  return page;
}

const choose = (page, name) => page.getByRole('tab', { name }).last().click();
const listings = (page) =>
  page
    .locator('.tabs pre > code:not(.language-console):visible')
    .evaluateAll((all) => all.map((code) => code.className.match(/language-(\w+)/)[1]));

test('one choice switches every listing, and survives a reload', async () => {
  const page = await opened();
  assert.deepEqual(await listings(page), ['typescript']);
  await choose(page, 'Python');
  assert.deepEqual(await listings(page), ['python']);
  await visit(page, CHAPTER);
  assert.deepEqual(await listings(page), ['python']);
  await visit(page, '/no-python.html');
  assert.deepEqual(await listings(page), ['cpp']);
  assert.deepEqual(trouble(page), []);
});

test('the menu bar chooses too, and names and sentences follow', async () => {
  const page = await opened();
  const expected = { 'C++': 'queue.hpp. Mind the header.', Python: 'queue.py. There is no header.' };
  for (const [label, words] of Object.entries(expected)) {
    await page.getByLabel('Language of the course').selectOption({ label });
    assert.equal((await page.locator('#two-ways + p').innerText()).trim(), `Open ${words}`);
  }
  assert.deepEqual(await listings(page), ['python']);
});

test('arrow keys, Home and End select a tab without turning the page', async () => {
  const page = await opened();
  await tabTo(page, '[role="tab"]');
  await page.evaluate(() => {
    window.bubbled = [];
    document.addEventListener('keydown', ({ key }) => window.bubbled.push(key));
  });
  const presses = { ArrowRight: 'cpp', ArrowLeft: 'typescript', Home: 'cpp', End: 'typescript' };
  for (const [key, language] of Object.entries(presses)) {
    await page.keyboard.press(key);
    assert.deepEqual(await listings(page), [language], key);
    assert.equal(await page.locator(':focus').getAttribute('aria-selected'), 'true');
  }
  assert.deepEqual(await page.evaluate(() => window.bubbled), []);
  await page.keyboard.press('Tab');
  assert.equal(await page.locator(':focus').getAttribute('role'), 'tabpanel');
});

test('Compose starts its containers in the chosen language', async () => {
  const page = await opened('/compose.html');
  for (const [name, variable] of Object.entries({ Python: 'LAB_LANGUAGE=python ', 'C++': '' })) {
    await choose(page, name);
    assert.equal(await page.locator('#compose code').textContent(), `$ ${variable}${COMPOSE} up\n$ ${COMPOSE} down`);
  }
});

test('a transcript names C++ files only to a C++ reader', async () => {
  const page = await opened();
  const block = page.locator('.tabs pre', { hasText: 'exercise start' });
  for (const [name, line] of Object.entries({ Python: /^Yours: \S+$/m, 'C++': /^Yours: \S+ +\(queue\..pp/m })) {
    await choose(page, name);
    assert.match(await block.innerText(), line);
  }
});

test('the copied command starts the exercise in the chosen language', async () => {
  const page = await opened();
  await page.context().grantPermissions(['clipboard-read']);
  const block = page.locator('.tabs pre', { hasText: 'exercise start' });
  for (const [name, flag] of Object.entries({ TypeScript: ' --in typescript', 'C++': '' })) {
    await choose(page, name);
    await block.hover();
    await block.locator('.clip-button').click();
    const copied = await page.evaluate(() => navigator.clipboard.readText());
    assert.equal(copied, `./lab exercise start worker-dies${flag}`);
  }
});

test('a page adds --in for exactly the exercises that accept it', async () => {
  const page = await opened('/commands.html');
  for (const language of ['python', 'typescript']) {
    await choose(page, language);
    const expected = Object.entries(EXERCISES).map(
      ([name, languages]) => `./lab exercise start ${name}${languages.includes(language) ? ` --in ${language}` : ''}`,
    );
    assert.deepEqual(await page.locator('#commands code').allTextContents(), [...expected, EXPLICIT]);
  }
});

test('tabs are accessible on a phone, and paper shows the chosen language', async () => {
  const page = await opened(CHAPTER, { size: [390, 800], scheme: 'dark' });
  await choose(page, 'Python');
  await page.locator('.language-python[tabindex="0"]').waitFor(); // it scrolls sideways
  assert.deepEqual([...(await inaccessible(page)), ...(await wider(page))], []);
  await shot(page, 'languages');
  await page.emulateMedia({ media: 'print' });
  assert.deepEqual(await listings(page), ['python']);
  assert.deepEqual(await page.getByRole('tab').allInnerTexts(), ['Python', 'Python']);
});

test('an unknown stored choice is ignored, and tabs work when storage is full', async () => {
  const page = await opened();
  await page.evaluate(() => localStorage.setItem('course-language', 'cobol'));
  await visit(page, CHAPTER);
  assert.match(await page.locator('main').innerText(), /--in typescript/);
  await page.evaluate(() => {
    Storage.prototype.setItem = () => {
      throw new Error('quota exceeded');
    };
  });
  await choose(page, 'Python');
  assert.deepEqual(await listings(page), ['python']);
  assert.deepEqual(trouble(page), []);
});

test('without JavaScript the other languages unfold', async () => {
  const page = await sample.page({ script: false });
  await page.goto(CHAPTER);
  await page.locator('summary', { hasText: 'Python' }).click();
  assert.equal(await page.locator('.language-cpp').isVisible(), true);
  assert.equal(await page.locator('.language-python').isVisible(), true);
});
