import { type MessageInput } from '@batonmq/broker-store';
import type { Clock } from '@batonmq/host';
import { numberOf, propertyOf, withProperty } from '@batonmq/message';
import { HALF_TOPIC, SCHEDULE_TOPIC } from '@batonmq/message/internals';
import { isUndecided, type PutMessageHook } from '../../core/put-hooks';
import { withoutTimerRequests } from '../../core/timed-properties';
import type { TimerShares } from '../../core/timer-shares';
import { withDestination } from '../../core/destination';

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

/** Counts delayed messages like timer messages, also in a transaction: each level is one queue for all users. */
export function delayCharges(
  delaysMs: readonly number[],
  clock: Pick<Clock, 'wallMs'>,
  shares: TimerShares,
): Pick<PutMessageHook, 'dueMsOf' | 'charge'> {
  const dueMsOf = ({ topic, properties }: MessageInput): number | undefined => {
    if (topic !== SCHEDULE_TOPIC && topic !== HALF_TOPIC) return undefined;
    const delayMs = delaysMs[Math.min(numberOf(properties, 'DELAY') ?? 0, delaysMs.length) - 1];
    return delayMs === undefined ? undefined : clock.wallMs() + delayMs;
  };
  return {
    dueMsOf,
    charge(placed, { user }) {
      const dueMs = dueMsOf(placed);
      if (dueMs !== undefined) shares.schedule(user, dueMs, placed);
      return undefined;
    },
  };
}

/** @returns the message to store; the same object if it has no delay level */
export function redirectDelayed(message: MessageInput, levelCount: number): MessageInput {
  const text = propertyOf(message.properties, 'DELAY');
  if (text === undefined || message.topic === SCHEDULE_TOPIC) return message;
  const level = Math.min(Number(text), levelCount);
  if (!Number.isInteger(level) || level <= 0) return message;
  const properties = withDestination(withProperty(message.properties, 'DELAY', level), message);
  return { ...message, topic: SCHEDULE_TOPIC, queueId: level - 1, properties };
}
