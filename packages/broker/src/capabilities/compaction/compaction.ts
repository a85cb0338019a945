/**
 * Compacted topics keep the last message of each key after the commit log has expired.
 *
 * The commit log is never rewritten. Instead, each replica keeps a second copy of such a queue in separate files
 * (`CompactedQueue`), in which the messages keep their queue offsets. Four tasks maintain that copy:
 *
 * 1. `QueueCopier` appends the confirmed messages from the replica's own log, every second and before a read. Its
 *    `position` is the next queue offset to copy. Consumers read the copy below that offset, and the log from there on.
 * 2. `Compactor` periodically removes superseded messages and tombstones from all segments but the newest. Replicas do
 *    this at different times, so their files differ.
 * 3. A new replica pulls the messages that are older than its log from the master (`transferCompacted`). A copy can
 *    only be appended to, so the copier waits for that transfer.
 * 4. `QueueRepair` replaces a damaged copy. It takes the older messages from another replica, and the copier adds the
 *    rest.
 *
 * The difficulty is that a copy is derived data only while the log has its messages. Afterwards it is the replica's
 * only copy. `CompactionCheckpoint` (called `marks` here) therefore records how far each copy is synced, and these
 * rules follow:
 *
 * - The log is needed from the first message that the saved checkpoint does not cover. A restart copies again from
 *   there.
 * - A truncation of the log also truncates the copies. If a truncated message had already replaced an older one, its
 *   key would be left without a value, so the copy counts as damaged and is refilled.
 * - A copy with fewer messages than the checkpoint counts is taken for damaged. So the checkpoint is lowered before
 *   messages are removed on purpose, and it forgets a deleted topic before the files are removed (`TopicRemovals`).
 */
import { declareLimit } from '@batonmq/host';
import { CompactedQueues } from './files/compacted-queues';
import { TopicDirectories, Trash } from '@batonmq/broker-store/internals';
import { brokerConfig, part, storePaths } from '@batonmq/config';
import { ResponseCode } from '@batonmq/remoting';
import { standardCapability } from '../../capability';
import type { BrokerCore } from '../../core/core';
import { SealedFile } from '../../core/metadata/sealed-file';
import { WorkPace } from '../../state/work-pace';
import { Compactor } from './compactor';
import { QueueCopier, SLICE_MS, type Backlog } from './queue-copier';
import { QueueRepair } from './queue-repair';
import { serveCompacted, transferCompacted } from './compacted-transfer';
import { compactedQueueCount, compactedQueueIds, hasKeys, isCompactedTopic } from './compacted-topics';
import { CompactionCheckpoint } from './compaction-checkpoint';

const keys = part(brokerConfig, 'compaction', [
  'enableCompaction',
  'compactionMappedFileSize',
  'compactionCqMappedFileSize',
  'compactionScheduleInternal',
  'maxOffsetMapSize',
]);

const COPY_MS = 1000;
/** With access control. Each queue, even an empty one, is opened, polled and listed in the checkpoint. */
const MAX_QUEUES = 8192;

type Core = Pick<
  BrokerCore,
  | 'host'
  | 'config'
  | 'store'
  | 'startChecks'
  | 'topics'
  | 'metadata'
  | 'budgets'
  | 'limits'
  | 'replication'
  | 'role'
  | 'remoting'
  | 'snapshots'
  | 'requests'
  | 'damagedQueues'
  | 'putHooks'
  | 'admission'
  | 'queues'
  | 'checkpointer'
  | 'state'
  | 'runtimeInfo'
>;

/**
 * Adds `cleanup.policy=COMPACTION`: the last message of each key is retained after the commit log has expired. Each
 * replica copies messages from its own log, and fetches older ones from the master.
 * @source CompactionStore
 */
export const compaction = standardCapability(keys, (core: Core, settings) => {
  if (!settings.enableCompaction) return {};
  const { host, store, topics, queues, putHooks, checkpointer } = core;
  const { root, compaction: directory } = storePaths(core.config);
  const marksFile = new SealedFile(host, `${directory}/position-checkpoint`);
  const marks = new CompactionCheckpoint(marksFile);
  const parents = [`${directory}/compactionLog`, `${directory}/compactionCq`];
  const byTopic = { ...host, files: new TopicDirectories({ ...host, files: store.reads.files }, root, parents).files };
  const files = new CompactedQueues(byTopic, directory, settings);
  const trash = new Trash(byTopic, `${directory}/trash`);
  const isCompacted = (topic: string): boolean => isCompactedTopic(topics.get(topic));
  const queueIds = compactedQueueIds(topics);
  const copier = new QueueCopier({
    ...core,
    files,
    trash,
    marks,
    onDamage: () => repair.wake(),
    onLoaded: () => resumeCopying(),
  });
  const peers = async (): Promise<string[]> => (await core.replication?.replicasWith(store.log.minOffset())) ?? [];
  const repair: QueueRepair = new QueueRepair({ ...core, copier, marks, peers });
  const compactor = new Compactor(host, files, marks, () => settings.maxOffsetMapSize);

  topics.attributes.allow('cleanup.policy', 'COMPACTION');
  const shares = core.budgets.share({
    limit: declareLimit('compactedQueues'),
    maxEntries: () => MAX_QUEUES,
    size: () => copier.openCount,
    entriesOf: (topic) => Math.max(compactedQueueCount(topics.get(topic)), copier.widths.get(topic) ?? 0),
  });
  core.limits.topicCharges.push((user, wanted) =>
    shares.charge(
      user,
      wanted.map((one) => [one.topicName, compactedQueueCount(one)]),
    ),
  );
  topics.onDeleted((topic) => copier.forget(topic));
  core.metadata.beforeSave(() => copier.removeDeleted());
  core.metadata.saveAfter(copier.removals);
  /** An opened queue stays in memory and in the checkpoint, and a request can name any id. */
  const hasQueue = (topic: string, queueId: number): boolean =>
    queueId >= 0 && (queueId < compactedQueueCount(topics.get(topic)) || store.maxOffsetInQueue(topic, queueId) > 0);
  queues.add((topic, queueId) =>
    isCompacted(topic) && hasQueue(topic, queueId) && !copier.isRemoving(topic)
      ? copier.caughtUpQueue(topic, queueId)
      : undefined,
  );
  putHooks.addValidator((message, isBatch) =>
    isCompacted(message.topic) && !hasKeys(message, isBatch)
      ? { code: ResponseCode.MESSAGE_ILLEGAL, remark: `the topic ${message.topic} is compacted: a message needs KEYS` }
      : undefined,
  );
  checkpointer.add((safeEnd) => marks.save(safeEnd, store.dispatchedOffset(), copier.all()));

  core.damagedQueues.add(() => repair.list());
  core.runtimeInfo.add((): Record<string, string> => {
    const names = repair.list().map(({ topic, queueId }) => `${topic}:${queueId}`);
    return names.length === 0 ? {} : { damagedCompactedQueues: names.join(', ') };
  });

  const neededFrom = ([topic, id]: readonly [string, number]): number =>
    store.logOffsetOf(topic, id, marks.savedOf(`${topic}_${id}`));
  core.requests.intercept((request) => serveCompacted(core, copier, request));
  core.admission.addTransfer('compacted messages', async (master) => {
    while (queueIds().some(([topic]) => copier.isRemoving(topic))) await master.scope.wait(copier.removals.flush());
    const copies = queueIds().map((id) => copier.open(...id));
    return transferCompacted({ store, copier, marks }, copies, master);
  });

  const pace = new WorkPace(host.clock);
  const stops: (() => void)[] = [];
  let cancelCopy = (): void => {};
  let hasBacklog = false;
  /** A pass visits every queue once. */
  let pass: { readonly left: ReturnType<typeof queueIds>; readonly found: Set<Backlog> } | undefined;
  /** @returns the milliseconds until the next slice */
  const copySlice = (): number => {
    pass ??= { left: queueIds().reverse(), found: new Set() };
    const untilMs = host.clock.monotonicMs() + SLICE_MS;
    for (let id = pass.left.pop(); id !== undefined; id = pass.left.pop()) {
      const backlog = isCompacted(id[0]) ? copier.catchUp(...id, undefined, untilMs) : 'none';
      pass.found.add(backlog);
      hasBacklog ||= backlog !== 'none';
      if (pass.left.length > 0 && host.clock.monotonicMs() >= untilMs) return 0;
    }
    const { found } = pass;
    pass = undefined;
    hasBacklog = found.has('ready') || found.has('loading');
    return found.has('ready') ? 0 : COPY_MS;
  };
  const copyAfter = (delayMs: number): void => {
    cancelCopy = host.timers.after(delayMs, () => copyAfter(pace.run(copySlice)));
  };
  const resumeCopying = (): void => {
    const isStopped = stops.length === 0;
    if (isStopped) return;
    // A pass that is under way may have visited the queue already, so another one must follow it.
    if (pass !== undefined) {
      pass.found.add('ready');
      return;
    }
    cancelCopy();
    copyAfter(0);
  };
  core.state.addLongLived({
    name: 'compacted-queues',
    rewind: (offset) => copier.truncate(offset),
    neededFrom: () => store.reads.map(queueIds(), neededFrom).reduce((a, b) => Math.min(a, b), Infinity),
    isBehind: () => hasBacklog,
    digest: () => copier.digest(queueIds()),
  });
  core.startChecks.push(() => {
    for (const path of [directory, ...parents]) host.files.checkWritable?.(path);
    marksFile.check(store);
  });

  return {
    start: () => {
      marks.load();
      trash.empty();
      // At once, because a truncation reaches only the open queues.
      copier.openAll(queueIds());
      hasBacklog = queueIds().filter((id) => copier.catchUpBriefly(...id) !== 'none').length > 0;
      copyAfter(hasBacklog ? 0 : COPY_MS);
      stops.push(
        () => cancelCopy(),
        host.timers.every(settings.compactionScheduleInternal, () => void compactor.run()),
      );
    },
    stop: async () => {
      for (const stop of stops.splice(0)) stop();
      await repair.stop();
      await compactor.stop();
      for (const id of queueIds()) copier.catchUp(...id);
      await marks.prepare(store.dispatchedOffset(), copier.all());
      files.close();
      trash.stop();
    },
  };
});
