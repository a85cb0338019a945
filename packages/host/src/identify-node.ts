import type { Network } from './host';

/**
 * Makes the verified link of a slave or a Raft member a user of its own. Anonymous connections share their turns, and
 * the connection limit closes them first.
 */
export function identifyNode(network: Network, remote: string): void {
  network.reservedConnection?.(remote)?.confirm();
  if (network.hasAccessControl) network.identifyConnection?.(remote, `node at ${remote}`);
}
