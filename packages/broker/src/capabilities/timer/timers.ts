import { wheelShape } from './files/slot-assignment';
import { decodeTimerCheckpoint, encodeTimerCheckpoint } from './files/timer-checkpoint';
import { TimerStore } from './files/timer-store';
import { brokerConfig, part, storePaths } from '@batonmq/config';
import { numberOf, TIMER_TOPIC, propertyOf } from '@batonmq/message';
import { ProgressHeader, Requests } from '@batonmq/protocol';
import { RequestCode, RequestRejected, ResponseCode } from '@batonmq/remoting';
import { capability, type LifecycleHooks } from '../../capability';
import type { BrokerCore } from '../../core/core';
import { TIMED_BY } from '../../core/timed-properties';
import { TimerDelays, timerInstruments } from './timer-instruments';
import { TimerMetrics } from './timer-metrics';
import { redirectTimed } from './timer-request';
import { TimerRetention } from './timer-retention';
import { isTargetDelivered } from './delivered-copies';
import { TimerService } from './timer-service';

const keys = part(brokerConfig, 'timers', [
  'timerWheelEnable',
  'timerPrecisionMs',
  'timerMaxDelaySec',
  'timerRollWindowSlot',
  'timerFlushIntervalMs',
  'timerStopEnqueue',
  'timerStopDequeue',
  'timerCongestNumEachSlot',
  'mappedFileSizeTimerLog',
  'enableMessageStoreMetrics',
]);

const declaration = { keys, requests: [Requests.GetTimerCheckPoint, Requests.GetTimerMetrics] };

/** Adds timer messages, delivered at an arbitrary time (broker.md 12.3). Rejects them if `timerWheelEnable=false`. */
export const timers = capability(declaration, (core, settings) => {
  const { host, topics, putHooks, requests } = core;
  if (!settings.timerWheelEnable) {
    putHooks.add({
      triggerProperties: TIMED_BY,
      place: (message) => redirectTimed(message, settings, host.clock.wallMs(), () => false),
    });
    requests.handle(Requests.GetTimerCheckPoint, rejecting('The checkpoint is null'));
    requests.handle(Requests.GetTimerMetrics, rejecting('The timer message store is null'));
    return {};
  }
  const files = new TimerStore(host, {
    storePathRootDir: storePaths(core.config).root,
    mappedFileSizeTimerLog: settings.mappedFileSizeTimerLog,
    shape: wheelShape(settings.timerPrecisionMs, settings.timerRollWindowSlot),
  });
  const metrics = new TimerMetrics(host.clock, core.file('timermetrics'));
  const timer = new TimerService(host, core.store, files, core.acks, metrics, settings, topics);
  const retention = new TimerRetention(host.log, core.store, () => timer.neededLog());
  core.store.retention.hold(retention);
  core.oldestPendingTimer = () => retention.offset();
  topics.reserve({ topicName: TIMER_TOPIC, queues: 1, closed: true });
  const delays = new TimerDelays();
  if (settings.enableMessageStoreMetrics)
    core.metrics.add(...timerInstruments(host.clock, core.store, timer, files, delays));
  topics.onDeleted((topic) => {
    metrics.removeTopic(topic);
    delays.histograms.delete(topic);
  });
  putHooks.add({
    triggerProperties: TIMED_BY,
    place: (message) => {
      const now = host.clock.wallMs();
      const placed = redirectTimed(message, settings, now, (slotMs) => timer.isCongested(slotMs));
      if (placed === message || 'code' in placed) return placed;
      const slotMs = numberOf(placed.properties, 'TIMER_OUT_MS') ?? now;
      if (propertyOf(placed.properties, 'TIMER_DEL_UNIQKEY') !== undefined) {
        // The marker would not reach the wheel, which may have the message already.
        if (settings.timerStopEnqueue && files.wheel.slot(slotMs) !== undefined)
          return {
            code: ResponseCode.SYSTEM_ERROR,
            remark: 'the message cannot be deleted while timerStopEnqueue is set',
          };
        if (timer.hasPassed(slotMs) || isTargetDelivered(core.store, placed.properties))
          return {
            code: ResponseCode.MESSAGE_ILLEGAL,
            remark: 'timer message illegal: the message to delete is already due',
          };
        timer.expectMarker(slotMs);
      }
      delays.record(message.topic, slotMs - now);
      return placed;
    },
  });
  share(core, timer);
  return lifecycleOf(core, timer);
});

/** A new master delivers no timer message before it has linked those that its predecessor had. */
const MAX_UNLINKED_AT_JOIN = 10_000;

function share({ requests, metadataSync, admission, runtimeInfo }: BrokerCore, timer: TimerService): void {
  requests.handle(Requests.GetTimerCheckPoint, () => {
    const publishedCheckpoint = timer.publishedCheckpoint();
    if (publishedCheckpoint === undefined)
      throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'The checkpoint is null');
    const header = ProgressHeader.encode({ logEnd: publishedCheckpoint.logEnd });
    return { code: ResponseCode.SUCCESS, header, body: encodeTimerCheckpoint(publishedCheckpoint.check) };
  });
  requests.handle(Requests.GetTimerMetrics, ({ reply }) => reply({}, timer.metrics.toJson()));
  metadataSync.addProgress(RequestCode.GET_TIMER_CHECK_POINT, (response, logEnd) => {
    const check = decodeTimerCheckpoint(response.body ?? Buffer.alloc(0));
    if (check !== undefined) timer.offer(check, logEnd, ProgressHeader.of(response).logEnd !== undefined);
  });
  admission.addReader('timer wheel', () => timer.unlinkedCount > MAX_UNLINKED_AT_JOIN);
  runtimeInfo.add(() => {
    const { readBehindMs, offsetBehind, pending } = timer.status;
    const { enqueued, delivered } = timer.rates();
    return {
      timerReadBehind: String(Math.floor(readBehindMs / 1000)),
      timerOffsetBehind: String(offsetBehind),
      timerCongestNum: String(pending),
      timerEnqueueTps: enqueued.toFixed(1),
      timerDequeueTps: delivered.toFixed(1),
    };
  });
}

const lifecycleOf = ({ topics }: BrokerCore, timer: TimerService): LifecycleHooks => ({
  start: async () => {
    await timer.load([...topics.all()].map((topic) => topic.topicName));
    timer.start();
  },
  lead: (epoch) => timer.lead(epoch),
  follow: () => timer.follow(),
  stop: () => timer.stop(),
});

const rejecting = (remark: string) => (): never => {
  throw new RequestRejected(ResponseCode.SYSTEM_ERROR, remark);
};
