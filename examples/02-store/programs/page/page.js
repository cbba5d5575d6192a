// The store's dashboard: every node's role, and its replica of each key.
import { runDashboard } from './page/dashboard.js';
import { readReport, replicasOf } from './view.js';

runDashboard({
  prefix: 'store-',
  read: readReport,
  show: replicasOf,
  request: (method, form) => ({ method, query: `?level=${form.get('level')}` }),
});
