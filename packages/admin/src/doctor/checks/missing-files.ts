import type { BrokerAdmin } from '../../brokers';
import { mapLimited } from '../../concurrency';
import { logStartIn } from '../../missing-files';
import { finding, type Check } from '../finding';
import type { BrokerSnapshot, IncompleteReplica } from '../snapshot';

/** Asks the replica with the oldest files of each group what the others lack. Equal logs need no request. */
export async function findIncompleteReplicas(
  admin: Pick<BrokerAdmin, 'missingFiles'>,
  brokers: readonly BrokerSnapshot[],
): Promise<IncompleteReplica[]> {
  // A classic slave normally copies only the last file, and is never elected.
  const replicas = brokers
    .filter(({ config, status }) => config?.get('enableControllerMode') === 'true' && logStartIn(status) >= 0)
    .filter(({ status }) => Number(status?.get('commitLogMaxOffset')) > 0)
    .sort((a, b) => logStartIn(a.status) - logStartIn(b.status) || a.brokerId - b.brokerId);

  const found = await mapLimited(replicas, async ({ address, brokerName, status }) => {
    const source = replicas.find((other) => other.brokerName === brokerName) as BrokerSnapshot;
    if (logStartIn(source.status) === logStartIn(status)) return [];
    const { unexpiredFiles } = await admin.missingFiles(source.address, logStartIn(status), false);
    return unexpiredFiles === 0 ? [] : [{ address, brokerName, source: source.address, unexpiredFiles }];
  });
  return found.flat();
}

export const missingFiles: Check = ({ incompleteReplicas = [] }) =>
  incompleteReplicas.map(({ address, brokerName: name, source, unexpiredFiles: count }) =>
    finding('missing-files', `files of ${address}`, { address, name, source, count }),
  );
