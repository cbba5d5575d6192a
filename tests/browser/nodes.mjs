// Real nodes behind a live page.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';

function isFree(port) {
  const probe = createServer();
  return new Promise((resolve) => {
    probe.once('error', () => resolve(false)).listen(port, '127.0.0.1', () => probe.close(() => resolve(true)));
  });
}

/** The first of `count` free ports, below those that the system hands out by itself. */
export async function freePort(count = 1) {
  const port = 10000 + Math.floor(Math.random() * 22000);
  const free = await Promise.all(Array.from({ length: count }, (_, offset) => isFree(port + offset)));
  return free.every(Boolean) ? port : freePort(count);
}

/** Three nodes of `program`, counted from 0 and not started yet. Their data goes below `folder`. */
export async function threeNodes(program, folder, { sharesDashboards = false } = {}) {
  const free = new Set();
  while (free.size < 6) free.add(await freePort());
  const ports = [...free];
  const peers = ports.slice(3).map((port, node) => `${node + 1}=127.0.0.1:${port}`);
  const running = new Map();

  async function start(node) {
    const flags = ['--id', node + 1, '--port', ports[node], '--peers', peers.join(), '--data-dir', `${folder}/${node}`];
    if (sharesDashboards) flags.push('--dashboard-ports', ports.slice(0, 3).join());
    const started = spawn(program, flags.map(String), { stdio: ['ignore', 'ignore', 'pipe'] });
    running.set(node, started);
    started.once('exit', () => running.delete(node));
    await new Promise((resolve, reject) => {
      started.stderr.setEncoding('utf8').on('data', (said) => said.includes('listening on') && resolve());
      started.once('exit', () => reject(new Error(`node ${node + 1} ended`)));
    });
  }

  async function stop(node) {
    running.get(node).kill('SIGKILL');
    await once(running.get(node), 'exit');
  }

  return {
    start,
    stop,
    startAll: () => Promise.all([0, 1, 2].map(start)),
    stopAll: () => Promise.all([...running.keys()].map(stop)),
    originOf: (node) => `http://127.0.0.1:${ports[node]}`,
  };
}
