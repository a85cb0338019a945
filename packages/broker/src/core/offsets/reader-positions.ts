import { isLmqTopic } from '@batonmq/broker-store/internals';
import { DLQ_PREFIX, RETRY_PREFIX } from '@batonmq/message';
import { isInternalGroup, type TopicReader } from '@batonmq/protocol';
import type { BrokerCore } from '../core';
import { Backlogs } from './backlogs';
import type { ReaderPosition } from './consumer-lag';

/**
 * How far each group has read each queue whose messages it expects, for checks that must overlook no unread message.
 * It is complete only on a master. Dead letters are in `deadLetterPositions`.
 * @param readersElsewhere the groups that read a topic on other replica groups
 */
export function* readerPositions(
  core: BrokerCore,
  readersElsewhere: readonly TopicReader[] = [],
): Generator<ReaderPosition> {
  const topicsWithReaders = new Set<string>();
  for (const { topic, group, queues } of new Backlogs(core, { isExhaustive: true, readersElsewhere }).all()) {
    if (topic.startsWith(DLQ_PREFIX)) continue;
    if (topic.startsWith(RETRY_PREFIX)) topicsWithReaders.add(topic);
    for (const [queueId, committed] of queues) {
      yield { group, topic, queueName: topic, queueId, offset: () => committed };
    }
  }

  // A group that stopped before its first retry was due has no offset in its retry topic.
  for (const { topicName: topic, readQueueNums } of core.topics.all()) {
    const group = topicsWithReaders.has(topic) ? undefined : retryingGroupOf(core, topic);
    if (group === undefined) continue;
    for (let queueId = 0; queueId < readQueueNums; queueId++) {
      yield { group, topic, queueName: topic, queueId, offset: () => core.offsets.query(topic, group, queueId) ?? 0 };
    }
  }

  for (const positions of core.lag.otherReaders) yield* positions();
}

/**
 * The offsets that `readerPositions` leaves out, because the group's online members will not advance them. There are
 * usually none among many, so it also yields undefined for each row, where its caller can give way to other work.
 */
export function* unsubscribedPositions(core: BrokerCore): Generator<ReaderPosition | undefined> {
  const backlogs = new Backlogs(core);
  for (const { topic, group, queues } of core.offsets.all()) {
    yield undefined;
    if (isInternalGroup(group) || backlogs.counts(topic, group)) continue;
    if (core.clients.reportedGroup(group)?.messageModel === 'BROADCASTING') continue;
    for (const [queueId, committed] of queues) {
      yield { group, topic, queueName: topic, queueId, offset: () => committed };
    }
  }
}

/** Dead letters wait for an operator, and not for a group. They are unread until someone has read or redriven them. */
export function* deadLetterPositions({ topics, offsets }: BrokerCore): Generator<ReaderPosition> {
  for (const { topicName: topic, readQueueNums } of topics.all()) {
    if (!topic.startsWith(DLQ_PREFIX)) continue;
    for (let queueId = 0; queueId < readQueueNums; queueId++) {
      const offset = (): number =>
        offsets.groupsOf(topic).reduce((most, reader) => Math.max(most, offsets.query(topic, reader, queueId) ?? 0), 0);
      yield { group: topic.slice(DLQ_PREFIX.length), topic, queueName: topic, queueId, offset };
    }
  }
}

/** The existing group whose retries a topic has, if any. */
function retryingGroupOf({ groups, topics }: BrokerCore, topic: string): string | undefined {
  if (!topic.startsWith(RETRY_PREFIX)) return undefined;
  const name = topic.slice(RETRY_PREFIX.length);
  if (groups.get(name) !== undefined) return name;

  // The name of a pop retry topic continues with a separator and the original topic.
  for (const { index } of name.matchAll(/[_+]/g)) {
    const group = name.slice(0, index);
    const original = name.slice(index + 1);
    if (groups.get(group) !== undefined && (isLmqTopic(original) || topics.get(original) !== undefined)) return group;
  }
  return undefined;
}
