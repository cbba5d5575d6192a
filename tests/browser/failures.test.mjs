// A starter fails with a picture that opens at its mark on a laptop. One starter stands for each kind of picture,
// unless FAILURE_SHOTS names a folder for the pictures of all starters.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { SHOTS, trouble } from './book.mjs';
import { EXERCISES, openEditor } from './editor.mjs';
import { openSite, tabOf } from './site.mjs';

const MAX_ARROWS = 20;

let site;
let page;
before(async () => {
  site = await openSite();
  page = await site.chromium.page({ size: [1366, 800] });
  await page.emulateMedia({ reducedMotion: 'reduce' });
  // Each further Worker would start its own Python.
  await page.addInitScript(() => Object.defineProperty(navigator, 'hardwareConcurrency', { value: 1 }));
});
after(() => site.close());

/** Runs in the page. An incident shows a whole run, so only the arrows on the screen count. */
function look(editor) {
  const all = (selector) => [...editor.querySelectorAll(selector)].filter((one) => one.checkVisibility());
  const isShown = (one) => {
    const { left, right, top, bottom } = one.getBoundingClientRect();
    const home = one.closest('svg') ?? one;
    return [top + 2, bottom - 2].every((y) => home.contains(document.elementFromPoint((left + right) / 2, y)));
  };
  const labels = all('.pg-centered > span, .pg-steps time, text.pg-label').map((one) => {
    return { text: one.textContent, box: one.getBoundingClientRect() };
  });
  const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top + 1 < b.bottom && b.top + 1 < a.bottom;
  const parts = { verdict: '.ex-failure > strong', code: '.ex-origin, .cm-activeLine', mark: 'text.pg-culprit' };
  return {
    unseen: Object.keys(parts).filter((name) => !all(parts[name]).some(isShown)),
    arrows: all('line.pg-message').filter(isShown).length,
    sourceLines: all('.pg-output small').length,
    picture: editor.querySelector('.pg-steps')?.textContent ?? '',
    text: [...editor.querySelectorAll('pre')].map((one) => one.textContent).find((one) => /^Seed \d/.test(one)) ?? '',
    steps: all('.pg-steps li').length,
    overlapping: labels.filter((a) => labels.some((b) => a !== b && overlap(a.box, b.box))).map(({ text }) => text),
  };
}

const ALL = EXERCISES.filter((one) => !one.name.startsWith('sandbox-'));
const kindOf = (one) => (one.is_investigation ? 'incident' : one.system + one.binding);
const ONE_OF_EACH = new Map(ALL.map((one) => [kindOf(one), one]).reverse()).values();

for (const { name, languages } of process.env.FAILURE_SHOTS ? ALL : ONE_OF_EACH) {
  for (const index of process.env.FAILURE_SHOTS ? languages.python.steps.keys() : [0]) {
    const title = index > 0 ? `${name}-${index + 1}` : name;
    test(`${title}: the verdict, the code and the marked moment are in view`, { timeout: 900_000 }, async () => {
      const { host, verdict } = await openEditor(site, tabOf(page), name, 'python', index);
      await page.locator(host).getByRole('button', { name: 'Check', exact: true }).click({ timeout: 0 });
      assert.match(await verdict(), /^Not passed yet/);
      await page.screenshot({ path: `${process.env.FAILURE_SHOTS ?? SHOTS}/${title}.png`, timeout: 0 });
      const shown = await page.locator(host).evaluate(look);
      const { unseen, arrows, steps, overlapping, sourceLines, picture, text } = shown;
      assert.deepEqual([...unseen, ...overlapping, ...trouble(page)], []);
      // An explanation has a row for each event, and an incident has only the arrows of its run.
      assert.ok(steps > 0 || (arrows > 0 && arrows <= MAX_ARROWS), `${arrows} arrows, ${steps} steps`);
      assert.ok(sourceLines <= 1);
      assert.doesNotMatch(picture, /caller=|scenario: /);
      if (text) assert.equal(steps, text.match(/^ *\d+\.\d+ ?s /gm).length, text);
      for (const count of text.match(/\d+ (earlier|other) events?/g) ?? []) assert.ok(picture.includes(count), count);
    });
  }
}

test('a run of few requests shows those about other tags too', { timeout: 900_000 }, async () => {
  const { host, check, solution } = await openEditor(site, tabOf(page), 'untag', 'typescript', 0);
  await check({ 'node.ts': solution['node.ts'].replace(/\$\{this.id\}:/, '') }); // two nodes now choose the same ID
  const { picture } = await page.locator(host).evaluate(look);
  assert.equal(new Set(picture.match(/add: tag="\w+"/g)).size, 2, picture);
});

test('the names of eleven lanes stay apart', { timeout: 900_000 }, async () => {
  const { host, check, solution } = await openEditor(site, tabOf(page), 'spread-tags', 'typescript', 0);
  await check({ 'node.ts': solution['node.ts'].replace('save("tags", this.tags)', 'save("tags", unseen)') });
  const names = await page.locator(`${host} .pg-steps .pg-lanes > span`).evaluateAll((lanes) =>
    lanes.map((lane) => {
      const text = new Range();
      text.selectNodeContents(lane);
      return text.getBoundingClientRect().toJSON();
    }),
  );
  assert.ok(names.length >= 11, `${names.length} lanes`);
  const gaps = names.slice(1).map(({ left }, index) => left - names[index].right);
  assert.ok(Math.min(...gaps) >= 4, `gaps of ${gaps} px`);
});
