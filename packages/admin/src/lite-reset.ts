import { ClientError } from '@batonmq/cluster-client';
import type { AdminApis } from './admin-apis';
import type { BrokerLocation } from './cluster';
import type { QueueReset, ResetRequest } from './reset-preview';

/**
 * Previews or applies the reset of a lite group at one master.
 * @returns one row with the sums over its lite topics; none if it has none
 * @throws ClientError BAD_OPTION, REQUEST_FAILED
 */
export async function resetLiteAt(
  { liteTopics }: AdminApis,
  { address, brokerName }: Pick<BrokerLocation, 'address' | 'brokerName'>,
  { group, topic, to, queueId, liteTopic }: ResetRequest,
  isPreview: boolean,
): Promise<QueueReset[]> {
  if (queueId !== undefined) {
    throw new ClientError('BAD_OPTION', `${group} is a lite group and has no offsets by queue`, {
      hint: 'name a lite topic instead of a queue',
    });
  }

  const target = typeof to === 'object' ? to : { timestamp: to === 'end' ? -1 : to };
  const totals = await liteTopics.reset(address, { group, topic, liteTopic, isPreview, ...target });
  const { liteTopicCount, brokerOffset, consumerOffset, resetOffset, replayed, skipped } = totals;
  if (liteTopicCount === 0) return [];
  const offsets = { brokerOffset, consumerOffset, pullOffset: consumerOffset, resetOffset };
  return [
    { topic, brokerName, queueId: 0, ...offsets, lastTimestamp: 0, replayed, refetched: 0, skipped, liteTopicCount },
  ];
}

/** Rejects the reset of one lite topic that would find none, or give an offset to several of that name. */
export function checkLiteTopicFound({ topic, to, liteTopic }: ResetRequest, found: readonly QueueReset[]): void {
  if (liteTopic === undefined) return;
  if (found.length === 0) throw new ClientError('NOT_FOUND', `${topic} has no lite topic ${liteTopic}`);
  if (typeof to !== 'object' || found.length === 1) return;
  const names = found.map(({ brokerName }) => brokerName).join(' and ');
  throw new ClientError('BAD_OPTION', `${liteTopic} has offsets of its own at ${names}`, { hint: 'select one broker' });
}
