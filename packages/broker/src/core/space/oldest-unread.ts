import { DLQ_PREFIX, RETRY_PREFIX, parseLiteQueueName } from '@batonmq/message';
import { TOOLS_GROUP, liteGroupOf } from '@batonmq/protocol';
import type { BrokerCore } from '../core';
import type { ReaderPosition } from '../offsets/consumer-lag';
import { readerPositions, unsubscribedPositions } from '../offsets/reader-positions';
import { NOTHING_OWED, older, owedTo, type Owed } from './owed';
import { isBroadcastTopic } from './reader-marks';

/** What one group has not read of one topic. */
interface Backlog {
  oldest: Owed;
  /** No member of the group reads this topic, and messages of it have expired before it read them. */
  isAbandoned: boolean;
}

/**
 * Finds the oldest message that a group has not read, or that waits for the first group of its topic. Only a master
 * knows that. Dead letters and the broker's own pending work are not included.
 * @param knowsMembers false while the members of groups may not have found this master yet
 * @throws StoreError STORE_STOPPED; HostError
 */
export async function findOldestUnread(core: BrokerCore, knowsMembers: boolean): Promise<Owed> {
  const backlogs = new Map<string, Backlog>();
  const readTopics = new Set<string>();
  const examine = (position: ReaderPosition, isUnsubscribed: boolean): void => {
    const { group, topic, queueName, queueId } = position;
    if (isDeleted(core, group) || !isProtected(core, topic, queueId)) return;
    readTopics.add(topic);
    const next = position.offset();
    if (next === undefined) return;

    const offset = core.store.logOffsetOf(queueName, queueId, next);
    const isAbandoned = knowsMembers && hasLetMessagesExpire(core, position, offset, isUnsubscribed);
    if (offset === Infinity && !isAbandoned) return;
    const backlog = backlogs.getOrInsert(`${topic}@${group}`, { oldest: NOTHING_OWED, isAbandoned });
    backlog.oldest = older(backlog.oldest, owedTo(offset, queueName === topic ? 'group' : 'lite-group', position));
    backlog.isAbandoned ||= isAbandoned;
  };
  await core.store.reads.forEach(readerPositions(core), (position) => examine(position, false));
  // A rollback of an application can drop a subscription for a while.
  await core.store.reads.forEach(unsubscribedPositions(core), (position) => {
    if (position !== undefined && !position.topic.startsWith(DLQ_PREFIX)) examine(position, true);
  });

  let oldest = await findOldestWithoutReader(core, readTopics);
  for (const backlog of backlogs.values()) if (!backlog.isAbandoned) oldest = older(oldest, backlog.oldest);
  return oldest;
}

/** RocketMQ's tools leave the offsets of a deleted group behind. */
function isDeleted({ groups }: BrokerCore, group: string): boolean {
  return groups.get(group) === undefined && groups.deletedAt(group) !== undefined;
}

/** Traces and the copies of replies are only for diagnosis, and a compacted queue has its own copy. */
function isProtected({ topics, queues, config }: BrokerCore, topic: string, queueId: number): boolean {
  // A file is kept until it is uploaded. Consumers then read it from the archive, except those of lite topics.
  if (queues.hasArchive && topics.get(topic)?.attributes['message.type'] !== 'LITE') return false;
  return !topics.isShared(topic) && topic !== config.msgTraceTopicName && !queues.hasSource(topic, queueId);
}

/**
 * Each topic counts by itself. Otherwise the offsets of a topic that a group stopped reading long ago would cost it
 * its real backlog whenever it is offline.
 * @param unreadFrom the commit log offset of the position's first unread message
 */
function hasLetMessagesExpire(
  core: BrokerCore,
  position: ReaderPosition,
  unreadFrom: number,
  isUnsubscribed: boolean,
): boolean {
  const { store, offsets, topics, clients, popSubscriptions } = core;
  const { group, topic, queueName, queueId, absence } = position;
  if (queueName !== topic) {
    if (absence === undefined) return false;
    absence.unreadFrom = Math.min(absence.unreadFrom, unreadFrom);
    return absence.unreadFrom < store.log.minOffset();
  }

  const isBelowStart = (offsets.query(topic, group, queueId) ?? Infinity) < store.minOffsetInQueue(topic, queueId);
  // No group can move its offset in a queue that has been removed.
  if (!isBelowStart || queueId >= (topics.get(topic)?.readQueueNums ?? 0)) return false;
  const isOnline = clients.reportedGroup(group) !== undefined || popSubscriptions.reportedMembers(group).length > 0;
  return isUnsubscribed || !isOnline;
}

/** The oldest message of the topics and LMQs that no group reads, after what their former readers have read. */
async function findOldestWithoutReader(core: BrokerCore, readTopics: Set<string>): Promise<Owed> {
  const { store, offsets, groups } = core;
  // A lite group has no position while its parent has no lite topic.
  await store.reads.forEach(groups.keys(), (group) => {
    const parent = liteGroupOf(groups.get(group)?.attributes)?.parent;
    if (parent !== undefined) readTopics.add(parent);
  });

  const readBelow = new Map<string, number>();
  await store.reads.forEach(offsets.all(), ({ topic, group, queues }) => {
    if (readTopics.has(topic) || group === TOOLS_GROUP) return;
    for (const [queueId, offset] of queues) {
      const key = `${topic}@${queueId}`;
      readBelow.set(key, Math.max(offset, readBelow.get(key) ?? 0));
    }
  });

  let oldest = NOTHING_OWED;
  await store.reads.forEach(store.queues, ({ topic, queueId, minOffset, maxOffset }) => {
    if (maxOffset <= minOffset || readTopics.has(topic) || !awaitsReader(core, topic, queueId)) return;
    const offset = store.logOffsetOf(topic, queueId, readBelow.get(`${topic}@${queueId}`) ?? 0);
    oldest = older(oldest, owedTo(offset, 'topic', { topic }));
  });
  return oldest;
}

function awaitsReader(core: BrokerCore, topic: string, queueId: number): boolean {
  const { topics, config } = core;
  // The topic with the broker's name has the test messages of `doctor --probe`.
  if (topics.get(topic) === undefined || topics.isSystem(topic) || topic === config.brokerName) return false;
  if (topic.startsWith(RETRY_PREFIX) || topic.startsWith(DLQ_PREFIX)) return false;
  // The messages of a lite topic are in the queues of its parent too.
  if (parseLiteQueueName(topic) !== undefined) return false;
  return isProtected(core, topic, queueId) && !isBroadcastTopic(core, topic);
}
