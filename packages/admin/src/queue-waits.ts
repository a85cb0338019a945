import type { MessageQueue } from '@batonmq/client/internals';
import type { QueueProgress } from './groups';

/** A broker samples the offsets once a second, so it notices the start of a wait late, and reports an old value. */
const SAMPLING_ERROR_MS = 2000;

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
    // A broker also knows of progress that the offset does not show, so its value is only made more precise.
    const { waitedMs: reportedMs = observedMs } = queue;
    return { ...queue, waitedMs: Math.min(Math.max(reportedMs, observedMs), reportedMs + SAMPLING_ERROR_MS) };
  });
}
