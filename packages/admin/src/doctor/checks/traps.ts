import { isSystemTopic } from '@batonmq/message';
import { finding, type Check, type Finding } from '../finding';
import { shortList } from '../short-list';
import { WRITE } from './write-permissions';

/** Reports topics that no replica group accepts messages for. A topic that is being drained is meant to be so. */
export const unwritableTopics: Check = ({ brokers, brokerNames }) => {
  const masters = brokers.filter(({ brokerId, topics }) => brokerId === 0 && topics !== undefined);
  // The writable queues may be in a group that did not respond.
  if (brokerNames.some((name) => !masters.some(({ brokerName }) => brokerName === name))) return [];
  const builtIn = new Set(masters.flatMap(({ cluster, brokerName }) => [cluster, brokerName]));
  const isWritable = new Map<string, boolean>();
  for (const { topicName, perm, writeQueueNums } of masters.flatMap(({ topics = [] }) => topics)) {
    if (builtIn.has(topicName) || isSystemTopic(topicName) || topicName.startsWith('%')) continue;
    isWritable.set(topicName, isWritable.get(topicName) === true || ((perm & WRITE) !== 0 && writeQueueNums > 0));
  }
  const names = [...isWritable.keys()].filter((topic) => !isWritable.get(topic));
  if (names.length === 0) return [];
  return [finding('topics-unwritable', 'unwritable topics', { topics: shortList(names.sort()) })];
};

/** Members that assign queues themselves find their share by their client id. */
export const duplicateClientIds: Check = ({ groups }) =>
  groups.flatMap(({ group, connection, clients = [] }): Finding[] => {
    if (connection?.messageModel === 'BROADCASTING') return [];
    const addresses = new Map<string, Set<string>>();
    for (const { clientId, clientAddr } of clients) addresses.getOrInsert(clientId, new Set()).add(clientAddr);
    const shared = [...addresses].filter(([, all]) => all.size > 1);
    if (shared.length === 0) return [];
    const ids = shortList(shared.map(([clientId, all]) => `${clientId} (${shortList([...all])})`));
    return [finding('client-ids-shared', `client ids of ${group}`, { group, ids })];
  });

/** BatonMQ's servers report a certificate only in the last two weeks before it expires. */
export const expiringCertificates: Check = ({ nameServers, controllers, brokers, proxies }) => {
  const servers = [
    ...[...nameServers, ...proxies].map(({ address, info }) => [address, info?.certificateExpiresMs] as const),
    ...controllers.map(({ address, metadata }) => [address, metadata?.certificateExpiresMs] as const),
    ...brokers.map(({ address, status }) => [address, status?.get('certificateExpiresMs')] as const),
  ];
  const byTime = new Map<number, string[]>();
  for (const [address, expiresMs] of servers) {
    if (expiresMs !== undefined) byTime.getOrInsert(Number(expiresMs), []).push(address);
  }
  return Array.from(byTime, ([expiresMs, addresses]) => {
    const time = new Date(expiresMs).toISOString();
    return finding('certificate-expiring', `certificate until ${time}`, { addresses: shortList(addresses), time });
  });
};
