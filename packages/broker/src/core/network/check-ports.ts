import { brokerAddresses } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { probePort } from '@batonmq/host/internals';
import type { EffectiveSettings } from '../settings';
import { haOptions } from '../storage/engine-options';

/**
 * Opens each of the broker's ports for a moment. They are opened for good only after the store has been recovered,
 * which would be too late to leave the store unchanged.
 * @throws HostError ADDRESS_IN_USE, NETWORK
 */
export async function checkPorts({ network }: Pick<Host, 'network'>, config: EffectiveSettings): Promise<void> {
  const { listenPort, fastPort } = brokerAddresses(config);
  const { haBindAddress, haListenPort } = haOptions(config);
  const addresses = [
    { host: config.bindAddress, port: listenPort },
    { host: config.bindAddress, port: fastPort },
    { host: haBindAddress, port: haListenPort },
  ];
  for (const address of addresses) await probePort(network, address);
}
