import type { BrokerAdmin } from '../../brokers';
import { mapLimited } from '../../concurrency';
import { logStartIn } from '../../missing-files';
import { finding, type Check } from '../finding';
import type { BrokerSnapshot, IncompleteReplica, Snapshot } from '../snapshot';

/** Asks the replica with the oldest files of each group what the others lack. Equal logs need no request. */
export async function findIncompleteReplicas(
  admin: Pick<BrokerAdmin, 'missingFiles'>,
  brokers: readonly BrokerSnapshot[],
  groups: Snapshot['replicaGroups'],
): Promise<IncompleteReplica[]> {
  // Only members of the SyncStateSet can be elected, and know which of their old messages have been delivered.
  const isMember = ({ address, brokerName }: BrokerSnapshot): boolean =>
    groups?.get(brokerName)?.inSync.some(({ brokerAddress }) => brokerAddress === address) === true;
  const replicas = brokers
    .filter((broker) => isMember(broker) && logStartIn(broker.status) >= 0)
    .sort((a, b) => logStartIn(a.status) - logStartIn(b.status) || a.brokerId - b.brokerId);

  const found = await mapLimited(replicas, async ({ address, brokerName, status }) => {
    const source = replicas.find((other) => other.brokerName === brokerName) as BrokerSnapshot;
    if (logStartIn(source.status) === logStartIn(status)) return [];
    const { neededFiles } = await admin.missingFiles(source.address, logStartIn(status), false);
    return neededFiles <= 0 ? [] : [{ address, brokerName, source: source.address, neededFiles }];
  });
  return found.flat();
}

export const missingFiles: Check = ({ incompleteReplicas = [] }) =>
  incompleteReplicas.map(({ address, brokerName: name, source, neededFiles: count }) =>
    finding('missing-files', `files of ${address}`, { address, name, source, count }),
  );
