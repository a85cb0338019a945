import type { MessageStore } from '@batonmq/broker-store';
import { errorFields, parseAddress, type Cancel, type Host } from '@batonmq/host';
import { isHostName, resolveServers } from '@batonmq/host/internals';
import { parseIp } from '@batonmq/message';

const REFRESH_MS = 30_000;

/**
 * Keeps the IP address in records and message ids current if `brokerIP1` is a host name. A failed lookup does not stop
 * the start: a pod's name may resolve only once the pod is ready, and a public name only outside the cluster.
 */
export async function trackStoreHost(
  host: Pick<Host, 'network' | 'timers' | 'log'>,
  store: Pick<MessageStore, 'setStoreIp'>,
  brokerIP1: string,
): Promise<Cancel> {
  if (!isHostName(brokerIP1)) return () => {};
  let isFailing = false;
  const refresh = async (): Promise<void> => {
    try {
      const [first = ''] = await resolveServers(host.network, `${brokerIP1}:0`);
      const ip = parseIp(parseAddress(first)?.host ?? '');
      if (ip !== undefined) store.setStoreIp(ip);
      isFailing = false;
    } catch (error) {
      if (!isFailing) host.log.warn({ brokerIP1, ...errorFields(error) }, 'cannot resolve brokerIP1; retrying');
      isFailing = true;
    }
  };
  await refresh();
  return host.timers.every(REFRESH_MS, () => void refresh());
}
