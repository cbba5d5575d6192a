// What a student passes in the page and exports is what a teacher grades.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { test } from 'node:test';

import { openEditor } from './editor.mjs';
import { openSite, tabOf } from './site.mjs';

const TIMEOUT = { timeout: 900_000 };
// Only Python 3.14 and later leave this annotation unevaluated.
const NEEDS_NEW_PYTHON = '\ndef oldest() -> Optional[Task]: ...\n\nclass Queue(';

test('an export that passed in the page is not failed by grade, even after Reset', TIMEOUT, async (context) => {
  const site = await openSite();
  const folder = mkdtempSync(`${tmpdir()}/handed-in-`);
  context.after(() => site.close().then(() => rmSync(folder, { recursive: true })));
  const page = await site.chromium.page();
  for (const [student, beginning] of Object.entries({ ann: '\nclass Queue(', bob: NEEDS_NEW_PYTHON })) {
    const editor = await openEditor(site, tabOf(page), 'hand-out', 'python');
    const code = editor.solution['queue.py'].replace('\nclass Queue(', beginning);
    assert.match(await editor.check({ 'queue.py': code }), /^Passed/);
    if (student === 'ann') await page.locator(editor.host).getByRole('button', { name: 'Reset' }).click();
    await page.goto(site.root);
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Export my work').click()]);
    await download.saveAs(`${folder}/${student}/${download.suggestedFilename()}`);
  }

  execFileSync('tools/exercise/exercise', ['grade', folder, 'hand-out']);
  const [ann, bob] = JSON.parse(readFileSync(`${folder}/grades-1/grades.json`, 'utf8'));
  assert.deepEqual([ann.result, ann.language, ann.tests_passed], ['passed', 'python', ann.tests_total]);
  assert.equal(bob.result, 'passed', bob.cause);
});
