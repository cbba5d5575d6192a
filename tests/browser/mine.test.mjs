// What a reader is told about their own core under ./lab up --mine, for the solution of every exercise that can run.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';

import { isChosen } from '../chosen.mjs';
import { openAt, shot } from './book.mjs';
import { openLab } from './lab.mjs';
import { freePort } from './nodes.mjs';

const DONE = /^Done/;
const REFUSED = /was last seen leading, but the core refused this request/;
const SUCCESSOR = /-\d is leading/;
/** For each solution: what the default form reports, and the banner after the leader or the only server is killed. */
const ROWS = {
  'hand-out': [/^Added/, /broker is not responding/],
  'worker-dies': [/^Added/, /broker is not responding/],
  'late-worker': [/^Added/, /broker is not responding/, { poison: /has handed out poison\.jpg [\d,]+ times/ }],
  retry: [/^Added/, /broker is not responding/, { poison: /1 task is a dead letter/, also: 'typescript' }],
  log: [/^Added/, /broker is not responding/, { poison: /1 task is a dead letter/ }],
  albums: [DONE, /store-2 and store-3 are leading/, { start: /are leading/ }],
  replicate: [DONE, /no responding node is leading/, { start: /no responding node has shown that it leads/ }],
  'leader-dies': [DONE, SUCCESSOR],
  'split-brain': [DONE, SUCCESSOR, { partition: '1,2 / 3' }],
  'old-answer': [DONE, SUCCESSOR],
  broadcast: [/hello/, /Reconnecting/],
  rooms: [/hello/, /Reconnecting/],
  history: [/hello/, /Reconnecting/],
  'slow-line': [/hello/, /Reconnecting/],
  'two-leaders': [REFUSED, SUCCESSOR],
  'lost-change': [DONE, SUCCESSOR],
  'raft 1': [REFUSED, SUCCESSOR, { also: 'c++' }],
  'raft 2': [REFUSED, SUCCESSOR],
  'raft 3': [/may or may not have been made/, SUCCESSOR],
  'raft 4': [DONE, SUCCESSOR],
  'raft 5': [DONE, SUCCESSOR],
  'raft 6': [DONE, SUCCESSOR],
  'raft 7': [DONE, SUCCESSOR],
};
const LIST_SOLUTIONS = `
import json, sys
from exercises import read_exercises
steps = [one for exercise in read_exercises(sys.argv[1]).values() for one in exercise.all_steps() if one.node]
print(json.dumps({f"{one.name} {one.step or ''}".strip(): dict(system=one.system, lacks=one.lacks, files=one.solved())
                  for one in steps}))`;

const solutionsIn = (language) =>
  JSON.parse(execFileSync('python3', ['-Bc', LIST_SOLUTIONS, language], { cwd: 'tools/exercise', maxBuffer: 1 << 26 }));
const solutions = Object.fromEntries(['python', 'c++', 'typescript'].map((one) => [one, solutionsIn(one)]));
const banner = (page, text) => page.locator('#status').getByText(text).waitFor();
const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

/** Returns the element that shows the result. */
async function submitDefaultForm(page, system) {
  if (system !== 'chat') {
    await press(page, system === 'queue' ? 'Add a photo' : 'Write');
    return page.locator('#result');
  }
  await page.getByLabel('Your message').fill('hello');
  const [second] = await Promise.all([page.context().waitForEvent('page'), page.locator('#second-user').click()]);
  await banner(second, 'Connected. You are Pat.');
  await press(page, 'Send');
  return second.locator('#messages');
}

test('every solution that can run on real nodes has a row', () => {
  for (const some of Object.values(solutions)) assert.deepEqual(Object.keys(some).sort(), Object.keys(ROWS).sort());
});

for (const [row, [result, afterKill, { also, poison, partition, start } = {}]] of Object.entries(ROWS)) {
  for (const language of also ? ['python', also] : ['python']) {
    const [{ system, lacks, files }, [name]] = [solutions[language][row], row.split(' ')];
    if (!isChosen(system)) continue;
    test(`${row} in ${language} is described as it is`, async (context) => {
      const lab = await openLab(context);
      const { page, printed } = await lab.upMine(system, name, files);
      if (system === 'chat') {
        await page.getByLabel('Your name').fill('Ann');
        await press(page, 'Come in');
      }
      await banner(page, `This page shows your code in my/${name}. ${lacks}`);
      assert.ok(printed.includes(lacks) && !/takes over|any node|nothing is lost/.test(printed), printed);
      await banner(page, start ?? /-\d is leading|3 workers are taking|Connected/);
      assert.equal(await page.locator('#status').getAttribute('mood'), start ? 'warning' : 'good');
      assert.equal(await page.locator('.lab-broken').count(), 0);

      await (await submitDefaultForm(page, system)).getByText(result).first().waitFor();
      const curls = printed.match(/^ {2}curl .*/gm) ?? [];
      if (result === DONE) assert.match((await lab.run(curls.join(';'))).stdout, /204.*\n(lake.jpg|hello)$/s);
      if (poison) await press(page, 'Add a poison photo').then(() => banner(page, poison));
      if (partition) {
        await lab.run(`./lab partition ${partition}`);
        await banner(page, 'No messages are passing between store-1 and store-3, store-2 and store-3.');
        assert.equal(await page.locator('.lab-broken').count(), 2);
        await shot(page, `mine-${row}-partition`);
        await lab.run('./lab heal');
        await banner(page, /respond, and store-\d is leading/);
      }
      await shot(page, `mine-${row}-${language}`);

      await page.locator('#experiments').getByText(/kill (?!worker)/).first().waitFor();
      const cards = await page.locator('#experiments').innerText();
      const { stdout: status } = await lab.run('./lab status');
      assert.doesNotMatch(cards, /watch|times out|other server/i);
      for (const [, process] of cards.matchAll(/lab \w+ (\S+)/g)) assert.match(status, new RegExp(`^${process} `, 'm'));
      const [kill, victim] = /\.\/lab kill ((?!worker)\S+)/.exec(cards);
      await lab.run(kill);
      await banner(page, `./lab logs ${victim}`);
      await banner(page, afterKill);
      assert.doesNotMatch(await page.locator('#status').innerText(), /still work|cannot succeed|election is in/);
      await shot(page, `mine-${row}-${language}-killed`);
    });
  }
}

/** Starts a solution in Python, whose `handler` only runs `statement` if `when`. Returns the lab and the page. */
async function upWithSilent(context, row, handler, when = 'True', statement = 'return') {
  const { system, files } = solutions.python[row];
  const declaration = new RegExp(`^( +)def ${handler}\\(.*:\\n`, 'm');
  const [file] = Object.entries(files).find(([name, text]) => !name.includes('support') && declaration.test(text));
  const lab = await openLab(context);
  const silent = { ...files, [file]: files[file].replace(declaration, `$&$1    if ${when}: ${statement}\n`) };
  return { lab, ...(await lab.upMine(system, row.split(' ')[0], silent)) };
}

const member = (page, name) => page.locator('.lab-member', { hasText: name });

if (isChosen('store')) {
  test('a store that never votes has a candidate, and sends no client to it', async (context) => {
    const { lab, page } = await upWithSilent(context, 'split-brain', 'on_stand');
    await member(page, 'store-3').getByText('candidate').waitFor();
    assert.match((await lab.run('./lab status')).stdout, /^store-3 .* candidate /m);
    await page.getByLabel('Send to').selectOption({ label: 'store-1' });
    await press(page, 'Write');
    await page.locator('#result').getByText(/^Write “alps”: .*node 3 .* does not claim to lead/).waitFor();
    await shot(page, 'mine-candidate');
  });

  test("a store's node follows another only after that node's election", async (context) => {
    const lab = await openLab(context);
    const { page } = await lab.upMine('store', 'split-brain', solutions.python['split-brain'].files);
    await banner(page, 'store-3 is leading');
    await lab.run('./lab isolate store-3');
    for (const text of [/store-2 became the leader/, /store-1 followed store-2/]) {
      await page.locator('lab-events li').getByText(text).waitFor();
    }
    const text = await page.locator('lab-events ol').innerText();
    assert.match(text.split('store-1 followed store-2')[0], /store-2 started an election.*store-2 became the leader/s);
    await shot(page, 'mine-election');
  });

  test("a store that the page's read crashes shows the key, and says that the page reads", async (context) => {
    const { page } = await upWithSilent(context, 'albums', 'on_get', 'True', 'raise ValueError');
    await banner(page, '3 of 3 nodes respond');
    await press(page, 'Write');
    await banner(page, /store-1 is not responding/);
    await banner(page, /endless loop appears there after 30 s.*this page sends reads/);
    await page.locator('.lab-chip', { hasText: /….*1\.1/ }).waitFor();
    assert.match(await page.locator('#result').innerText(), /Sent to store-1/);
    await shot(page, 'mine-crashing-read');
  });

  test('a slow request does not replace the result of a later one', async (context) => {
    const lab = await openLab(context);
    const page = await lab.up('store');
    await banner(page, 'store-3 leads');
    await lab.run('./lab pause store-2');
    const timedOut = page.waitForResponse('**/kv/slow?level=all').then((response) => response.finished());
    for (const [key, level] of [['slow', 'all'], ['fast', 'quorum']]) {
      await page.getByLabel('Key').fill(key);
      await page.getByLabel('Level').selectOption(level);
      await press(page, 'Write');
    }
    await timedOut;
    await page.waitForResponse('**/cluster');
    assert.match(await page.locator('#result', { hasNotText: 'Waiting' }).innerText(), /fast/);
  });

  test('a store that never answers a read has unknown values, and another core starts afresh', async (context) => {
    const { lab, page } = await upWithSilent(context, 'albums', 'on_get');
    await banner(page, '3 of 3 nodes respond');
    await press(page, 'Write');
    await page.locator('.lab-chip', { hasText: /….*1\.1/ }).waitFor();
    assert.match(await page.locator('#status').innerText(), /3 of 3 nodes respond/);
    assert.doesNotMatch(await page.locator('main').innerText(), /epoch 0|and store-\d started: it has/);
    await shot(page, 'mine-silent-store');
    await page.getByLabel('Key').fill('..');
    await press(page, 'Read');
    await page.locator('#result').getByText('Not sent').waitFor();

    await lab.run(`./lab down && ./lab up store -d --port store=${new URL(page.url()).port}`);
    await page.getByText('No keys yet').waitFor();
    await page.locator('#own-core').waitFor({ state: 'hidden' });
    await banner(page, /All 3 nodes respond/);
    assert.equal(await page.locator('lab-events').getByText(/store-1.* started[:.]/).count(), 1);
  });
}

if (isChosen('queue')) {
  test('a queue that never lists its dead letters is running, also without workers', async (context) => {
    const { lab, page } = await upWithSilent(context, 'log', 'on_request', 'isinstance(command, q.ListDead)');
    await banner(page, '3 workers are taking');
    await press(page, 'Add a poison photo');
    await banner(page, '1 task is a dead letter');
    await page.waitForEvent('requestfailed', (request) => request.url().includes('/dead'));
    await page.waitForResponse('**/state');
    assert.match(await page.locator('#status').innerText(), /The broker is running/);
    await shot(page, 'mine-silent-queue');
    await lab.run('./lab down');

    const { page: plain } = await lab.upMine('queue', 'retry', solutions.python.retry.files);
    await lab.run('./lab kill worker-1 worker-2 worker-3 && ./lab restart broker');
    await banner(plain, 'It reports no queue');
    await press(plain, 'Add a photo');
    await plain.getByText('No worker is polling this queue.').waitFor();
    assert.equal(await plain.locator('#status').getAttribute('mood'), 'bad');
  });

  test('a queue without counts says that its list of dead letters is incomplete', async (context) => {
    const { page } = await (await openLab(context)).upMine('queue', 'retry', solutions.python.retry.files);
    const tasks = Array(25).fill({ payload: { photo: 'poison.jpg' }, max_attempts: 1 });
    await page.request.post('/queues/demo/tasks', { data: { tasks } });
    await page.getByText('Dead letters (the first 20)').waitFor();
    await shot(page, 'mine-dead-letters');
  });
}

if (isChosen('chat')) {
  const comeIn = (page) => page.getByLabel('Your name').fill('Ann').then(() => press(page, 'Come in'));
  const send = (page, text) => page.getByLabel('Your message').fill(text).then(() => press(page, 'Send'));

  test('a chat that never answers a message names its log, and no broker', async (context) => {
    const { page } = await upWithSilent(context, 'rooms', 'on_say');
    await comeIn(page);
    await send(page, 'hello');
    await banner(page, /no response for several seconds.*\.\/lab logs chat-1/);
    assert.doesNotMatch(await page.locator('#status').innerText(), /broker is running/);
    await shot(page, 'mine-silent-chat');
  });

  test('a chat that acknowledges a message but never delivers it says so', async (context) => {
    const { page } = await upWithSilent(context, 'rooms', 'publish');
    await comeIn(page);
    await send(page, 'hello');
    await banner(page, 'acknowledged your message as number 1, but has not delivered it');
    await shot(page, 'mine-undelivered');
    await page.waitForEvent('websocket');
    for (let probe = 0; probe < 2; probe++) await page.waitForResponse('**/ready');
    assert.equal(await page.locator('#status').getAttribute('mood'), 'bad');
  });

  test('a frozen chat server is not shown as connected', async (context) => {
    const lab = await openLab(context);
    const { page } = await lab.upMine('chat', 'rooms', solutions.python.rooms.files);
    await comeIn(page);
    await banner(page, 'Connected. You are Ann.');
    await lab.run('./lab pause chat-1');
    await banner(page, 'No response from chat-1');
    await shot(page, 'mine-frozen-chat');
    await lab.run('./lab resume chat-1');
    await banner(page, 'Connected. You are Ann.');
  });

  for (const server of ['python3 -B examples/03-chat/server.py', 'node examples/03-chat/server.ts']) {
    test(`${server} offers no commands`, async (context) => {
      const [port, [program, ...words]] = [await freePort(), server.split(' ')];
      const child = spawn(program, [...words, '--in-memory', '--port', port]);
      const browser = await openAt(`http://127.0.0.1:${port}`, () => child.kill());
      context.after(() => browser.close());
      await once(child.stdout, 'data');
      const page = await browser.page();
      await page.goto('/');
      await comeIn(page);
      await banner(page, 'Connected');
      await page.locator('#experiments').waitFor({ state: 'hidden' });
    });
  }

  test('a chat that sends no history offers its stored messages', async (context) => {
    const { page } = await (await openLab(context)).upMine('chat', 'rooms', solutions.python.rooms.files);
    await comeIn(page);
    await send(page, 'hello');
    await page.locator('[data-number="1"]').waitFor();
    await page.reload();
    await press(page, 'Older messages');
    await page.locator('[data-number="1"]').getByText('hello').waitFor();
  });
}

if (isChosen('consensus')) {
  for (const [language, file, handler, mistake, error] of [
    ['python', 'node.py', /def on_start\(.*/, '        [].pop()', /IndexError/],
    ['typescript', 'node.ts', / onStart\(.*/, 'this.votes.push(1);', /TypeError/],
    ['typescript', 'node.ts', / onStart\(.*/, 'this.votes.add(1;', /SyntaxError/],
    ['c++', 'node.cpp', /void on_start\(.*/, '(void)std::vector<int>().at(1);', /out_of_range/],
  ]) {
    test(`a core in ${language} that cannot start shows its ${error.source} and its line`, async (context) => {
      const { files } = solutions[language]['raft 1'];
      const text = files[file].replace(handler, `$&\n${mistake}`);
      const place = new RegExp(`my/raft/${file}(:|", line )${text.split('\n').indexOf(mistake) + 1}\\b`);
      const lab = await openLab(context);
      const { stderr } = await lab.upMine('consensus', 'raft', { ...files, [file]: text }).catch((failure) => failure);
      for (const part of [error, place]) assert.match(stderr, part);
    });
  }

  test('a page that stays open shows only the new run, in which the same node wins the same term', async (context) => {
    // Only node 5 starts elections, and always for term 1.
    const rigging = 'return self.reset_election_timer()\n        self.current_term = 0';
    const { lab, page } = await upWithSilent(context, 'raft 1', 'start_election', 'self.id != 5', rigging);
    const events = page.locator('lab-events li');
    await events.getByText('node-5 became the leader (term 1)').waitFor();
    const earlier = await events.first().elementHandle();
    await lab.run(`./lab down && ./lab up consensus --mine raft -d --port consensus=${new URL(page.url()).port}`);
    await earlier.waitForElementState('hidden');
    await events.getByText('became the leader').waitFor();
    const text = (await events.allInnerTexts()).join('\n');
    assert.match(text, /node-5 started an election.*voted for node-5 \(term 1\).*node-5 became the leader/s);
    assert.equal(text.match(/became the leader/g).length, 1, text);
    await shot(page, 'mine-second-run');
  });

  test('a Raft that ignores its leader is not called a follower', async (context) => {
    const { lab, page } = await upWithSilent(context, 'raft 1', 'on_append_entries');
    await page.locator('lab-events').getByText(/became the leader/).first().waitFor();
    const { told } = await (await page.request.get('/log')).json();
    assert.deepEqual(told.filter(({ kind }) => kind === 'follow'), []);
    await lab.run('./lab kill node-2 node-3 node-4 node-5 && ./lab restart node-1');
    await page.locator('lab-events').getByText(/node-1 started\./).last().waitFor();
    await member(page, 'node-1').getByText('candidate').waitFor();
    await shot(page, 'mine-deaf-raft');
  });

  test('a Raft that never answers a write responds, and a frozen node has one description', async (context) => {
    const lab = await openLab(context);
    const { page } = await lab.upMine('consensus', 'raft', solutions.python['raft 3'].files); // it never commits
    await banner(page, /5 of 5 nodes respond, and node-\d is leading/);
    await press(page, 'Write');
    await page.locator('#result').getByText(/may or may not have been made/).waitFor();
    assert.match(await page.locator('#status').innerText(), /5 of 5 nodes respond/);
    await lab.run('./lab pause node-2');
    await banner(page, 'node-2 is not responding');
    assert.match(await page.locator('.lab-member', { hasText: 'node-2' }).innerText(), /not responding/);
    await shot(page, 'mine-silent-raft');
  });
}
