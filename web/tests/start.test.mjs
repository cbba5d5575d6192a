// The editor opens on a definition that the solution changes, and a solution opens at that change.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { solutionStartOf, startOf } from '../editor/start.ts';
import { exportExercises } from '../site/exercises.ts';

/** A line, the lines that are indented below it, and the line that ends them. */
function blockAt(text, number) {
  const lines = text.split('\n').slice(number - 1);
  const indentOf = (line) => line.search(/\S/);
  const end = lines.findIndex((line, index) => index > 0 && line !== '' && indentOf(line) <= indentOf(lines[0]));
  return lines.slice(0, end < 0 ? undefined : end + 1).join('\n');
}

test('every step opens on code that must change, in every language', () => {
  const wrong = [];
  for (const { name, languages, is_investigation } of exportExercises()) {
    for (const step of Object.values(languages).flatMap(({ steps }) => steps)) {
      const [file, line] = startOf(step, step.starter);
      const block = blockAt(step.starter[file], line);
      // A sandbox has no solution, and an investigation must not give its cause away.
      const opensOnClass = is_investigation || name.startsWith('sandbox-');
      const isRight = opensOnClass ? block.startsWith('class ') : line > 1 && !step.solution[file].includes(block);
      if (!isRight) wrong.push(`${name}, step ${step.step}: ${file}:${line}`);
    }
  }
  assert.deepEqual(wrong, []);
});

test("every solution opens within a few lines of a change, and never in the file's description", () => {
  const wrong = [];
  for (const { name, languages } of exportExercises()) {
    for (const step of Object.values(languages).flatMap(({ steps }) => steps)) {
      const [file] = startOf(step, step.starter);
      if (step.solution[file] === step.starter[file]) continue;
      const line = solutionStartOf(step, file);
      const lines = step.solution[file].split('\n');
      const isOld = step.starter[file].includes(lines.slice(Math.max(line - 4, 0), line + 6).join('\n'));
      if (line <= lines.indexOf('') || isOld) wrong.push(`${name}, step ${step.step}: ${file}:${line}`);
    }
  }
  assert.deepEqual(wrong, []);
});
