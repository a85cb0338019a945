import type { MessageInput } from '@batonmq/broker-store';
import {
  SYS_FLAG,
  decodeMessage,
  numberOf,
  parseOffsetMessageId,
  propertyOf,
  withoutProperty,
  TRANS_CHECK_MAX_TIME_TOPIC,
  type StoredMessage,
} from '@batonmq/message';
import type { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type Incoming, type Response } from '@batonmq/remoting';
import { contentOf } from '../../core/records/content-of';
import type { BrokerCore } from '../../core/core';
import { isForDeletedTopic } from '../../core/records/destination';
import { isTransactional } from '../../core/records/transactional';

/** What a Java broker has recorded about the earlier checks. */
const CHECK_STATE = ['TRANSACTION_CHECK_TIMES', 'TRAN_PREPARED_QUEUE_OFFSET'];

/**
 * Handles RESUME_CHECK_HALF_MESSAGE (323): sends a discarded transactional message again, which opens a new
 * transaction. RocketMQ accepts any message, and so could revive a transaction that was rolled back.
 * @source AdminBrokerProcessor.resumeCheckHalfMessage
 */
export async function resumeCheck(
  core: Pick<BrokerCore, 'store' | 'queues' | 'topics' | 'budgets' | 'internalProducer'>,
  { header: { msgId, topic: named }, request }: Incoming<typeof Requests.ResumeCheckHalfMessage>,
): Promise<Response> {
  const notFound = new RequestRejected(
    ResponseCode.SYSTEM_ERROR,
    `${msgId} is not the offset message id of a transaction in ${TRANS_CHECK_MAX_TIME_TOPIC} on this broker`,
  );
  if (!/^([\da-f]{32}|[\da-f]{56})$/i.test(msgId)) throw notFound;
  const { physicalOffset } = parseOffsetMessageId(msgId);
  const record = await core.queues.complete(() => core.queues.messageAt(physicalOffset, request));
  const message = record && reopened(decodeMessage(record));
  // Only the named topic was authorized.
  if (message === undefined || ![undefined, TRANS_CHECK_MAX_TIME_TOPIC, message.topic].includes(named)) throw notFound;
  if (isForDeletedTopic(core.topics, message.topic, physicalOffset)) {
    throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `the topic ${message.topic} was deleted`);
  }
  const payer = core.budgets.payerOf(request);
  const { code, remark } = await core.internalProducer.put(message, { by: 'TRAN_MSG', payer });
  return remark === undefined ? { code } : { code, remark };
}

/** @returns the message as its producer sent it; undefined unless it is a discarded transactional message */
function reopened(discarded: StoredMessage): MessageInput | undefined {
  const { properties, reconsumeTimes, sysFlag } = discarded;
  const topic = propertyOf(properties, 'REAL_TOPIC');
  if (discarded.topic !== TRANS_CHECK_MAX_TIME_TOPIC || topic === undefined) return undefined;
  if (!isTransactional(properties, reconsumeTimes)) return undefined;
  return {
    ...contentOf(discarded),
    topic,
    queueId: numberOf(properties, 'REAL_QID') ?? 0,
    sysFlag: (sysFlag & ~SYS_FLAG.transactionMask) | SYS_FLAG.transactionPrepared,
    preparedTransactionOffset: 0,
    properties: CHECK_STATE.reduce((rest, name) => withoutProperty(rest, name), properties),
  };
}
