// The README's picture: the front page, after its worker has been killed. Run ./screenshot.
import assert from 'node:assert/strict';

import { open, visit } from './book.mjs';

const FILE = 'docs/playground.png';
const PREVIEW = 'src/preview.png'; // for links to the site: see theme/head.hbs

const book = await open();
try {
  const page = await book.page({ size: [1120, 860] });
  page.setDefaultTimeout(120_000);
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.addInitScript(() => localStorage.setItem('mdbook-sidebar', 'hidden'));
  await visit(page, '/');
  await page.getByRole('button', { name: 'Kill Worker 1' }).click();
  await page.getByRole('button', { name: 'Kill the broker' }).waitFor();
  await page.evaluate(() => {
    document.activeElement.blur();
    scrollTo(0, 0);
  });
  assert.deepEqual(page.seen.errors, []);
  await page.screenshot({ path: FILE, animations: 'disabled' });

  const front = await book.page({ size: [1200, 630], scheme: 'dark' });
  await front.addInitScript(() => localStorage.setItem('mdbook-sidebar', 'hidden'));
  await visit(front, '/');
  await front.addStyleTag({
    content: `#mdbook-menu-bar, main > :not(.hero, .systems), .start, .languages { display: none !important }
      main { zoom: 1.2; --wide: 900px } .hero { margin-top: 0 }`,
  });
  await front.screenshot({ path: PREVIEW });
  console.log(`Wrote ${FILE} and ${PREVIEW}`);
} finally {
  await book.close();
}
