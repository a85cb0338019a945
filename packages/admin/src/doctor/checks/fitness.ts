import { finding, type Check, type Finding } from '../finding';
import type { Snapshot } from '../snapshot';
import { disk } from './brokers';
import { closedReplicationPorts } from './replication-ports';
import { overdueWork, rejections } from './symptoms';

/** A running replica that has told the controllers that it cannot serve as master. */
interface UnfitReplica {
  readonly address: string;
  /** The name of its replica group. */
  readonly name: string;
  readonly reason: string;
  readonly isMaster: boolean;
}

function unfitIn({ replicaGroups }: Snapshot): UnfitReplica[] {
  return [...(replicaGroups ?? [])].flatMap(([name, { inSync, notInSync, masterAddress }]) =>
    [...inSync, ...notInSync].flatMap(({ brokerAddress: address, alive, unfit: reason }) => {
      if (!alive || reason === undefined) return [];
      return { address, name, reason, isMaster: address === masterAddress };
    }),
  );
}

/** A former master that its slaves did not reach stays unfit for up to an hour, even if the cause is gone. */
const isFormerlyUnreachable = ({ reason, isMaster }: UnfitReplica): boolean => reason === 'unreachable' && !isMaster;

const findingOf = ({ address, name, reason }: UnfitReplica): Finding =>
  finding('replica-unfit', `fitness of ${address}`, { address, name, reason });

/** Such a master hands over within seconds if it can. `doctor` itself may run on its machine, and reach it. */
export const closedMasters: Check = (cluster) =>
  unfitIn(cluster)
    .filter(({ reason, isMaster }) => reason === 'port-closed' && isMaster)
    .map(({ address, name }) =>
      finding('master-port-closed', `port of ${address}`, { address, name }, [`broker ${address}`]),
    );

/** Reports the replicas that are unfit now, unless another check names the cause. */
export const unfitReplicas: Check = (cluster) => {
  const causes = [disk, rejections, overdueWork, closedReplicationPorts, closedMasters].flatMap((check) =>
    check(cluster),
  );
  const explained = new Set(causes.map(({ values }) => values['address']));
  return unfitIn(cluster)
    .filter((replica) => !isFormerlyUnreachable(replica) && !explained.has(replica.address))
    .map(findingOf);
};

/** Reports the replicas that count as unfit because of a fault that may be over. */
export const formerlyUnreachable: Check = (cluster) => unfitIn(cluster).filter(isFormerlyUnreachable).map(findingOf);
