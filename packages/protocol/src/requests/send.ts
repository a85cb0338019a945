import { RequestCode, ResponseCode, flag, int32, int64, optional, orElse, text } from '@batonmq/remoting';
import { sentAs } from '@batonmq/remoting/internals';
import { bytesBody } from '../bodies/codecs';
import { defineRequest } from '../define-request';
import { ifNamed, onTopic } from '../permissions';
import { logOffset } from '../shared-fields';

// Requests of producers (broker.md 2).

const messageFields = {
  producerGroup: orElse(text(), ''),
  topic: text(),
  /** Template for auto-creation. */
  defaultTopic: orElse(text(), ''),
  defaultTopicQueueNums: orElse(int32(), 4),
  /** Negative: the broker chooses. */
  queueId: int32(),
  sysFlag: orElse(int32(), 0),
  bornTimestamp: orElse(int64(), 0),
  flag: orElse(int32(), 0),
  properties: orElse(text(), ''),
  reconsumeTimes: orElse(int32(), 0),
  unitMode: flag(false),
  maxReconsumeTimes: optional(int32()),
};
const sendFields = { ...messageFields, batch: flag(false), bname: optional(text()) };

/** The same fields, named `a` to `n` on the wire in the order above (broker.md 2.1). */
const shortSendFields = Object.fromEntries(
  Object.entries(sendFields).map(([key, field], at) => [key, sentAs('abcdefghijklmn'.charAt(at), field)]),
) as typeof sendFields;

const sendResult = {
  msgId: text(),
  queueId: int32(),
  queueOffset: int64(),
  transactionId: optional(text()),
  batchUniqId: optional(text()),
  recallHandle: optional(text()),
  regionId: sentAs('MSG_REGION', optional(text())),
  traceOn: sentAs('TRACE_ON', optional(flag(false))),
};

export const SendMessage = defineRequest({
  code: RequestCode.SEND_MESSAGE,
  kind: 'send',
  header: sendFields,
  body: bytesBody,
  response: { header: sendResult },
  servedBy: 'master',
  retry: 'deduplicate',
  permissions: [onTopic('topic', 'Pub')],
});

export const SendMessageV2 = defineRequest({
  code: RequestCode.SEND_MESSAGE_V2,
  kind: 'send',
  header: shortSendFields,
  body: bytesBody,
  response: { header: sendResult },
  servedBy: 'master',
  retry: 'deduplicate',
  permissions: [onTopic('topic', 'Pub')],
});

export const SendBatchMessage = defineRequest({
  code: RequestCode.SEND_BATCH_MESSAGE,
  kind: 'send',
  header: shortSendFields,
  body: bytesBody,
  response: { header: sendResult },
  servedBy: 'master',
  retry: 'at-least-once',
  permissions: [onTopic('topic', 'Pub')],
});

export const SendReplyMessage = defineRequest({
  code: RequestCode.SEND_REPLY_MESSAGE,
  kind: 'send',
  header: sendFields,
  body: bytesBody,
  response: { header: sendResult },
  servedBy: 'master',
  retry: 'at-least-once',
  // A reply goes only to the waiting client, under a correlation id known only to the receiver of the request. Brokers
  // store a copy only in their reply topic.
  permissions: 'authenticated',
});

export const SendReplyMessageV2 = defineRequest({
  code: RequestCode.SEND_REPLY_MESSAGE_V2,
  kind: 'send',
  header: shortSendFields,
  body: bytesBody,
  response: { header: sendResult },
  servedBy: 'master',
  retry: 'at-least-once',
  permissions: 'authenticated',
});

export const PushReplyMessageToClient = defineRequest({
  code: RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT,
  header: {
    ...messageFields,
    bornHost: optional(text()),
    storeHost: optional(text()),
    storeTimestamp: optional(int64()),
  },
  body: bytesBody,
  servedBy: 'client',
  retry: 'never',
  permissions: 'super',
});

export const RecallMessage = defineRequest({
  code: RequestCode.RECALL_MESSAGE,
  kind: 'send',
  header: {
    producerGroup: optional(text()),
    topic: text(),
    recallHandle: text(),
  },
  response: { header: { msgId: optional(text()), regionId: sendResult.regionId } },
  servedBy: 'master',
  retry: 'at-least-once',
  notMasterCode: ResponseCode.SLAVE_NOT_AVAILABLE,
  permissions: [onTopic('topic', 'Pub')],
});

export const EndTransaction = defineRequest({
  code: RequestCode.END_TRANSACTION,
  kind: 'control',
  header: {
    producerGroup: text(),
    tranStateTableOffset: int64(),
    commitLogOffset: logOffset(),
    commitOrRollback: int32(),
    fromTransactionCheck: flag(false),
    msgId: optional(text()),
    transactionId: optional(text()),
    topic: optional(text()),
  },
  servedBy: 'master',
  retry: 'at-least-once',
  notMasterCode: ResponseCode.SLAVE_NOT_AVAILABLE,
  // 0: the producer does not know the outcome yet.
  hasNoResponse: ({ extFields }) => Number(extFields['commitOrRollback']) === 0,
  // RocketMQ 4 clients omit the topic. The master then checks the permission after reading the half message.
  permissions: [ifNamed(onTopic('topic', 'Pub'))],
});

/** Reopens a transaction that was discarded after too many checks. */
export const ResumeCheckHalfMessage = defineRequest({
  code: RequestCode.RESUME_CHECK_HALF_MESSAGE,
  header: {
    /** TRANS_CHECK_MAX_TIME_TOPIC, or the topic that the message was sent to. RocketMQ 4 omits it. */
    topic: optional(text()),
    /** The offset message id of the copy in TRANS_CHECK_MAX_TIME_TOPIC. */
    msgId: text(),
  },
  servedBy: 'master',
  retry: 'at-least-once',
  permissions: [onTopic('topic', 'Update')],
});

export const CheckTransactionState = defineRequest({
  code: RequestCode.CHECK_TRANSACTION_STATE,
  header: {
    topic: optional(text()),
    tranStateTableOffset: int64(),
    commitLogOffset: int64(),
    msgId: optional(text()),
    transactionId: optional(text()),
    offsetMsgId: optional(text()),
  },
  body: bytesBody,
  servedBy: 'client',
  retry: 'idempotent',
  permissions: 'super',
});
