import { RequestCode, flag, int32, optional, orElse, text } from '@batonmq/remoting';
import { sentAs } from '@batonmq/remoting/internals';
import {
  connection,
  consumerConnection,
  consumerRunningInfo,
  heartbeatData,
  queueOffsets,
  subscriptionData,
} from '../bodies/clients';
import { bytesBody, jsonBody } from '../bodies/codecs';
import { rejectionSummary } from '../bodies/rejections';
import { boolean, list, maybe, object, or, string, table, unknown } from '../bodies/schemas';
import { count } from '../bodies/stats';
import { defineRequest } from '../define-request';
import { ifNamed, inAnyCase, onGroup, onTopic, readAllTopics, readCluster } from '../permissions';

// Client registration, and queries about connected clients.

export const Heartbeat = defineRequest({
  code: RequestCode.HEART_BEAT,
  kind: 'control',
  /** BatonMQ only: a proxy responds to each transaction check, with SUCCESS if it has sent it to a producer. */
  header: { confirmsChecks: sentAs('batonConfirmsChecks', optional(flag(false))) },
  body: jsonBody(heartbeatData),
  response: {
    header: {
      supportsV2: sentAs('IS_SUPPORT_HEART_BEAT_V2', flag(false)),
      subscriptionsChanged: sentAs('IS_SUB_CHANGE', flag(false)),
    },
  },
  servedBy: 'all-brokers',
  retry: 'idempotent',
  permissions: [
    ifNamed(inAnyCase(onGroup('body.consumerDataSet[].groupName', 'Sub'))),
    ifNamed(inAnyCase(onTopic('body.consumerDataSet[].subscriptionDataSet[].topic', 'Sub'))),
  ],
});

/**
 * BatonMQ extension: a proxy's gRPC consumers and their topics. For a minute, a broker counts lag by the topics, and
 * shows the members to admin tools. It also passes on the proxy's `rejections` to `doctor`, which cannot find proxies.
 */
export const ReportSubscriptions = defineRequest({
  code: RequestCode.REPORT_SUBSCRIPTIONS,
  kind: 'control',
  body: jsonBody(
    object({
      groups: list(object({ group: string, topics: list(string), members: maybe(consumerConnection) })),
      rejections: maybe(list(rejectionSummary)),
    }),
  ),
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: 'super',
  nodesOnly: true,
});

export const UnregisterClient = defineRequest({
  code: RequestCode.UNREGISTER_CLIENT,
  kind: 'control',
  header: {
    /** Not read: a broker knows a client by its connection. */
    clientID: optional(text()),
    producerGroup: optional(text()),
    consumerGroup: optional(text()),
  },
  servedBy: 'all-brokers',
  retry: 'idempotent',
  permissions: [ifNamed(onGroup('consumerGroup', 'Sub'))],
});

export const CheckClientConfig = defineRequest({
  code: RequestCode.CHECK_CLIENT_CONFIG,
  body: jsonBody(object({ clientId: maybe(string), group: maybe(string), subscriptionData: maybe(subscriptionData) })),
  servedBy: 'replica',
  retry: 'idempotent',
  anyGroup: true,
  permissions: [onGroup('body.group', 'Sub'), ifNamed(inAnyCase(onTopic('body.subscriptionData.topic', 'Sub')))],
});

export const GetConsumerListByGroup = defineRequest({
  code: RequestCode.GET_CONSUMER_LIST_BY_GROUP,
  kind: 'control',
  header: {
    consumerGroup: text(),
    /** BatonMQ only: asks how the members subscribe to this topic. RocketMQ tells that only to administrators. */
    comparedTopic: optional(text()),
  },
  response: {
    header: {
      /** The number of different filters that the members have for `comparedTopic`. */
      filterCount: optional(int32()),
      /** The number of members that subscribe only to other topics. */
      unsubscribedCount: optional(int32()),
    },
    body: jsonBody(object({ consumerIdList: list(string) })),
  },
  servedBy: 'master',
  classicSlaveFallback: true,
  retry: 'idempotent',
  anyGroup: true,
  permissions: [onGroup('consumerGroup', 'Sub', 'Get')],
});

export const GetConsumerConnectionList = defineRequest({
  code: RequestCode.GET_CONSUMER_CONNECTION_LIST,
  header: {
    consumerGroup: text(),
    /** BatonMQ extension: also returns `differingTopics`. RocketMQ ignores it. */
    withComparison: optional(flag(false)),
  },
  response: { body: jsonBody(consumerConnection) },
  servedBy: 'broker',
  retry: 'idempotent',
  anyGroup: true,
  permissions: [onGroup('consumerGroup', 'Get')],
});

export const GetProducerConnectionList = defineRequest({
  code: RequestCode.GET_PRODUCER_CONNECTION_LIST,
  header: { producerGroup: text() },
  response: { body: jsonBody(object({ connectionSet: list(connection) })) },
  servedBy: 'broker',
  retry: 'idempotent',
  anyGroup: true,
  permissions: [readCluster],
});

export const GetAllProducerInfo = defineRequest({
  code: RequestCode.GET_ALL_PRODUCER_INFO,
  response: {
    body: jsonBody(
      object({
        data: table(
          list(
            object({
              clientId: string,
              remoteIP: string,
              language: or(string, 'OTHER'),
              version: count,
              lastUpdateTimestamp: count,
            }),
          ),
        ),
      }),
    ),
  },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const QuerySubscriptionByConsumer = defineRequest({
  code: RequestCode.QUERY_SUBSCRIPTION_BY_CONSUMER,
  header: { group: text(), topic: text() },
  response: { body: jsonBody(object({ group: string, subscriptionData: maybe(subscriptionData), topic: string })) },
  servedBy: 'broker',
  retry: 'idempotent',
  anyGroup: true,
  permissions: [onGroup('group', 'Get'), onTopic('topic', 'Get')],
});

export const NotifyConsumerIdsChanged = defineRequest({
  code: RequestCode.NOTIFY_CONSUMER_IDS_CHANGED,
  header: { consumerGroup: text() },
  servedBy: 'client',
  retry: 'idempotent',
  permissions: 'super',
});

export const GetConsumerRunningInfo = defineRequest({
  code: RequestCode.GET_CONSUMER_RUNNING_INFO,
  header: { consumerGroup: text(), clientId: text(), jstackEnable: flag(false) },
  response: { body: jsonBody(consumerRunningInfo) },
  servedBy: 'client',
  retry: 'idempotent',
  anyGroup: true,
  permissions: [onGroup('consumerGroup', 'Get')],
});

export const ConsumeMessageDirectly = defineRequest({
  code: RequestCode.CONSUME_MESSAGE_DIRECTLY,
  header: {
    consumerGroup: text(),
    clientId: orElse(text(), ''),
    msgId: orElse(text(), ''),
    topic: optional(text()),
    brokerName: optional(text()),
    topicSysFlag: optional(int32()),
    groupSysFlag: optional(int32()),
  },
  body: bytesBody,
  response: {
    body: jsonBody(
      object({
        order: maybe(boolean),
        autoCommit: maybe(boolean),
        consumeResult: unknown,
        remark: maybe(string),
        spentTimeMills: count,
      }),
    ),
  },
  servedBy: 'client',
  retry: 'at-least-once',
  anyGroup: true,
  permissions: [onGroup('consumerGroup', 'Sub'), readAllTopics],
});

export const InvokeBrokerToGetConsumerStatus = defineRequest({
  code: RequestCode.INVOKE_BROKER_TO_GET_CONSUMER_STATUS,
  header: { topic: text(), group: text(), clientAddr: optional(text()) },
  response: { body: jsonBody(object({ consumerTable: table(queueOffsets), messageQueueTable: queueOffsets })) },
  servedBy: 'broker',
  retry: 'idempotent',
  anyGroup: true,
  permissions: [onTopic('topic', 'Get'), onGroup('group', 'Get')],
});

export const GetConsumerStatusFromClient = defineRequest({
  code: RequestCode.GET_CONSUMER_STATUS_FROM_CLIENT,
  header: { topic: text(), group: text() },
  response: { body: jsonBody(object({ messageQueueTable: queueOffsets })) },
  servedBy: 'client',
  retry: 'idempotent',
  permissions: 'super',
});
