// Firefox, as the system has it, over WebDriver BiDi. Playwright drives its own builds of it alone, and what is asked
// of this one is little.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';

const ENTER = '\uE007';
// Whatever is not on this machine is asked of a proxy that is not there.
const SETTINGS = {
  'network.proxy.type': 1,
  'network.proxy.socks': '127.0.0.1',
  'network.proxy.socks_port': 9,
  'network.proxy.socks_remote_dns': true,
};

/** A page at that address, in a fresh profile. */
export async function openFirefox(url) {
  const profile = await mkdtemp(path.join(tmpdir(), 'firefox-'));
  const lines = Object.entries(SETTINGS).map((setting) => `user_pref(${setting.map((one) => JSON.stringify(one))});`);
  await writeFile(path.join(profile, 'user.js'), lines.join('\n'));
  const flags = ['--headless', '--no-remote', '--profile', profile, '--remote-debugging-port=0'];
  const program = spawn(process.env.FIREFOX, flags, { stdio: ['ignore', 'ignore', 'pipe'] });
  const address = await new Promise((resolve, reject) => {
    let said = '';
    program.stderr.setEncoding('utf8').on('data', (more) => {
      said += more;
      const found = said.match(/WebDriver BiDi listening on (ws:\S+)/);
      if (found) resolve(found[1]);
    });
    program.once('exit', () => reject(new Error(`Firefox has ended: ${said}`)));
  });
  const page = new Page(new WebSocket(`${address}/session`), async () => {
    program.kill();
    await once(program, 'exit');
    await rm(profile, { recursive: true, maxRetries: 10 });
  });
  await page.open(url);
  return page;
}

class Page {
  #socket;
  #end;
  #context;
  #asked = new Map();
  #last = 0;

  constructor(socket, end) {
    this.#socket = socket;
    this.#end = end;
    socket.onmessage = ({ data }) => {
      const { id, type, result, error, message } = JSON.parse(data);
      const asked = this.#asked.get(id);
      this.#asked.delete(id);
      type === 'success' ? asked?.resolve(result) : asked?.reject(new Error(`${error}: ${message}`));
    };
  }

  async open(url) {
    await once(this.#socket, 'open');
    await this.#ask('session.new', { capabilities: {} });
    const { contexts } = await this.#ask('browsingContext.getTree', {});
    this.#context = contexts[0].context;
    await this.goto(url);
  }

  async goto(url) {
    await this.#ask('browsingContext.navigate', { context: this.#context, url, wait: 'complete' });
  }

  #ask(method, params) {
    const id = ++this.#last;
    this.#socket.send(JSON.stringify({ id, method, params }));
    return new Promise((resolve, reject) => this.#asked.set(id, { resolve, reject }));
  }

  /** Calls that function in the page; what goes in and what comes out is JSON. */
  async run(look, ...given) {
    const { result, exceptionDetails } = await this.#ask('script.callFunction', {
      functionDeclaration: `() => JSON.stringify((${look})(...${JSON.stringify(given)}) ?? null)`,
      awaitPromise: false,
      target: { context: this.#context },
    });
    if (exceptionDetails) throw new Error(exceptionDetails.text);
    return JSON.parse(result.value);
  }

  async until(look, ...given) {
    while (!(await this.run(look, ...given))) await setTimeout(50);
  }

  /** Writes that in a field, key by key, and presses Enter. */
  async type(field, text) {
    await this.run((selector) => document.querySelector(selector).focus(), field);
    const actions = [...text, ENTER].flatMap((value) => ['keyDown', 'keyUp'].map((type) => ({ type, value })));
    const keyboard = { type: 'key', id: 'keyboard', actions };
    await this.#ask('input.performActions', { context: this.#context, actions: [keyboard] });
  }

  async close() {
    this.#socket.close();
    await this.#end();
  }
}
