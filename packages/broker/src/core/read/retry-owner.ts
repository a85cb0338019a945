import type { MessageFilter } from '@batonmq/broker-store';
import {
  RETRY_PREFIX,
  decodeMessage,
  propertyOf,
  withProperty,
  withoutProperty,
  type StoredMessage,
} from '@batonmq/message';
import { retryOwnerMark, retryOwnerOf } from '../records/record-marks';

/** Identifies a message that a Java broker has revived, so the retries of pull consumers must not have it. */
export const FIRST_POP_TIME = '1ST_POP_TIME';

/**
 * Whether `message` is a retry of another group that shares the retry topic with `group`. RocketMQ's default names are
 * ambiguous: `%RETRY%a_b_c` serves group `a` popping `b_c`, group `a_b` popping `c`, and group `a_b_c` pulling. A
 * revived message therefore records where its group's name ends.
 */
export function isForeignRetry(message: StoredMessage, group: string): boolean {
  const { topic, properties } = message;
  const isPopRetryTopic = topic.startsWith(`${RETRY_PREFIX}${group}_`);
  if (!isPopRetryTopic && topic !== RETRY_PREFIX + group) return false;
  const owner = retryOwnerOf(message);
  if (owner !== undefined) return owner !== retryOwnerMark(group);
  const isSentBack = propertyOf(properties, 'RETRY_TOPIC') !== undefined;
  if (propertyOf(properties, FIRST_POP_TIME) === undefined) return isPopRetryTopic && isSentBack;
  // RocketMQ 5.5 names the group of a revived message. A send-back keeps that name, so a pulling group cannot rely on
  // it.
  const origin = propertyOf(properties, 'ORIGIN_GROUP');
  const isNamed = origin !== undefined && topic.startsWith(`${RETRY_PREFIX}${origin}_`);
  // Without a name, the message goes to every group rather than to none.
  return isNamed && origin !== group && (isPopRetryTopic || !isSentBack);
}

/** The properties of a message that is sent to a retry topic, such that no popping group takes it for its own retry. */
export function asPullRetry(topic: string, properties: string): string {
  const own = withoutProperty(properties, FIRST_POP_TIME);
  return topic.includes('_') ? withProperty(own, 'RETRY_TOPIC', propertyOf(own, 'RETRY_TOPIC') ?? topic) : own;
}

/** Extends `filter` to skip the retries of other groups. */
export function withoutForeignRetries(topic: string, group: string, filter?: MessageFilter): MessageFilter | undefined {
  if (!topic.startsWith(RETRY_PREFIX) || !topic.includes('_')) return filter;
  return narrowFilter(filter, (bytes, at) => !isForeignRetry(decodeMessage(bytes, at), group));
}

/** A filter for the records that match both `filter` and `matches`. */
export function narrowFilter(
  filter: MessageFilter | undefined,
  matches: (bytes: Buffer, at: number) => boolean,
): MessageFilter {
  return {
    ...(filter?.matchesTags && { matchesTags: (tagsCode) => filter.matchesTags?.(tagsCode) !== false }),
    work: filter?.work,
    matchesMessage: (bytes, at) => matches(bytes, at) && filter?.matchesMessage?.(bytes, at) !== false,
  };
}
