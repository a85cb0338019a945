import type { MessageQueue } from '@batonmq/client/internals';
import type { QueueProgress } from './groups';

export const queueKey = ({ topic, brokerName, queueId }: MessageQueue): string => `${topic}/${brokerName}/${queueId}`;

/**
 * Completes `waitedMs` from an earlier reading of an online group. RocketMQ's brokers report no waits, and BatonMQ's
 * only for the topics that the members subscribe to.
 */
export function withObservedWaits<Queue extends QueueProgress>(
  queues: readonly Queue[],
  earlier: readonly QueueProgress[],
  elapsedMs: number,
): Queue[] {
  const byKey = new Map(earlier.map((queue) => [queueKey(queue), queue]));
  return queues.map((queue) => {
    const before = byKey.get(queueKey(queue));
    if (before === undefined) return queue;
    const hasWaited = before.consumerOffset === queue.consumerOffset && before.brokerOffset > before.consumerOffset;
    const observedMs = hasWaited ? (before.waitedMs ?? 0) + elapsedMs : 0;
    return { ...queue, waitedMs: Math.max(queue.waitedMs ?? 0, observedMs) };
  });
}
