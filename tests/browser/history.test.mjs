// The page "Check a history". tests/lab checks the verdicts themselves.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';

import { inaccessible, trouble, wider } from './book.mjs';
import { openSite } from './site.mjs';

let site;
before(async () => {
  site = await openSite();
});
after(() => site.close());

/** Ninety concurrent changes among a few values, which keep the search busy until its limit. */
function undecidable(key) {
  const call = (process, f, value, called, returned) => [
    { process, f, key, value, type: 'invoke', time: 200 * key + called },
    { process, f, key, value, type: 'ok', time: 200 * key + returned },
  ];
  const changes = Array.from({ length: 90 }, (_, at) => call(at, 'cas', [at % 5, (at * 3 + 1) % 7], 0, 100));
  return [...changes.flat(), ...call(99, 'write', 0, 0, 50), ...call(99, 'read', 6, 101, 102)];
}

/** Drops `text`, repeated `times`, on the page's heading, which is outside the box. */
async function drop(page, text, times = 1) {
  const dataTransfer = await page.evaluateHandle(
    (given) => {
      const transfer = new DataTransfer();
      transfer.items.add(new File([given.text.repeat(given.times)], 'mïne.jsonl'));
      return transfer;
    },
    { text, times },
  );
  await page.dispatchEvent('main h1', 'drop', { dataTransfer });
}

test('a dropped history is checked and drawn without leaving the browser [short]', { timeout: 300_000 }, async () => {
  const page = await site.chromium.page({ size: [390, 800] });
  page.setDefaultTimeout(120_000);
  await page.goto(`${site.root}reference/check-a-history.html`);
  const widget = page.locator('lab-history');
  const shows = (words) => widget.getByText(words).waitFor();
  for (const [name, words] of [
    ['A stale read', '"bird" is stale'],
    ['A repeated append', '"winter;" appears twice'],
    ['An expired lock', 'held the lock at the same time'],
    ['Read skew', 'violated: G-single'],
    ['A late write that is legal', 'linearizable: 4 operations'],
  ]) {
    await widget.getByRole('button', { name }).press('Enter');
    await shows(words);
    await page.waitForFunction(() => {
      const result = document.querySelector('lab-history :is(img, pre)').getBoundingClientRect();
      const verdict = document.querySelector('.history-status').getBoundingClientRect();
      return verdict.top >= 0 && result.height > 20 && result.bottom <= innerHeight;
    });
  }
  await drop(page, '{:process 0 :type :invoke :f :write :value 1} {:process 0 :type :ok :f :write}');
  await shows('Nothing to check: mïne.jsonl');

  const uploads = [];
  page.context().on('request', (request) => {
    const url = request.url().replace(/\.js\?v=[0-9a-f]{12}$/, '.js'); // a script's hash is the only query allowed
    if (request.method() !== 'GET' || /\?|bold/.test(url)) uploads.push(url);
  });
  const read = (value) =>
    `{"process": 0, "type": "invoke", "f": "read"}\n{"process": 0, "type": "ok", "f": "read", "value": ${value}}\n`;
  await drop(page, read('"<b>bold</b>"'));
  await shows('"<b>bold</b>" was never written');
  await widget.locator('img').evaluate((picture) => picture.decode());
  const [download] = await Promise.all([page.waitForEvent('download'), widget.getByText('Save as SVG').click()]);
  const saved = readFileSync(await download.path(), 'utf8');
  assert.match(saved, /mïne.jsonl, checked with --model cas.*client 0 read "&lt;b&gt;bold/s);
  assert.deepEqual(uploads, []);
  assert.deepEqual([...(await inaccessible(page)), ...(await wider(page))], []);
  await widget.getByLabel('Initial value').fill('"<b>bold</b>"');
  await widget.getByLabel('Initial value').press('Enter');
  await shows('No violation: mïne.jsonl');

  await widget.getByLabel('Initial value').clear();
  await widget.getByLabel('Initial value').press('Enter');
  await drop(page, JSON.stringify(Array.from({ length: 20 }, (_, key) => undecidable(key)).flat()));
  await shows('Ordering 1,840 operations');
  const [worker] = page.workers().slice(-1);
  await Promise.all([worker.waitForEvent('close'), widget.getByRole('button', { name: 'Cancel' }).click()]);
  await shows('Canceled.');

  await drop(page, ' ', (64 << 20) + 1);
  await shows('mïne.jsonl is larger than 64 MiB');
  await drop(page, '{');
  await shows('line 1: JSON');
  assert.deepEqual(trouble(page), []);
});
