// What a student passes in the page also passes in a terminal, and under the teacher's `grade`.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { test } from 'node:test';

import { openEditor } from './editor.mjs';
import { openSite, tabOf } from './site.mjs';

const TIMEOUT = { timeout: 900_000 };
// For each language, the edits that make hand-out's solution use features of the current release.
const CURRENT_STYLE = {
  python: [
    ['from collections import', 'lazy from collections import'],
    ['\nclass Queue(', '\ntype Ids = list[int]\nSTEPS = frozendict(task=1)\n\nclass Queue('],
    ['self.last_task += 1', 'self.last_task += STEPS["task"]'],
    ['Enqueued(ids)', 'Enqueued([*part for part in (ids[:1], ids[1:])])'],
  ],
  typescript: [
    ['const tasks = this.queues.get(command.queue) ?? []', 'const tasks = this.queues.getOrInsert(command.queue, [])'],
    ['tasks: ids', 'tasks: Iterator.concat(ids.slice(0, 1), ids.slice(1)).toArray()'],
    ['({ task: id, payload,', '({ task: id, payload: Uint8Array.fromBase64(payload.toBase64()),'],
  ],
  'c++': [
    ['#include <chrono>', '#include <chrono>\n#include <format>\n#include <print>\n#include <ranges>'],
    ['return enqueued;', 'return Enqueued{enqueued.tasks | std::views::as_rvalue | std::ranges::to<std::vector>()};'],
    ['Enqueued enqueued;', 'Enqueued enqueued;\nstd::println("{}", std::format("{}", std::vector{1, 2}));'],
  ],
};

function restyled(solution, language) {
  const files = { ...solution };
  for (const [old, current] of CURRENT_STYLE[language]) {
    const file = Object.keys(files).find((name) => files[name].includes(old));
    assert.ok(file, old);
    files[file] = files[file].replace(old, current);
  }
  return files;
}

for (const language of Object.keys(CURRENT_STYLE)) {
  test(`current ${language} passes in the page, a terminal and grade, even after Reset`, TIMEOUT, async (context) => {
    const site = await openSite();
    const folder = mkdtempSync(`${tmpdir()}/student-`);
    context.after(() => site.close().then(() => rmSync(folder, { recursive: true })));
    const page = await site.chromium.page();
    const editor = await openEditor(site, tabOf(page), 'hand-out', language);
    const files = restyled(editor.solution, language);
    assert.match(await editor.check(files), /^Passed/);
    await page.locator(editor.host).getByRole('button', { name: 'Reset' }).click();
    await page.goto(site.root);
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Export my work').click()]);
    await download.saveAs(`${folder}/class/ann/${download.suggestedFilename()}`);

    mkdirSync(`${folder}/hand-out`);
    for (const [name, text] of Object.entries(files)) writeFileSync(`${folder}/hand-out/${name}`, text);
    execFileSync('tools/exercise/exercise', ['check', `${folder}/hand-out`, '--seeds', '5']);

    execFileSync('tools/exercise/exercise', ['grade', `${folder}/class`, 'hand-out', '--seeds', '5']);
    const [ann] = JSON.parse(readFileSync(`${folder}/class/grades-1/grades.json`, 'utf8'));
    assert.deepEqual([ann.result, ann.language, ann.tests_passed], ['passed', language, ann.tests_total], ann.cause);
  });
}
