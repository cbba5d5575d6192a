// Starts three real nodes, and kills the leader. Run it with: node --test cluster.test.ts
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

const NODE = join(import.meta.dirname, "node.ts");
const IDS = [1, 2, 3];
const TIMEOUT_MS = 30_000;

async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  for (const server of servers) server.close();
  return ports;
}

const free = await freePorts(2 * IDS.length);
const ports = new Map(IDS.map((id) => [id, free.pop()]));
const peers = IDS.map((id) => `${id}=127.0.0.1:${free.pop()}`).join(",");
const data = mkdtempSync(join(tmpdir(), "raft-"));
const processes = new Map<number, ChildProcess>();

function startAll(): void {
  for (const [id, port] of ports) {
    const flags = [`--id=${id}`, `--port=${port}`, `--peers=${peers}`, `--data-dir=${data}/${id}`];
    processes.set(id, spawn(process.execPath, [NODE, ...flags], { stdio: ["ignore", process.stderr, "inherit"] }));
  }
}

async function kill(id: number): Promise<void> {
  const child = processes.get(id);
  if (child?.kill("SIGKILL")) await once(child, "exit");
}

/** Tries each node until one answers as the leader. Returns that node's ID and the response's body. */
async function askLeader(method: string, path: string, body?: string): Promise<{ id: number; text: string }> {
  for (const deadline = performance.now() + TIMEOUT_MS; performance.now() < deadline; await sleep(100)) {
    for (const [id, port] of ports) {
      const request = { method, body, signal: AbortSignal.timeout(10_000) };
      const response = await fetch(`http://127.0.0.1:${port}${path}`, request).catch(() => undefined);
      if (response && response.status < 500) return { id, text: await response.text() };
    }
  }
  assert.fail(`no node completed ${method} ${path} within ${TIMEOUT_MS} ms`);
}

after(async () => {
  await Promise.all(IDS.map(kill));
  rmSync(data, { recursive: true });
});

test("writes survive the leader and a restart of all nodes", async () => {
  startAll();
  const leader = await askLeader("PUT", "/kv/greeting", "hello");
  await kill(leader.id);
  assert.equal((await askLeader("GET", "/kv/greeting")).text, "hello");

  await askLeader("PUT", "/kv/greeting", "hello again");
  await Promise.all(IDS.map(kill));
  startAll();
  assert.equal((await askLeader("GET", "/kv/greeting")).text, "hello again");
});
