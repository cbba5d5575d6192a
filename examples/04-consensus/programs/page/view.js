// The nodes' responses as the states of the dashboard's components.
import { logTable } from './page/replicas.js';

/** @import { Node, Report } from './page/dashboard.js' */

/**
 * As in openapi.yaml.
 *
 * @typedef {object} Cluster
 * @property {number} id
 * @property {Report['role']} [role]
 * @property {number} term
 * @property {number} [leader]
 * @property {number} commit_index
 * @property {{id: number, role: string}[]} members
 *
 * @typedef {object} Log
 * @property {{index: number, term: number, change: string}[]} entries
 * @property {{id: number, heard: boolean}[]} nodes
 * @property {{number: number, at_ms: number, line: string}[]} told
 *
 * @typedef {Report & {commit: number, log: Log}} RaftReport
 */

/** @type {(cluster: Cluster, log: Log) => RaftReport} */
export function reportOf({ id, role, term, leader, commit_index, members }, log) {
  // Followers exchange no messages with each other while they have a leader.
  const peers = log.nodes.filter((peer) => !leader || leader === id || leader === peer.id);
  const voters = members.filter((member) => member.role !== 'learner').map((member) => member.id);
  const reached = voters.filter((voter) => voter === id || peers.some((peer) => peer.id === voter && peer.heard));
  return {
    id,
    role,
    leader,
    term,
    voters,
    hasMajority: 2 * reached.length > voters.length,
    events: log.told,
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
