import type { MessageInput } from '@batonmq/broker-store';
import { propertyOf, withoutProperty } from '@batonmq/message';

/** The properties that schedule a timer message, in order of precedence (broker.md 12.1). */
export const TIMED_BY = ['TIMER_DELAY_SEC', 'TIMER_DELAY_MS', 'TIMER_DELIVER_MS'] as const;

/** Whether the message has a timer property. */
export function wantsTimer(properties: string): boolean {
  return properties.includes('TIMER_DEL') && TIMED_BY.some((name) => propertyOf(properties, name) !== undefined);
}

/** Removes the timer properties. Used when a delay level takes precedence. */
export function withoutTimerRequests(message: MessageInput): MessageInput {
  if (!wantsTimer(message.properties)) return message;
  return { ...message, properties: TIMED_BY.reduce(withoutProperty, message.properties) };
}

/**
 * Identifies a timer message for its delete markers. It includes the topic, so that permission on one topic cannot
 * recall the messages of another.
 * @source TimerMessageStore.buildDeleteKey
 */
export const deleteKey = (topic: string, uniqueKey: string): string => `${topic}+${uniqueKey}`;

/**
 * The unique key of the message that a delete marker cancels; undefined for a record that is no marker. RocketMQ writes
 * `TIMER_DEL_UNIQKEY` as that key alone or as its {@link deleteKey}, depending on its release and settings
 * (news-5.5.md 7.1).
 * @param properties of a record of the timer topic
 */
export function recalledKeyOf(properties: string): string | undefined {
  const written = propertyOf(properties, 'TIMER_DEL_UNIQKEY');
  // A producer can choose a unique key that itself looks like the long form. A recall gives its marker that key too.
  if (written === undefined || written === propertyOf(properties, 'UNIQ_KEY')) return written;
  const prefix = deleteKey(propertyOf(properties, 'REAL_TOPIC') ?? '', '');
  return written.startsWith(prefix) ? written.slice(prefix.length) : written;
}

/** The {@link deleteKey} of a record of the timer topic. For a delete marker, it is that of the message to cancel. */
export function deleteKeyOf({ properties }: { readonly properties: string }): string {
  const uniqueKey = recalledKeyOf(properties) ?? propertyOf(properties, 'UNIQ_KEY') ?? '';
  return deleteKey(propertyOf(properties, 'REAL_TOPIC') ?? '', uniqueKey);
}

/** Property of a delete marker: it deletes only messages whose body has this CRC. */
export const DELETE_BODY_CRC = 'batondeletecrc';
