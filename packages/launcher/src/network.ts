import { getHeapStatistics } from 'node:v8';
import { ConfiguredTls, loadNetworkConfig, readNetworkConfig } from '@batonmq/config';
import { Limits, nodeNetwork, type Host, type Network } from '@batonmq/host';
import { defaultClientMemory, splitAddresses, type PassedSockets, type PeerGate } from '@batonmq/host/internals';
import { gateFor } from './gate';
import type { Properties } from './launch';

export const tlsFor = (host: Host, { map, source, machine }: Properties): ConfiguredTls =>
  ConfiguredTls.load(host, readNetworkConfig(host, map, source, machine));

/** Logs the settings in `tls.config.file` that do not take effect. */
export function warnOfTlsFile(host: Host, { map, source, machine }: Properties): void {
  for (const { message, hint } of loadNetworkConfig(host, map, source, machine).lost) {
    host.log.warn({ reason: `${message}; ${hint}` }, 'configuration warning');
  }
}

/** The configured trusted proxies and connection limits. */
export function admissionFor(host: Host, { map, source, machine }: Properties) {
  const config = readNetworkConfig(host, map, source, machine);
  return {
    trustedProxies: splitAddresses(config.trustedProxies),
    maxConnections: config.maxConnections || undefined,
    maxConnectionsPerAddress: config.maxConnectionsPerAddress || undefined,
  };
}

/** Creates the network with the configured TLS, gate, trusted proxies and connection limits. */
export const networkFor = (
  host: Host,
  properties: Properties,
  passedSockets: PassedSockets | undefined,
  tls = tlsFor(host, properties),
  gate: PeerGate | undefined = gateFor(host, properties),
): Network =>
  nodeNetwork(host.log, {
    passedSockets,
    tls,
    gate: gate ?? 'open',
    limits: host.limits,
    ...admissionFor(host, properties),
  });

/** A host whose limits follow `maxClientMemoryBytes`. @param workers the processes that share that memory */
export function withLimits(host: Host, { map, source, machine }: Properties, workers = 1): Host {
  const { maxClientMemoryBytes } = readNetworkConfig(host, map, source, machine);
  const bytes = maxClientMemoryBytes / workers || defaultClientMemory(host.machine.totalMemoryBytes / workers);
  return { ...host, limits: new Limits(host, bytes, getHeapStatistics().heap_size_limit) };
}
