// What a chapter's copy buttons copy is, byte for byte, what the book's check executes.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

import { isChosen } from '../chosen.mjs';
import { open, visit } from './book.mjs';

const CAPTURES = 'tools/book/captures';
const CONTROL = 'fundamentals/03-queue-pattern'; // has a command that must be found
// tests/compose and tests/small_host read these commands from the chapters, and run them.
const RUN_ELSEWHERE = /^(docker compose |(python3|node) examples\/0[124]-)/;
const commandsOf = (text) => text.split(/(?<!\\)\n/);

test('every copied command of a chapter is one that a capture runs [chapter]', async (t) => {
  const executed = new Set(
    readdirSync(CAPTURES).flatMap((name) => commandsOf(readFileSync(`${CAPTURES}/${name}`, 'utf8'))),
  );
  const rows = readFileSync('tools/book/sessions.txt', 'utf8').match(/^(session|between|beyond) .*/gm);
  const book = await open();
  t.after(() => book.close());
  const page = await book.page();
  // Captures start exercises in C++. languages.test.mjs checks the flag that other languages add.
  await page.addInitScript(() => location.protocol === 'http:' && localStorage.setItem('course-language', 'cpp'));
  const copied = [];
  for (const chapter of rows.join(' ').match(/\S+(?=\.md)/g)) {
    if (chapter !== CONTROL && !isChosen(`${chapter}.md`)) continue;
    await visit(page, `/${chapter}.html`);
    const texts = await page
      .locator('pre:has([title="Copy the commands"])')
      .evaluateAll((blocks) => blocks.map((block) => window.playground_text(block)));
    copied.push(...texts.flatMap(commandsOf));
  }
  assert.ok(copied.some((command) => command.includes('--work-ms')));
  const unchecked = copied.filter((command) => !executed.has(`run ${command}`));
  assert.deepEqual(
    unchecked.filter((command) => !RUN_ELSEWHERE.test(command)),
    [],
  );
});
