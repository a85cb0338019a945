import type { MessageInput } from '@batonmq/broker-store';
import { propertyOf, withProperty, SCHEDULE_TOPIC } from '@batonmq/message';
import { isUndecided, type PutMessageHook } from '../../core/write/put-hooks';
import { withoutTimerRequests } from '../../core/records/timed-properties';
import { withDestination } from '../../core/records/destination';

/**
 * Redirects messages with a delay level to the schedule topic (broker.md 12.2).
 * @source HookUtils.handleScheduleMessage
 */
export const delayHook = (levelCount: number): PutMessageHook => ({
  triggerProperties: ['DELAY'],
  place(message) {
    if (isUndecided(message)) return message;
    const delayed = redirectDelayed(message, levelCount);
    return delayed === message ? message : withoutTimerRequests(delayed);
  },
});

/** @returns the message to store; the same object if it has no delay level */
export function redirectDelayed(message: MessageInput, levelCount: number): MessageInput {
  const text = propertyOf(message.properties, 'DELAY');
  if (text === undefined || message.topic === SCHEDULE_TOPIC) return message;
  const level = Math.min(Number(text), levelCount);
  if (!Number.isInteger(level) || level <= 0) return message;
  const properties = withDestination(withProperty(message.properties, 'DELAY', level), message);
  return { ...message, topic: SCHEDULE_TOPIC, queueId: level - 1, properties };
}
