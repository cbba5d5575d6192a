// Asks the node twice a second what it knows, and has it drawn.
import './page/events.js';
import './page/picture.js';
import './page/table.js';
import { setText } from './page/part.js';
import { answerOf, entriesOf, pictureOf, storyOf, wordsOf } from './view.js';

/** @import { Part } from './page/part.js' */
/** @import { Cluster, Log } from './view.js' */

const PERIOD_MS = 500;

const byId = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
const part = (/** @type {string} */ name) => /** @type {Part} */ (document.querySelector(name));

/** @param {string} path */
async function ask(path) {
  const response = await fetch(path, { signal: AbortSignal.timeout(2000) });
  return response.json();
}

async function refresh() {
  /** @type {[Cluster, Log]} */
  const [cluster, log] = await Promise.all([ask('cluster'), ask('log')]);
  part('lab-picture').state = pictureOf(cluster, log);
  part('lab-table').state = entriesOf(cluster, log);
  part('lab-events').state = storyOf(cluster, log);
  setText(byId('status'), wordsOf(cluster));
}

async function turn() {
  try {
    if (!document.hidden) await refresh();
    byId('status').classList.remove('silent');
  } catch {
    setText(byId('status'), 'This node does not answer. Another one’s page may. Trying again …');
    byId('status').classList.add('silent');
  } finally {
    setTimeout(turn, PERIOD_MS);
  }
}

byId('ask').addEventListener('submit', async (event) => {
  event.preventDefault();
  const form = new FormData(/** @type {HTMLFormElement} */ (byId('ask')));
  const pressed = /** @type {HTMLButtonElement} */ (/** @type {SubmitEvent} */ (event).submitter);
  const key = String(form.get('key'));
  const writes = pressed.value === 'PUT';
  const path = `kv/${encodeURIComponent(key)}${pressed.value === 'STALE' ? '?consistency=stale' : ''}`;
  byId('result').textContent = 'Waiting for an answer …';
  try {
    const request = writes ? { method: 'PUT', body: String(form.get('value')) } : {};
    const response = await fetch(path, { ...request, signal: AbortSignal.timeout(15000) });
    byId('result').textContent = await answerOf(response, key);
  } catch {
    byId('result').textContent = 'No answer: nobody knows what became of it.';
  }
});

turn();
