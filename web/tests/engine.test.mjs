// The WebAssembly modules under Node, compared with the native programs.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { parse } from 'node:path';
import { after, test } from 'node:test';
import { gzipSync } from 'node:zlib';

import { isChosen } from '../../tests/chosen.mjs';
import { execute, run, SITE } from '../engine/node.ts';
import { replayCommand } from '../engine/replay.ts';
import { systems } from '../site/modules.ts';

const folder = mkdtempSync(`${tmpdir()}/engine-`);
after(() => rmSync(folder, { recursive: true }));

const election = (...lines) =>
  ['sim-plan 1', 'system consensus', 'seed 1', 'options{nodes=3}', 'conditions{peer_min=10ms peer_max=10ms}']
    .concat('50ms #1 timeout{node=2}', lines, '200ms #9 end')
    .join('\n');
const raft = (plan, more) => run({ system: 'consensus', stage: '3-disk', plan, ...more });

for (const system of systems().filter(isChosen)) {
  test(`${system}: every stage has the hash of ./lab replay`, async () => {
    const stages = globSync(`examples/*-${system}/stages/*/*.cpp`)
      .map((path) => parse(path).dir)
      .filter((folder) => !folder.endsWith('/4-quorum')); // not in the module, because no playground runs it
    const paths = [...stages, ...globSync(`web/modules/variants/${system}/*`)];
    assert.ok(paths.length >= 3);
    const core = { module: system, flags: ['--stage', 'full'] };
    const { stdout: plan } = await execute({ core, args: ['plan', '--seed', '100'] });
    writeFileSync(`${folder}/plan`, plan);
    for (const stage of ['full', ...paths.map((path) => parse(path).name)]) {
      const { hash } = await run({ system, stage, plan, until: 1e6 });
      const native = spawnSync('sh', ['-c', `${replayCommand({ system, stage }, `${folder}/plan`)} | tail -n 1`]);
      assert.equal(String(native.stdout), `trace hash ${hash}\n`, `${stage}: ${native.stderr}`);
    }
  });

  test(`${system}: the delivered messages are what the clients received`, async () => {
    const core = { module: system, flags: ['--stage', 'full'] };
    const { stdout: plan } = await execute({ core, args: ['plan', '--seed', '101'] });
    const { events, messages } = await run({ system, plan, until: 15e6 });
    const received = events
      .filter(({ client, kind, data }) => client && kind === 'input' && (data.result ?? data.event)?.type)
      .map(({ at, client, data }) => JSON.stringify([at, `c${client}`, data.result ?? data.event]));
    const delivered = messages
      .filter(({ to, fate }) => to.startsWith('c') && fate === 'delivered')
      .map(({ ends, to, body }) => JSON.stringify([ends, to, body]));
    assert.ok(received.length > 10);
    assert.deepEqual(delivered.sort(), received.sort());
  });

  test(`${system}: the module has at most 600 KB gzipped`, () => {
    const { length } = gzipSync(readFileSync(new URL(`${system}.wasm`, SITE)));
    assert.ok(length <= 600_000, `${length} bytes`);
  });
}

test('a message in flight can be dropped or delayed by its id', async () => {
  const [message] = (await raft(election())).messages;
  assert.equal(message.body.type, 'request_vote');
  assert.equal(message.fate, 'delivered');
  const changed = async (action) => (await raft(election(`${message.sent + 1}us #2 ${action}`))).messages[0];
  assert.deepEqual(await changed(`drop{${message.id}}`), { ...message, fate: 'lost' });
  assert.deepEqual(await changed(`delay{${message.id} by=7ms}`), { ...message, ends: message.ends + 7000 });
});

test('`until` shortens the recording but not the run', async () => {
  const [whole, short] = [await raft(election()), await raft(election(), { until: 60_000 })];
  assert.equal(short.hash, whole.hash);
  assert.deepEqual(
    short.events,
    whole.events.filter(({ at }) => at <= 60_000),
  );
});

test('invalid requests are rejected with their cause', async () => {
  await assert.rejects(raft('<script>'), /line 1: a plan begins with/);
  await assert.rejects(raft(election('60ms #2 timeout{node=4}')), /only nodes 1 to 3/);
  await assert.rejects(raft('/'.repeat(2 << 20)), /larger than 1 MiB/);
  await assert.rejects(raft(election().replace('200ms', '3600s')), /too many events/);
  await assert.rejects(raft(election(), { stage: 'none' }), /--stage needs one of: 1-election/);
  await assert.rejects(raft(election(), { system: '../queue' }), /not the name of a system/);
});
