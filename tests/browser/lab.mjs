// The course's systems under a real ./lab, with their own ports and state folder.
import { exec } from 'node:child_process';
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname } from 'node:path';
import { promisify } from 'node:util';

import { BOOK, openAt } from './book.mjs';
import { freePort } from './nodes.mjs';

const PORTS_OF_A_SYSTEM = 15;

/** Everything is stopped when the test ends. No exercise is built ahead, and the book is the tests' copy. */
export async function openLab(context) {
  const folder = mkdtempSync(`${tmpdir()}/demo-`);
  const pythonCores = {};
  for (const file of ['tools/book/system.toml', ...globSync('examples/*/system.toml')]) {
    const text = readFileSync(file, 'utf8')
      .replace(/^(build_ahead|simulator) =.*/gm, '')
      .replace('{root}/tools/book/serve', `python3 -m http.server -b 127.0.0.1 -d ${BOOK}`);
    pythonCores[/^name = "(.*)"/m.exec(text)[1]] = /^python = "(.*)"/m.exec(text)?.[1];
    mkdirSync(dirname(`${folder}/${file}`), { recursive: true });
    writeFileSync(`${folder}/${file}`, text);
  }
  const env = { ...process.env, LAB_SYSTEMS: folder, LAB_STATE: `${folder}/state`, LAB_MINE: `${folder}/my` };
  const run = (command) => promisify(exec)(`set -e; ${command}`, { env });
  const browser = await openAt(undefined, () => run('./lab down'));
  context.after(() => browser.close().then(() => rmSync(folder, { recursive: true })));

  async function start(system, core) {
    const port = await freePort(PORTS_OF_A_SYSTEM);
    const { stdout: printed } = await run(`./lab up ${system} -d --port ${system}=${port} ${core}`);
    const page = await browser.page({ at: `http://127.0.0.1:${port}` });
    page.context().setDefaultTimeout(60_000);
    await page.goto('/');
    return { page, printed };
  }

  /** Starts a system, and returns its page. */
  const up = async (system, language) =>
    (await start(system, language === 'Python' ? `--core '${pythonCores[system]}'` : '')).page;

  /** Starts a system with these files as the answer to an exercise. Returns its page, and what ./lab up printed. */
  function upMine(system, name, files) {
    mkdirSync(`${env.LAB_MINE}/${name}`, { recursive: true });
    for (const [file, text] of Object.entries(files)) writeFileSync(`${env.LAB_MINE}/${name}/${file}`, text);
    return start(system, `--mine ${name}`);
  }
  return { up, upMine, run };
}
