import type { BrokerAdmin } from '../../brokers';
import { mapLimited } from '../../concurrency';
import { logStartIn, mayLackFiles } from '../../missing-files';
import { keptStateIn } from '../../retention/kept-state';
import { finding, type Check } from '../finding';
import type { BrokerSnapshot, IncompleteReplica, Snapshot } from '../snapshot';

/** How a broker names them among the messages that another replica lacks. */
const KEPT_MESSAGES = 'messages in kept files';

/** A replica with all kept files has every needed message, wherever its log begins. */
const startOf = ({ status }: BrokerSnapshot): number => (keptStateIn(status) === 'complete' ? -1 : logStartIn(status));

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
    .sort((a, b) => startOf(a) - startOf(b) || a.brokerId - b.brokerId);

  const found = await mapLimited(replicas, async ({ address, brokerName, status }) => {
    const source = replicas.find((other) => other.brokerName === brokerName) as BrokerSnapshot;
    if (source.address === address || !mayLackFiles(status, source.status, logStartIn(source.status))) return [];
    const { neededFiles, messages } = await admin.missingFiles(source.address, logStartIn(status), false);
    const lacksKeptFiles = messages.includes(KEPT_MESSAGES);
    // `incompleteKeptFiles` reports a replica that knows what it lacks.
    if (neededFiles <= 0 || (lacksKeptFiles && keptStateIn(status) === 'incomplete')) return [];
    return [{ address, brokerName, source: source.address, neededFiles, lacksKeptFiles }];
  });
  return found.flat();
}

export const missingFiles: Check = ({ incompleteReplicas = [] }) =>
  incompleteReplicas.map(({ address, brokerName: name, source, neededFiles: count, lacksKeptFiles }) =>
    finding(lacksKeptFiles ? 'missing-kept-files' : 'missing-files', `files of ${address}`, {
      address,
      name,
      source,
      count,
    }),
  );
