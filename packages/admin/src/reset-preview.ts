import { ClientError } from '@batonmq/cluster-client';
import type { AdminApis } from './admin-apis';
import type { BrokerLocation } from './cluster';
import { mapLimited } from './concurrency';
import { commandLine } from './doctor/remedy-commands';
import type { QueueProgress } from './groups';
import { liteParentOf } from './views/group-lags';

/** A store time in epoch ms, the end of the queues, or an offset. */
export type ResetTarget = number | 'end' | { readonly offset: number };

/** A queue's offsets, and the consumer offset after a reset. */
export interface QueueReset extends QueueProgress {
  readonly resetOffset: number;
  /** The messages that the group gets again. */
  readonly replayed: number;
  /** Further ones that a consumer has fetched, and may have processed behind a message that holds back its commits. */
  readonly refetched: number;
  /** The stored messages that the group has not consumed, and no longer gets. */
  readonly skipped: number;
  /** Only for a lite group. The row then has the sums over so many lite topics of one master. */
  readonly liteTopicCount?: number;
}

export interface ResetRequest {
  readonly group: string;
  readonly topic: string;
  readonly to: ResetTarget;
  /** Default: all read queues. */
  readonly queueId?: number | undefined;
  /** For a lite group. Default: all that its lag covers. */
  readonly liteTopic?: string | undefined;
}

/**
 * Rejects the groups whose offsets a master would not reset, so that a preview fails where the reset would.
 * @returns whether it is a lite group
 * @throws ClientError NOT_FOUND, REQUEST_FAILED
 */
export async function checkResettable({ groups }: AdminApis, address: string, group: string): Promise<boolean> {
  const config = await groups.findConfig(address, group);
  if (config === undefined) {
    throw new ClientError('NOT_FOUND', `the group ${group} does not exist at ${address}`, {
      hint: `check its name, select only the brokers that have it, or create it with ${commandLine(['updateSubGroup', '-b', address, '-g', group])}`,
    });
  }
  if (liteParentOf(config) !== undefined) return true;
  if ((await groups.connectionAt(address, group))?.messageModel === 'BROADCASTING') {
    throw new ClientError('REQUEST_FAILED', `the members of ${group} broadcast and keep their own offsets`, {
      hint: 'stop each, delete its offsets (Java: ~/.rocketmq_offsets), and start it with CONSUME_FROM_TIMESTAMP',
    });
  }
  return false;
}

/**
 * Lists what a reset would do at one master now. Changes nothing.
 * @throws ClientError BAD_OPTION for a queue or an offset that the topic does not have
 */
export async function previewAt(
  { groups, messages, topics }: AdminApis,
  { address }: BrokerLocation,
  { group, topic, to, queueId }: ResetRequest,
): Promise<QueueReset[]> {
  const [status, progress] = await Promise.all([
    topics.statusAt(address, topic),
    groups.offsetsAt(address, group, topic),
  ]);
  const minOffsets = new Map(status.queues.map((queue) => [queue.queueId, queue.minOffset]));
  const readable = progress.queues.filter((queue) => queue.topic === topic && queue.backlog?.isUnreadable !== true);
  const queues = queueId === undefined ? readable : progress.queues.filter((queue) => queue.queueId === queueId);
  if (queueId !== undefined && !(minOffsets.has(queueId) && queues.length > 0)) {
    throw new ClientError('BAD_OPTION', `${topic} has ${readable.length} read queues, from 0, and no queue ${queueId}`);
  }

  return mapLimited(queues, async (queue) => {
    const { brokerOffset, consumerOffset } = queue;
    const minOffset = minOffsets.get(queue.queueId) ?? 0;
    if (typeof to === 'object' && !(minOffset <= to.offset && to.offset <= brokerOffset)) {
      const text = `queue ${queue.queueId} of ${topic} has the offsets ${minOffset} to ${brokerOffset}, not ${to.offset}`;
      throw new ClientError('BAD_OPTION', text);
    }

    const fixed = typeof to === 'object' ? to.offset : brokerOffset;
    const resetOffset = typeof to === 'number' ? await messages.offsetAt(queue, to) : fixed;
    // Expired messages are neither replayed nor skipped.
    const moved = resetOffset - Math.min(Math.max(consumerOffset, minOffset), brokerOffset);
    const refetched = Math.max(0, Math.min(queue.pullOffset, brokerOffset) - Math.max(consumerOffset, resetOffset));
    return { ...queue, resetOffset, refetched, replayed: Math.max(0, -moved), skipped: Math.max(0, moved) };
  });
}
