import { Broker, type BrokerSettings, type Capability } from '@batonmq/broker';
import type { BrokerCore, SegmentReader } from '@batonmq/broker/internals';
import { EpochFile } from '@batonmq/broker-ha/internals';
import { storePaths } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { runToCompletion } from '@batonmq/host/internals';
import { BLANK_BYTES, MAGIC_BLANK } from '@batonmq/message';
import { type Segment, logOffsetOf } from '@batonmq/broker-store/internals';
import type { Bucket } from '../bucket';
import { bucketReader } from '../bucket-reader';
import { TABLES, type CatalogState } from '../catalog';
import { TieredError } from '../errors';
import { newHistory, snapshotsFolder } from '../format/paths';
import type { TieredSettings } from '../keys';
import type { OpenObjectStore } from '../object-store';
import {
  findRestorePoint,
  localSegments,
  missingObjects,
  restoredOffsets,
  timeText,
  type LoadSnapshot,
  type RestorePoint,
} from './restore-plan';
import { RetryingBucket, type OnRetry } from './retrying-bucket';
import { decodeSnapshot, type Snapshot } from './snapshot';
import { USERS_TABLE } from './user-tables';

/** Options of {@link restoreGroup}. */
export interface RestoreOptions {
  /** The broker's configuration, with tiered storage enabled. */
  readonly config: BrokerSettings & TieredSettings;
  /** The broker's capabilities, including tiered storage. */
  readonly capabilities: readonly Capability[];
  readonly openObjectStore: OpenObjectStore;
  /** Needed only if the bucket has several. */
  readonly history?: string | undefined;
  /** Download the whole log, so that compacted topics are rebuilt. By default old segments stay in the bucket. */
  readonly wholeLog?: boolean | undefined;
  readonly onProgress?: (doneBytes: number, totalBytes: number) => void;
  /** A request that fails temporarily is repeated for five minutes. */
  readonly onRetry?: OnRetry;
}

/** What {@link restoreGroup} has restored. Offsets are commit log offsets. */
export interface RestoreReport {
  readonly history: string;
  readonly remoteStart: number;
  readonly localStart: number;
  readonly end: number;
  /** When the restored metadata was current, in epoch milliseconds. */
  readonly metadataMs: number;
  /** What could not be restored, one sentence each. */
  readonly missing: readonly string[];
  /** The broker has access control, and no users were restored. It denies applications until they are back. */
  readonly lacksUsers: boolean;
}

/** Exists during a restore. A broker does not start with it, because it would take the partial log for the whole. */
export const restoreMarker = (config: BrokerSettings): string => `${storePaths(config).root}/restoring`;

/**
 * Builds the store of one replica in an empty directory, from its group's newest snapshot and uploaded segments. It
 * writes nothing to the bucket. The restored group uploads to a new history.
 * @throws TieredError; StoreError; HostError
 */
export async function restoreGroup(host: Host, options: RestoreOptions): Promise<RestoreReport> {
  const { config } = options;
  if (config.tieredStorageLevel === 'DISABLE') {
    throw new TieredError('TIERED_RESTORE', 'tiered storage is not enabled in this configuration');
  }
  const coreWith = (mappedFileSizeCommitLog: number | undefined): BrokerCore =>
    new Broker(host, { ...config, mappedFileSizeCommitLog }, options.capabilities).core;
  // Reports a bad configuration before anything is downloaded.
  coreWith(config.mappedFileSizeCommitLog);
  const paths = storePaths(config);
  const used = [...paths.commitLogs, paths.config].find(
    (path) => host.files.stat(path) && host.files.list(path).length > 0,
  );
  if (used !== undefined) {
    throw new TieredError('TIERED_RESTORE', `${used} is not empty`, { hint: 'restore into an empty store directory' });
  }
  const bucket = new RetryingBucket(host, config, config, options.onRetry);
  await bucket.open(options.openObjectStore);
  try {
    return await restore(host, coreWith, bucket, options);
  } finally {
    bucket.close();
  }
}

async function restore(
  host: Host,
  coreWith: (fileSize: number) => BrokerCore,
  bucket: Bucket,
  options: RestoreOptions,
): Promise<RestoreReport> {
  const { config } = options;
  const load: LoadSnapshot = async (path) =>
    decodeSnapshot(host, path, await bucket.getFrames(path), config.tieredSnapshotSecret);
  const point = await findRestorePoint(bucket, load, options.history);
  const { history, snapshot, segments, last } = point;
  const { fileSize, takenMs, logEnd } = snapshot.header;
  const core = coreWith(config.mappedFileSizeCommitLog ?? fileSize);
  const { store } = core;
  if (fileSize !== store.log.fileSize) {
    throw new TieredError(
      'TIERED_RESTORE',
      `expected mappedFileSizeCommitLog=${fileSize}, found ${store.log.fileSize}`,
    );
  }
  const coveredName = point.snapshots.findLast((one) => one.logEnd <= last.end)?.name;
  const covered = coveredName === undefined ? undefined : await load(snapshotsFolder(history) + coveredName);
  const local = localSegments(segments, options.wholeLog ? 0 : (covered?.header.heldFrom ?? 0), fileSize);
  const localStart = local[0]?.start ?? 0;
  const missing = [
    `messages stored after ${timeText(last.lastMs)} (offset ${last.end}); the log had reached offset ${logEnd} at least`,
    `changes of topics, groups and users after ${timeText(takenMs)}`,
    ...(snapshot.isEncrypted ? [] : ['users and policies, if there were any: only an encrypted snapshot has them']),
    covered === undefined
      ? 'consumer offsets: no snapshot is as old as the uploaded log, so groups start at their oldest message'
      : `consumer offsets after ${timeText(covered.header.takenMs)}; later messages are delivered again`,
    ...(await missingObjects(bucket, segments)),
  ];

  // The marker would refuse this start too. Until the marker is durable, the store is empty.
  await core.start();
  try {
    host.files.replace(restoreMarker(config), '');
    await host.files.syncDirs([storePaths(config).root]);
    store.format.raiseTo(snapshot.header.storeFormat);
    installTables(core, point);
    await copyLog(core, bucketReader(bucket, config.tieredReadCacheSize, host.limits), local, options);
    await store.restoreQueueEnds(snapshot.queueEnds);
    for (const [topic, group, queues] of restoredOffsets(snapshot.offsets, covered?.offsets ?? [])) {
      for (const [queueId, offset] of queues) core.offsets.commit(topic, group, queueId, offset);
    }
    await core.offsets.saveAll();
    await core.metadata.flush();
    const compacted = [...core.topics.all()].filter(({ attributes }) => attributes['cleanup.policy'] === 'COMPACTION');
    if (compacted.length > 0 && localStart > 0) {
      missing.push(
        `values before offset ${localStart} of the compacted topics ${compacted.map(({ topicName }) => topicName).join(', ')}`,
      );
    }
  } finally {
    await core.stop();
  }
  if (config.enableControllerMode) {
    // Epoch 0 precedes any that a controller assigns, and gives new replicas a common history with this one.
    new EpochFile(host, storePaths(config).epochFile).append(0, localStart);
  }
  host.files.remove(restoreMarker(config));
  host.files.syncDir(storePaths(config).root);
  return {
    history,
    remoteStart: segments[0]?.start ?? 0,
    localStart,
    end: last.end,
    metadataMs: takenMs,
    missing,
    lacksUsers: lacksUsers(config, snapshot),
  };
}

function lacksUsers({ authenticationEnabled, aclEnable }: BrokerSettings, { rows, isEncrypted }: Snapshot): boolean {
  if (authenticationEnabled) return !rows.some(([table]) => table === USERS_TABLE);
  // The accounts of ACL 1.0 are in files, so such a group needs no stored users. Only an encrypted snapshot shows
  // that it had none.
  return aclEnable && !isEncrypted;
}

/** Tables come before the log, as on a new replica: dispatch needs the queue types and the deletions. */
function installTables({ host, metadata }: BrokerCore, { snapshot, state, last }: RestorePoint): void {
  const contents = new Map([...metadata.tables.keys()].map((name) => [name, new Map<string, unknown>()]));
  for (const [table, key, value] of snapshot.rows) contents.get(table)?.set(key, value);
  const restored: CatalogState = {
    ...state,
    history: newHistory(host),
    epoch: 0,
    inherited: [...state.inherited, { history: state.history, end: last.end }],
  };
  contents.get(TABLES.state)?.set('', restored);
  runToCompletion(metadata.replace(contents, last.end));
  metadata.position = last.end;
  metadata.limitTo(last.end);
}

async function copyLog(
  { store }: BrokerCore,
  reader: SegmentReader,
  segments: readonly Segment[],
  { onProgress }: RestoreOptions,
): Promise<void> {
  const start = segments[0]?.start ?? 0;
  const end = segments.at(-1)?.end ?? 0;
  for (const segment of segments) {
    const { chunkStarts } = await reader.header(segment);
    for (const [chunk, from] of chunkStarts.entries()) {
      if (chunk + 1 < segment.chunks) reader.chunk(segment, chunk + 1).catch(() => {}); // awaited in the next round
      const to = chunkStarts[chunk + 1] ?? segment.end;
      const records = (await reader.chunk(segment, chunk)).flatMap((block) => block.records());
      store.log.append(from, logBytesOf(records, from, to));
      store.log.setConfirmOffset(to);
      await store.log.sync();
      onProgress?.(to - start, end - start);
    }
  }
  await store.whenDispatched(end);
}

/** Puts the records of a chunk back in log order. What follows the last one is the padding at the end of a file. */
function logBytesOf(records: readonly Buffer[], from: number, to: number): Buffer {
  const bytes = Buffer.alloc(to - from);
  let used = 0;
  for (const record of records) used += record.copy(bytes, logOffsetOf(record) - from);
  if (bytes.length - used >= BLANK_BYTES) {
    bytes.writeInt32BE(bytes.length - used, used);
    bytes.writeInt32BE(MAGIC_BLANK, used + 4);
  }
  return bytes;
}
