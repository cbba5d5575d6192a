// What a chapter's copy buttons copy is, byte for byte, what the book's check executes.
import { readdirSync, readFileSync } from 'node:fs';

const CAPTURES = 'tools/book/captures';
const CONTROL = '/fundamentals/03-queue-pattern.html'; // has a command that must be found
// tests/compose and tests/small_host read these commands from the chapters, and run them.
const RUN_ELSEWHERE = /^(docker compose |\.\/lab run (python3|node) examples\/0[124]-)/;
const commandsOf = (text) => text.split(/(?<!\\)\n/);

const EXECUTED = new Set(
  readdirSync(CAPTURES).flatMap((name) => commandsOf(readFileSync(`${CAPTURES}/${name}`, 'utf8'))),
);
const ROWS = readFileSync('tools/book/sessions.txt', 'utf8').match(/^(session|between|beyond) .*/gm);
const CAPTURED = ROWS.join(' ').match(/\S+(?=\.md)/g).map((name) => `/${name}.html`);

/** For a page in C++, in which captures start exercises. languages.test.mjs checks the other languages' flag. */
export async function uncheckedCommands(page, url) {
  if (!CAPTURED.includes(url)) return [];
  const texts = await page
    .locator('pre:has([title="Copy the commands"])')
    .evaluateAll((blocks) => blocks.map((block) => window.playground_text(block)));
  const copied = texts.flatMap(commandsOf);
  if (url === CONTROL && !copied.some((one) => one.includes('--work-ms'))) return ['no button copies --work-ms'];
  return copied
    .filter((command) => !EXECUTED.has(`run ${command}`) && !RUN_ELSEWHERE.test(command))
    .map((command) => `no capture runs: ${command}`);
}
