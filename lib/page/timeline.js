// Merges the events of a cluster's nodes into one list, in which an effect never precedes its cause.
//
// The nodes that a page reads share one machine's clock, so timestamps order the events of different milliseconds. But
// several messages fit into one millisecond. There, each node's own order and the steps of an election decide.
import { listOf } from './headline.js';

/** @import { Happening } from './events.js' */
/** @import { Mood } from './node.js' */

/**
 * @typedef {object} NodeEvent see recent_events.hpp
 * @property {number} number
 * @property {number} at_ms
 * @property {string} line as in the node's log; it is shown only if the kind is missing or unknown
 * @property {string} [kind]
 * @property {number} [peer]
 * @property {string} [detail]
 * @property {number} [term] or epoch
 * @property {number} [since] when the node's unbroken sequence of events began; extendHistory adds it
 *
 * @typedef {NodeEvent & {node: number, step: number, text: string, mood?: Mood}} Described
 */

const MAX_HISTORY = 60; // for each node
const MAX_SHOWN = 40;
const MERGE_WITHIN_MS = 1000;

/** @type {[kind: string, words: string, mood?: Mood][]} in the order in which they can cause each other */
const STEPS = [
  ['start', 'started'],
  ['reachable', 'regained contact with {peer}'],
  ['unreachable', 'lost contact with {peer}', 'bad'],
  ['transfer', 'handed the leadership to {peer}'],
  ['timeout', 'timed out and asked for pre-votes', 'warning'],
  ['pre_vote_request', 'asked for pre-votes'],
  ['pre_vote_denied', 'would not vote for {peer}'],
  ['pre_vote', 'would vote for {peer}'],
  ['election', 'started an election', 'warning'],
  ['step_down', 'stepped down', 'bad'],
  ['vote_denied', 'refused to vote for {peer}'],
  ['vote', 'voted for {peer}'],
  ['leader', 'became the leader', 'good'],
  ['election_lost', 'returned to follower'],
  ['follow', 'followed {peer}'],
];
const PRE_VOTE_KINDS = ['timeout', 'pre_vote_request', 'pre_vote_denied', 'pre_vote'];

const isPreVote = (/** @type {NodeEvent} */ { kind = '' }) => PRE_VOTE_KINDS.includes(kind);

/**
 * Every node bootstraps during the first election, and reaches every peer whenever it starts.
 * @type {(event: NodeEvent, history: NodeEvent[]) => boolean}
 */
function isRoutine({ kind, peer }, history) {
  if (kind !== 'reachable') return kind === 'bootstrap';
  return history.findLast((old) => old.peer === peer || old.kind === 'start')?.kind !== 'unreachable';
}

/**
 * Adds a node's latest events to those that the page has seen. Without a majority the same pre-votes repeat forever,
 * and only the first round is kept. If two reports share no event, the node has restarted, or may have done so unseen.
 * @type {(history: NodeEvent[], latest: NodeEvent[], previous: NodeEvent[]) => NodeEvent[]}
 */
export function extendHistory(history, latest, previous) {
  const all = [...history];
  /** @param {NodeEvent} event */
  const isKnown = (event) => previous.some(({ number, at_ms }) => number === event.number && at_ms === event.at_ms);
  const since = latest.some(isKnown) ? history.at(-1)?.since : latest[0]?.at_ms;
  for (const event of latest) {
    if (isRoutine(event, all) || isKnown(event)) continue;
    const preVotes = all.slice(all.findLastIndex((old) => !isPreVote(old)) + 1);
    if (!preVotes.some(({ line }) => line === event.line)) all.push({ ...event, since });
  }
  return all.slice(-MAX_HISTORY);
}

/** @type {(node: number, event: NodeEvent) => Described} */
function describe(node, event) {
  const step = STEPS.findIndex(([kind]) => kind === event.kind);
  if (step < 0) return { ...event, node, term: undefined, step: STEPS.length, text: `logged: ${event.line}` };
  const [, words, mood] = STEPS[step];
  const text = words.replace('{peer}', `node ${event.peer}`) + (event.detail ? `: ${event.detail}` : '');
  return { ...event, node, step, mood, text };
}

/**
 * A node logs its vote once the vote is on disk. By then, the candidate may have won with the other nodes' votes.
 * @type {(history: NodeEvent[]) => NodeEvent[]}
 */
function withVotesBeforeFollows(history) {
  /** @type {NodeEvent[]} */
  const ordered = [];
  for (const event of history) {
    const { kind, peer, term, since } = event;
    const index = ordered.findIndex(
      (old) => old.kind === 'follow' && old.peer === peer && old.term === term && old.since === since,
    );
    if (kind === 'vote' && index >= 0) ordered.splice(index, 0, { ...event, at_ms: ordered[index].at_ms });
    else ordered.push(event);
  }
  return ordered;
}

/** @type {(queues: Described[][]) => Described[]} takes each node's events, and empties those lists */
function inCausalOrder(queues) {
  /** "voted for node 2" waits for the earlier steps that node 2 took in the same millisecond. */
  const waits = (/** @type {Described} */ { peer, at_ms, step }) => {
    const theirs = queues.find(([next]) => next?.node === peer) ?? [];
    return Number(theirs.some((cause) => cause.at_ms === at_ms && cause.step < step));
  };
  return queues.flat().flatMap(() => {
    const rest = queues.filter((queue) => queue.length > 0);
    return rest.sort(([a], [b]) => a.at_ms - b.at_ms || waits(a) - waits(b) || a.step - b.step)[0].splice(0, 1);
  });
}

/**
 * Nodes that do the same one after another share a line. Once every node has restarted, the earlier events are left
 * out: they belong to another run, which may have used the same terms.
 * @param {{id: number, history?: NodeEvent[]}[]} nodes
 * @param {string} prefix of the nodes' names
 * @param {string} [termName] what the system calls a term
 * @returns {Happening[]} newest first
 */
export function timelineOf(nodes, prefix, termName = 'term') {
  /** @type {(Described & {nodes: Set<string>})[]} */
  const lines = [];
  const runStart = Math.min(...nodes.flatMap(({ history = [] }) => history.slice(-1)).map(({ since = 0 }) => since));
  const queues = nodes.map(({ id, history = [] }) =>
    withVotesBeforeFollows(history.filter(({ at_ms }) => at_ms >= runStart)).map((one) => describe(id, one)),
  );
  for (const event of inCausalOrder(queues)) {
    const last = lines.at(-1);
    const isSame = last?.text === event.text && last.term === event.term && event.at_ms - last.at_ms < MERGE_WITHIN_MS;
    if (isSame) last.nodes.add(prefix + event.node);
    else lines.push({ ...event, nodes: new Set([prefix + event.node]) });
  }
  const inTerm = (term = 0) => (term ? ` (${termName} ${term})` : '');
  /** @type {(names: Set<string>, text: string) => string} */
  const sentence = (names, text) =>
    `${listOf([...names].sort())} ${names.size > 1 ? text.replace(/: its? /, ': each ') : text}`;
  return lines.slice(-MAX_SHOWN).reverse().map(({ node, nodes: names, number, at_ms, term, text, mood }) => ({
    id: `${node} ${at_ms} ${number}`,
    time: new Date(at_ms).toLocaleTimeString('en-GB'),
    text: `${sentence(names, text.replace(/node (?=\d)/g, prefix))}${inTerm(term)}.`,
    mood,
  }));
}
