import type { MessageInput } from '@batonmq/broker-store';
import { decodeProperties, encodeProperties, type StoredMessage } from '@batonmq/message';
import { retryOwnerMark } from '@batonmq/broker/internals';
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
  { popTime, suspend, group }: CheckPoint,
): MessageInput {
  const properties = decodeProperties(message.properties);
  for (const name of SCHEDULING_PROPERTIES) properties.delete(name);
  if (message.reconsumeTimes === 0 || !properties.has('1ST_POP_TIME')) properties.set('1ST_POP_TIME', String(popTime));
  return {
    topic: retryTopic,
    queueId,
    flag: message.flag,
    sysFlag: message.sysFlag,
    bornTimestamp: message.bornTimestamp,
    bornHost: message.bornHost,
    reconsumeTimes: message.reconsumeTimes + (suspend === true ? 0 : 1),
    preparedTransactionOffset: retryOwnerMark(group),
    body: message.body,
    properties: encodeProperties(properties),
  };
}
