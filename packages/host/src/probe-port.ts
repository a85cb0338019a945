import type { Network } from './host';

/**
 * Opens a port for a moment, to learn early whether a server could listen on it. A port that a supervisor holds for
 * this process is available.
 * @throws HostError ADDRESS_IN_USE, NETWORK
 */
export async function probePort(network: Network, address: { host: string; port: number }): Promise<void> {
  if (network.isSupervised?.(address.port) === true) return;
  const listener = await network.listen({ ...address, tls: 'host' }, (connection) => connection.destroy());
  await listener.close();
}
