import type { Decoded } from './codecs';
import { messageQueue } from './routes';
import { boolean, list, maybe, number, object, objectMap, or, string, table } from './schemas';

export const count = or(number, 0);

/** @source TopicStatsTable */
export const topicStats = object({
  offsetTable: objectMap(messageQueue, object({ lastUpdateTimestamp: count, maxOffset: count, minOffset: count })),
  topicPutTps: count,
});

const queueBacklog = object({
  /** The messages that the group has not acknowledged, including popped ones below its offset. */
  lag: count,
  /** The part of `lag` that was delivered. */
  inflight: count,
  /** The queue offset of the first message of `lag`. */
  oldestOffset: count,
  /** The queue offset of the first message that was not delivered. */
  readyOffset: count,
  /** The part of `lag` that retention has deleted. */
  expired: maybe(number),
  /** Set if the queue lies beyond the topic's read queues. */
  isUnreadable: maybe(boolean),
});
/** A group's lag in one queue, as its broker counts it. */
export type QueueBacklog = Decoded<typeof queueBacklog>;

const queueTrend = object({
  /** The messages that waited for a consumer every 10 s, the oldest value first. Popped ones do not count. */
  waiting: list(number),
  /** The messages that were consumed meanwhile. */
  consumed: count,
  /** The age of the oldest waiting message, and how much it has grown in the last `spanMs`. 0 without a backlog. */
  ageMs: count,
  olderByMs: count,
  spanMs: count,
  /** Whether the oldest waiting message was over a minute old at any of those times. */
  wasOld: or(boolean, false),
});
/** How an online group's backlog in one queue has developed, for up to 15 minutes. */
export type QueueTrend = Decoded<typeof queueTrend>;

/** A page of a report on offsets ends with the topic that fills it. Encoding it takes some 20 ms. */
export const PAGE_ROWS = 4096;

/** Empty on the last page of a report. Absent if the server has not understood `isPaged`. */
export const nextPage = maybe(string);

/** @source ConsumeStats */
export const consumeStats = object({
  consumeTps: count,
  offsetTable: objectMap(
    messageQueue,
    object({
      brokerOffset: count,
      consumerOffset: count,
      lastTimestamp: count,
      pullOffset: count,
      /** BatonMQ extension: for how long `consumerOffset` has not moved although the online group has a backlog. */
      waitedMs: maybe(number),
      /** BatonMQ extension: the longest recent wait after which the group did move on. */
      usualWaitMs: maybe(number),
      /** BatonMQ extension, with `withWaits`, for a queue that has recently had a backlog. */
      trend: maybe(queueTrend),
      /** BatonMQ extension, with `withBacklog`. */
      backlog: maybe(queueBacklog),
    }),
  ),
  nextPage,
});

export const lagSum = object({
  group: string,
  topic: string,
  /** In messages. */
  lag: count,
  /** The sum of the consumer offsets, and the number of queues in it. */
  committed: count,
  queues: count,
});
/** A group's progress in all queues of a topic at one broker. */
export type LagSum = Decoded<typeof lagSum>;

/** Store times in ms since the epoch; -1 where there is no such message. @source QueueTimeSpan */
export const queueTimeSpan = object({
  consumeTimeStamp: count,
  delayTime: count,
  maxTimeStamp: count,
  messageQueue,
  minTimeStamp: count,
});

/** Total, per second and per request. @source BrokerStatsItem */
export const statsItem = object({ sum: count, tps: count, avgpt: count });

/** @source KVTable */
export const keyValues = object({ table: table(string) });
