import { textOf } from '@batonmq/host';
import type { Brokers } from './brokers';

/** Returns the reason why the proxy is not ready, or undefined if it knows a master. */
export async function notReady(
  brokers: Pick<Brokers, 'names' | 'refresh'>,
  onlyCluster?: string,
): Promise<string | undefined> {
  // Refresh in the background for the next probe: cached brokers remain usable while the name servers are down.
  brokers.refresh().catch(() => {});
  const where = onlyCluster === undefined ? '' : ` in the cluster ${onlyCluster} (rocketMQClusterName)`;
  try {
    return (await brokers.names()).length > 0 ? undefined : `the name servers know no broker that is master${where}`;
  } catch (error) {
    return textOf(error);
  }
}
