// Asks the broker twice a second what it holds, and has it drawn.
import './page/events.js';
import './page/picture.js';
import './page/table.js';
import { keep, setText } from './page/part.js';
import { eventsOf, pictureOf, queuesOf, tableOf } from './view.js';

/** @import { Part } from './page/part.js' */
/** @import { Press } from './page/table.js' */
/** @import { Queue, State, Task } from './view.js' */

const PERIOD_MS = 500;
const RATE_OVER_MS = 5000;
const MOST_QUEUES = 20;
const MOST_DEAD = 20; // of a queue
const RESULT_STAYS_MS = 20_000;

const byId = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));

// ---- Asking -------------------------------------------------------------------------------------

/** The broker has answered, and said no. Of any other failure nobody knows what it did. */
class Refused extends Error {}

/**
 * @param {string} path
 * @param {string} [method]
 */
async function ask(path, method = 'GET') {
  const response = await fetch(path, { method, signal: AbortSignal.timeout(5000) });
  if (response.ok) return response.status === 204 ? null : response.json();
  const problem = await response.json();
  throw new Refused(problem.detail);
}

const queuePath = (/** @type {string} */ name) => `queues/${encodeURIComponent(name)}`;

let latest = 0; // of the looks: an answer that a newer one overtook is not shown

async function look() {
  const mine = ++latest;
  const state = /** @type {State} */ (await ask('state'));
  const all = queuesOf(state);
  const queues = all.slice(0, MOST_QUEUES);
  const dead = await Promise.all(
    queues.map(({ queue, failed = 0 }) =>
      failed === 0 ? { tasks: [] } : ask(`${queuePath(queue)}/dead?max=${MOST_DEAD}`),
    ),
  );
  return () => {
    if (mine !== latest) return;
    show(state, queues.map((queue, index) => ({ queue, dead: dead[index].tasks })), all.length - queues.length);
  };
}

/** @type {Date | undefined} */
let lastHeard;

/** Looks, and says whether the broker answers. What goes wrong in showing is no fault of its own. */
async function refresh() {
  let showIt;
  try {
    showIt = await look();
  } catch (error) {
    const heard = lastHeard ? ` Its last response was at ${lastHeard.toLocaleTimeString('en-GB')}.` : '';
    const wrong = error instanceof Refused ? `reports: ${error.message}.` : 'is not responding.';
    report(`The broker ${wrong}${heard} Retrying…`, true);
    return;
  }
  lastHeard = new Date();
  report('Live: updated twice a second.', false);
  showIt();
}

/**
 * @param {string} words
 * @param {boolean} isSilent
 */
function report(words, isSilent) {
  setText(byId('status'), words);
  byId('status').classList.toggle('silent', isSilent);
  document.body.classList.toggle('silent-broker', isSilent);
}

async function turn() {
  try {
    if (!document.hidden) await refresh();
  } finally {
    setTimeout(turn, PERIOD_MS);
  }
}

// ---- Showing ------------------------------------------------------------------------------------

/**
 * @param {State} state
 * @param {{queue: Queue, dead: Task[]}[]} shown
 * @param {number} others queues that are not shown
 */
function show(state, shown, others) {
  byId('no-queues').toggleAttribute('hidden', shown.length > 0);
  setText(byId('more-queues'), others > 0 ? `And ${others} more: /queues lists all.` : '');
  keep(byId('queues'), shown, ({ queue }) => queue.queue, makeQueue, (section, { queue, dead }) => {
    const part = (/** @type {string} */ name) => /** @type {Part} */ (section.querySelector(name));
    part('lab-picture').state = pictureOf(state, queue, dead, ratesOf(queue, state.now_ms));
    part('lab-events').state = eventsOf(state, queue.queue);
    const table = part('lab-table');
    table.state = tableOf(queue, dead);
    table.toggleAttribute('hidden', dead.length === 0 && !table.contains(document.activeElement));
  });
}

/** @param {{queue: Queue}} shown */
function makeQueue({ queue: { queue } }) {
  const template = /** @type {HTMLTemplateElement} */ (byId('queue'));
  const section = /** @type {HTMLElement} */ (template.content.firstElementChild?.cloneNode(true));
  setText(/** @type {Element} */ (section.querySelector('h2')), `Queue ${queue}`);
  section.addEventListener('lab-press', (event) => {
    press(queue, /** @type {CustomEvent<Press>} */ (event).detail);
  });
  return section;
}

/** @type {Map<string, {at: number, entered: number, completed: number}[]>} */
const samples = new Map(); // of each queue, the last seconds

/**
 * @param {Queue} queue
 * @param {number} now
 */
function ratesOf({ queue, pending, processing = 0, completed = 0, failed = 0, dropped = 0 }, now) {
  if (pending === undefined) return {};
  const sample = { at: now, entered: pending + processing + completed + failed + dropped, completed };
  const recent = (samples.get(queue) ?? []).filter(({ at }) => now - at <= RATE_OVER_MS);
  samples.set(queue, [...recent, sample]);
  const first = recent[0] ?? sample;
  const rate = (/** @type {'entered' | 'completed'} */ what) => {
    const perSecond = ((sample[what] - first[what]) * 1000) / Math.max(1, now - first.at);
    return `${Math.max(0, perSecond).toFixed(1)} per second`;
  };
  return { in: rate('entered'), out: rate('completed') };
}

// ---- Doing --------------------------------------------------------------------------------------

const busy = new Set(); // tasks: until the answer is there a second press would only be refused

/**
 * @param {string} queue
 * @param {Press} pressed
 */
async function press(queue, { row: id, action, sure }) {
  if (!sure) return tell(`Press again within 5 s to drop task ${id}.`);
  if (busy.has(id)) return;
  busy.add(id);
  const path = `${queuePath(queue)}/dead/${id}`;
  const did =
    action === 'retry'
      ? await tryTo(() => ask(`${path}/retry`, 'POST'), id, `Task ${id} is pending again, with its attempts reset.`)
      : await tryTo(() => ask(path, 'DELETE'), id, `Task ${id} is dropped.`);
  if (did) await refresh(); // takes its row away
  busy.delete(id);
}

/**
 * Says what came of it; true when it was done.
 * @param {() => Promise<unknown>} what
 * @param {string} id
 * @param {string} done
 */
async function tryTo(what, id, done) {
  try {
    await what();
    tell(done);
    return true;
  } catch (error) {
    if (error instanceof Refused) tell(`The broker rejected that: ${error.message}.`);
    else tell(`No response, so task ${id} may or may not have changed. Check the list.`);
    return false;
  }
}

/** @type {ReturnType<typeof setTimeout> | undefined} */
let forget;

/** @param {string} result */
function tell(result) {
  byId('result').textContent = result;
  clearTimeout(forget);
  forget = setTimeout(() => (byId('result').textContent = ''), RESULT_STAYS_MS);
}

byId('origin').textContent = new URL('.', location.href).href.slice(0, -1);
turn();
