import assert from 'node:assert/strict';
import test from 'node:test';
import { withNames } from '../systems/roles.ts';

test("a node's ID becomes its name in a sentence, but not in the reader's data", () => {
  const run = { options: {}, events: [] };
  const cast = { run, nodes: ['n1'], name: () => 'Phone' };
  const data = 'seen={n1=2} state.seen.n1 from=n1 ["n1"]';
  assert.equal(withNames(`n1 saves ${data}`, cast), `Phone saves ${data}`);
});
