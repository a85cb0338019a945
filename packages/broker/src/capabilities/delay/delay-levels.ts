import { parseDelayLevels } from '@batonmq/broker-store/internals';
import { brokerConfig, part } from '@batonmq/config';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, writeJson } from '@batonmq/remoting';
import { SCHEDULE_TOPIC } from '@batonmq/message';
import { standardCapability } from '../../capability';
import type { BrokerCore } from '../../core/core';
import type { StateHandle } from '../../state/derived-state';
import { holdNameOf } from '../../state/state-runtime';
import { delayHook } from './delay-hook';
import { DelayJava } from './delay-java';
import { DelayLeader, type DelayOffsets } from './delay-leader';
import { DelayedCounts } from './delayed-counts';

const STATE = 'delayed-messages';

const declaration = {
  keys: part(brokerConfig, 'delay levels', ['messageDelayLevel']),
  requests: [Requests.GetAllDelayOffset, Requests.CountDelayedMessages],
};

type Core = Pick<
  BrokerCore,
  | 'host'
  | 'store'
  | 'queues'
  | 'kept'
  | 'topics'
  | 'requests'
  | 'putHooks'
  | 'state'
  | 'runtimeInfo'
  | 'symptoms'
  | 'importedFile'
>;

/** Adds delay levels (`messageDelayLevel`), which also provide the backoff for consumer retries (broker.md 12.2). */
export const delayLevels = standardCapability(declaration, (core: Core, settings) => {
  const { store, queues, kept } = core;
  const configured = parseDelayLevels(settings.messageDelayLevel);
  // The messages of a level that was removed, or that only another replica has, wait as long as the highest one.
  const levels = (): number[] => {
    let { length } = configured;
    for (const queueId of store.queueIdsOf(SCHEDULE_TOPIC)) length = Math.max(length, queueId + 1);
    return Array.from({ length }, (_, queueId) => configured[queueId] ?? configured.at(-1) ?? 0);
  };
  const java = new DelayJava(core.host.clock, store, core.importedFile('delayOffset.json'));
  const state: StateHandle<DelayOffsets, unknown> = core.state.add<DelayOffsets>({
    name: STATE,
    neededFrom: (offsets) =>
      Math.max(
        kept.savedBelow,
        Math.min(
          ...levels().map((_, queueId) => store.logOffsetOf(SCHEDULE_TOPIC, queueId, offsets?.[queueId + 1] ?? 0)),
        ),
      ),
    lead: (log, offsets) => new DelayLeader(core, levels(), log, offsets, () => state.wake()),
    java,
  });

  const nextOf = (queueId: number): number =>
    Math.max(state.progress?.[queueId + 1] ?? 0, queues.firstLocal(SCHEDULE_TOPIC, queueId));
  kept.pendingWork.set(holdNameOf(STATE), () =>
    levels()
      .map((_, queueId) => ({ topic: SCHEDULE_TOPIC, queueId, offset: nextOf(queueId) }))
      .filter(({ queueId, offset }) => offset < store.maxOffsetInQueue(SCHEDULE_TOPIC, queueId)),
  );

  core.topics.reserve({ topicName: SCHEDULE_TOPIC, queues: configured.length, closed: true });
  core.putHooks.add(delayHook(configured.length));

  const usedLevels = () =>
    levels().flatMap((_, queueId) => {
      const max = store.maxOffsetInQueue(SCHEDULE_TOPIC, queueId);
      return max > 0 ? [{ level: queueId + 1, delivered: state.progress?.[queueId + 1] ?? 0, max }] : [];
    });
  core.requests.handle(Requests.GetAllDelayOffset, () => {
    // RocketMQ also lists the levels that have delivered nothing yet.
    const offsets = Object.fromEntries(usedLevels().map(({ level, delivered }) => [level, delivered]));
    return { code: ResponseCode.SUCCESS, body: writeJson(java.toJson({ ...offsets, ...state.progress })) };
  });

  const overdueMs = ([queueId, delayMs]: [number, number]): number => {
    const next = nextOf(queueId);
    const isPending = next < store.maxOffsetInQueue(SCHEDULE_TOPIC, queueId);
    const storedMs = isPending ? queues.latestTimeAt(SCHEDULE_TOPIC, queueId, next) : 0;
    return storedMs > 0 ? core.host.clock.wallMs() - storedMs - delayMs : 0;
  };
  core.symptoms.addMasterWait('delay', () => Math.max(0, ...store.reads.map([...levels().entries()], overdueMs)));

  core.runtimeInfo.add(() =>
    Object.fromEntries(
      usedLevels().map(({ level, delivered, max }) => [`scheduleMessageOffset_${level}`, `${delivered},${max}`]),
    ),
  );

  const counts = new DelayedCounts(
    core,
    () => [...levels().keys()],
    (queueId) => state.progress?.[queueId + 1] ?? 0,
  );
  core.requests.handle(Requests.CountDelayedMessages, async ({ header, reply }) =>
    reply({}, await counts.count(header.topic)),
  );
  return { lead: () => counts.clear(), follow: () => counts.clear() };
});
