// The order of a dashboard's events, in the cases that real nodes produce only now and then.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { extendHistory, timelineOf } from '../../lib/page/timeline.js';

const ASKS = 'election timeout: asks node 1 and node 2 whether they would vote for it';
const eventsOf = (lines, at_ms = 0) => lines.map((line, number) => ({ number, at_ms, line }));

test('an election within one millisecond is told in causal order [short]', () => {
  const nodes = [
    ['follows node 3', 'votes for node 3'], // this vote waited for a slow disk
    ['would vote for node 3', 'votes for node 3'],
    ['follows node 4', ASKS, 'is a candidate: asks node 1 and node 2 for their votes', 'leads the cluster'],
  ].map((lines, index) => ({ id: index + 1, history: eventsOf(lines) }));
  for (const order of [nodes, nodes.toReversed()]) {
    assert.deepEqual(timelineOf(order, 'n').map(({ text }) => text).reverse(), [
      'n3 followed n4.',
      'n3 timed out and asked for pre-votes.',
      'n2 would vote for n3.',
      'n3 started an election.',
      'n2 voted for n3.',
      'n3 became the leader.',
      'n1 followed n3.',
      'n1 voted for n3.',
    ]);
  }
});

test('endless pre-votes do not push out the events before them [short]', () => {
  const first = eventsOf(['follows node 4', ASKS, 'would vote for node 2']);
  assert.deepEqual(extendHistory(first, [...first, ...eventsOf([ASKS, 'would vote for node 2'], 1)], first), first);
  assert.equal(extendHistory(first, eventsOf(['follows node 4', ASKS], 1), first).length, 5);
});
