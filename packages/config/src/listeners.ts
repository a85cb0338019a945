import type { Machine } from '@batonmq/host';
import { canonicalIp, isLoopback } from '@batonmq/host/internals';
import { isWildcard } from './address-keys';
import { brokerAddresses } from './broker-addresses';
import { ConfigError } from './config-error';
import type { BrokerConfig, MonitoringConfig, RemotingServerConfig } from './schemas';

/** A port that a server opens at its start, with the keys that choose it. */
export interface Listener {
  readonly portKey: string;
  readonly port: number;
  readonly hostKey: string;
  readonly host: string;
}

/** Each kind of server has some of these keys. */
export type ListenerKeys = Partial<BrokerConfig & MonitoringConfig & RemotingServerConfig>;

/** The main port, a broker's other ports, and those for monitoring. */
export function listenersOf(keys: ListenerKeys): Listener[] {
  const { listenPort, haListenPort, operatorPort } = keys;
  const listener = (
    portKey: string,
    port: number,
    ownKey?: 'haBindAddress' | 'operatorHost' | 'metricsPromExporterHost',
  ): Listener => {
    const hostKey = ownKey !== undefined && keys[ownKey] ? ownKey : 'bindAddress';
    return { portKey, port, hostKey, host: keys[hostKey] || '0.0.0.0' };
  };

  if (listenPort === undefined) return [];
  const all = [listener('listenPort', listenPort)];
  if (haListenPort !== undefined) {
    const { fastPort, haPort } = brokerAddresses({ brokerIP1: '', brokerIP2: '', listenPort, haListenPort });
    all.push(listener('the fast port (listenPort - 2)', fastPort), listener('the HA port', haPort, 'haBindAddress'));
  }
  if (operatorPort) all.push(listener('operatorPort', operatorPort, 'operatorHost'));
  if (keys.metricsExporterType === 'PROM') {
    all.push(listener('metricsPromExporterPort', keys.metricsPromExporterPort ?? 0, 'metricsPromExporterHost'));
  }
  return all;
}

/** @throws ConfigError CONFIG_INVALID if two of them need the same port of an interface */
export function rejectSharedPorts(listeners: readonly Listener[]): void {
  for (const [index, { portKey, port, host }] of listeners.entries()) {
    const other = listeners
      .slice(0, index)
      .find((one) => one.port === port && (one.host === host || isWildcard(one.host) || isWildcard(host)));
    if (port === 0 || other === undefined) continue;
    throw new ConfigError('CONFIG_INVALID', `${portKey} ${port} is taken by ${other.portKey}`, {
      hint: 'choose another',
    });
  }
}

/**
 * A host name passes, because it may resolve differently at the start.
 * @throws ConfigError CONFIG_INVALID if one of them has an IP address that the machine lacks
 */
export function rejectForeignHosts(listeners: readonly Listener[], machine: Machine | undefined): void {
  const own = machine?.networks?.().map((network) => canonicalIp(network.replace(/\/\d+$/, '')));
  if (own === undefined) return;
  for (const { hostKey, host } of listeners) {
    const ip = canonicalIp(host);
    if (ip === undefined || isWildcard(host) || isLoopback(host) || own.includes(ip)) continue;
    throw new ConfigError('CONFIG_INVALID', `${hostKey} is ${host}, which is no address of this machine`, {
      key: hostKey,
      found: host,
      hint: 'if the machine will have it at the next start, edit the file',
    });
  }
}
