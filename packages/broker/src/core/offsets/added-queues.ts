import { RETRY_PREFIX } from '@batonmq/message';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { BrokerCore } from '../core';
import type { Charges } from '../limits/table-limits';
import type { TopicConfig } from '../topics/topic-config';
import type { StartOffset } from './consumer-offsets';

type Deps = Pick<BrokerCore, 'topics' | 'offsets' | 'offsetChanges' | 'metadataLog' | 'queues'>;

/** Offsets that are written in one tick. */
const AT_ONCE = 256;

/**
 * Whether a change gives an existing topic more read queues. Retry topics are read from their start anyway, and a
 * queue of a static topic continues from the offsets at its previous broker.
 */
export function gainsQueues({ topics }: Deps, { topicName, readQueueNums }: TopicConfig): boolean {
  if (topicName.startsWith(RETRY_PREFIX) || topics.extensions.some((one) => one.movesQueues(topicName))) return false;
  return readQueueNums > (topics.get(topicName)?.readQueueNums ?? Infinity);
}

/**
 * Gives the groups that have read a topic an offset at the start of each queue that it is about to get. Without an
 * offset they would count as new groups there, and might start at the end, as they do in RocketMQ. Call it before the
 * topic's change is written, so that no replica has the queues without the offsets.
 * @throws RequestRejected
 */
export async function startAddedQueues(deps: Deps, wanted: TopicConfig, charges: Charges): Promise<void> {
  const { topics, offsets, offsetChanges, metadataLog, queues } = deps;
  const { topicName: topic, readQueueNums } = wanted;
  const firstAdded = topics.get(topic)?.readQueueNums ?? readQueueNums;
  const starts: StartOffset[] = [];
  const write = (): void => {
    if (offsetChanges.start(starts.splice(0))) return;
    throw new RequestRejected(
      ResponseCode.SYSTEM_ERROR,
      `the offsets for the new queues of ${topic} could not be written; retry`,
    );
  };
  for (const group of offsets.groupsOf(topic)) {
    for (let queueId = firstAdded; queueId < readQueueNums; queueId++) {
      if (offsets.query(topic, group, queueId) !== undefined) continue;
      charges.offset(topic, group, queueId);
      starts.push({ topic, group, queueId, offset: Math.max(0, queues.minOffsetInQueue(topic, queueId)) });
      if (starts.length < AT_ONCE) continue;
      write();
      await metadataLog.whenApplied();
    }
  }
  write();
}
