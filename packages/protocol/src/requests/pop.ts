import { RequestCode, flag, int32, int64, optional, orElse, text } from '@batonmq/remoting';
import { sentAs } from '@batonmq/remoting/internals';
import { requestMode } from '../bodies/clients';
import { bytesBody, jsonBody } from '../bodies/codecs';
import { messageQueue } from '../bodies/routes';
import { list, maybe, object, or, string, table } from '../bodies/schemas';
import { defineRequest } from '../define-request';
import { ifNamed, onGroup, onTopic, readCluster, type RequiredPermission } from '../permissions';
import { batchAckBody } from '../pop/batch-ack';

// Requests of pop consumers (broker.md 14.1).

const queue = { consumerGroup: text(), topic: text(), queueId: int32() };
/** Java gives the numbers of these requests the default 0. An ack must name its queue, like the rest of its message. */
const polledQueue = { ...queue, queueId: orElse(int32(), 0) };

const popMessageResponseFields = {
  popTime: orElse(int64(), 0),
  invisibleTime: orElse(int64(), 0),
  reviveQid: orElse(int32(), 0),
  restNum: orElse(int64(), 0),
  startOffsetInfo: optional(text()),
  msgOffsetInfo: optional(text()),
  orderCountInfo: optional(text()),
};

export const PopMessage = defineRequest({
  code: RequestCode.POP_MESSAGE,
  kind: 'read',
  header: {
    /** A negative queueId pops from all queues. */
    ...polledQueue,
    maxMsgNums: orElse(int32(), 0),
    invisibleTime: orElse(int64(), 0),
    /** Long-poll timeout, in ms after bornTime. */
    pollTime: orElse(int64(), 0),
    bornTime: orElse(int64(), 0),
    /** Start position of a group without a committed offset: 0 earliest, 1 latest. */
    initMode: orElse(int32(), 0),
    expType: optional(text()),
    exp: optional(text()),
    order: flag(false),
    /** Unchanged on a retry, so that an ordered pop returns the same messages. */
    attemptId: optional(text()),
  },
  response: { header: popMessageResponseFields, body: bytesBody },
  servedBy: 'master',
  retry: 'at-least-once',
  longPollField: 'pollTime',
  leasesMessages: true,
  mainPortOnly: true,
  permissions: [onTopic('topic', 'Sub'), onGroup('consumerGroup', 'Sub')],
});

export const PeekMessage = defineRequest({
  code: RequestCode.PEEK_MESSAGE,
  kind: 'read',
  header: { ...polledQueue, maxMsgNums: orElse(int32(), 0) },
  response: { header: popMessageResponseFields, body: bytesBody },
  servedBy: 'replica',
  retry: 'idempotent',
  mainPortOnly: true,
  permissions: [onTopic('topic', 'Sub'), onGroup('consumerGroup', 'Sub')],
});

export const AckMessage = defineRequest({
  code: RequestCode.ACK_MESSAGE,
  kind: 'control',
  header: {
    ...queue,
    extraInfo: text(),
    offset: int64(),
    /** Since 5.5: addresses this lite topic of `topic`. */
    liteTopic: optional(text()),
  },
  servedBy: 'master',
  retry: 'idempotent',
  permissions: [{ ...onTopic('topic', 'Sub'), retryOf: 'consumerGroup' }, onGroup('consumerGroup', 'Sub')],
});

export const BatchAckMessage = defineRequest({
  code: RequestCode.BATCH_ACK_MESSAGE,
  kind: 'control',
  /** BatonMQ only: asks for `count`. */
  header: { wantsCount: sentAs('batonWantsCount', optional(flag(false))) },
  body: batchAckBody,
  /** The number of offsets that were acknowledged; the others were ignored. Java brokers do not send it. */
  response: { header: { count: sentAs('batonCount', optional(int32())) } },
  servedBy: 'master',
  retry: 'idempotent',
  brokerNameInBody: ({ brokerName }) => brokerName || undefined,
  // `batchAckBody` renames its members, so these wire names (short and long) cannot be type-checked.
  permissions: [
    onGroup('body.acks[].c', 'Sub'),
    onTopic('body.acks[].t', 'Sub'),
    ifNamed(onGroup('body.acks[].consumerGroup', 'Sub')),
    ifNamed(onTopic('body.acks[].topic', 'Sub')),
  ] as RequiredPermission<never>[],
});

export const ChangeMessageInvisibleTime = defineRequest({
  code: RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
  kind: 'control',
  header: {
    ...queue,
    extraInfo: text(),
    offset: int64(),
    /** In ms from now. */
    invisibleTime: int64(),
    /** Since 5.5: the redelivery does not count as another attempt. */
    suspend: optional(flag(false)),
    /** Since 5.5: addresses this lite topic of `topic`. */
    liteTopic: optional(text()),
  },
  response: {
    header: {
      popTime: orElse(int64(), 0),
      invisibleTime: orElse(int64(), 0),
      reviveQid: orElse(int32(), 0),
    },
  },
  servedBy: 'master',
  retry: 'at-least-once',
  permissions: [{ ...onTopic('topic', 'Sub'), retryOf: 'consumerGroup' }, onGroup('consumerGroup', 'Sub')],
});

export const Notification = defineRequest({
  code: RequestCode.NOTIFICATION,
  header: {
    ...polledQueue,
    pollTime: orElse(int64(), 0),
    bornTime: orElse(int64(), 0),
    order: flag(false),
    attemptId: optional(text()),
    /** Since 5.5: asks about the lite topics of `clientId`. */
    isLiteConsumer: optional(flag(false)),
    clientId: optional(text()),
    /** Since 5.5: a new message with another tag does not end the wait. */
    expType: optional(text()),
    exp: optional(text()),
    /** BatonMQ only: as in POP_LITE_MESSAGE. `hasMsg` is also set if that would respond with `needsSubscriptions`. */
    hasSubscriptions: sentAs('batonHasSubscriptions', optional(flag(false))),
    /** BatonMQ only: asks for `position`. */
    wantsPosition: sentAs('batonWantsPosition', optional(flag(false))),
  },
  response: {
    header: {
      hasMsg: flag(false),
      pollingFull: flag(false),
      /** Changes when a pop takes or skips messages; always 0 for a lite consumer. Java brokers do not send it. */
      position: sentAs('batonPosition', optional(int64())),
    },
  },
  servedBy: 'master',
  retry: 'idempotent',
  longPollField: 'pollTime',
  mainPortOnly: true,
  permissions: [onTopic('topic', 'Sub'), onGroup('consumerGroup', 'Sub')],
});

export const PollingInfo = defineRequest({
  code: RequestCode.POLLING_INFO,
  header: polledQueue,
  response: { header: { pollingNum: int32() } },
  servedBy: 'broker',
  retry: 'idempotent',
  mainPortOnly: true,
  permissions: [onTopic('topic', 'Sub', 'Get'), onGroup('consumerGroup', 'Sub', 'Get')],
});

export const QueryAssignment = defineRequest({
  code: RequestCode.QUERY_ASSIGNMENT,
  kind: 'control',
  body: jsonBody(
    object({
      topic: string,
      consumerGroup: string,
      clientId: or(string, ''),
      strategyName: or(string, 'AVG'),
      messageModel: or(string, 'CLUSTERING'),
    }),
  ),
  response: {
    body: jsonBody(
      object({ messageQueueAssignments: maybe(list(object({ messageQueue, mode: or(string, 'PULL') }))) }),
    ),
  },
  servedBy: 'master',
  classicSlaveFallback: true,
  retry: 'idempotent',
  anyGroup: true,
  permissions: [onTopic('body.topic', 'Sub'), onGroup('body.consumerGroup', 'Sub')],
});

export const SetMessageRequestMode = defineRequest({
  code: RequestCode.SET_MESSAGE_REQUEST_MODE,
  kind: 'change',
  body: jsonBody(requestMode),
  servedBy: 'master',
  retry: 'never',
  permissions: [onTopic('body.topic', 'Update'), onGroup('body.consumerGroup', 'Update')],
});

export const GetAllMessageRequestMode = defineRequest({
  code: RequestCode.GET_ALL_MESSAGE_REQUEST_MODE,
  response: { body: jsonBody(object({ messageRequestModeMap: table(table(requestMode)) })) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
  nodesOnly: true,
});
