import type { Network } from './host';

/**
 * Tells the network that an inbound connection belongs to a node of the cluster, such as a slave or a Raft member, so
 * that clients cannot displace it. Call this only after the peer has been verified.
 * @param remote the peer's `ip:port`
 */
export function identifyNode(network: Network, remote: string): void {
  // A connection that was accepted beyond the connection limit is closed within seconds, unless it is confirmed.
  network.reservedConnection?.(remote)?.confirm();
  // With access control, all connections without a user have one share of the processing time together, and are closed
  // first at the connection limit. A user name of its own exempts this connection from both.
  if (network.hasAccessControl) network.identifyConnection?.(remote, `node at ${remote}`);
}
