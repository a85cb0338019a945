import type { Network } from '@batonmq/host';

/** Makes a slave's connection a user of its own. Anonymous ones share their turns, and the connection limit closes them first. */
export function identifySlave(network: Network, remote: string): void {
  // Without access control, the call would turn the sharing on.
  if (network.timeShares !== undefined) network.shareConnections?.()(remote, `slave at ${remote}`);
}
