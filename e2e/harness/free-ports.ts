import { createServer, type Server } from 'node:net';

const taken = new Set<number>();

/**
 * Returns the first of `count` consecutive free loopback ports; this process never returns a port twice. The range is
 * below the ephemeral ports and the local cluster's ports, to avoid races.
 */
export async function freePorts(count = 1): Promise<number> {
  for (let tries = 0; tries < 500; tries++) {
    const first = 12_000 + Math.floor(Math.random() * 7_900);
    const ports = Array.from({ length: count }, (_, i) => first + i);
    if (ports.some((port) => taken.has(port))) continue;
    // The ports are recorded before the probe, because a concurrent caller could draw them while it runs.
    for (const port of ports) taken.add(port);
    if (await areFree(ports)) return first;
  }
  throw new Error(`no ${count} neighbouring free ports found`);
}

async function areFree(ports: readonly number[]): Promise<boolean> {
  for (const port of ports) {
    const free = await new Promise<boolean>((resolve) => {
      const server: Server = createServer();
      server.once('error', () => resolve(false));
      server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
    });
    if (!free) return false;
  }
  return true;
}
