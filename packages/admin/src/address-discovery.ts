import { splitAddresses } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { BrokerAdmin } from './brokers';
import type { AdminRpc } from './admin-rpc';
import { clusterInfo, locationsOf } from './cluster';
import { isDenied } from './errors';

/**
 * Reads an address list from the configuration of the first reachable broker that has one; empty if none does.
 * @param onDenial is called for each broker that this user may not ask
 */
export async function discoverAddresses(
  rpc: AdminRpc,
  key: 'controllerAddr' | 'namesrvAddr',
  onDenial?: (error: unknown) => void,
): Promise<readonly string[]> {
  const brokers = new BrokerAdmin(rpc);
  for (const { address } of locationsOf(await clusterInfo(rpc))) {
    const keys = await brokers.config(address).catch((error: unknown) => {
      if (isDenied(error)) onDenial?.(error);
      return undefined;
    });
    const named = splitAddresses(keys?.get(key) ?? '');
    if (named.length > 0) return named;
  }
  return [];
}

/** Falls back to the controllers embedded in a name server, which can be found while all brokers are down. */
export async function discoverControllers(
  rpc: AdminRpc,
  onDenial?: (error: unknown) => void,
): Promise<readonly string[]> {
  const named = await discoverAddresses(rpc, 'controllerAddr', onDenial);
  if (named.length > 0) return named;
  const type = Requests.GetNamesrvConfig;
  const keys = type.response.body.of(await rpc.invokeNameServer('the configuration', type.request({})));
  if (keys.get('enableControllerInNamesrv') !== 'true') return [];
  return splitAddresses(keys.get('controllerDLegerPeers') ?? '').map((peer) => peer.slice(peer.indexOf('-') + 1));
}
