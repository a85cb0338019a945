import { DLQ_PREFIX, RETRY_PREFIX, TRANS_CHECK_MAX_TIME_TOPIC, parseLiteQueueName } from '@batonmq/message';
import { Requests, type OwedMessages, type TopicReader } from '@batonmq/protocol';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import type { ReaderPosition } from '../../core/offsets/consumer-lag';
import { deadLetterPositions, readerPositions, unsubscribedPositions } from '../../core/offsets/reader-positions';
import { masterOnly } from '../topic-requests';

const MAX_LISTED = 100;

type Backlog = OwedMessages['backlogs'][number];

/**
 * Tells what consumers would never get if this replica group were removed. Unlike the check for missing files, it
 * counts expired files, the archive and compacted queues too, because no other replica remains to serve them.
 */
export function routeOwedMessagesRequest(core: BrokerCore): void {
  const { role } = core;
  core.requests.handle(
    Requests.GetOwedMessages,
    core.loadWaits.reporting(async ({ body, reply }) => {
      // Only a master knows the positions of lite groups.
      masterOnly(role);
      const { epoch } = role;
      const owed = await examine(core, body.readersElsewhere);
      if (role.isMaster && role.epoch === epoch) return reply({}, owed);
      throw new RequestRejected(ResponseCode.SERVICE_NOT_AVAILABLE, 'the master has changed meanwhile; ask again');
    }),
  );
}

async function examine(core: BrokerCore, readersElsewhere: readonly TopicReader[]): Promise<OwedMessages> {
  const expected: TopicReader[] = [];
  await core.store.reads.forEach(readersElsewhere, (reader) => {
    if (!isGivenUp(core, reader)) expected.push(reader);
  });
  const { read, pending } = await findOwed(core, expected);
  const deadLetters = await countUnread(core, deadLetterPositions(core));
  const unsubscribed = await countUnread(core, unsubscribedPositions(core));
  const discardedTransactions = await core.store.reads.complete(() => countDiscarded(core));
  const { compacted, ordinary } = await topicsWithMessages(core);
  const lmqs = await lmqsWithoutReaders(core, read.topics);
  const broadcasting = [...core.clients.reportedGroups()].filter(({ messageModel }) => messageModel === 'BROADCASTING');

  let { omitted } = lmqs;
  const listed = <T>(all: readonly T[]): T[] => {
    omitted += Math.max(0, all.length - MAX_LISTED);
    return all.slice(0, MAX_LISTED);
  };
  const lists = {
    backlogs: listed(read.backlogs),
    deadLetters: listed(deadLetters.backlogs),
    unsubscribedBacklogs: listed(unsubscribed.backlogs),
    compactedTopics: listed(compacted),
    topicsWithoutReaders: listed([...ordinary.filter((topic) => !read.topics.has(topic)), ...lmqs.names]),
    broadcastingGroups: listed(broadcasting.map(({ group }) => group)),
  };
  return { ...lists, pending, discardedTransactions, omitted };
}

/**
 * Deleting a consumer group here is how an operator gives up its messages. That does not cover later messages.
 * @throws NotCached
 */
function isGivenUp({ groups, topics, store }: BrokerCore, { group, topic }: TopicReader): boolean {
  const deletedAt = groups.deletedAt(group);
  if (deletedAt === undefined || groups.get(group) !== undefined) return false;
  const { readQueueNums = 0, writeQueueNums = 0 } = topics.get(topic) ?? {};
  for (let queueId = 0; queueId < Math.max(readQueueNums, writeQueueNums); queueId++) {
    const last = store.logOffsetOf(topic, queueId, Math.max(0, store.maxOffsetInQueue(topic, queueId) - 1));
    if (last !== Infinity && last > deletedAt) return false;
  }
  return true;
}

/**
 * A message that fails moves from a queue to a hold, and later to another queue, while this takes several ticks. The
 * holds are examined last, so a message can escape only by arriving in a queue meanwhile, and that is reported too.
 */
async function findOwed(
  core: BrokerCore,
  expected: readonly TopicReader[],
): Promise<{ read: Unread; pending: string[] }> {
  const { store, topics } = core;
  let hasArrivals = false;
  const unsubscribe = store.onArrival((topic) => {
    hasArrivals ||= !topics.isSystem(topic);
  });
  try {
    const read = await countUnread(core, readerPositions(core, expected));
    const holds = await store.retention.findBelow(Infinity);
    const pending = holds.filter((hold) => hold.isForDelivery).map(({ name }) => name);
    if (hasArrivals || store.dispatchedOffset() < store.log.maxOffset()) pending.push('records that were just written');
    return { read, pending };
  } finally {
    unsubscribe();
  }
}

interface Unread {
  /** By group and topic, the largest first. */
  readonly backlogs: Backlog[];
  /** The topics in which a group has a position. */
  readonly topics: ReadonlySet<string>;
}

async function countUnread(core: BrokerCore, positions: Iterable<ReaderPosition | undefined>): Promise<Unread> {
  const { store, queues, lag } = core;
  const backlogs = new Map<string, Backlog>();
  const topics = new Set<string>();
  await store.reads.forEach(positions, (position) => {
    if (position === undefined) return;
    const { group, topic, queueName, queueId } = position;
    const next = position.offset();
    if (next === undefined) return;
    topics.add(topic);

    const first = Math.max(next, queues.minOffsetInQueue(queueName, queueId));
    const unread = Math.max(0, queues.maxOffsetInQueue(queueName, queueId) - first);
    // A pop moves the offset at the delivery. The holds keep such messages too, but do not name their group.
    const count = unread + (lag.pops?.unackedBelow({ group, topic: queueName, queueId }, next).count ?? 0);
    if (count === 0) return;

    const key = `${topic}@${group}`;
    backlogs.set(key, { group, topic, count: count + (backlogs.get(key)?.count ?? 0) });
  });
  return { backlogs: [...backlogs.values()].sort((a, b) => b.count - a.count), topics };
}

/** @throws NotCached */
function countDiscarded({ queues }: BrokerCore): number {
  const first = Math.max(0, queues.minOffsetInQueue(TRANS_CHECK_MAX_TIME_TOPIC, 0));
  return Math.max(0, queues.maxOffsetInQueue(TRANS_CHECK_MAX_TIME_TOPIC, 0) - first);
}

/** The topics of applications that have a message. */
async function topicsWithMessages(core: BrokerCore): Promise<{ compacted: string[]; ordinary: string[] }> {
  const { store, queues, topics, config } = core;
  const compacted: string[] = [];
  const ordinary: string[] = [];
  await store.reads.forEach(topics.all(), ({ topicName: topic, readQueueNums, writeQueueNums }) => {
    // The topic with the broker's name has the test messages of `doctor --probe`.
    if (topic === config.brokerName) return;
    if (topics.isSystem(topic) || topic.startsWith(RETRY_PREFIX) || topic.startsWith(DLQ_PREFIX)) return;
    for (let queueId = 0; queueId < Math.max(readQueueNums, writeQueueNums); queueId++) {
      if (queues.maxOffsetInQueue(topic, queueId) <= Math.max(0, queues.minOffsetInQueue(topic, queueId))) continue;
      (queues.hasSource(topic, queueId) ? compacted : ordinary).push(topic);
      return;
    }
  });
  return { compacted, ordinary };
}

/** There can be millions, so only the first are named. Those of lite topics have their own positions. */
async function lmqsWithoutReaders(
  { store }: BrokerCore,
  read: ReadonlySet<string>,
): Promise<{ names: string[]; omitted: number }> {
  const names: string[] = [];
  let omitted = 0;
  await store.reads.forEach(store.lmqs.list(), ({ name }) => {
    if (read.has(name) || parseLiteQueueName(name) !== undefined) return;
    if (store.maxOffsetInQueue(name, 0) <= store.minOffsetInQueue(name, 0)) return;
    if (names.length < MAX_LISTED) names.push(name);
    else omitted += 1;
  });
  return { names, omitted };
}
