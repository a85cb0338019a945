import { ConfiguredTls, readNetworkConfig } from '@batonmq/config/internals';
import { nodeNetwork, type Host, type Network } from '@batonmq/host';
import { splitAddresses, type PassedSockets } from '@batonmq/host/internals';
import type { Properties } from './launch';

export const tlsFor = (host: Host, { map, source, machine }: Properties): ConfiguredTls =>
  new ConfiguredTls(host, readNetworkConfig(host, map, source, machine));

/** The configured trusted proxies and connection limits. */
export function admissionFor(host: Host, { map, source, machine }: Properties) {
  const config = readNetworkConfig(host, map, source, machine);
  return {
    trustedProxies: splitAddresses(config.trustedProxies),
    maxConnections: config.maxConnections || undefined,
    maxConnectionsPerAddress: config.maxConnectionsPerAddress || undefined,
  };
}

/** Creates the network with the configured TLS, trusted proxies and connection limits. */
export const networkFor = (
  host: Host,
  properties: Properties,
  passedSockets: PassedSockets | undefined,
  tls = tlsFor(host, properties),
): Network => nodeNetwork(host.log, { passedSockets, tls, ...admissionFor(host, properties) });
