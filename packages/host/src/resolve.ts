import { isHostName, parseAddress } from './address';
import type { Network } from './host';

/**
 * Resolves `name:port` to one `ip:port` per server. A dual-stack server has a record of each family, so IPv6 records
 * are used only if there are no IPv4 records.
 * @throws HostError NETWORK if the lookup fails
 */
export async function resolveServers(network: Pick<Network, 'resolve'>, address: string): Promise<string[]> {
  const target = parseAddress(address);
  if (target === undefined || !isHostName(target.host)) return [address];
  const all = [...new Set(await network.resolve(target.host))].sort();
  const ipv4 = all.filter((ip) => !ip.includes(':'));
  return (ipv4.length > 0 ? ipv4 : all).map((ip) => `${ip}:${target.port}`);
}

/** Calls `Network.resolveAhead` if `host:port` has a host name. */
export function resolveAhead(network: Pick<Network, 'resolveAhead'>, address: string): void {
  const name = parseAddress(address)?.host;
  if (name !== undefined && isHostName(name)) network.resolveAhead?.(name);
}
