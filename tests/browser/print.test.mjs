// The print page holds the whole book and takes minutes to load, so all its checks share one visit.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { inaccessible, SHOTS, trouble, undrawn, wider } from './book.mjs';
import { openSite, tabOf } from './site.mjs';

const TIMEOUT = { timeout: 900_000 };
const RULES = { rules: { 'color-contrast': { enabled: false } } }; // each chapter's own page has the same colors

test('the print page waits for every picture, is sound, and prints no controls', TIMEOUT, async (context) => {
  const site = await openSite();
  context.after(() => site.close());
  const page = await site.chromium.page({ size: [360, 740] }); // resizing would redraw every diagram
  page.setDefaultTimeout(0);
  await page.addInitScript(() => {
    window.print = () => {
      window.missing = document.querySelectorAll('lab-playground:not(:has(.lab-member))').length;
    };
  });
  await page.goto(`${site.root}print.html`);
  await tabOf(page).until(() => 'missing' in window);
  assert.equal(await page.evaluate(() => window.missing), 0);
  assert.equal(await page.locator('.map strong:empty, .language-mermaid').count(), 0);
  assert.deepEqual([...(await undrawn(page)), ...(await wider(page))], []);
  assert.deepEqual(await inaccessible(page, undefined, RULES), []);
  await page.evaluate(() => dispatchEvent(new Event('beforeprint')));
  assert.equal(await page.locator('lab-figure + details:not([open])').count(), 0);
  await page.emulateMedia({ media: 'print' });
  assert.equal(await page.locator('.pg-button:visible').count(), 0);
  assert.equal(await page.locator('lab-cluster:visible').count(), await page.locator('lab-playground').count());
  await page.locator('lab-playground[name="figure-8"]').screenshot({ path: `${SHOTS}/playground-print.png` });
  assert.deepEqual(trouble(page), []);
});
