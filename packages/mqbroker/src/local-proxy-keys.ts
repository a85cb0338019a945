import { accessConfig, type AccessConfig } from '@batonmq/config';
import { BatonError } from '@batonmq/host';

/** The settings that an in-process proxy inherits from its broker. */
export interface BrokerKeys extends AccessConfig {
  readonly brokerClusterName: string;
  readonly bindAddress: string;
  readonly namesrvAddr: string | undefined;
  readonly rocketmqHome: string | undefined;
  /** Path of `rmq-proxy.json`. Defaults apply without it. */
  readonly proxyConfigPath: string | undefined;
}

/**
 * Merges the proxy's file with the broker's cluster and name servers. `bindAddress` and access control keys default to
 * the broker's values.
 * @throws BatonError BAD_CONFIG if the file disables access control that the broker enables
 */
export function localProxyKeys(file: ReadonlyMap<string, string>, broker: BrokerKeys): Map<string, string> {
  const map = new Map(file);
  map.set('rocketMQClusterName', broker.brokerClusterName);
  if (!map.has('bindAddress')) map.set('bindAddress', broker.bindAddress);
  if (broker.namesrvAddr !== undefined) map.set('namesrvAddr', broker.namesrvAddr);
  if (!broker.authenticationEnabled && !broker.aclEnable) return map;
  const switches = ['authenticationEnabled', 'authorizationEnabled', 'aclEnable'];
  for (const key of [...Object.keys(accessConfig.keys), 'rocketmqHome']) {
    const value = broker[key as keyof BrokerKeys];
    const own = file.get(key)?.trim().toLowerCase();
    if (own === undefined && value !== undefined) map.set(key, String(value));
    if (!switches.includes(key) || value !== true || own === undefined || own === 'true') continue;
    throw new BatonError('BAD_CONFIG', `${key} is on for the broker and off in ${broker.proxyConfigPath}`, {
      hint: 'remove the key from that file: the proxy inherits access control from the broker',
    });
  }
  return map;
}
