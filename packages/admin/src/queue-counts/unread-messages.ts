import type { TopicConfig } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';
import type { BrokerLocation } from '../cluster';
import { mapLimited } from '../concurrency';
import { readersOf, type FindGroup, type Reader } from '../expansion/topic-readers';
import { isBuiltInGroup, type QueueProgress } from '../groups';
import { lagOf } from '../lag';
import { queueKey } from '../queue-waits';

/** The read queues of a topic at one master, from `firstId` on. */
export interface RemovedQueues {
  readonly address: string;
  readonly config: TopicConfig;
  readonly firstId: number;
}

export interface UnreadMessages {
  readonly descriptions: string[];
  /** At most this many; NaN if that is unknown. */
  readonly limit: number;
}

const MAX_NAMED = 5;

const messages = (count: number, kind: string): string => `${count} ${kind} message${count === 1 ? '' : 's'}`;

/**
 * Describes the messages that consumers would never get without these queues, such as `3 unread messages of the group
 * billing`.
 * @param holders the topic's brokers. A group that is offline may so far have read only at another replica group
 * @throws the error of any query, because an unknown number is not 0
 */
export async function unreadMessagesIn(
  admin: AdminApis,
  findGroup: FindGroup,
  holders: readonly BrokerLocation[],
  removed: RemovedQueues,
): Promise<UnreadMessages> {
  const { address, config, firstId } = removed;
  const { topicName: topic } = config;
  const found: string[] = [];

  const { queues } = await admin.topics.statusAt(address, topic);
  const { offlineBroadcasters = [], movesDelayed } = await admin.topics.resizeFactsAt(address, topic);
  const stored = queues
    .filter(({ queueId }) => queueId >= firstId && queueId < config.readQueueNums)
    .reduce((sum, { minOffset, maxOffset }) => sum + maxOffset - minOffset, 0);
  if (stored > 0) {
    const { readers, unreadable, failures } = await readersOf(admin, findGroup, topic, holders);
    for (const error of [...failures, ...unreadable.values()]) throw error;
    // Lite consumers do not read through the queues of the parent topic.
    const awaitsReaders = readers.length === 0 && config.attributes?.['message.type'] !== 'LITE';
    const offline = offlineBroadcasters.filter((group) => !isBuiltInGroup(group));
    if (offline.length > 0) {
      const names = offline.slice(0, MAX_NAMED).join(', ') + (offline.length > MAX_NAMED ? ', ...' : '');
      found.push(`up to ${messages(stored, 'stored')} of an offline group that may broadcast (${names})`);
    } else if (awaitsReaders) {
      found.push(`${messages(stored, 'stored')} that no group has read`);
    }
    for (const lines of await mapLimited(readers, (reader) => unreadBy(admin, reader, removed))) found.push(...lines);
  }

  const limit = found.length > 0 ? stored : 0;
  if (movesDelayed === true) return { descriptions: found, limit };

  // A broker counts them by topic, and RocketMQ delivers each to the queue for which it was sent.
  const { count, isComplete } = await admin.topics.delayedAt(address, topic);
  if (!isComplete) found.push('an unknown number of delayed messages');
  else if (count > 0) found.push(`up to ${messages(count, 'delayed')}`);
  return { descriptions: found, limit: isComplete ? limit + count : NaN };
}

async function unreadBy(
  { groups }: AdminApis,
  { config: { groupName, attributes }, needsOffsets }: Reader,
  { address, config: { topicName: topic }, firstId }: RemovedQueues,
): Promise<string[]> {
  if (attributes?.['lite.bind.topic'] === topic) return [];
  const { queues } = await groups.offsetsAt(address, groupName, topic);
  const removed = queues.filter((one) => one.queueId >= firstId && one.backlog?.isUnreadable !== true);
  const unreadIn = needsOffsets ? unconsumedIn : await broadcastLagOf(groups, address, groupName, topic);
  const count = removed.reduce((sum, queue) => sum + unreadIn(queue), 0);
  return count > 0 ? [`${messages(count, 'unread')} of the group ${groupName}`] : [];
}

const unconsumedIn = (queue: QueueProgress): number => lagOf([queue]) - (queue.backlog?.expired ?? 0);

/** Broadcasting members commit nothing, and drop what they have pulled with its queue. So each one is asked. */
async function broadcastLagOf(
  groups: AdminApis['groups'],
  address: string,
  group: string,
  topic: string,
): Promise<(queue: QueueProgress) => number> {
  const connection = await groups.connectionAt(address, group);
  const byClient = await groups.clientOffsets(address, group, topic);
  const members = [...(connection?.connectionSet ?? [])].map(
    ({ clientId }) => new Map(byClient[clientId]?.map((queue) => [queueKey(queue), queue.offset])),
  );
  return (queue) => {
    // A member that has not reported an offset may have read nothing.
    const lags = members.map((offsets) => queue.brokerOffset - Math.max(0, offsets.get(queueKey(queue)) ?? 0));
    return lags.reduce((a, b) => Math.max(a, b), 0);
  };
}
