import type { BrokerCore, SegmentReader } from '@batonmq/broker/internals';
import { reservedHoursOf } from '@batonmq/broker-store/internals';
import type { Scope } from '@batonmq/host';
import { Backoff } from '@batonmq/host/internals';
import type { Bucket } from '../bucket';
import type { Catalog } from '../catalog';
import type { Health } from '../health';
import type { TieredSettings } from '../keys';
import { SnapshotWriter } from '../snapshot/snapshot-writer';
import { expiredSegments, planExpiry } from './expiry';
import { collectGarbage } from './garbage';
import { SegmentUpload } from './segment-upload';
import { UploadSession } from './upload-session';

const POLL_MS = 250;
const RETRY_MS = { min: 500, max: 10_000 };
const HOUR_MS = 3_600_000;

export interface UploaderDeps {
  readonly core: Pick<
    BrokerCore,
    'host' | 'config' | 'store' | 'topics' | 'offsets' | 'queues' | 'metadata' | 'metadataLog' | 'deletedMessages'
  >;
  readonly settings: TieredSettings;
  readonly bucket: Bucket;
  readonly catalog: Catalog;
  readonly reader: SegmentReader;
  readonly health: Health;
}

interface Task {
  readonly name: 'snapshot' | 'upload' | 'cleanup';
  /** @returns the milliseconds until the next run */
  readonly run: () => Promise<number>;
  dueMs: number;
  readonly backoff: Backoff;
}

/** The range of the commit log to upload next; undefined until its file is sealed and confirmed. */
export function nextUpload({ store }: Pick<BrokerCore, 'store'>, catalog: Catalog) {
  const { log } = store;
  const start = Math.max(catalog.end, log.minOffset());
  const fileEnd = start - (start % log.fileSize) + log.fileSize;
  return fileEnd <= Math.min(store.dispatchedOffset(), log.confirmOffset()) ? { start, fileEnd } : undefined;
}

/** The master's work. It runs one task at a time, so cleanup never sees an upload of its own in progress. */
export class Uploader {
  private readonly session: UploadSession;
  private readonly snapshots: SnapshotWriter;
  private readonly snapshotTask: Task;
  private readonly tasks: readonly Task[];
  /** An upload that has failed before its commit, and can be continued. */
  private unfinished: SegmentUpload | undefined;
  /** Monotonic time before which nothing expires, so that a clock that was wrong at startup can be corrected first. */
  private readonly expiresFromMs: number;

  constructor(
    private readonly deps: UploaderDeps,
    masterEpoch: number,
    private readonly scope: Scope,
  ) {
    const task = (name: Task['name'], run: Task['run']): Task => ({
      name,
      run,
      dueMs: 0,
      backoff: new Backoff(RETRY_MS),
    });
    this.session = new UploadSession(deps.core, deps.catalog, masterEpoch, scope);
    this.expiresFromMs = deps.core.host.clock.monotonicMs() + deps.settings.tieredStoreDeleteFileInterval;
    this.snapshots = new SnapshotWriter(deps, this.session);
    this.snapshotTask = task('snapshot', () => this.snapshots.write().then(() => deps.settings.tieredSnapshotInterval));
    this.tasks = [this.snapshotTask, task('upload', () => this.upload()), task('cleanup', () => this.cleanUp())];
  }

  /** Runs until the scope ends. */
  start(): void {
    const { scope, deps } = this;
    scope.timers.after(POLL_MS, () => void this.runDueTasks());
    for (const { name } of this.tasks) scope.onEnd(() => deps.health.forget(name));
  }

  private async runDueTasks(): Promise<void> {
    const { clock } = this.deps.core.host;
    for (const task of this.tasks) if (task.dueMs <= clock.monotonicMs() && !this.scope.hasEnded) await this.run(task);
    const waitMs = Math.min(...this.tasks.map(({ dueMs }) => dueMs)) - clock.monotonicMs();
    this.scope.timers.after(Math.max(0, waitMs), () => void this.runDueTasks());
  }

  private async run(task: Task): Promise<void> {
    const { core, health } = this.deps;
    let waitMs = task.backoff.value;
    try {
      await this.session.settle();
      if (task.name !== 'upload' && this.isPartlyCommitted()) {
        task.dueMs = core.host.clock.monotonicMs() + RETRY_MS.min;
        return;
      }
      waitMs = await task.run();
      task.backoff.reset();
      health.succeeded(task.name);
    } catch (error) {
      task.backoff.raise();
      if (!this.scope.hasEnded) health.failed(task.name, error);
    }
    task.dueMs = core.host.clock.monotonicMs() + waitMs;
  }

  /** A snapshot would then promise messages that a restore cannot find. The next upload completes the catalog. */
  private isPartlyCommitted(): boolean {
    const { core, catalog } = this.deps;
    return nextUpload(core, catalog) !== undefined && catalog.hasQueuesBeyondEnd();
  }

  private async upload(): Promise<number> {
    const { core, bucket, catalog, settings } = this.deps;
    const { session } = this;
    const next = nextUpload(core, catalog);
    if (next === undefined) return POLL_MS;
    const { start, fileEnd } = next;
    if (this.unfinished?.start !== start) {
      const deps = { host: core.host, store: core.store, topics: core.topics, bucket, catalog, session };
      this.unfinished = new SegmentUpload(deps, start, fileEnd, settings.tieredStoreGroupCommitSize);
    }
    const changes = await this.unfinished.run();
    this.unfinished = undefined;
    const from = catalog.end;
    await session.commitInParts(changes);
    if (from > 0 && from < start) {
      core.host.log.error({ from, to: start }, 'part of the commit log was deleted while tiered storage was disabled');
    }
    core.host.log.info({ start, end: catalog.end }, 'commit log segment uploaded');
    // A file with many LMQ entries has hundreds of segments, and a snapshot has the whole catalog.
    if (catalog.end === fileEnd) this.snapshotTask.dueMs = 0;
    return 0;
  }

  private async cleanUp(): Promise<number> {
    const { core, bucket, catalog, reader, settings } = this.deps;
    const { fileSize } = core.store.log;
    const storedBeforeMs = core.store.expiryClock.nowMs() - settings.tieredStoreFileReservedTime * HOUR_MS;
    const localStart = core.store.log.minOffset();
    const expired = expiredSegments(catalog.segments, { storedBeforeMs, localStart, fileSize });
    if (expired.length > 0 && core.host.clock.monotonicMs() >= this.expiresFromMs) {
      const { changes, lostBelow } = await planExpiry({ catalog, reader, session: this.session }, expired);
      // Unless a key ends them, owed messages expire here only because the disk has needed their space.
      const isByKey =
        core.config.fileReservedTime !== undefined || core.queues.bucketHours > reservedHoursOf(core.config);
      const report = isByKey ? undefined : await core.deletedMessages.beforeArchiveLoss(lostBelow);
      await this.session.commitInParts(changes);
      report?.();
    }
    const view = { state: catalog.state, segments: catalog.segments };
    // The newest snapshot must not refer to deleted objects.
    await this.snapshots.write();
    const objects = await collectGarbage(bucket, this.session, view, fileSize);
    if (objects > 0) core.host.log.info({ objects, start: catalog.start }, 'expired and orphaned objects removed');
    return settings.tieredStoreDeleteFileInterval;
  }
}
