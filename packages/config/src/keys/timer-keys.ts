import { flag, int, long, text } from '../key-spec';
import { asDelayLevels } from '../list-keys';
import { noRequestQueues, noStatistics, noThreads, notConfigurable, notNeeded, unusedInRocketMq } from './no-effect';

/** Delay levels and the timer wheel; part of the store's keys. @source MessageStoreConfig */
export const timerKeys = {
  messageDelayLevel: asDelayLevels(
    text('1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h', {
      doc: 'delay of each level, starting at level 1',
    }),
  ),
  flushDelayOffsetInterval: long(10000, {
    ...notConfigurable,
    min: 1,
    unit: 'ms',
    doc: 'interval for saving the offsets of delay queues',
  }),
  enableScheduleMessageStats: flag(true, { ...noStatistics, doc: 'counts delayed messages' }),
  enableScheduleAsyncDeliver: flag(false, {
    ...noRequestQueues,
    doc: 'delivers delayed messages without waiting for each',
  }),
  scheduleAsyncDeliverMaxPendingLimit: int(2000, {
    ...noRequestQueues,
    min: 1,
    unit: 'messages',
    doc: 'maximum in-flight deliveries',
  }),
  scheduleAsyncDeliverMaxResendNum2Blocked: int(3, {
    ...noRequestQueues,
    min: 0,
    doc: 'failures after which a delay queue waits',
  }),
  timerWheelEnable: flag(true, { doc: 'enables timer messages; required for pop' }),
  timerPrecisionMs: int(1000, { min: 1, unit: 'ms', doc: 'width of a slot' }),
  timerRollWindowSlot: int(172800, {
    min: 2,
    unit: 'slots',
    doc: 'how far ahead the wheel reaches before a message is rolled',
  }),
  timerMaxDelaySec: int(259200, { min: 0, unit: 's', live: true, doc: 'maximum delay' }),
  timerFlushIntervalMs: int(1000, { ...notNeeded, min: 1, unit: 'ms', doc: 'interval for timer syncs' }),
  timerProgressLogIntervalMs: int(10000, {
    ...notNeeded,
    min: 1,
    unit: 'ms',
    doc: 'interval for progress lines in the log',
  }),
  timerGetMessageThreadNum: int(3, { ...noThreads, doc: 'threads that read due messages' }),
  timerPutMessageThreadNum: int(3, { ...noThreads, doc: 'threads that put due messages' }),
  timerEnableDisruptor: flag(false, { ...noThreads, doc: 'kind of queue between threads' }),
  timerStopEnqueue: flag(false, { live: true, doc: 'stops enqueuing into the timer wheel' }),
  timerStopDequeue: flag(false, { live: true, doc: 'stops delivery from the timer wheel' }),
  timerSkipUnknownError: flag(false, { ...notConfigurable, doc: 'skips messages that cannot be delivered' }),
  timerEnableRetryUntilSuccess: flag(false, { ...notConfigurable, doc: 'retries delivery indefinitely' }),
  timerCongestNumEachSlot: int(2147483647, {
    min: 1,
    unit: 'messages',
    live: true,
    doc: 'messages per slot above which flow control applies',
  }),
  timerEnableCheckMetrics: flag(true, { ...notNeeded, doc: 'recounts the timer metrics once a day' }),
  timerCheckMetricsWhen: text('05', {
    ...notNeeded,
    unit: 'hour of the day',
    doc: 'hour of the timer metrics recount',
  }),
  timerMetricSmallThreshold: int(1000000, {
    ...notNeeded,
    min: 0,
    unit: 'messages',
    doc: 'topics with fewer timer messages are recounted',
  }),
  timerInterceptDelayLevel: flag(false, { ...unusedInRocketMq, doc: 'delay levels through the wheel' }),
  timerWarmEnable: flag(false, { ...unusedInRocketMq, doc: 'preloads the timer wheel' }),
  mappedFileSizeTimerLog: int(100 * 1024 ** 2, { min: 1, unit: 'B', doc: 'size of a timer log file' }),
  disappearTimeAfterStart: int(-1, {
    ...notConfigurable,
    unit: 'ms',
    doc: 'how long a started broker stays invisible; -1: not at all',
  }),
};
