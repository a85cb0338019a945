import { RequestCode, flag, int32, int64, optional, orElse, text } from '@batonmq/remoting';
import { sentAs, timeBound } from '@batonmq/remoting/internals';
import { bytesBody, jsonBody } from '../bodies/codecs';
import {
  brokerLiteInfo,
  liteClientInfo,
  liteGroupInfo,
  liteReset,
  liteSubscriptionChange,
  liteTopicInfo,
  parentTopicInfo,
} from '../bodies/lite';
import { list, object } from '../bodies/schemas';
import { defineRequest } from '../define-request';
import { onGroup, onTopic, readCluster } from '../permissions';

// Requests about lite topics (news-5.5.md 3). A lite topic has the permissions of its parent.

/** As many as a broker holds by default. */
const MAX_NAMES = 100_000;

export const PopLiteMessage = defineRequest({
  code: RequestCode.POP_LITE_MESSAGE,
  kind: 'read',
  header: {
    clientId: text(),
    consumerGroup: text(),
    /** The parent topic. */
    topic: text(),
    maxMsgNum: int32(),
    invisibleTime: orElse(int64(), 0),
    /** Long-poll timeout, in ms after bornTime. */
    pollTime: orElse(int64(), 0),
    bornTime: orElse(int64(), 0),
    /** Unchanged on a retry, which then gets the messages of the lost response. */
    attemptId: optional(text()),
    /** BatonMQ extension: the caller has the client's subscriptions, and sends them on `needsSubscriptions`. */
    hasSubscriptions: sentAs('batonHasSubscriptions', optional(flag(false))),
    /** BatonMQ extension: the response has one lite topic, and more only if many wait or an attempt is repeated. */
    wantsOneLiteTopic: sentAs('batonWantsOneLiteTopic', optional(flag(false))),
  },
  response: {
    header: {
      popTime: orElse(int64(), 0),
      invisibleTime: orElse(int64(), 0),
      reviveQid: orElse(int32(), 0),
      /** The earlier deliveries of each message, separated by `;`. */
      orderCountInfo: optional(text()),
      /** BatonMQ extension: this master has had no COMPLETE_ADD of the client. */
      needsSubscriptions: sentAs('batonNeedsSubscriptions', optional(flag(false))),
    },
    body: bytesBody,
  },
  servedBy: 'master',
  retry: 'at-least-once',
  longPollField: 'pollTime',
  leasesMessages: true,
  mainPortOnly: true,
  permissions: [onTopic('topic', 'Sub'), onGroup('consumerGroup', 'Sub')],
});

export const LiteSubscriptionCtl = defineRequest({
  code: RequestCode.LITE_SUBSCRIPTION_CTL,
  body: jsonBody(object({ subscriptionSet: list(liteSubscriptionChange) }), MAX_NAMES),
  servedBy: 'master',
  retry: 'idempotent',
  permissions: [onTopic('body.subscriptionSet[].topic', 'Sub'), onGroup('body.subscriptionSet[].group', 'Sub')],
});

/** One-way: another client of an exclusive group has taken the lite topic. */
export const NotifyUnsubscribeLite = defineRequest({
  code: RequestCode.NOTIFY_UNSUBSCRIBE_LITE,
  header: { liteTopic: text(), consumerGroup: text(), clientId: text() },
  servedBy: 'client',
  retry: 'never',
  permissions: 'super',
});

const read = { servedBy: 'master', retry: 'idempotent' } as const;

export const GetBrokerLiteInfo = defineRequest({
  code: RequestCode.GET_BROKER_LITE_INFO,
  response: { body: jsonBody(brokerLiteInfo) },
  ...read,
  permissions: [readCluster],
});

export const GetParentTopicInfo = defineRequest({
  code: RequestCode.GET_PARENT_TOPIC_INFO,
  header: { topic: text() },
  response: { body: jsonBody(parentTopicInfo) },
  ...read,
  permissions: [onTopic('topic', 'Get')],
});

export const GetLiteTopicInfo = defineRequest({
  code: RequestCode.GET_LITE_TOPIC_INFO,
  header: { parentTopic: text(), liteTopic: orElse(text(), '') },
  response: { body: jsonBody(liteTopicInfo) },
  ...read,
  permissions: [onTopic('parentTopic', 'Get')],
});

export const GetLiteClientInfo = defineRequest({
  code: RequestCode.GET_LITE_CLIENT_INFO,
  header: { parentTopic: text(), group: text(), clientId: orElse(text(), ''), maxCount: orElse(int32(), 1000) },
  response: { body: jsonBody(liteClientInfo) },
  ...read,
  permissions: [onTopic('parentTopic', 'Get'), onGroup('group', 'Get')],
});

export const GetLiteGroupInfo = defineRequest({
  code: RequestCode.GET_LITE_GROUP_INFO,
  header: { group: text(), liteTopic: optional(text()), topK: orElse(int32(), 0) },
  response: { body: jsonBody(liteGroupInfo) },
  ...read,
  permissions: [onGroup('group', 'Get')],
});

export const TriggerLiteDispatch = defineRequest({
  code: RequestCode.TRIGGER_LITE_DISPATCH,
  header: { group: text(), clientId: optional(text()) },
  servedBy: 'master',
  retry: 'idempotent',
  permissions: [onGroup('group', 'Update')],
});

/**
 * BatonMQ extension: moves a lite group to a time or an offset, which also ends its batches in flight. Without either,
 * it only ends suspensions.
 */
export const ResetLiteTopics = defineRequest({
  code: RequestCode.RESET_LITE_TOPICS,
  kind: 'change',
  header: {
    /** The parent topic. */
    topic: text(),
    group: text(),
    /** Default: all that the group's lag covers. */
    liteTopic: optional(text()),
    /** A store time in epoch ms; -1 for the end. */
    timestamp: optional(timeBound()),
    offset: optional(timeBound()),
    /** Changes nothing. */
    isPreview: flag(false),
  },
  response: { body: jsonBody(liteReset) },
  servedBy: 'master',
  retry: 'never',
  permissions: [onTopic('topic', 'Update'), onGroup('group', 'Update')],
  audit: (details) => ({ details }),
});
