// A lesson's labels stay true for a reader's nodes, whose state and mistakes differ from the lesson's.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { picture as broadcast } from '../../../workloads/broadcast/picture.ts';
import { captionPicture } from '../../../workloads/cache/picture.ts';
import { picture as outbox } from '../../../workloads/outbox/picture.ts';
import { picture as twoPhaseCommit } from '../../../workloads/two-phase-commit/picture.ts';
import { adapted } from '../systems/adapted.ts';

/** The text and the mark of each item that the editor draws for the node `self`. */
function labelsOf({ lesson }, role, { self = 'n1', views, messages = [], operations = [] }) {
  const drawings = adapted(lesson).lesson.roles[role].draw(views[self], { self, views, messages, operations });
  return drawings.flatMap(({ chips }) => chips.map(({ text, mark }) => (mark ? `${text}: ${mark}` : text)));
}

test('an order that the printer skipped is not blamed on the shop', () => {
  const views = { n1: { orders: [5], outbox: [] }, n2: { prints: [], inbox: [5] } };
  assert.deepEqual(labelsOf(outbox, 'shop', { views }), ['photo 5']);
  assert.deepEqual(labelsOf(outbox, 'printer', { self: 'n2', views }), ['photo 5: not printed', '5']);
});

test('a tag that its sender did not keep is not blamed on the network', () => {
  const views = { n1: { tags: [] }, n2: { tags: [] } };
  const messages = [{ from: 'n1', to: 'n2', body: { tags: [7] }, fate: 'lost' }];
  for (const self in views) assert.deepEqual(labelsOf(broadcast, 'node', { self, views, messages }), ['7: missing']);
});

test('a shop that keeps the votes of a committed order is not collecting votes', () => {
  const world = { views: { n1: { voting: { 1: [] }, committed: [1] } }, operations: [{ request: { order: 1 } }] };
  assert.deepEqual(labelsOf(twoPhaseCommit, 'shop', world), ['committed']);
});

test('a lease that the cache keeps does not hide a stale value', () => {
  const views = { n1: { values: { owl: 0 }, leases: { owl: 9 } } };
  const messages = [{ body: { type: 'updated', value: 7, version: 1 } }];
  const operations = [{ request: { value: 7 }, reply: { type: 'write_ok' }, ends: 1 }];
  assert.deepEqual(labelsOf(captionPicture, 'cache', { views, messages, operations }), ['value 0: stale']);
});
