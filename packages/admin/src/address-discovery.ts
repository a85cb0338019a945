import { splitAddresses } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { BrokerAdmin } from './brokers';
import type { AdminRpc } from './admin-rpc';
import { clusterInfo, locationsOf } from './cluster';

/** Reads an address list from the configuration of the first reachable broker that has one; empty if none does. */
export async function discoverAddresses(
  rpc: AdminRpc,
  key: 'controllerAddr' | 'namesrvAddr',
): Promise<readonly string[]> {
  const brokers = new BrokerAdmin(rpc);
  for (const { address } of locationsOf(await clusterInfo(rpc))) {
    const keys = await brokers.config(address).catch(() => undefined);
    const named = splitAddresses(keys?.get(key) ?? '');
    if (named.length > 0) return named;
  }
  return [];
}

/** Falls back to the controllers embedded in a name server, which can be found while all brokers are down. */
export async function discoverControllers(rpc: AdminRpc): Promise<readonly string[]> {
  const named = await discoverAddresses(rpc, 'controllerAddr');
  if (named.length > 0) return named;
  const type = Requests.GetNamesrvConfig;
  const keys = type.response.body.of(await rpc.invokeNameServer('the configuration', type.request({})));
  if (keys.get('enableControllerInNamesrv') !== 'true') return [];
  return splitAddresses(keys.get('controllerDLegerPeers') ?? '').map((peer) => peer.slice(peer.indexOf('-') + 1));
}
