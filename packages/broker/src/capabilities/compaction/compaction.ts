import { CompactedQueues } from '@batonmq/broker-store';
import { brokerConfig, part, storePaths } from '@batonmq/config';
import { ResponseCode } from '@batonmq/remoting';
import { capability } from '../../capability';
import { JsonFile } from '../../core/metadata/json-file';
import { Compactor } from './compactor';
import { Feeder } from './feeder';
import { serveCompacted, transferCompacted } from './compacted-transfer';
import { compactedQueueIds, hasKeys, isCompactedTopic } from './compacted-topics';
import { CompactionCheckpoint } from './compaction-checkpoint';

const keys = part(brokerConfig, 'compaction', [
  'enableCompaction',
  'compactionMappedFileSize',
  'compactionCqMappedFileSize',
  'compactionScheduleInternal',
  'maxOffsetMapSize',
]);

const FEED_MS = 1000;

/**
 * Adds `cleanup.policy=COMPACTION`: the last message of each key is retained after the commit log has expired. Each
 * replica copies messages from its own log, and fetches older ones from the master.
 * @source CompactionStore
 */
export const compaction = capability(keys, (core, settings) => {
  if (!settings.enableCompaction) return {};
  const { host, store, topics, queues, putHooks, checkpointer } = core;
  const { compaction: directory } = storePaths(core.config);
  const marks = new CompactionCheckpoint(new JsonFile(host, `${directory}/position-checkpoint`));
  const files = new CompactedQueues(host, directory, settings);
  const isCompacted = (topic: string): boolean => isCompactedTopic(topics.get(topic));
  const queueIds = compactedQueueIds(topics);
  const feeder = new Feeder({ ...core, files, marks });
  const compactor = new Compactor(host, files, marks, () => settings.maxOffsetMapSize);

  topics.attributes.allow('cleanup.policy', 'COMPACTION');
  topics.onDeleted((topic) => {
    feeder.forget(topic);
    marks.removeTopic(topic);
    files.removeTopic(topic);
  });
  queues.add((topic, queueId) => (isCompacted(topic) ? feeder.caughtUpQueue(topic, queueId) : undefined));
  putHooks.addValidator((message, isBatch) =>
    isCompacted(message.topic) && !hasKeys(message, isBatch)
      ? { code: ResponseCode.MESSAGE_ILLEGAL, remark: `the topic ${message.topic} is compacted: a message needs KEYS` }
      : undefined,
  );
  store.beforeTruncate((offset) => feeder.truncate(offset));
  // A read during the truncation copies the messages again.
  store.onTruncate((offset) => feeder.truncate(offset));
  checkpointer.add((safeEnd) => marks.save(safeEnd, store.dispatchedOffset(), feeder.all()));

  const neededFrom = ([topic, id]: readonly [string, number]): number =>
    store.logOffsetOf(topic, id, marks.syncedOf(`${topic}_${id}`) ?? 0);
  store.retention.hold({
    name: 'compaction',
    offset: () => queueIds().reduce((lowest, id) => Math.min(lowest, neededFrom(id)), Infinity),
  });
  core.requests.intercept((request) => serveCompacted(core, request));
  core.admission.addTransfer('compacted messages', (master) => {
    const feeds = queueIds().map((id) => feeder.open(...id));
    return transferCompacted({ store, feeder, marks }, feeds, master);
  });

  /** @returns whether a backlog remains */
  const feedAll = (): boolean => queueIds().filter((id) => feeder.catchUp(...id)).length > 0;
  let cancelFeed = (): void => {};
  const keepFeeding = (): void => {
    cancelFeed = host.timers.after(feedAll() ? 0 : FEED_MS, keepFeeding);
  };
  const stops: (() => void)[] = [];
  return {
    start: () => {
      marks.load();
      keepFeeding();
      stops.push(
        () => cancelFeed(),
        host.timers.every(settings.compactionScheduleInternal, () => void compactor.run()),
      );
    },
    stop: async () => {
      for (const stop of stops.splice(0)) stop();
      await compactor.stop();
      feedAll();
      await marks.prepare(store.dispatchedOffset(), feeder.all());
      files.close();
    },
  };
});
