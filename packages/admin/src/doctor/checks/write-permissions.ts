import type { AdminApis } from '../../admin-apis';
import { mapLimited } from '../../concurrency';
import { finding, type Check } from '../finding';
import type { BrokerSnapshot, NameServerSnapshot } from '../snapshot';

export const WRITE = 2;

export const acceptsWrites = ({ config }: BrokerSnapshot): boolean =>
  (Number(config?.get('brokerPermission') ?? 6) & WRITE) !== 0;

/** Reports masters that are configured as read-only. */
export const writable: Check = ({ brokers, nameServerList }) =>
  brokers
    .filter((broker) => broker.brokerId === 0 && !acceptsWrites(broker))
    .map(({ address, brokerName, config }) =>
      finding('read-only', `permission of ${address}`, {
        address,
        name: brokerName,
        permission: config?.get('brokerPermission') ?? '',
        nameServerList,
      }),
    );

/** wipeWritePerm is for maintenance, and easily forgotten. */
export const writableRoutes: Check = ({ revokedWrites, nameServerList }) =>
  [...revokedWrites].map(([name, nameServers]) =>
    finding('write-revoked', `write permission of ${name}`, {
      name,
      nameServers: nameServers.join(', '),
      nameServerList,
    }),
  );

/** Queries one route per master and name server, because wipeWritePerm affects all topics of a broker. */
export async function findRevokedWrites(
  admin: AdminApis,
  nameServers: readonly NameServerSnapshot[],
  masters: readonly BrokerSnapshot[],
): Promise<[string, string[]][]> {
  const found = await mapLimited(masters.filter(acceptsWrites), async ({ address, brokerName, topics = [] }) => {
    const writableTopics = topics.filter(({ perm }) => (perm & WRITE) !== 0).map(({ topicName }) => topicName);
    // The topic named after the broker has the smallest route.
    const topic = writableTopics.includes(brokerName) ? brokerName : writableTopics[0];
    const revokedAt: string[] = [];
    for (const nameServer of nameServers) {
      if (topic === undefined || nameServer.info?.brokers.get(brokerName)?.get(0) !== address) continue;
      if (!(await admin.nameServers.isWritable(nameServer.address, topic, brokerName))) {
        revokedAt.push(nameServer.address);
      }
    }
    return [brokerName, revokedAt] as [string, string[]];
  });
  return found.filter(([, revokedAt]) => revokedAt.length > 0);
}
