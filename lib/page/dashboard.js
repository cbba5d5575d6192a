// What the dashboards of the store and of Raft share: polling every node, the map of the cluster, and the form.
import './cluster.js';
import { inRing } from './layout.js';
import { keep, make, setText } from './part.js';
import { ROLE_TONES } from './replicas.js';

/** @import { Link, Member, Table } from './cluster.js' */
/** @import { Part } from './part.js' */

/**
 * @typedef {object} Report what a node says about itself
 * @property {number} id
 * @property {keyof typeof ROLE_TONES} role
 * @property {string} note "term 3"
 * @property {number} [leader]
 * @property {number[]} members
 * @property {Map<number, boolean>} reaches for each peer that it expects messages from, whether they arrive
 */

/**
 * @template {Report} R
 * @typedef {object} Node
 * @property {number} id
 * @property {string} title
 * @property {R} [report] the latest, unless this page has never reached the node
 * @property {boolean} isLive whether it responded to the latest poll
 */

/**
 * @template {Report} R
 * @typedef {object} Dashboard
 * @property {string} prefix of the nodes' names
 * @property {(get: (path: string) => Promise<Response>, previous?: R) => Promise<R>} read
 * @property {(nodes: Node<R>[]) => Table} show returns the table, and may update the rest of the page
 * @property {(button: string, form: FormData) => {method: string, query: string}} request
 */

const PERIOD_MS = 500;
const POLL_TIMEOUT_MS = 2000;
const REQUEST_TIMEOUT_MS = 15_000;
/** The base of the URLs of the node that served this page. */
const OWN = '';

const byId = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
const sleep = () => new Promise((resolve) => setTimeout(resolve, PERIOD_MS));
const get = (/** @type {string} */ url) => fetch(url, { signal: AbortSignal.timeout(POLL_TIMEOUT_MS) });

/** The other nodes of --dashboard-ports. They accept this page only if it came straight from one of those ports. */
async function otherBases() {
  /** @type {number[] | undefined} */
  const ports = await get('page/ports.json')
    .then((response) => response.json())
    .catch(() => undefined);
  if (!ports) return undefined;
  const { hostname, port } = location;
  if (!['127.0.0.1', 'localhost'].includes(hostname) || !ports.includes(Number(port))) return [];
  return ports.filter((other) => other !== Number(port)).map((other) => `http://${hostname}:${other}/`);
}

/**
 * A node that this page cannot read is described by those that it can.
 * @param {Node<Report>[]} nodes
 * @param {Report[]} live
 * @returns {Member[]}
 */
function membersOf(nodes, live) {
  return nodes.map(({ id, title, report, isLive }, index) => {
    const member = { id: title, title, place: inRing(index, nodes.length), timer: 1 };
    if (report && isLive) return { ...member, role: report.role, note: report.note, tone: ROLE_TONES[report.role] };
    if (report) return { ...member, fault: 'not responding' };
    const opinions = live.map(({ reaches }) => reaches.get(id));
    if (opinions.includes(false) && !opinions.includes(true)) return { ...member, fault: 'unreachable' };
    if (live.some(({ leader }) => leader === id)) return { ...member, role: 'leader', tone: 'accent' };
    return { ...member, note: opinions.includes(true) ? 'reachable' : 'no report', timer: 0 };
  });
}

/**
 * @param {Node<Report>[]} nodes
 * @returns {(Link & {words: string})[]}
 */
function linksOf(nodes) {
  /** @type {(node: Node<Report>, peer: Node<Report>) => boolean | undefined} */
  const reaches = ({ report, isLive }, { id }) => (isLive ? report?.reaches.get(id) : undefined);
  return nodes.flatMap((a, index) =>
    nodes.slice(index + 1).flatMap((b) => {
      const opinions = [reaches(a, b), reaches(b, a)];
      const link = {
        from: a.title,
        to: b.title,
        isBroken: opinions.includes(false),
        words: `${a.title} and ${b.title}`,
      };
      return opinions.every((opinion) => opinion === undefined) ? [] : [link];
    }),
  );
}

/** @type {(response: Response, key: string) => Promise<string>} */
async function outcomeOf(response, key) {
  const version = response.headers.get('ETag')?.replaceAll('"', '');
  if (response.status === 204) return `Done: ${key} has version ${version}.`;
  if (response.status === 200) return `${key} is “${await response.text()}”, version ${version}.`;
  return (await response.json()).detail;
}

/** @param {Dashboard<Report>['request']} request */
function handleForm(request) {
  const form = /** @type {HTMLFormElement} */ (byId('ask'));
  form.addEventListener('submit', async (event) => {
    event.preventDefault();
    const fields = new FormData(form);
    const key = String(fields.get('key'));
    const { method, query } = request(/** @type {HTMLButtonElement} */ (event.submitter).value, fields);
    const url = `${fields.get('node') ?? OWN}kv/${encodeURIComponent(key)}${query}`;
    const body = method === 'PUT' ? String(fields.get('value')) : undefined;
    byId('result').textContent = 'Waiting for the response…';
    byId('result').textContent = await fetch(url, { method, body, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) })
      .then((response) => outcomeOf(response, key))
      .catch(() =>
        method === 'GET'
          ? 'No response. Try another node.'
          : 'No response, so the change may or may not have been made.',
      );
  });
}

/**
 * @template {Report} R
 * @param {Dashboard<R>} dashboard
 * @param {Map<string, {report?: R, isLive: boolean}>} sources by the base of their URLs
 */
function draw({ prefix, show }, sources) {
  const known = [...sources].flatMap(([base, { report, isLive }]) => (report ? [{ base, report, isLive }] : []));
  const live = known.filter(({ isLive }) => isLive).map(({ report }) => report);
  const reports = live.length > 0 ? live : known.map(({ report }) => report);
  const ids = [...new Set(reports.flatMap(({ id, members }) => [id, ...members]))].sort((a, b) => a - b);
  const nodes = ids.map((id) => ({
    id,
    title: prefix + id,
    isLive: false,
    ...known.find((one) => one.report.id === id),
  }));
  const links = linksOf(nodes);
  const cluster = /** @type {Part} */ (document.querySelector('lab-cluster'));
  cluster.state = { members: membersOf(nodes, live), links, table: show(nodes) };

  const broken = links.filter(({ isBroken }) => isBroken).map(({ words }) => words);
  setText(byId('links'), broken.length > 0 ? `Messages are not getting through between ${broken.join(', ')}.` : '');
  const own = sources.get(OWN);
  const name = own?.report ? prefix + own.report.id : 'the node';
  const extent =
    sources.size > 1 ? `${live.length} of ${ids.length} nodes are responding` : `This is the view of ${name}`;
  const outage = `This page came from ${name}, which is not responding. ${live.length > 0 ? extent : 'Retrying'}`;
  setText(byId('status'), `${own?.isLive ? extent : outage}.`);
  byId('status').classList.toggle('silent', !own?.isLive);

  const choices = known.toSorted((a, b) => a.report.id - b.report.id);
  const makeOption = (/** @type {{base: string}} */ { base }) =>
    Object.assign(make('option'), { value: base, defaultSelected: base === OWN });
  keep(
    byId('node'),
    choices,
    ({ base }) => base,
    makeOption,
    (option, { report }) => setText(option, prefix + report.id),
  );
}

/**
 * Each node is polled by itself, so that a frozen one does not delay the others.
 * @template {Report} R
 * @param {Dashboard<R>} dashboard
 */
export async function runDashboard(dashboard) {
  /** @type {Map<string, {report?: R, isLive: boolean}>} */
  const sources = new Map();

  /** @param {string} base */
  async function pollOnce(base) {
    const previous = sources.get(base)?.report;
    const report = await dashboard.read((path) => get(base + path), previous).catch(() => undefined);
    sources.set(base, { report: report ?? previous, isLive: report !== undefined });
    draw(dashboard, sources);
  }

  /** @param {string} base */
  async function poll(base) {
    for (; ; await sleep()) if (!document.hidden) await pollOnce(base);
  }

  handleForm(dashboard.request);
  await pollOnce(OWN);
  poll(OWN);
  let others = await otherBases();
  for (; !others; others = await otherBases()) await sleep();
  for (const base of others) poll(base);
}
