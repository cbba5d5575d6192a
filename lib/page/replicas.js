// Raft's logs and the store's replicas as the table of a <lab-cluster>, for real and simulated nodes alike.

/** @import { Chip, Table } from './cluster.js' */

const TOO_LONG = /^(.{40}).+/su;

export const ROLE_TONES = /** @type {const} */ ({ leader: 'accent', candidate: 'warning', follower: undefined });

/**
 * @typedef {object} Log
 * @property {string} title
 * @property {boolean} isStale
 * @property {number} commit
 * @property {{index: number, term: number, change: string}[]} entries in order
 */

/**
 * The last `width` indexes of the longest log, with a row for each log.
 * @param {Log[]} logs
 * @param {number} width
 * @returns {Table}
 */
export function logTable(logs, width) {
  const last = Math.max(width, ...logs.map(({ entries }) => entries.at(-1)?.index ?? 0));
  const indexes = Array.from({ length: width }, (_, column) => last - width + 1 + column);
  const rows = logs.map(({ title, isStale, commit, entries }) => {
    const cells = indexes.map((index) =>
      entries
        .filter((entry) => entry.index === index)
        .map(({ term, change }) => ({
          text: change.replace(TOO_LONG, '$1…'),
          note: `t${term}`,
          series: term,
          pending: index > commit ? 'not known to be committed' : undefined,
        })),
    );
    const end = entries.at(-1)?.index ?? 0;
    if (end > 0 && end < indexes[0])
      return { title, isStale, cells: cells.map((_, column) => (column ? [] : [behind(end)])) };
    return { title, isStale, cells };
  });
  const caption = 'Each log by index. t2 is term 2, and an entry is dashed until its node knows that it is committed.';
  return { caption, columns: indexes.map(String), rows };
}

/** @type {(end: number) => Chip} */
const behind = (end) => ({ text: 'ends', note: `at ${end}`, tone: 'warning' });

/** The value of a replica of which only the version is known. */
export const UNKNOWN = '…';

/** @typedef {{version: string, value?: string}} Replica a version such as "2.7"; a deleted key has no value */

/** @type {(a: Replica, b: Replica) => number} */
const byVersion = (a, b) => a.version.localeCompare(b.version, 'en', { numeric: true });

/**
 * One chip for each node's replica of a key.
 * @param {(Replica | undefined)[]} replicas
 * @returns {Chip[]}
 */
export function replicaChips(replicas) {
  const present = replicas.filter((replica) => replica !== undefined);
  const newest = present.toSorted(byVersion).at(-1);
  return replicas.map((replica) => {
    if (!replica) return { text: 'none', note: 'no version', tone: 'quiet', pending: 'missing' };
    const { version, value } = replica;
    const text = value ?? '(deleted)';
    const rivals = present.filter((other) => other.version === version && other.value !== UNKNOWN);
    if (value !== UNKNOWN && rivals.some((other) => other.value !== value)) {
      return { text, note: `${version}, conflict`, tone: 'bad' };
    }
    return version === newest?.version
      ? { text, note: version, tone: 'good' }
      : { text, note: `${version}, stale`, tone: 'warning' };
  });
}
