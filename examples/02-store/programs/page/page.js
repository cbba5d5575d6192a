// Asks the node twice a second what it knows, and has it drawn.
import './page/copies.js';
import './page/picture.js';
import { setText } from './page/part.js';
import { answerOf, copiesOf, pictureOf } from './view.js';

/** @import { Part } from './page/part.js' */
/** @import { Cluster, Copies } from './view.js' */

const PERIOD_MS = 500;

const byId = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
const part = (/** @type {string} */ name) => /** @type {Part} */ (document.querySelector(name));

/** @param {string} path */
async function ask(path) {
  const response = await fetch(path, { signal: AbortSignal.timeout(5000) });
  return response.json();
}

async function refresh() {
  /** @type {[Cluster, Copies]} */
  const [cluster, copies] = await Promise.all([ask('cluster'), ask('copies')]);
  part('lab-picture').state = pictureOf(cluster);
  part('lab-copies').state = copiesOf(cluster, copies);
  byId('more').toggleAttribute('hidden', !copies.more);
}

async function turn() {
  try {
    if (!document.hidden) await refresh();
    setText(byId('status'), 'Live, as this node sees it: asked twice a second.');
    byId('status').classList.remove('silent');
  } catch {
    setText(byId('status'), 'The node does not answer. Trying again …');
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
  const path = `kv/${encodeURIComponent(key)}?level=${form.get('level')}`;
  const body = pressed.value === 'PUT' ? String(form.get('value')) : undefined;
  byId('result').textContent = 'Waiting for an answer …';
  try {
    const response = await fetch(path, { method: pressed.value, body, signal: AbortSignal.timeout(15000) });
    byId('result').textContent = await answerOf(response, key);
  } catch {
    byId('result').textContent = 'No answer: nobody knows what became of it.';
  }
});

turn();
