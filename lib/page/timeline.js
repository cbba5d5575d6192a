// Merges the events of a cluster's nodes into one list, in which an effect never precedes its cause.
//
// The nodes that a page reads share one machine's clock, so timestamps order the events of different milliseconds. But
// several messages fit into one millisecond. There, each node's own order and the steps of an election decide.
import { listOf } from './headline.js';

/** @import { Happening } from './events.js' */
/** @import { Mood } from './node.js' */

/**
 * @typedef {{number: number, at_ms: number, line: string}} NodeEvent with a line such as "term 3  votes for node 2"
 * @typedef {NodeEvent & {node: number, term?: string, step: number, text: string, mood?: Mood}} Parsed
 */

const MAX_HISTORY = 60; // for each node
const MAX_SHOWN = 40;
const MERGE_WITHIN_MS = 1000;

/** @type {[line: RegExp, words: string, mood?: Mood][]} in the order in which they can cause each other */
const STEPS = [
  [/^starts; its log/, 'started with a log that'],
  [/^starts( with|;)/, 'started$1'],
  [/^(node \d+) is reachable/, 'reached $1'],
  [/^(node \d+) is unreachable/, 'lost contact with $1', 'bad'],
  [/^hands/, 'handed'],
  [/^election timeout: asks .*/, 'timed out and asked for pre-votes', 'warning'],
  [/^asks .*/, 'asked for pre-votes'],
  [/^would/, 'would'],
  [/^(is a candidate.*|starts an election)/, 'started an election', 'warning'],
  [/^steps down/, 'stepped down', 'bad'],
  [/^denies its vote to/, 'refused to vote for'],
  [/^votes/, 'voted'],
  [/^leads.*/, 'became the leader', 'good'],
  [/^returns/, 'returned'],
  [/^follows/, 'followed'],
];

/** Every node logs this during the first election, which says the same. */
const BOOTSTRAPPED = /the cluster is bootstrapped|joined a cluster/;

const isPreVote = (/** @type {NodeEvent} */ { line }) => /would (not )?vote/.test(line);

/**
 * Adds a node's latest events to those that the page has seen. Without a majority the same pre-votes repeat forever,
 * and only the first round is kept.
 * @type {(history: NodeEvent[], latest: NodeEvent[], previous: NodeEvent[]) => NodeEvent[]}
 */
export function extendHistory(history, latest, previous) {
  const all = [...history];
  for (const event of latest.filter(({ line }) => !BOOTSTRAPPED.test(line))) {
    if (previous.some(({ number, at_ms }) => number === event.number && at_ms === event.at_ms)) continue;
    const preVotes = all.slice(all.findLastIndex((old) => !isPreVote(old)) + 1);
    if (!preVotes.some(({ line }) => line === event.line)) all.push(event);
  }
  return all.slice(-MAX_HISTORY);
}

/** @type {(node: number, event: NodeEvent) => Parsed} */
function parse(node, event) {
  const [, term, rest] = /^(?:(\w+ \d+) {2})?(.*)/.exec(event.line) ?? [];
  const step = STEPS.findIndex(([pattern]) => pattern.test(rest));
  if (step < 0) return { ...event, node, term, step: STEPS.length, text: `logged: ${rest}` };
  const [pattern, words, mood] = STEPS[step];
  return { ...event, node, term, step, mood, text: rest.replace(pattern, words) };
}

/** @type {(queues: Parsed[][]) => Parsed[]} takes each node's events, and empties those lists */
function inCausalOrder(queues) {
  /** "voted for node 2" waits for the earlier steps that node 2 took in the same millisecond. */
  const waits = (/** @type {Parsed} */ { text, at_ms, step }) => {
    const named = Number(/node (\d+)/.exec(text)?.[1]);
    const theirs = queues.find(([next]) => next?.node === named) ?? [];
    return Number(theirs.some((cause) => cause.at_ms === at_ms && cause.step < step));
  };
  return queues.flat().flatMap(() => {
    const rest = queues.filter((queue) => queue.length > 0);
    return rest.sort(([a], [b]) => a.at_ms - b.at_ms || waits(a) - waits(b) || a.step - b.step)[0].splice(0, 1);
  });
}

/**
 * Nodes that do the same one after another share a line.
 * @param {{id: number, history?: NodeEvent[]}[]} nodes
 * @param {string} prefix of the nodes' names
 * @returns {Happening[]} newest first
 */
export function timelineOf(nodes, prefix) {
  /** @type {(Parsed & {nodes: Set<string>})[]} */
  const lines = [];
  for (const event of inCausalOrder(nodes.map(({ id, history = [] }) => history.map((one) => parse(id, one))))) {
    const last = lines.at(-1);
    const isSame = last?.text === event.text && last.term === event.term && event.at_ms - last.at_ms < MERGE_WITHIN_MS;
    if (isSame) last.nodes.add(prefix + event.node);
    else lines.push({ ...event, nodes: new Set([prefix + event.node]) });
  }
  return lines.slice(-MAX_SHOWN).reverse().map(({ node, nodes: names, number, at_ms, term, text, mood }) => ({
    id: `${node} ${at_ms} ${number}`,
    time: new Date(at_ms).toLocaleTimeString('en-GB'),
    text: `${listOf([...names].sort())} ${text.replace(/node (?=\d)/g, prefix)}${term ? ` (${term})` : ''}.`,
    mood,
  }));
}
