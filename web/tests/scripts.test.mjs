// Python and TypeScript programs behave like separate processes, and their errors name the reader's line.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { spawnerOf } from '../engine/node.ts';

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
  },
};

for (const [language, { main, files, log }] of Object.entries(PROGRAMS)) {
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
    await assert.rejects(ask({ [main]: '' }), /does not read its input/);
  });
}
