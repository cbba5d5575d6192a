// Completion, signatures and type errors, on the exercises' real files.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { outline } from '../editor/assist/outline.ts';
import { typescriptAssistant } from '../editor/assist/typescript.ts';
import { typeLibrary } from '../site/bundles.ts';
import { exportExercises, headersOf } from '../site/exercises.ts';

const EXERCISES = exportExercises();
const INCLUDES = { raft: ['exercises/raft', 'lib'], 'hand-out': ['examples/01-queue/core', 'lib'] };
const typescript = typescriptAssistant(typeLibrary());

/** The starter, with `typed` on a new line after the last match of `after`, and the cursor behind it. */
function placeOf(name, language, after, typed) {
  const { support, steps } = EXERCISES.find((one) => one.name === name).languages[language];
  const { starter } = steps[0];
  const [file, text] = Object.entries(starter).findLast(([, source]) => source.includes(after));
  const end = text.indexOf('\n', text.lastIndexOf(after));
  const before = `${text.slice(0, end)}\n        ${typed}`;
  const headers = language === 'c++' ? headersOf(starter, INCLUDES[name]) : {};
  return { files: { ...headers, ...support, ...starter, [file]: before + text.slice(end) }, file, at: before.length };
}

const assistantFor = (language) => (language === 'typescript' ? typescript : outline);

for (const [name, language, after, typed, wanted, unwanted] of [
  ['raft', 'typescript', 'onRequestVoteReply(', 'reply.', 'voteGranted', 'success'],
  ['raft', 'typescript', 'onRequestVoteReply(', 'this.', 'setTimer', '#config'],
  ['raft', 'python', 'def on_request_vote_reply(', 'reply.', 'vote_granted', 'success'],
  ['raft', 'python', 'def on_append_entries_reply(', 'reply.', 'success', 'vote_granted'],
  ['raft', 'python', 'def on_timeout(', 'self.', 'set_timer', '_config'],
  ['raft', 'python', 'def on_timeout(', 'self.', 'current_term', 'term'],
  ['raft', 'python', 'def on_timeout(', 'raft.', 'NO_OP', 'set_timer'],
  ['raft', 'python', 'def on_timeout(', 'raft.', 'Snapshot', 'Disk'],
  ['raft', 'python', 'def on_append_entries(', 'request.entries[len(self.log) - 1].', 'command', 'entries'],
  ['raft', 'python', 'def on_append_entries(', 'for one in request.entries:\n            one.', 'command', 'entries'],
  ['raft', 'c++', 'void on_request_vote_reply(', 'reply.', 'vote_granted', 'success'],
  ['raft', 'c++', 'void on_timeout(', '', 'set_timer', 'journal_'],
  ['raft', 'c++', 'void on_timeout(', 'if (log[last_log_index()].', 'command', 'set_timer'],
  ['raft', 'c++', 'void on_timeout(', 'Role::', 'candidate', 'term'],
  ['raft', 'c++', 'void on_timeout(', 'saved_snapshot().', 'last_index', 'term'],
  ['hand-out', 'python', 'def on_lease(', 'command.', 'visibility_ms', 'tasks'],
  ['hand-out', 'c++', 'Queue::on_lease(', 'command.', 'visibility_ms', 'tasks'],
  ['hand-out', 'c++', 'Queue::on_lease(', 'now.', 'mono', 'queue'],
  ['hand-out', 'c++', 'Queue::on_lease(', 'auto& all = queues_[command.queue]; all.front().', 'payload', 'queue'],
]) {
  test(`${language}: in ${after}, "${typed}" offers ${wanted} but not ${unwanted}`, async () => {
    const names = (await assistantFor(language).suggest(placeOf(name, language, after, typed))).map((one) => one.name);
    assert.ok(names.includes(wanted) && !names.includes(unwanted), names.join(' '));
  });
}

for (const [language, after, typed] of [
  ['typescript', 'onTimeout(', 'this.randomBetween'],
  ['python', 'def on_timeout(', 'self.random_between'],
  ['c++', 'void on_timeout(', 'random_between'],
]) {
  test(`${language}: a support function has its signature and its comment`, async () => {
    const { signature, doc } = await assistantFor(language).describe(placeOf('raft', language, after, typed));
    assert.match(signature, /random_?between\(.*low.*, .*high.*\)/i);
    assert.match(doc, /^Includes both ends/);
  });
}

test('nothing is offered for a value of unknown type', async () => {
  assert.deepEqual(await outline.suggest(placeOf('raft', 'python', 'def on_timeout(', 'mystery.')), []);
});

test('a name from another language is a type error', async () => {
  const place = placeOf('raft', 'typescript', 'onRequestVoteReply(', 'reply.vote_granted;');
  const [problem] = await typescript.problems(place);
  assert.match(problem.message, /vote_granted.*Did you mean 'voteGranted'/);
});

test('what plain Node rejects is only a warning, and a missing annotation is no problem', async () => {
  const typed = 'enum Role { Leader } class Box { constructor(readonly id: number) {} } const same = (one) => one;';
  const problems = await typescript.problems(placeOf('raft', 'typescript', 'onTimeout(', typed));
  assert.deepEqual(problems.map(({ severity }) => severity), ['warning', 'warning']);
});

test('the newest methods that the check accepts are no problem', async () => {
  const typed = 'new Map<string, number[]>().getOrInsert("a", []).push(Temporal.Duration.from("PT1S").seconds);';
  assert.deepEqual(await typescript.problems(placeOf('raft', 'typescript', 'onTimeout(', typed)), []);
});

test('no starter or solution in TypeScript has a type error', async () => {
  const found = [];
  for (const { name, languages } of EXERCISES) {
    const { support, steps } = languages.typescript;
    for (const own of [steps[0].starter, steps.at(-1).solution]) {
      for (const file of Object.keys(own).filter((one) => one.endsWith('.ts'))) {
        const problems = await typescript.problems({ files: { ...support, ...own }, file, at: 0 });
        found.push(...problems.map(({ message }) => `${name}/${file}: ${message}`));
      }
    }
  }
  assert.deepEqual(found, []);
});
