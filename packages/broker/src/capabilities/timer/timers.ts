import { brokerConfig, part, storePaths } from '@batonmq/config';
import { numberOf, propertyOf, TIMER_TOPIC } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { standardCapability } from '../../capability';
import type { BrokerCore } from '../../core/core';
import { topicLabel } from '../../core/metrics/topic-label';
import { TIMED_BY } from '../../core/records/timed-properties';
import { awaitEarlyRoll } from './await-early-roll';
import { wheelShape } from './files/slot-assignment';
import { encodeTimerCheckpoint } from './files/timer-checkpoint';
import { TimerStore } from './files/timer-store';
import { MarkerLimits } from './marker-limits';
import { PendingTimers, TIMER_STATE } from './pending-timers';
import { TimerAdmission } from './timer-admission';
import { TimerDelays, timerInstruments } from './timer-instruments';
import { TimerJava } from './timer-java';
import { TimerLeader } from './timer-leader';
import { TimerMetrics } from './timer-metrics';
import { redirectTimed } from './timer-request';
import { TimerCounts, TimerRates, type TimerStatus } from './timer-status';

const keys = part(brokerConfig, 'timers', [
  'timerWheelEnable',
  'timerPrecisionMs',
  'timerMaxDelaySec',
  'timerRollWindowSlot',
  'timerStopEnqueue',
  'timerStopDequeue',
  'timerCongestNumEachSlot',
  'mappedFileSizeTimerLog',
  'enableMessageStoreMetrics',
]);

const declaration = { keys, requests: [Requests.GetTimerCheckPoint, Requests.GetTimerMetrics] };

type Core = Pick<
  BrokerCore,
  | 'host'
  | 'config'
  | 'store'
  | 'role'
  | 'topics'
  | 'requests'
  | 'pendingTimers'
  | 'movers'
  | 'putHooks'
  | 'state'
  | 'metrics'
  | 'runtimeInfo'
  | 'symptoms'
  | 'file'
>;

/** Adds timer messages, delivered at an arbitrary time (broker.md 12.3). Rejects them if `timerWheelEnable=false`. */
export const timers = standardCapability(declaration, (core: Core, settings) => {
  const { host, store, role, topics, putHooks, requests } = core;
  if (!settings.timerWheelEnable) {
    putHooks.add({
      triggerProperties: TIMED_BY,
      place(message) {
        const placed = redirectTimed(message, settings, host.clock.wallMs());
        if (placed !== undefined && 'code' in placed) core.symptoms.sends.excuse(placed.code);
        return placed;
      },
    });
    requests.handle(Requests.GetTimerCheckPoint, rejecting('The checkpoint is null'));
    requests.handle(Requests.GetTimerMetrics, rejecting('The timer message store is null'));
    return {};
  }
  const { root } = storePaths(core.config);
  const files = new TimerStore(
    { ...host, files: store.reads.files },
    {
      storePathRootDir: root,
      mappedFileSizeTimerLog: settings.mappedFileSizeTimerLog,
      shape: wheelShape(settings.timerPrecisionMs, settings.timerRollWindowSlot),
    },
  );
  const { wheel, shape } = files;
  const topicNames = (): string[] => [...topics.all()].map(({ topicName }) => topicName);
  const metrics = new TimerMetrics(host.clock, core.file('timermetrics'), files.counts, topicNames);
  const counts = new TimerCounts();
  const deps = { host, log: host.log, store, role, topics, timers: files, metrics, counts };
  const java = new TimerJava(deps, root);
  const state = core.state.add(
    new PendingTimers(
      deps,
      java,
      (log, progress) => new TimerLeader(deps, settings, log, progress, core.pendingTimers.earlyReaders),
    ),
  );
  const status = (): TimerStatus => {
    const linkedTo = Math.min(state.appliedOffset, state.leader?.enqueuedBelow ?? Infinity);
    return {
      pending: wheel.pendingCount,
      readBehindMs: Math.max(0, host.clock.wallMs() - (wheel.slots[0]?.timeMs ?? Infinity) - shape.precisionMs),
      offsetBehind: store.maxOffsetInQueue(TIMER_TOPIC, 0) - store.queueOffsetAt(TIMER_TOPIC, 0, linkedTo),
    };
  };
  core.symptoms.addMasterWait('timer', () => status().readBehindMs);
  core.pendingTimers.add({
    oldestOffset: () => state.neededFrom(),
    earliestSlotMs: (logEnd) => (state.appliedOffset < logEnd ? undefined : (wheel.slots[0]?.timeMs ?? Infinity)),
  });
  core.movers.set(TIMER_STATE, {
    moveBelow: (logOffset, maxBytes) => awaitEarlyRoll(host, state, wheel, { logOffset, maxBytes }),
  });
  topics.reserve({ topicName: TIMER_TOPIC, queues: 1, closed: true });
  const delays = new TimerDelays();
  if (settings.enableMessageStoreMetrics) {
    core.metrics.add(...timerInstruments(host.clock, store, { status, metrics }, files, delays));
  }
  topics.onDeleted((topic) => {
    metrics.removeTopic(topic);
    delays.histograms.delete(topic);
  });

  const admission = new TimerAdmission(host, settings, (slotMs) => wheel.slot(slotMs)?.count ?? 0);
  const markers = new MarkerLimits(host.limits);
  putHooks.add({
    triggerProperties: TIMED_BY,
    charge: (placed, { user }) => {
      admission.admit(placed, user);
      return markers.charge(placed, user, host.clock.wallMs());
    },
    place: (message) => {
      const now = host.clock.wallMs();
      const placed = redirectTimed(message, settings, now);
      if (placed === message || 'code' in placed) return placed;
      const slotMs = numberOf(placed.properties, 'TIMER_OUT_MS') ?? now;
      const isMarker = propertyOf(placed.properties, 'TIMER_DEL_UNIQKEY') !== undefined;
      if (isMarker && state.leader === undefined) {
        return { code: ResponseCode.SYSTEM_BUSY, remark: 'the timer messages are being restored; try again' };
      }
      if (isMarker && state.leader?.allowsRecall(placed) === false) {
        return {
          code: ResponseCode.MESSAGE_ILLEGAL,
          remark: 'timer message illegal: the message to delete is already due',
        };
      }
      delays.record(topicLabel(topics, message.topic), slotMs - now);
      return placed;
    },
  });

  requests.handle(Requests.GetTimerCheckPoint, () => {
    if (state.leader === undefined) throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'The checkpoint is null');
    return { code: ResponseCode.SUCCESS, body: encodeTimerCheckpoint(java.checkpoint(state.appliedOffset)) };
  });
  requests.handle(Requests.GetTimerMetrics, ({ reply }) => reply({}, metrics.toJson()));
  const rates = new TimerRates(host.clock, counts);
  core.runtimeInfo.add(() => {
    const { readBehindMs, offsetBehind, pending } = status();
    const { enqueued, delivered } = rates.read();
    return {
      timerReadBehind: String(Math.floor(readBehindMs / 1000)),
      timerOffsetBehind: String(offsetBehind),
      timerCongestNum: String(pending),
      timerEnqueueTps: enqueued.toFixed(1),
      timerDequeueTps: delivered.toFixed(1),
    };
  });
  return {
    start: () => {
      for (const name of ['timerlog', 'timerwheel', 'config/timercheck']) host.files.checkWritable?.(`${root}/${name}`);
    },
  };
});

const rejecting = (remark: string) => (): never => {
  throw new RequestRejected(ResponseCode.SYSTEM_ERROR, remark);
};
