// Raft's dashboard: every node's role, log and events.
import './page/events.js';
import { runDashboard } from './page/dashboard.js';
import { eventsOf, logsOf, reportOf } from './view.js';

/** @import { Part } from './page/part.js' */

const events = /** @type {Part} */ (document.querySelector('lab-events'));
const narrow = matchMedia('(max-width: 50rem)');

runDashboard({
  prefix: 'node-',
  async read(get) {
    const [cluster, log] = await Promise.all(['cluster', 'log'].map(async (path) => (await get(path)).json()));
    return reportOf(cluster, log);
  },
  show(nodes) {
    events.state = eventsOf(nodes);
    return logsOf(nodes, narrow.matches ? 3 : 5);
  },
  request: (button) => ({
    method: button === 'PUT' ? 'PUT' : 'GET',
    query: button === 'STALE' ? '?consistency=stale' : '',
  }),
});
