// WebKit, the engine of Safari, through Debian's WebDriver. It has no headless mode, so it gets a virtual display.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';

import { freePort } from './nodes.mjs';

const POLL_MS = 100;
const TIMEOUT_MS = 900_000; // on an overloaded machine, one check can take more than five minutes

export async function waitFor(isReady) {
  for (const deadline = Date.now() + TIMEOUT_MS; !(await isReady()); await setTimeout(POLL_MS)) {
    if (Date.now() > deadline) throw new Error('WebKit: a wait timed out');
  }
}

/** A tab with empty storage and the methods of firefox.mjs. Its downloads go to the folder `home`. */
export async function openWebKit() {
  const home = await mkdtemp(path.join(tmpdir(), 'webkit-'));
  const flags = ['-displayfd', '1', '-screen', '0', '1400x1000x24', '-nolisten', 'tcp'];
  const screen = spawn('Xvfb', flags, { stdio: ['ignore', 'pipe', 'ignore'] });
  await once(screen, 'spawn');
  const display = Number(String(await once(screen.stdout, 'data')));
  const port = await freePort();
  const env = { PATH: process.env.PATH, HOME: home, DISPLAY: `:${display}`, WEBKIT_DISABLE_COMPOSITING_MODE: '1' };
  const driver = spawn('WebKitWebDriver', [`--port=${port}`, '--host=127.0.0.1'], { stdio: 'ignore', env });
  const stop = () => [driver, screen].map((program) => program.kill());
  driver.on('close', stop);

  async function ask(method, route, body) {
    const response = await fetch(`http://127.0.0.1:${port}${route}`, { method, body: JSON.stringify(body) });
    const { value } = await response.json();
    if (!response.ok) throw new Error(`${value.error}: ${value.message}`);
    return value;
  }
  await waitFor(() => ask('GET', '/status').catch(() => false));
  const { sessionId } = await ask('POST', '/session', { capabilities: {} }).catch((error) => {
    stop();
    throw error;
  });
  const session = `/session/${sessionId}`;
  const run = (look, ...args) =>
    ask('POST', `${session}/execute/sync`, { script: `return (${look})(...arguments)`, args });
  return {
    home,
    run,
    goto: (url) => ask('POST', `${session}/url`, { url }),
    until: (look, ...args) => waitFor(() => run(look, ...args)),
    async close() {
      await ask('DELETE', session).finally(stop);
      await rm(home, { recursive: true, maxRetries: 10 });
    },
  };
}
