// The page cannot erase a C++ protocol's static variables at a crash, so it finds them and gives no verdict.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { commands } from '@yowasp/clang';

import { check, NoVerdict } from '../editor/check.ts';
import { mutableStatics } from '../editor/statics.ts';

const LIBRARY = 'namespace lab { template <class T> T& value() { static T count; return count; } }';
const ANSWER = `
template <class T> struct List { List() {} T first; };
int total = 0;
namespace { List<const char*> labels; }
const List<int> table{};
const char* printer = "n2";  // int printer;
struct Shop {
  inline static List<int> outbox_;
  static List<int> const
      limits;
  int count = 0;
  virtual int step(const List<int>& total_) {
    static int calls;
    static const List<int> empty{};
    const int sum = add(total, outbox_.first);
    return sum + ++calls + empty.first + table.first + *printer + *labels.first + limits.first + lab::value<int>();
  }
  static int add(int a, int b) { return a + b; }
};
List<int> const Shop::limits{};
Shop* make() { return new Shop; }
`;

test('variables are found, but no constant, member or variable of a library', async () => {
  const quiet = { decodeASCII: false, fetchProgress() {} };
  const source = LIBRARY + ANSWER;
  const compiled = await commands['clang++'](['-std=c++23', '-c', 'node.cpp'], { 'node.cpp': source }, quiet);
  let symbols = '';
  const stdout = (bytes) => {
    symbols += new TextDecoder().decode(bytes ?? undefined);
  };
  await commands.objdump(['-t', '-C', 'node.o'], compiled, { ...quiet, stdout });
  assert.deepEqual(mutableStatics(symbols, { 'node.cpp': source }).sort(), ['calls', 'labels', 'outbox_', 'total']);
});

test('such an answer gets no verdict if the runs have crashes, and is checked as usual otherwise', async () => {
  const runs = [{ kind: 'ordinary', first: 0, count: 1 }, { kind: 'sweep' }];
  const step = { settings: [], plans: [], cost: [], runs };
  const verdictWith = (tried, statics) => {
    const execute = async () => ({ status: 0, stdout: JSON.stringify({ statement: '', tried }), stderr: '' });
    return check({ exercise: { name: 'relay' }, step }, { statics }, { execute, workers: 1, progress() {} });
  };
  const isNamed = (error) => error instanceof NoVerdict && /outbox_.*a member/.test(error.message);
  await assert.rejects(verdictWith('The runs had crashes and pauses.', ['outbox_']), isNamed);
  assert.equal(await verdictWith('The runs had pauses.', ['outbox_']), true);
  assert.equal(await verdictWith('The runs had crashes and pauses.', []), true);
});
