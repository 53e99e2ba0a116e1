import { createServer } from 'node:net';

/**
 * Ports are picked below the ephemeral range, so that the kernel cannot assign one to another socket before
 * its server binds it.
 */
const firstPort = 20_000;
const portCount = 10_000;
let next = (process.pid * 100) % portCount;

/** A free TCP port on 127.0.0.1 for a program that cannot listen on port 0. Consecutive calls return different ports. */
export async function freePort(): Promise<number> {
  for (let tries = 0; tries < portCount; tries++) {
    const port = firstPort + (next++ % portCount);
    if (await isFree(port)) return port;
  }
  throw new Error(`no free port from ${firstPort} to ${firstPort + portCount - 1}`);
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
