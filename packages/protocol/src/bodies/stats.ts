import { messageQueue } from './routes';
import { maybe, number, object, objectMap, or, string, table } from './schemas';

export const count = or(number, 0);

/** @source TopicStatsTable */
export const topicStats = object({
  offsetTable: objectMap(messageQueue, object({ lastUpdateTimestamp: count, maxOffset: count, minOffset: count })),
  topicPutTps: count,
});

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
    }),
  ),
});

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
