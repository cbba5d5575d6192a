// Raft's dashboard: every node's role, log and events.
import { runDashboard } from './page/dashboard.js';
import { logsOf, reportOf } from './view.js';

const narrow = matchMedia('(max-width: 78rem)');

runDashboard({
  prefix: 'node-',
  async read(get) {
    const [cluster, log] = await Promise.all(['cluster', 'log'].map(async (path) => (await get(path)).json()));
    return reportOf(cluster, log);
  },
  show: (nodes) => logsOf(nodes, narrow.matches ? 3 : 5),
  request: (button) => ({
    method: button === 'PUT' ? 'PUT' : 'GET',
    query: button === 'STALE' ? '?consistency=stale' : '',
  }),
  consequences: {
    needsMajority: 'writes',
    withoutMajority: 'Up-to-date reads need a majority too. “Read locally” still works, but may be stale.',
  },
  experiments: [
    {
      title: 'Kill the leader',
      text: 'Follow the election in the events. Write a value, then bring the old leader back and watch its log.',
      question: 'Does another node win an election? Bring the old leader back. Which role does it take?',
      fault: 'kill',
    },
    {
      title: 'Freeze the leader',
      text: 'The other nodes elect a new leader. What does the old leader do when it wakes up?',
      question: 'Do the other nodes elect a new leader? What does the old leader do when it wakes up?',
      fault: 'pause',
    },
    {
      title: 'Lose the majority',
      text: 'Try a write and both kinds of read. Bring back one node and try again, then the other two.',
      question: 'Can two nodes win an election? Bring back one node, then the other two. What changes each time?',
      steps: [['kill', 'node-3', 'node-4', 'node-5'], ['restart', 'node-3'], ['restart', 'node-4', 'node-5']],
    },
  ],
});
