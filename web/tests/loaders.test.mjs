// An unusual program does the same under the terminal's loader, under the page's loader, and as a plain process.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, resolve } from 'node:path';
import { after, test } from 'node:test';

import { spawnerOf } from '../engine/node.ts';

const PRELOAD = resolve('tools/exercise/preload');
const STARTS = [['a', 'b'], ['c'], ['d']]; // the lines that each start of the node receives before it crashes
const folder = mkdtempSync(`${tmpdir()}/loaders-`);
after(() => rmSync(folder, { recursive: true }));

const python = (body, last = 'serve(handle)') => `from toy_support import serve\n${body}\n${last}\n`;
const counting = 'seen = []\ndef handle(line):\n    seen.append(line)\n    return seen';
const typescript = (body) => `import { serve } from "./toy_support.ts";\n${body}\nserve(handle);\n`;
const COUNTER = 'export let count = 0;\nexport function next(): number { return ++count; }\nexport default [0];';

const LANGUAGES = {
  python: {
    suffix: 'py',
    plain: ['python3'],
    loader: `${PRELOAD}/fresh_globals.py`,
    support: `import os, sys
class Reply(str): pass
def serve(handle):
    for line in sys.stdin:
        if line == "crash\\n": os._exit(0)
        reply = handle(line.strip())
        sys.stdout.write(f"{reply} {isinstance(reply, Reply)}\\n")
        sys.stdout.flush()`,
    programs: {
      'a bare except': python(counting, 'try:\n    serve(handle)\nexcept:\n    print("stopped")'),
      'an exit in a handler': python(counting, 'try:\n    serve(handle)\nexcept BaseException:\n    exit(1)'),
      'an exit with the result of main()': python(counting, 'import sys\nsys.exit(serve(handle))'),
      'the syntax and the types of Python 3.15': python(
        'def handle(line): return frozendict(all=[*part for part in (line, "z")])',
      ).replace('from', 'lazy from'),
      'a finally block': python(counting, 'try:\n    serve(handle)\nfinally:\n    print("stopped")'),
      'code after the input loop': python(counting, 'serve(handle)\nassert False'),
      'a name that is defined too late': [python('def handle(line): return late', 'serve(handle)\nlate = 1'), 'fails'],
      'a cache and a default argument': python(`import functools
@functools.cache
def first(): return []
def handle(line, seen=[]): return first().append(line), seen.append(line), first(), seen`),
      'a long print': python('def handle(line): print(line * 100_000)'),
      'a module in a subfolder': [python('from helpers import replies\nhandle = replies.handle'), 'terminal'],
      'a replaced built-in': [
        python('import builtins\nold = print\nbuiltins.print = lambda text: old("node:", text)\nhandle = print'),
        'terminal',
      ],
    },
    helpers: { 'helpers/replies.py': 'from toy_support import Reply\ndef handle(line): return Reply(line)' },
  },
  typescript: {
    suffix: 'ts',
    plain: ['node', '--no-warnings', '--require', `${PRELOAD}/preload.cjs`],
    loader: `${PRELOAD}/fresh_globals.cjs`,
    support: `import { createInterface } from "node:readline";
export function serve(handle: (line: string) => unknown): void {
  createInterface({ input: process.stdin }).on("line", (line: string) => {
    if (line !== "crash") process.stdout.write(JSON.stringify(handle(line) ?? null) + "\\n");
  });
}`,
    programs: {
      'a method named require': typescript(`const checks = { require: (what: string) => what + "require('./a.ts')" };
const handle = () => checks.require('a name');`),
      'variables named require and exports': typescript(`import { next } from "./counter.ts";
function require(what: string) { return what; }
const exports = { require };
export const handle = () => [Object.keys(exports), require('./counter.ts'), next()];`),
      'a call of require': [typescript('const handle = () => require("node:util");'), 'fails'],
      'an import that its module changes': typescript(`import zero, { count, next } from "./counter.ts";
import * as all from "./all.ts";
const handle = () => [next(), count, ++zero[0], all.count, Object.keys(all).sort()];`),
      'an assignment to an import': [
        typescript('import { count } from "./counter.ts";\nconst handle = () => ++count;'),
        'fails',
      ],
      'an assignment to a namespace': [
        typescript('import * as counter from "./counter.ts";\nconst handle = () => (counter.other = 1);'),
        'fails',
      ],
      'an import of the main file': typescript('import { handle } from "./cycle.ts";\nexport const seen = [];'),
      'a static field': typescript('class Node { static seen = 0; }\nconst handle = () => ++Node.seen;'),
      'a long print': typescript('const handle = (line: string) => console.log(line.repeat(300_000));'),
    },
    helpers: {
      'counter.ts': COUNTER,
      'all.ts': 'export * from "./counter.ts";',
      'cycle.ts': 'import { seen } from "./main.ts";\nexport const handle = (line: string) => seen.push(line);',
    },
  },
};

/** The simulator kills a process, so the line "crash" ends it before it can see the end of its input. */
function inProcess([program, ...args], lines) {
  const env = { ...process.env, PYTHONPATH: PRELOAD, PYTHONDONTWRITEBYTECODE: '1', LAB_ROUTE_PRINTS: '1' };
  const input = `${[...lines, 'crash'].join('\n')}\n`;
  const { status, stdout, stderr } = spawnSync(program, args, { input, env, encoding: 'utf8', maxBuffer: 1 << 24 });
  return status === 0 ? { replies: stdout, prints: stderr } : undefined;
}

async function inPage(script) {
  const spawn = await spawnerOf(script);
  const result = { replies: '', prints: '' };
  try {
    for (const lines of STARTS) {
      const node = spawn((text) => {
        result.prints += text;
      });
      for (const line of lines) result.replies += node.ask(line);
    }
  } catch {
    return undefined;
  }
  return result;
}

for (const [language, { suffix, plain, loader, support, programs, helpers }] of Object.entries(LANGUAGES)) {
  for (const [name, program] of Object.entries(programs)) {
    // The page has no subfolders, and its nodes share one interpreter's built-ins.
    const [source, kind] = [program].flat();
    test(`${language}: ${name}`, async () => {
      const main = `main.${suffix}`;
      const files = { ...helpers, [`toy_support.${suffix}`]: support, [main]: source };
      for (const [file, text] of Object.entries(files)) {
        mkdirSync(dirname(`${folder}/${file}`), { recursive: true });
        writeFileSync(`${folder}/${file}`, text);
      }
      const runs = STARTS.map((lines) => inProcess([...plain, `${folder}/${main}`], lines));
      const joined = (key) => runs.map((run) => run[key]).join('');
      const expected = runs.includes(undefined) ? undefined : { replies: joined('replies'), prints: joined('prints') };
      assert.equal(expected === undefined, kind === 'fails');
      const reloading = STARTS.map((lines) => lines.join('\n')).join('\n\n');
      assert.deepEqual(inProcess([...plain, loader, `${folder}/${main}`], [reloading]), expected, 'in the terminal');
      if (kind !== 'terminal') assert.deepEqual(await inPage({ language, main, files }), expected, 'in the page');
    });
  }
}
