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
 * The key by which a delete marker identifies a timer message.
 * @source TimerMessageStore.buildDeleteKey
 */
export const deleteKey = (topic: string, uniqueKey: string): string => `${topic}+${uniqueKey}`;

/** Property of a delete marker: it deletes only messages whose body has this CRC. */
export const DELETE_BODY_CRC = 'batondeletecrc';
