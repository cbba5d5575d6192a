// Locks a folder. Node has no flock(), and a plain lock file would stay locked after a crash. So each process
// listens on a Unix socket in the folder: the kernel refuses connections to that socket once the process has exited.
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readdirSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { resolve } from "node:path";

async function hasListener(path: string): Promise<boolean> {
  const socket = connect({ path });
  try {
    await once(socket, "connect");
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code !== "ECONNREFUSED" && code !== "ENOENT";
  } finally {
    socket.destroy();
  }
}

/** Returns false if another process has the lock. Otherwise this process has the lock until it exits. */
export async function tryLock(folder: string): Promise<boolean> {
  const previousFolder = process.cwd();
  process.chdir(folder); // a socket's path is limited to about 100 bytes
  try {
    // Listen first and look second, so that two processes that start together cannot both miss each other.
    const ours = `lock-${randomUUID()}`;
    await once(createServer((socket) => socket.destroy()).listen({ path: ours }), "listening");
    const path = resolve(ours);
    process.on("exit", () => rmSync(path, { force: true }));
    for (const entry of readdirSync(".", { withFileTypes: true })) {
      if (!entry.isSocket() || !entry.name.startsWith("lock-") || entry.name === ours) continue;
      if (await hasListener(entry.name)) return false;
      rmSync(entry.name, { force: true });
    }
    return true;
  } finally {
    process.chdir(previousFolder);
  }
}
