import { RequestCode, flag, int32, int64, optional, text } from '@batonmq/remoting';
import * as v from 'valibot';
import { jsonBody } from '../bodies/codecs';
import { topicList } from '../bodies/routes';
import { boolean, list, maybe, object, string, table } from '../bodies/schemas';
import {
  consumeStats,
  count,
  keyValues,
  lagSum,
  nextPage,
  queueTimeSpan,
  statsItem,
  topicStats,
} from '../bodies/stats';
import { defineRequest } from '../define-request';
import { ifNamed, onGroup, onTopic, readCluster } from '../permissions';

// Statistics for mqadmin, the dashboard and the exporter.

/** BatonMQ extension, for reports that can be larger than a response. RocketMQ ignores it, and sends all. */
const paging = {
  isPaged: optional(flag(false)),
  /** The `nextPage` of the previous response. */
  page: optional(text()),
};

export const GetTopicStatsInfo = defineRequest({
  code: RequestCode.GET_TOPIC_STATS_INFO,
  header: { topic: text() },
  response: { body: jsonBody(topicStats) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [onTopic('topic', 'Get')],
});

export const GetConsumeStats = defineRequest({
  code: RequestCode.GET_CONSUME_STATS,
  header: {
    consumerGroup: text(),
    topic: optional(text()),
    topicList: optional(text()),
    /** BatonMQ extension: also returns `waitedMs`, `usualWaitMs` and `trend`. RocketMQ ignores it. */
    withWaits: optional(flag(false)),
    /**
     * BatonMQ extension: also returns `backlog`, the queues beyond the read queues that have one, and the group's pop
     * retry queues for `topic`.
     */
    withBacklog: optional(flag(false)),
    ...paging,
  },
  response: { body: jsonBody(consumeStats) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [
    onGroup('consumerGroup', 'Get'),
    ifNamed(onTopic('topic', 'Get')),
    { ...ifNamed(onTopic('topicList', 'Get')), split: ';' },
  ],
});

export const QueryConsumeTimeSpan = defineRequest({
  code: RequestCode.QUERY_CONSUME_TIME_SPAN,
  header: { topic: text(), group: text() },
  response: { body: jsonBody(object({ consumeTimeSpanSet: list(queueTimeSpan) })) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [onTopic('topic', 'Get'), onGroup('group', 'Get')],
});

export const QueryTopicConsumeByWho = defineRequest({
  code: RequestCode.QUERY_TOPIC_CONSUME_BY_WHO,
  header: {
    topic: text(),
    /** BatonMQ extension: asks for `drainsQueues` and `movesDelayed`. */
    forResize: optional(flag(false)),
  },
  response: {
    body: jsonBody(
      object({
        groupList: list(string),
        /** Whether a removed queue stays readable for as long as a reader needs it. */
        drainsQueues: maybe(boolean),
        /** Whether the delayed messages of a removed queue are delivered to one that remains. */
        movesDelayed: maybe(boolean),
      }),
    ),
  },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [onTopic('topic', 'Get')],
});

export const QueryTopicsByConsumer = defineRequest({
  code: RequestCode.QUERY_TOPICS_BY_CONSUMER,
  header: { group: text() },
  response: { body: jsonBody(topicList) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [onGroup('group', 'Get')],
});

export const GetBrokerRuntimeInfo = defineRequest({
  code: RequestCode.GET_BROKER_RUNTIME_INFO,
  response: { body: jsonBody(keyValues) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const ViewBrokerStatsData = defineRequest({
  code: RequestCode.VIEW_BROKER_STATS_DATA,
  header: { statsName: text(), statsKey: text() },
  response: { body: jsonBody(object({ statsMinute: statsItem, statsHour: statsItem, statsDay: statsItem })) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});

export const GetBrokerConsumeStats = defineRequest({
  code: RequestCode.GET_BROKER_CONSUME_STATS,
  header: {
    isOrder: flag(false),
    /** BatonMQ extension: also returns `backlog`. */
    withBacklog: optional(flag(false)),
    /** BatonMQ extension: returns `sums` instead of a row for each queue. */
    asSums: optional(flag(false)),
    ...paging,
  },
  response: {
    body: jsonBody(
      object({
        consumeStatsList: list(table(list(consumeStats))),
        brokerAddr: maybe(string),
        totalDiff: count,
        totalInflightDiff: count,
        sums: maybe(list(lagSum)),
        nextPage,
      }),
    ),
  },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [readCluster],
});

/**
 * BatonMQ extension: what a group's offset does not tell about a message that it has passed. `mayBeSkipped` is true if
 * the group was reset forwards past it, or has started after it. With `withPop`, the broker also searches its
 * checkpoints: the message is `in-flight`, was `delivered` and is no longer in flight, or has `none`.
 */
export const GetDeliveryFacts = defineRequest({
  code: RequestCode.GET_DELIVERY_FACTS,
  kind: 'read',
  header: { topic: text(), consumerGroup: text(), queueId: int32(), queueOffset: int64(), withPop: flag(false) },
  response: {
    body: jsonBody(
      object({
        mayBeSkipped: boolean,
        /** The group may have started after the message under an earlier master, or before a restart. */
        isStartUnknown: boolean,
        /** The group's dead-letter topic was deleted after the message was stored. */
        areDeadLettersDeleted: boolean,
        /** The group pops this topic without order, so it has had a checkpoint for each delivery. */
        usesCheckpoints: maybe(boolean),
        pop: v.picklist(['in-flight', 'delivered', 'none', 'unknown']),
      }),
    ),
  },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [onTopic('topic', 'Get'), onGroup('consumerGroup', 'Get')],
});

/** BatonMQ extension: how many messages of a topic wait for a delay level. Unless `isComplete`, there may be more. */
export const CountDelayedMessages = defineRequest({
  code: RequestCode.COUNT_DELAYED_MESSAGES,
  kind: 'read',
  header: { topic: text() },
  response: { body: jsonBody(object({ count, isComplete: boolean })) },
  servedBy: 'broker',
  retry: 'idempotent',
  permissions: [onTopic('topic', 'Get')],
});
