import { RequestCode, flag, int32, int64, optional, orElse, text } from '@batonmq/remoting';
import { sentAs, timeBound } from '@batonmq/remoting/internals';
import { queueLocks, subscriptionData } from '../bodies/clients';
import { bytesBody, jsonBody } from '../bodies/codecs';
import { messageQueue } from '../bodies/routes';
import { list, maybe, object, string } from '../bodies/schemas';
import { count } from '../bodies/stats';
import { defineRequest } from '../define-request';
import { ifNamed, onGroup, onTopic, readAllTopics } from '../permissions';
import { logOffset } from '../shared-fields';

// Requests of pull consumers, and message queries (broker.md 3).

const pullMessageFields = {
  consumerGroup: text(),
  topic: text(),
  queueId: int32(),
  queueOffset: int64(),
  maxMsgNums: int32(),
  sysFlag: orElse(int32(), 0),
  commitOffset: orElse(int64(), 0),
  suspendTimeoutMillis: orElse(int64(), 0),
  subscription: optional(text()),
  subVersion: orElse(int64(), 0),
  expressionType: optional(text()),
  maxMsgBytes: optional(int32()),
  /** Since 5.5: addresses this lite topic of `topic`. */
  liteTopic: optional(text()),
};

const pullMessageResponseFields = {
  suggestWhichBrokerId: int64(),
  nextBeginOffset: int64(),
  minOffset: int64(),
  maxOffset: int64(),
  topicSysFlag: optional(int32()),
  groupSysFlag: optional(int32()),
  forbiddenType: optional(int32()),
  offsetDelta: optional(int64()),
};

export const PullMessage = defineRequest({
  code: RequestCode.PULL_MESSAGE,
  kind: 'read',
  header: pullMessageFields,
  response: { header: pullMessageResponseFields, body: bytesBody },
  servedBy: 'replica',
  retry: 'idempotent',
  longPollField: 'suspendTimeoutMillis',
  mainPortOnly: true,
  permissions: [onTopic('topic', 'Sub'), onGroup('consumerGroup', 'Sub')],
});

export const LitePullMessage = defineRequest({
  code: RequestCode.LITE_PULL_MESSAGE,
  kind: 'read',
  header: pullMessageFields,
  response: { header: pullMessageResponseFields, body: bytesBody },
  servedBy: 'replica',
  retry: 'idempotent',
  longPollField: 'suspendTimeoutMillis',
  mainPortOnly: true,
  permissions: [onTopic('topic', 'Sub'), onGroup('consumerGroup', 'Sub')],
});

export const ConsumerSendMsgBack = defineRequest({
  code: RequestCode.CONSUMER_SEND_MSG_BACK,
  kind: 'control',
  header: {
    offset: logOffset(),
    group: text(),
    delayLevel: int32(),
    originMsgId: optional(text()),
    originTopic: optional(text()),
    unitMode: flag(false),
    maxReconsumeTimes: optional(int32()),
    /** BatonMQ extension: the position in `originTopic`. Finds a compacted message that has left the commit log. */
    originQueueId: optional(int32()),
    originQueueOffset: optional(int64()),
    /** BatonMQ extension: the message is a dead letter of the group, and returns to its pops of this topic. */
    popTopic: optional(text()),
  },
  servedBy: 'master',
  retry: 'at-least-once',
  permissions: [onGroup('group', 'Sub'), { ...ifNamed(onTopic('originTopic', 'Sub')), retryOf: 'group' }],
});

export const LockBatchMq = defineRequest({
  code: RequestCode.LOCK_BATCH_MQ,
  kind: 'control',
  header: {
    /**
     * BatonMQ extension: the address that the client has connected to. If that is the master itself, and not a server
     * that passes the request on, the locks end soon after that connection has closed.
     */
    connectedTo: optional(text()),
  },
  body: jsonBody(queueLocks),
  response: {
    header: {
      /** BatonMQ extension, with `connectedTo`: whether the client held all these queues until now. */
      isRenewal: optional(flag(false)),
    },
    body: jsonBody(object({ lockOKMQSet: list(messageQueue) })),
  },
  servedBy: 'master',
  retry: 'idempotent',
  clientTimeoutMs: 1000,
  brokerNameInBody: ({ mqSet }) => mqSet[0]?.brokerName,
  permissions: [onGroup('body.consumerGroup', 'Sub'), ifNamed(onTopic('body.mqSet[].topic', 'Sub'))],
});

export const UnlockBatchMq = defineRequest({
  code: RequestCode.UNLOCK_BATCH_MQ,
  kind: 'control',
  body: jsonBody(queueLocks),
  servedBy: 'master',
  retry: 'idempotent',
  clientTimeoutMs: 1000,
  brokerNameInBody: ({ mqSet }) => mqSet[0]?.brokerName,
  permissions: [onGroup('body.consumerGroup', 'Sub'), ifNamed(onTopic('body.mqSet[].topic', 'Sub'))],
});

export const QueryMessage = defineRequest({
  code: RequestCode.QUERY_MESSAGE,
  kind: 'read',
  header: {
    topic: text(),
    key: text(),
    maxNum: int32(),
    beginTimestamp: timeBound(),
    endTimestamp: timeBound(),
    indexType: optional(text()),
    byUniqueKey: sentAs('_UNIQUE_KEY_QUERY', optional(flag(false))),
  },
  response: {
    header: {
      indexLastUpdateTimestamp: int64(),
      indexLastUpdatePhyoffset: int64(),
      /** BatonMQ extension: a limit of the broker has ended the search before `maxNum`, so older matches may exist. */
      isCut: sentAs('batonIsCut', optional(flag(false))),
    },
    body: bytesBody,
  },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [onTopic('topic', 'Sub', 'Get')],
});

export const ViewMessageById = defineRequest({
  code: RequestCode.VIEW_MESSAGE_BY_ID,
  kind: 'read',
  header: {
    offset: logOffset(),
    topic: optional(text()),
    /**
     * BatonMQ extension: a replica that repairs its log knows where its records start, and needs those of no queue too.
     */
    forRepair: sentAs('batonForRepair', optional(flag(false))),
  },
  response: { body: bytesBody },
  servedBy: 'broker',
  retry: 'idempotent',
  // A commit log offset can refer to a message of any topic, regardless of the topic in the request.
  permissions: [readAllTopics],
});

export const QueryConsumeQueue = defineRequest({
  code: RequestCode.QUERY_CONSUME_QUEUE,
  header: {
    topic: text(),
    queueId: int32(),
    index: orElse(int64(), 0),
    count: orElse(int32(), 1),
    consumerGroup: optional(text()),
  },
  response: {
    body: jsonBody(
      object({
        queueData: list(object({ physicOffset: count, physicSize: count, tagsCode: count })),
        maxQueueIndex: count,
        minQueueIndex: count,
        filterData: maybe(string),
        subscriptionData: maybe(subscriptionData),
      }),
    ),
  },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [onTopic('topic', 'Get'), ifNamed(onGroup('consumerGroup', 'Get'))],
});
