// The nodes' responses as the states of the dashboard's components.
import { isOwnCore } from './page/frame.js';
import { replicaChips, UNKNOWN } from './page/replicas.js';

/** @import { Chip, Table } from './page/cluster.js' */
/** @import { Node, Report } from './page/dashboard.js' */
/** @import { Replica } from './page/replicas.js' */

/**
 * As in openapi.yaml.
 *
 * @typedef {object} Cluster
 * @property {number} id
 * @property {Report['role']} [role]
 * @property {number} [epoch]
 * @property {number} [leader]
 * @property {boolean} [hears_majority]
 * @property {{id: number, heard?: boolean}[]} members
 *
 * @typedef {{key: string, version: string, deleted: boolean, others: {id: number, version: string}[]}} Copy
 * @typedef {{copies: Copy[], more: boolean}} Copies
 *
 * @typedef {Report & {replicas: Map<string, Replica & Copy>, hasMore: boolean}} StoreReport
 * @typedef {(path: string) => Promise<Response>} Get
 */

const MAX_KEYS = 20;
const MAX_VALUE_BYTES = 60;

/**
 * A read at level one is served from the node's own replica. A long or binary value is shown as its size.
 * @type {(get: Get, copy: Copy) => Promise<Replica & Copy>}
 */
async function readReplica(get, copy) {
  if (copy.deleted) return copy;
  const response = await get(`kv/${encodeURIComponent(copy.key)}?level=one`);
  const bytes = await response.arrayBuffer();
  const version = response.headers.get('ETag')?.replaceAll('"', '');
  // The key was deleted meanwhile, or the node is too busy: the next poll tries again.
  if (!response.ok || !version) return { ...copy, value: UNKNOWN };
  const text = bytes.byteLength <= MAX_VALUE_BYTES ? new TextDecoder().decode(bytes) : '\uFFFD';
  return { ...copy, version, value: text.includes('\uFFFD') ? `<${bytes.byteLength} B>` : text };
}

/** @type {(get: Get, previous?: StoreReport) => Promise<StoreReport>} */
export async function readReport(get, previous) {
  /** @type {[Cluster, Copies, Pick<Report, 'events'>]} */
  const [{ id, role, epoch, leader, members, hears_majority }, { copies, more }, { events }] = await Promise.all([
    get('cluster').then((response) => response.json()),
    get('copies').then((response) => response.json()),
    get('events').then((response) => response.json()),
  ]);
  // After a restart, which has new events, the same version may have another value. So it may without epochs.
  const isSameRun = epoch && previous?.events.some((old) => events.some(({ at_ms }) => at_ms === old.at_ms));
  const replicas = await Promise.all(
    copies.slice(0, MAX_KEYS).map((copy) => {
      const { version, value } = (isSameRun && previous?.replicas.get(copy.key)) || {};
      if (version === copy.version && value !== UNKNOWN) return { ...copy, value };
      return readReplica(get, copy).catch(() => ({ ...copy, value: UNKNOWN })); // the core may never reply
    }),
  );
  return {
    id,
    role,
    leader,
    events,
    term: epoch ?? 0,
    note: epoch === undefined ? '' : `epoch ${epoch}`,
    members: members.map((member) => member.id),
    voters: members.map((member) => member.id),
    hasMajority: hears_majority,
    reaches: new Map(members.flatMap(({ id: peer, heard }) => (heard === undefined ? [] : [[peer, heard]]))),
    replicas: new Map(replicas.map((replica) => [replica.key, replica])),
    hasMore: more || copies.length > MAX_KEYS,
  };
}

/**
 * For a node that this page cannot read, another node may know the version.
 * @type {(nodes: Node<StoreReport>[], key: string) => Chip[][]}
 */
function cellsOf(nodes, key) {
  const read = nodes.flatMap(({ report }) => report?.replicas.get(key) ?? []);
  const replicas = nodes.map(({ id, report }) => {
    // A node lists only its first keys, so the absence of a later one means nothing.
    if (report) return report.replicas.get(key) ?? (report.hasMore ? null : undefined);
    const version = read.flatMap(({ others }) => others).find((other) => other.id === id)?.version;
    if (!version) return null;
    return version === '0.0' ? undefined : (read.find((one) => one.version === version) ?? { version, value: UNKNOWN });
  });
  return replicaChips(replicas.map((replica) => replica ?? undefined)).map((chip, index) => {
    const { report, isLive } = nodes[index];
    if (replicas[index] === null) return [{ text: 'unknown', tone: 'quiet' }];
    return [report && !isLive ? { ...chip, tone: 'quiet', pending: 'as last reported' } : chip];
  });
}

/** @type {(nodes: Node<StoreReport>[]) => Table} */
export function replicasOf(nodes) {
  const keys = [...new Set(nodes.flatMap(({ report }) => [...(report?.replicas.keys() ?? [])]))].sort();
  const isPartial = keys.length > MAX_KEYS || nodes.some(({ report }) => report?.hasMore);
  const extent = isPartial ? `the first ${MAX_KEYS} keys` : 'each key';
  const none = isOwnCore() ? 'No node has reported a key on its disk.' : 'No keys yet. Write one below.';
  return {
    caption: keys.length > 0 ? `The value and version of ${extent} on each node` : none,
    columns: nodes.map(({ title }) => title),
    rows: keys.slice(0, MAX_KEYS).map((key) => ({ title: key, cells: cellsOf(nodes, key) })),
  };
}
