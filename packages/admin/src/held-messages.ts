import type { Delivery } from '@batonmq/client/internals';
import { HALF_TOPIC, SCHEDULE_TOPIC, TIMER_TOPIC, TRANS_CHECK_MAX_TIME_TOPIC } from '@batonmq/message';

/** The system topics in which brokers hold a message before it enters its own topic. */
export const HOLDING_TOPICS: readonly string[] = [TIMER_TOPIC, SCHEDULE_TOPIC, HALF_TOPIC, TRANS_CHECK_MAX_TIME_TOPIC];

/** Whether this is the record of a delayed or transactional message that waits, or has waited, to enter `topic`. */
export const isHeldFor = (message: Delivery, topic: string): boolean =>
  HOLDING_TOPICS.includes(message.topic) && message.properties.get('REAL_TOPIC') === topic;

/** Whether this record cancels the timer message with the same id. */
export const isRecall = ({ properties }: Delivery): boolean => properties.has('TIMER_DEL_UNIQKEY');

export const newestFirst = (a: Delivery, b: Delivery): number =>
  b.storeTimestamp - a.storeTimestamp || b.physicalOffset - a.physicalOffset;
