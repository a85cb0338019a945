import { finding, type Check, type Finding } from '../finding';
import type { Snapshot } from '../snapshot';
import { disk } from './brokers';
import { closedReplicationPorts } from './replication-ports';
import { overdueWork, rejections } from './symptoms';

/** The running replicas that have told the controllers that they cannot serve as master. */
function unfitIn({ replicaGroups }: Snapshot, isCurrent: boolean): Finding[] {
  return [...(replicaGroups ?? [])].flatMap(([name, { inSync, notInSync, masterAddress }]) =>
    [...inSync, ...notInSync].flatMap(({ brokerAddress: address, alive, unfit: reason }) => {
      if (!alive || reason === undefined) return [];
      // A former master that its slaves did not reach stays unfit for up to an hour, even if the cause is gone.
      const mayBeOver = reason === 'unreachable' && address !== masterAddress;
      return mayBeOver === isCurrent
        ? []
        : finding('replica-unfit', `fitness of ${address}`, { address, name, reason });
    }),
  );
}

/** Reports unfit replicas, unless another check names the cause. */
export const unfitReplicas: Check = (cluster) => {
  const causes = [disk, rejections, overdueWork, closedReplicationPorts].flatMap((check) => check(cluster));
  const explained = new Set(causes.map(({ values }) => values['address']));
  return unfitIn(cluster, true).filter(({ values }) => !explained.has(values['address']));
};

export const formerlyUnreachable: Check = (cluster) => unfitIn(cluster, false);
