// The book while ./lab up is still compiling. The test plays the server's part; tools/book/tests has the real one.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { openSite } from './site.mjs';

const TIMEOUT = { timeout: 300_000 };

let site;
before(async () => {
  site = await openSite();
});
after(() => site.close());

/** Opens a page for which the files in `builder.missing` are not built. */
async function openWhileBuilding(context, path, missing) {
  const page = await site.chromium.page();
  context.after(() => page.context().close());
  const progress = { done: 3, total: 12, secondsLeft: 41 };
  const status = { building: 'store', progress, failed: [], pendingDashboards: { 4100: 'queue' } };
  const builder = { missing, status, requests: [] };
  await page.context().route('**/*', async (route, request) => {
    const url = request.url();
    if (url === 'http://127.0.0.1:4100/') return route.fulfill({ contentType: 'text/html', body: 'The dashboard' });
    if (builder.missing.some((file) => url.endsWith(`/web/${file}`))) return route.fulfill({ status: 404 });
    if (url.endsWith('/lab/builds')) {
      if (request.method() === 'POST') builder.requests.push(request.postData());
      return route.fulfill({ json: status });
    }
    if (!request.isNavigationRequest()) return route.continue();
    const marks = '<head><meta name="lab-served"><meta name="lab-builds">';
    const html = await (await route.fetch()).text();
    return route.fulfill({ contentType: 'text/html', body: html.replace('<head>', marks) });
  });
  await page.goto(site.root + path);
  return { page, builder };
}

async function requested(page, builder, names) {
  while (builder.requests.at(-1) !== names) await page.waitForResponse('**/lab/builds');
}

test('the front page plays a recording, shows the progress, and swaps in its playground', TIMEOUT, async (context) => {
  const { page, builder } = await openWhileBuilding(context, '', ['playground.js', 'queue.wasm']);
  await requested(page, builder, 'web:bundles session-1');
  builder.missing = ['queue.wasm'];
  await requested(page, builder, 'web:queue session-1');
  await page.getByRole('group', { name: 'Recording: Kill a worker' }).getByText('crashed').first().waitFor();
  await page.getByText('while ./lab compiles the store system: 3 of 12 steps, about 40 seconds left.').waitFor();
  builder.status.building = 'web:queue';
  await page.getByText('Compiling it now').waitFor();
  builder.missing = [];
  await page.getByRole('button', { name: 'Kill Worker 1' }).waitFor();
  assert.equal(await page.locator('.building, [aria-label^=Recording]').count(), 0);
});

test('session 1 requests its first exercise before the reader scrolls to it', TIMEOUT, async (context) => {
  const { page, builder } = await openWhileBuilding(context, 'fundamentals/02-message-passing.html', []);
  await requested(page, builder, 'session-1');
});

test("a later session's playground shows its task, and what to do if its build fails", TIMEOUT, async (context) => {
  const { page, builder } = await openWhileBuilding(context, 'time/01-gossip.html', ['exercise_workloads.wasm']);
  await page.getByRole('combobox', { name: 'Where you work' }).selectOption('browser');
  const playground = page.locator('lab-playground').first();
  await playground.scrollIntoViewIfNeeded();
  await requested(page, builder, 'web:exercise:sandbox-broadcast');
  assert.match(await playground.locator('.pg-task').innerText(), /\w+ \w+/);
  builder.status.failed = ['web:exercise:sandbox-broadcast'];
  await playground.getByText('Run ./lab book build').waitFor();
});

test('under a forwarded host name, a page says how to allow it', TIMEOUT, async (context) => {
  const { page } = await openWhileBuilding(context, '', ['playground.js']);
  await page.route('**/lab/builds', (route, request) =>
    request.method() === 'POST' ? route.fulfill({ status: 403 }) : route.fallback(),
  );
  await page.reload();
  await page.getByText('LAB_ALLOW_HOSTS=127.0.0.1 ./lab up').waitFor();
});

test("a dashboard's link requests its system, and leads there once it runs", TIMEOUT, async (context) => {
  const { page, builder } = await openWhileBuilding(context, '', ['queue.wasm']);
  await requested(page, builder, 'web:queue session-1');
  await page.locator('a[href^="#dashboard"]').click();
  await page.getByRole('dialog').getByText('3 of 12 steps').waitFor();
  await requested(page, builder, 'queue web:queue session-1');
  builder.status.pendingDashboards = {};
  await page.waitForURL('http://127.0.0.1:4100/');
});
