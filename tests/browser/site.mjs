// The book under a sub-path of `python3 -m http.server`, and one way to drive all three browsers.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';

import { BOOK, openAt } from './book.mjs';
import { openFirefox } from './firefox.mjs';
import { openWebKit } from './webkit.mjs';

/** A Chromium page with the methods of firefox.mjs. Like those, they wait until the test times out. */
export const tabOf = (page) => ({
  goto: (url) => page.goto(url),
  run: (look, given) => page.evaluate(look, given),
  until: (look, given) => page.waitForFunction(look, given, { polling: 50, timeout: 0 }),
  close: () => page.context().close(),
});

export async function openSite() {
  const flags = ['-u', '-m', 'http.server', '0', '-b', '127.0.0.1', '-d', path.dirname(BOOK)];
  const server = spawn('python3', flags, { stdio: ['ignore', 'pipe', 'ignore'] });
  const origin = `http://127.0.0.1:${/port (\d+)/.exec(await once(server.stdout, 'data'))[1]}`;
  const chromium = await openAt(origin, () => server.kill());
  return {
    root: `${origin}/${path.basename(BOOK)}/`,
    chromium,
    async openTab(browser) {
      if (browser === 'WebKit') return openWebKit();
      return browser === 'Firefox' ? openFirefox('about:blank') : tabOf(await chromium.page());
    },
    close: () => chromium.close(),
  };
}
