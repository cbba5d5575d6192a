// Python and TypeScript programs behave like separate processes, and their errors name the reader's line.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { spawnerOf } from '../engine/node.ts';
import { Watchdog } from '../engine/watchdog.ts';

const PROGRAMS = {
  python: {
    main: 'main.py',
    files: (statement) => ({
      'seen.py': 'lines = []',
      'main.py': `import sys, seen
def main():
    for line in sys.stdin:
        ${statement}
        seen.lines.append(line.strip())
        print(*seen.lines)
main()`,
    }),
    log: 'print("hello", file=sys.stderr)',
    loop: 'print("hello", file=sys.stderr); any(False for _ in iter(int, 1))',
  },
  typescript: {
    main: 'main.ts',
    files: (statement) => ({
      'seen.ts': 'export const lines: string[] = [];',
      'main.ts': `import { createInterface } from "node:readline";
import { lines } from "./seen.ts";
createInterface({ input: process.stdin }).on("line", function (line: string) {
  ${statement}
  lines.push(line);
  process.stdout.write(lines.join(" ") + "\\n");
});`,
    }),
    log: 'console.log("hello");',
    loop: 'console.log("hello"); outer: for (;;) do continue outer; while (true);',
  },
};

for (const [language, { main, files, log, loop }] of Object.entries(PROGRAMS)) {
  const ask = async (given) => (await spawnerOf({ language, main, files: given }))(() => {}).ask('x');

  test(`${language}: processes share no variables`, async () => {
    const spawn = await spawnerOf({ language, main, files: files(log) });
    const logged = [];
    const [first, second] = [spawn((text) => logged.push(text)), spawn(() => {})];
    assert.deepEqual([first.ask('a'), second.ask('é'), first.ask('c')], ['a\n', 'é\n', 'a c\n']);
    assert.equal(logged.join(''), 'hello\nhello\n');
  });

  test(`${language}: errors quote their line`, async () => {
    await assert.rejects(ask(files('missing();')), /missing'? is not defined.*\n {2}main\.\w+:4: missing\(\);/);
    await assert.rejects(ask(files('1 +* 2;')), /SyntaxError.*\n {2}main\.\w+:4: 1 \+\* 2;/);
    await assert.rejects(ask(files('line == “a”;')), /SyntaxError.*“.*\n {2}main\.\w+:4: line == “a”;/);
    await assert.rejects(ask({ [main]: '' }), /does not read its input/);
  });

  test(`${language}: an endless loop is stopped at its line, and what it printed is kept`, async () => {
    const logged = [];
    const process = (await spawnerOf({ language, main, files: files(loop) }))((text) => logged.push(text));
    assert.throws(() => process.ask('x'), /endless loop\?\n {2}main\.\w+:4: /);
    assert.equal(logged.join(''), 'hello\n');
    assert.equal(await ask(files(log)), 'x\n');
  });
}

test('python: a long sleep is stopped at its line', async () => {
  const { main, files } = PROGRAMS.python;
  const spawn = await spawnerOf({ language: 'python', main, files: files('import time; time.sleep(100)') });
  assert.throws(() => spawn(() => {}).ask('x'), /too long.*\n {2}main\.py:4: /);
});

test('a stall of the machine during a long step is not taken for an endless loop', (context) => {
  let [turn, msPerTurn] = [0, 0.001];
  context.mock.method(performance, 'now', () => turn * msPerTurn + (turn > 50_000 ? 35_000 : 0));
  const watchdog = new Watchdog();
  const isStopped = () => {
    watchdog.reset();
    for (turn = 0; turn < 100_000; turn++) if (watchdog.isOverdue()) return true;
    return false;
  };
  assert.equal(isStopped(), false);
  msPerTurn = 0.05;
  assert.equal(isStopped(), true);
});

test('python: the order of a set is the same in every Worker', async () => {
  const { main, files } = PROGRAMS.python;
  const spawn = await spawnerOf({ language: 'python', main, files: files('line = str(sys.flags.hash_randomization)') });
  assert.equal(spawn(() => {}).ask('x'), '0\n');
});

for (const [language, main, files] of [
  ['python', 'driver.py',
    { 'driver.py': 'from calls import serve\nprint("top")\nserve(one=lambda: print("in") or 1)' }],
  [
    'typescript',
    'driver.ts',
    {
      'driver.ts': `import { serve } from "./calls.ts";
console.info("top");
serve({ one: () => (process.stdout.write("in\\n"), 1) });`,
    },
  ],
]) {
  test(`${language}: only a support file writes to standard output`, async () => {
    const calls = main.replace('driver', 'calls');
    const support = { [calls]: readFileSync(`exercises/harness/${calls}`, 'utf8') };
    const logged = [];
    const spawn = await spawnerOf({ language, main, files: { ...support, ...files } });
    assert.equal(spawn((text) => logged.push(text)).ask('["one",{}]'), '1\n');
    assert.equal(logged.join(''), 'top\nin\n');
  });
}
