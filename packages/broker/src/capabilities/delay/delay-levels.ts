import { parseDelayLevels } from '@batonmq/broker-store';
import { brokerConfig, part } from '@batonmq/config';
import { ProgressHeader, Requests } from '@batonmq/protocol';
import { RequestCode, ResponseCode, writeJson } from '@batonmq/remoting';
import { SCHEDULE_TOPIC } from '@batonmq/message';
import { capability } from '../../capability';
import { bodyOf } from '../../core/replicated-table';
import { delayHook } from './delay-hook';
import { DelayOffsets } from './delay-offsets';
import { DelayService } from './delay-service';

const declaration = {
  keys: part(brokerConfig, 'delay levels', ['messageDelayLevel']),
  requests: [Requests.GetAllDelayOffset],
};

/** Adds delay levels (`messageDelayLevel`), which also provide the backoff for consumer retries (broker.md 12.2). */
export const delayLevels = capability(declaration, (core, settings) => {
  const { host, store, acks } = core;
  const levels = parseDelayLevels(settings.messageDelayLevel);
  const offsets = new DelayOffsets(host, core.file('delayOffset.json'));
  const service = new DelayService(host, store, acks, levels, offsets, core.topics);
  store.retention.hold({
    name: 'delayed messages',
    offset: () => service.lowestNeededOffset(),
    yieldsToFullDisk: true,
  });
  core.topics.reserve({ topicName: SCHEDULE_TOPIC, queues: levels.length, closed: true });
  core.putHooks.add(delayHook(levels.length));
  core.requests.handle(Requests.GetAllDelayOffset, () => {
    const logEnd = store.dispatchedOffset();
    const header = ProgressHeader.encode({ logEnd });
    return { code: ResponseCode.SUCCESS, header, body: writeJson(offsets.toJson(logEnd)) };
  });
  core.metadataSync.addProgress(RequestCode.GET_ALL_DELAY_OFFSET, (response, logEnd) => {
    offsets.take(bodyOf(response)['offsetTable'], logEnd);
  });
  core.runtimeInfo.add(() =>
    Object.fromEntries(
      levels.flatMap((_, queueId) => {
        const max = store.maxOffsetInQueue(SCHEDULE_TOPIC, queueId);
        const delivered = offsets.toJson(store.dispatchedOffset()).offsetTable[queueId + 1] ?? 0;
        return max > 0 ? [[`scheduleMessageOffset_${queueId + 1}`, `${delivered},${max}`]] : [];
      }),
    ),
  );
  core.checkpointer.add((safeEnd) => offsets.saveIfChanged(safeEnd));
  store.beforeTruncate((offset) => {
    offsets.truncateTo(offset);
    return offsets.limitTo(offset, (level) => store.queueOffsetAt(SCHEDULE_TOPIC, level - 1, offset));
  });
  store.onTruncate((offset) => offsets.truncateTo(offset));
  const start = (): Promise<void> => {
    offsets.load();
    return offsets.limitTo(0, (level) => store.recoveredEndOfQueue(SCHEDULE_TOPIC, level - 1));
  };
  return { start, lead: (_epoch, scope) => service.lead(scope) };
});
