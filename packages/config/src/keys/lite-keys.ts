import { flag, int, long } from '../key-spec';
import { liteLagOnDemand, noLiteEvents, noStatistics } from './no-effect';

/** Lite topics (news-5.5.md 2.5). @source BrokerConfig, MessageStoreConfig */
export const liteKeys = {
  enableLmqQuota: flag(false, { live: true, doc: 'rejects new lite topics above maxLmqConsumeQueueNum' }),
  maxLiteSubscriptionCount: long(100000, { min: 0, live: true, doc: 'maximum pairs of a client and a lite topic' }),
  liteSubscriptionCheckInterval: long(120000, {
    min: 1,
    unit: 'ms',
    doc: 'interval for removing silent lite consumers',
  }),
  liteSubscriptionCheckTimeoutMills: long(180000, {
    min: 1,
    unit: 'ms',
    live: true,
    doc: 'silence after which a lite consumer loses its subscriptions',
  }),
  liteTtlCheckInterval: long(120000, { min: 1, unit: 'ms', doc: 'interval for deleting expired lite topics' }),
  minLiteTTl: long(900000, {
    min: 0,
    unit: 'ms',
    live: true,
    doc: 'no lite topic expires within this time of its last message, or of the start',
  }),
  liteLagCountMetricsEnable: flag(false, { live: true, doc: 'exports the lag of lite groups' }),
  liteLagLatencyMetricsEnable: flag(true, {
    live: true,
    doc: 'exports the age of the oldest unacked message of lite groups; RocketMQ has false',
  }),
  liteLagLatencyTopK: int(50, { min: 1, live: true, doc: 'lite topics listed per group in lag reports' }),
  liteLagLatencyCollectEnable: flag(false, { ...liteLagOnDemand, doc: 'collects the age of unread lite messages' }),
  enableLitePopLog: flag(false, { ...noStatistics, doc: 'logs every pop of a lite consumer' }),
  maxClientEventCount: int(100, { ...noLiteEvents, doc: "length of a lite consumer's event queue" }),
  liteEventCapacityCacheTtlMs: long(5000, { ...noLiteEvents, unit: 'ms', doc: 'cache time of that length' }),
  liteEventCheckInterval: long(10000, { ...noLiteEvents, unit: 'ms', doc: 'interval for checking event queues' }),
  liteEventFullDispatchDelayTime: long(10000, {
    ...noLiteEvents,
    unit: 'ms',
    doc: 'delay before a full scan for a client',
  }),
  liteEventFullDispatchDelayTimeForWildcardGroup: long(10000, {
    ...noLiteEvents,
    unit: 'ms',
    doc: 'delay before a full scan for a wildcard group',
  }),
};
