import type { MessageInput } from '@batonmq/broker-store';
import { DLQ_PREFIX, decodeProperties, encodeProperties, type StoredMessage } from '@batonmq/message';
import { ownAttempts } from '@batonmq/protocol';
import { retryOwnerMark } from '../../../core/records/record-marks';
import type { CheckPoint } from '../records/check-point';

/** Removed so that the retry message is not delayed again. */
const SCHEDULING_PROPERTIES = [
  'DELAY',
  'TIMER_DELAY_SEC',
  'TIMER_DELAY_MS',
  'TIMER_DELIVER_MS',
  'TIMER_OUT_MS',
] as const;

/**
 * Builds the retry topic copy of a message that was not acked in time.
 * @source PopReviveService.reviveRetry
 */
export function toRetryMessage(
  message: StoredMessage,
  retryTopic: string,
  queueId: number,
  { popTime, suspend, group }: Pick<CheckPoint, 'popTime' | 'suspend' | 'group'>,
): MessageInput {
  const properties = decodeProperties(message.properties);
  for (const name of SCHEDULING_PROPERTIES) properties.delete(name);
  // Otherwise, if it becomes a dead letter of this group too, it would name the topic of the first group.
  if (message.topic.startsWith(DLQ_PREFIX)) properties.delete('RETRY_TOPIC');
  const attempts = ownAttempts(message);
  if (attempts === 0 || !properties.has('1ST_POP_TIME')) properties.set('1ST_POP_TIME', String(popTime));
  return {
    topic: retryTopic,
    queueId,
    flag: message.flag,
    sysFlag: message.sysFlag,
    bornTimestamp: message.bornTimestamp,
    bornHost: message.bornHost,
    reconsumeTimes: attempts + (suspend === true ? 0 : 1),
    preparedTransactionOffset: retryOwnerMark(group),
    body: message.body,
    properties: encodeProperties(properties),
  };
}
