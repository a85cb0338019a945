import type { BrokerSelector } from '@batonmq/admin';
import { isBrokerName } from '../cli/cluster-change';
import { refuseBrokerWithCluster, text, type Flags, type ValuesOf } from '../cli/flags';

export const groupOrCluster = {
  broker: text('-b, --broker <name|address>', 'one replica group, or host:port of one of its brokers'),
  clusterName: text('-c, --clusterName <name>', 'the replica groups of a cluster'),
} satisfies Flags;

/** @throws ClientError BAD_OPTION if both are given */
export function groupSelectorOf({ broker, clusterName }: ValuesOf<typeof groupOrCluster>): BrokerSelector {
  if (broker === undefined) return { cluster: clusterName };
  refuseBrokerWithCluster(broker, clusterName);
  return isBrokerName(broker) ? { brokerName: broker } : { address: broker };
}
