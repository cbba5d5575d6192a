// The order of a dashboard's events, in the cases that real nodes produce only now and then.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { extendHistory, timelineOf } from '../../lib/page/timeline.js';

/** "vote 3" is the kind and the peer. */
const eventsOf = (lines, at_ms = 0) =>
  lines.map((line, number) => ({ number, at_ms, line, kind: line.split(' ')[0], peer: Number(line.split(' ')[1]) }));
const textsOf = (history) => timelineOf([{ id: 1, history }], 'n').map(({ text }) => text).reverse();

test('an election within one millisecond is told in causal order [short]', () => {
  const nodes = [
    ['follow 3', 'vote 3'], // this vote waited for a slow disk
    ['pre_vote 3', 'vote 3'],
    ['follow 4', 'timeout', 'election', 'leader'],
  ].map((lines, index) => ({ id: index + 1, history: eventsOf(lines) }));
  for (const order of [nodes, nodes.toReversed()]) {
    assert.deepEqual(timelineOf(order, 'n').map(({ text }) => text).reverse(), [
      'n3 followed n4.',
      'n3 timed out and asked for pre-votes.',
      'n2 would vote for n3.',
      'n3 started an election.',
      'n1 and n2 voted for n3.',
      'n3 became the leader.',
      'n1 followed n3.',
    ]);
  }
});

test('a vote that waited for the disk comes before the follow of its own term [short]', () => {
  const terms = [1, 2, 2];
  const events = eventsOf(['follow 3', 'follow 3', 'vote 3']).map((one, i) => ({ ...one, at_ms: i, term: terms[i] }));
  assert.deepEqual(textsOf(events), [
    'n1 followed n3 (term 1).',
    'n1 voted for n3 (term 2).',
    'n1 followed n3 (term 2).',
  ]);
});

test('a vote stays after a restart, and the earlier run goes once every node has restarted [short]', () => {
  const before = eventsOf(['start', 'follow 3']);
  for (const lines of [['start', 'vote 3', 'follow 3'], ['vote 3', 'follow 3']]) { // the page may miss the start
    const history = extendHistory(extendHistory([], before, []), eventsOf(lines, 5000), before);
    const [newest, next] = timelineOf([{ id: 1, history }, { id: 2, history: eventsOf(['start']) }], 'n');
    assert.deepEqual([next.text, newest.text], ['n1 voted for n3.', 'n1 followed n3.']);
    assert.equal(textsOf(history).length, lines.length);
  }
});

test('endless pre-votes do not push out the events before them [short]', () => {
  const first = eventsOf(['follow 4', 'timeout', 'pre_vote 2']);
  assert.deepEqual(extendHistory(first, [...first, ...eventsOf(['timeout', 'pre_vote 2'], 1)], first), first);
  assert.equal(extendHistory(first, eventsOf(['follow 4', 'timeout'], 1), first).length, 5);
});

test('a connection is shown only after it was lost [short]', () => {
  const events = eventsOf(['start', 'reachable 2', 'reachable 3', 'unreachable 2', 'reachable 2']);
  assert.deepEqual(textsOf(extendHistory([], events, [])), [
    'n1 started.',
    'n1 lost contact with n2.',
    'n1 regained contact with n2.',
  ]);
});

test('an event of an older or newer node is shown by its line [short]', () => {
  const events = [{ number: 1, at_ms: 0, line: 'leads' }, ...eventsOf(['compacts'])];
  assert.deepEqual(textsOf(extendHistory([], events, [])), ['n1 logged: leads.', 'n1 logged: compacts.']);
});
