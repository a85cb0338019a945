import { DLQ_PREFIX, RETRY_PREFIX } from '@batonmq/message';
/**
 * Naming scheme of pop retry topics, one per group and topic (broker.md 14.2). V1 joins the names with `_`, which is
 * ambiguous; V2 uses `+`.
 */
export type RetryVersion = 1 | 2;

/** Source of a popped message: '0' the original topic, '1' its V1 retry topic, '2' its V2 retry topic. */
export type RetryMark = '0' | '1' | '2';

/**
 * Returns `%RETRY%<group>_<topic>` (V1) or `%RETRY%<group>+<topic>` (V2).
 * @source KeyBuilder.buildPopRetryTopicV1, buildPopRetryTopicV2
 */
export function popRetryTopic(topic: string, group: string, version: RetryVersion): string {
  return `${RETRY_PREFIX}${group}${version === 2 ? '+' : '_'}${topic}`;
}

/**
 * Classifies a topic name as original, V1 retry or V2 retry.
 * @source ExtraInfoUtil.getRetry
 */
export function retryMark(topic: string): RetryMark {
  if (!topic.startsWith(RETRY_PREFIX)) return '0';
  return topic.includes('+') ? '2' : '1';
}

/**
 * Returns the original or retry topic that `mark` selects.
 * @source ExtraInfoUtil.getRealTopic
 */
export function markedTopic(topic: string, group: string, mark: RetryMark): string {
  return mark === '0' ? topic : popRetryTopic(topic, group, mark === '2' ? 2 : 1);
}

/** Returns the original topic of one of the group's retry topics. Other names are returned unchanged. */
export function originalTopic(topic: string, group: string): string {
  const start = RETRY_PREFIX + group;
  const isRetry = topic.startsWith(`${start}+`) || topic.startsWith(`${start}_`);
  return isRetry ? topic.slice(start.length + 1) : topic;
}

/**
 * The failed deliveries of a stored message that count against a group which pops it. A dead letter records those of
 * the group that gave it up. RocketMQ counts them too, and so moves it to its reader's dead letters without a delivery.
 */
export function ownAttempts({ topic, reconsumeTimes }: { topic: string; reconsumeTimes: number }): number {
  return topic.startsWith(DLQ_PREFIX) ? 0 : reconsumeTimes;
}
