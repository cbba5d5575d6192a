// The nodes' responses as the states of the dashboard's components.
import { logTable } from './page/replicas.js';

/** @import { Node, Report } from './page/dashboard.js' */
/** @import { EventsState } from './page/events.js' */

/**
 * As in openapi.yaml.
 *
 * @typedef {object} Cluster
 * @property {number} id
 * @property {Report['role']} role
 * @property {number} term
 * @property {number} [leader]
 * @property {number} commit_index
 * @property {{id: number}[]} members
 *
 * @typedef {object} Log
 * @property {{index: number, term: number, change: string}[]} entries
 * @property {{id: number, heard: boolean}[]} nodes
 * @property {{number: number, at_ms: number, line: string}[]} told
 *
 * @typedef {Report & {commit: number, log: Log}} RaftReport
 */

const MAX_EVENTS = 20;

/** @type {(cluster: Cluster, log: Log) => RaftReport} */
export function reportOf({ id, role, term, leader, commit_index, members }, log) {
  // Followers exchange no messages with each other while they have a leader.
  const peers = log.nodes.filter((peer) => !leader || leader === id || leader === peer.id);
  return {
    id,
    role,
    leader,
    note: `term ${term}`,
    members: members.map((member) => member.id),
    reaches: new Map(peers.map((peer) => [peer.id, peer.heard])),
    commit: commit_index,
    log,
  };
}

/**
 * @param {Node<RaftReport>[]} nodes
 * @param {number} width
 */
export function logsOf(nodes, width) {
  const logs = nodes.flatMap(({ title, report, isLive }) =>
    report ? [{ title, isStale: !isLive, commit: report.commit, entries: report.log.entries }] : [],
  );
  return logTable(logs, width);
}

/** @type {(nodes: Node<RaftReport>[]) => EventsState} */
export function eventsOf(nodes) {
  const all = nodes.flatMap(({ title, report }) => (report?.log.told ?? []).map((event) => ({ title, ...event })));
  const latest = all.sort((a, b) => b.at_ms - a.at_ms || b.number - a.number).slice(0, MAX_EVENTS);
  return {
    title: 'Newest first',
    none: 'Nothing yet.',
    events: latest.map(({ title, number, at_ms, line }) => ({
      id: `${title} ${at_ms} ${number}`,
      time: new Date(at_ms).toLocaleTimeString('en-GB'),
      text: `${title}, ${line.replace('  ', ': ')}`,
    })),
  };
}
