// A lesson's labels stay true for a reader's nodes, whose state and mistakes differ from the lesson's.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { picture as broadcast } from '../../../workloads/broadcast/picture.ts';
import { captionPicture } from '../../../workloads/cache/picture.ts';
import { picture as migrate } from '../../../workloads/migrate/picture.ts';
import { picture as outbox } from '../../../workloads/outbox/picture.ts';
import { picture as reshard } from '../../../workloads/reshard/picture.ts';
import { picture as saga } from '../../../workloads/saga/picture.ts';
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

test('a caption that reached the new store is not marked, whatever the migrator remembers', () => {
  const store = { edited: { 1: ['Barn owl', 3] } };
  const views = { n3: { lastVersion: 0 }, n4: store, n5: store };
  assert.deepEqual(labelsOf(migrate, 'old_store', { self: 'n4', views }), ['Barn owl']);
});

test('a photo that another server keeps in its own way is not called lost', () => {
  const views = { n1: { albums: { 0: { photos: [] } }, outgoing: {} }, n2: { sending: [7] } };
  const operations = [{ request: { type: 'add', photo: 7 }, reply: { type: 'add_ok' } }];
  assert.deepEqual(labelsOf(reshard, 'server', { views, operations }), ['photo 7: acknowledged, but missing']);
});

test('a balance is not called wrong while the shop tracks the order in its own way', () => {
  const views = { n1: { sagas: {}, printing: [1] }, n2: { balances: { Pat: 6 } }, n3: { printed: {} } };
  assert.deepEqual(labelsOf(saga, 'credits', { self: 'n2', views }), ['6 credits: 4 paid without a print']);
});

test('the old store is drawn while the new store has no view', () => {
  const views = { n4: { edited: { 1: ['Barn owl', 3] } } };
  assert.deepEqual(labelsOf(migrate, 'old_store', { self: 'n4', views }), ['Barn owl']);
});
