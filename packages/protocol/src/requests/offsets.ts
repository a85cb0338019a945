import { RequestCode, flag, int32, int64, optional, orElse, text } from '@batonmq/remoting';
import { sentAs, timeBound } from '@batonmq/remoting/internals';
import { queueOffsets } from '../bodies/clients';
import { bytesBody, jsonBody } from '../bodies/codecs';
import { dataVersion } from '../bodies/metadata';
import { maybe, number, object, table, unknown } from '../bodies/schemas';
import { defineRequest } from '../define-request';
import { ifNamed, onGroup, onTopic, readCluster } from '../permissions';

// Queue offsets and consumer offsets.

export const QueryConsumerOffset = defineRequest({
  code: RequestCode.QUERY_CONSUMER_OFFSET,
  kind: 'control',
  header: {
    consumerGroup: text(),
    topic: text(),
    queueId: int32(),
    setZeroIfNotFound: optional(flag(false)),
  },
  response: { header: { offset: int64() } },
  servedBy: 'master',
  classicSlaveFallback: true,
  retry: 'idempotent',
  permissions: [onTopic('topic', 'Sub', 'Get'), onGroup('consumerGroup', 'Sub', 'Get')],
});

export const UpdateConsumerOffset = defineRequest({
  code: RequestCode.UPDATE_CONSUMER_OFFSET,
  kind: 'control',
  header: {
    consumerGroup: text(),
    topic: text(),
    queueId: int32(),
    commitOffset: int64(),
    /** BatonMQ extension: applies only if the group has no offset, and goes through the log. RocketMQ ignores it. */
    isStart: optional(flag(false)),
  },
  servedBy: 'master',
  classicSlaveFallback: true,
  retry: 'idempotent',
  permissions: [onTopic('topic', 'Sub', 'Update'), onGroup('consumerGroup', 'Sub', 'Update')],
});

export const GetMaxOffset = defineRequest({
  code: RequestCode.GET_MAX_OFFSET,
  header: { topic: text(), queueId: int32() },
  response: { header: { offset: int64() } },
  servedBy: 'master',
  classicSlaveFallback: true,
  retry: 'idempotent',
  permissions: [onTopic('topic', 'Sub', 'Get')],
});

export const GetMinOffset = defineRequest({
  code: RequestCode.GET_MIN_OFFSET,
  header: { topic: text(), queueId: int32() },
  response: {
    header: {
      offset: int64(),
      /** BatonMQ extension, for a compacted queue: how many of its offsets have no message. */
      removedCount: sentAs('batonRemovedCount', optional(int64())),
    },
  },
  servedBy: 'master',
  classicSlaveFallback: true,
  retry: 'idempotent',
  permissions: [onTopic('topic', 'Sub', 'Get')],
});

export const SearchOffsetByTimestamp = defineRequest({
  code: RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
  header: {
    topic: text(),
    queueId: int32(),
    timestamp: timeBound(),
    boundaryType: optional(text()),
    /** Since 5.5: addresses this lite topic of `topic`. */
    liteTopic: optional(text()),
  },
  response: { header: { offset: int64() } },
  servedBy: 'master',
  classicSlaveFallback: true,
  retry: 'idempotent',
  // RocketMQ requires Get, so consumers with only Sub permission could not start at the end of a queue.
  permissions: [onTopic('topic', 'Sub', 'Get')],
});

export const GetEarliestMsgStoreTime = defineRequest({
  code: RequestCode.GET_EARLIEST_MSG_STORETIME,
  header: { topic: text(), queueId: int32() },
  response: { header: { timestamp: int64() } },
  servedBy: 'replica',
  retry: 'idempotent',
  permissions: [onTopic('topic', 'Sub', 'Get')],
});

export const InvokeBrokerToResetOffset = defineRequest({
  code: RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
  kind: 'change',
  header: {
    topic: text(),
    group: text(),
    timestamp: orElse(timeBound(), -1),
    isForce: optional(flag(false)),
    queueId: orElse(int32(), -1),
    /** Clamped, so that a huge value is rejected instead of being read as absent. */
    offset: optional(timeBound()),
  },
  response: { body: jsonBody(object({ offsetTable: queueOffsets })) },
  servedBy: 'master',
  retry: 'never',
  permissions: [onTopic('topic', 'Update'), onGroup('group', 'Update')],
  audit: (details) => ({ details }),
});

export const ResetConsumerClientOffset = defineRequest({
  code: RequestCode.RESET_CONSUMER_CLIENT_OFFSET,
  header: { topic: text(), group: text(), timestamp: orElse(timeBound(), -1), isForce: optional(flag(false)) },
  body: jsonBody(object({ offsetTable: queueOffsets })),
  servedBy: 'client',
  retry: 'never',
  permissions: 'super',
});

export const CloneGroupOffset = defineRequest({
  code: RequestCode.CLONE_GROUP_OFFSET,
  kind: 'change',
  header: { srcGroup: text(), destGroup: text(), topic: optional(text()), offline: optional(flag(false)) },
  servedBy: 'master',
  retry: 'never',
  permissions: [onGroup('srcGroup', 'Get'), onGroup('destGroup', 'Update'), ifNamed(onTopic('topic', 'Update'))],
});

/**
 * For each queue, the lowest valid offset of all groups except `filterGroups` (separated by commas); 2^63 - 1 if that
 * is past the offset of `compareGroup`.
 */
export const QueryCorrectionOffset = defineRequest({
  code: RequestCode.QUERY_CORRECTION_OFFSET,
  header: { topic: text(), compareGroup: text(), filterGroups: optional(text()) },
  response: { body: jsonBody(object({ correctionOffsets: unknown })) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [
    onTopic('topic', 'Get'),
    onGroup('compareGroup', 'Get'),
    { ...ifNamed(onGroup('filterGroups', 'Get')), split: ',' },
  ],
});

export const GetAllConsumerOffset = defineRequest({
  code: RequestCode.GET_ALL_CONSUMER_OFFSET,
  response: { body: jsonBody(object({ offsetTable: table(table(number)), dataVersion: maybe(dataVersion) })) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
  nodesOnly: true,
});

export const GetAllDelayOffset = defineRequest({
  code: RequestCode.GET_ALL_DELAY_OFFSET,
  response: { body: jsonBody(object({ offsetTable: table(number), dataVersion: maybe(dataVersion) })) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
  nodesOnly: true,
});

export const GetTimerCheckPoint = defineRequest({
  code: RequestCode.GET_TIMER_CHECK_POINT,
  response: { body: bytesBody },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
  nodesOnly: true,
});

export const GetTimerMetrics = defineRequest({
  code: RequestCode.GET_TIMER_METRICS,
  response: { body: jsonBody(object({ timingCount: unknown, dataVersion: maybe(dataVersion) })) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});
