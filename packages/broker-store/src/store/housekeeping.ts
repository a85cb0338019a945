import { errorFields, textOf, type Cancel } from '@batonmq/host';
import { TimeSlice, sleep, yieldToEventLoop } from '@batonmq/host/internals';
import { STOPPED, type CleaningCause, type CleaningResult } from '../cleaning/cleaner';
import type { DispatchService } from '../dispatch/dispatch-service';
import { CLOCK_TOLERANCE_MS } from '../format/put-time';
import { type StoreComponents, lastTimestamp } from './store-components';
import type { StoreState } from './store-state';

const CHECKPOINT_MS = 1000;
const WATCH_DISK_MS = 1000;
const RETRY_DISPATCH_MS = 1000;
const RECOVERY_RETRY_MS = 1000;
const TRUNCATION_POLL_MS = 10;
/** Leaves time for the clock to be set, and for slaves to say what they need. See also `BacklogCopy`. */
const FIRST_CLEAN_MS = 60_000;
/** Time budget per event-loop tick for writing queues, which blocks message handling. */
const FLUSH_SLICE_MS = 1;
/** Limits of `queueSyncBytes`. The upper one bounds recovery time, and the lower one the cost of tiny log files. */
const MIN_QUEUE_SYNC_BYTES = 16 << 20;
const MAX_QUEUE_SYNC_BYTES = 256 << 20;

interface HousekeepingPorts {
  /** Sets the written mark for the next process; -1 invalidates it. */
  setWrittenMark(offset: number): void;
  /** The offset up to which the log is synced. */
  syncedEnd(): number;
  /** Retention has removed the oldest file of the log. */
  logStartMoved(): void;
}

/** Runs the periodic tasks: flushing queues, saving the checkpoint and enforcing retention. */
export class Housekeeping {
  private readonly timers: Cancel[] = [];
  private syncing: Promise<void> | undefined;
  private lastQueueSyncMs = 0;
  private lastQueueSyncAt = 0;
  /** The units of all records below this offset are synced. */
  private queuesSyncedTo = 0;
  /** The end of a dispatched record, which becomes the durable end mark when the log is synced that far. */
  private nextDurableEnd = 0;
  private clockIsBehind = false;
  /** The dispatch position when the current flush round started. The round writes everything below it. */
  private round: { position: number; timestamp: number } | undefined;
  /** A flush step is already scheduled. Starting another would double the work per tick. */
  private flushScheduled = false;
  private snapshotScheduled = false;

  constructor(
    private readonly deps: StoreComponents,
    private readonly state: StoreState,
    private readonly dispatchService: DispatchService,
    private readonly ports: HousekeepingPorts,
  ) {}

  /** A queue sync failed. The checkpoint stops advancing, so the next start rebuilds the affected units. */
  get queuesLost(): boolean {
    return this.deps.table.syncFailures > 0;
  }

  /** False while the queues or the key index may lack dispatched records, which the next start must then replay. */
  get isDispatchDurable(): boolean {
    return !this.queuesLost && this.deps.index?.failedFrom === undefined;
  }

  /** Sets the log offset up to which queues are synced after recovery. */
  beginAt(offset: number): void {
    this.lastQueueSyncAt = offset;
    this.queuesSyncedTo = offset;
  }

  /** Starts the timers. The callback runs every second to retry recovery from a log failure. */
  start(tryRecover: () => void): void {
    const { host, options: o, cleaner, checkpoint } = this.deps;
    const { timers, clock } = host;
    this.lastQueueSyncMs = clock.monotonicMs();
    // RocketMQ saves no mark, but its newest record shows when it ran.
    cleaner.expiryClock.resumeFrom(checkpoint.clockMark || lastTimestamp(this.deps));
    checkpoint.clockMark = cleaner.expiryClock.mark();
    this.deps.trash.empty();
    this.timers.push(
      timers.every(o.flushIntervalConsumeQueue, () => this.flushScheduled || this.flushQueues()),
      timers.every(CHECKPOINT_MS, () => this.saveCheckpoint()),
      timers.every(CHECKPOINT_MS, () => this.watchClock()),
      timers.every(RETRY_DISPATCH_MS, () => this.dispatchService.retry()),
      timers.every(RECOVERY_RETRY_MS, tryRecover),
      timers.every(o.cleanResourceInterval, () => void this.clean(), FIRST_CLEAN_MS),
      timers.every(WATCH_DISK_MS, () => cleaner.isPassUrgent() && void this.clean()),
    );
  }

  stop(): void {
    for (const cancel of this.timers.splice(0)) cancel();
  }

  /** Resolves when the queue sync in flight, if any, has finished. */
  async whenIdle(): Promise<void> {
    await this.syncing;
  }

  private flushQueues(): void {
    const { state } = this;
    const { table, index, host, options } = this.deps;
    this.flushScheduled = false;
    // As in the log, a write could wait for the sync. With SYNC_FLUSH, a slow disk also limits what accumulates.
    if (state.truncating || (this.syncing !== undefined && options.flushDiskType === 'SYNC_FLUSH')) return;

    const round = this.currentRound();
    try {
      if (this.flushSlice()) {
        this.flushScheduled = state.phase === 'started';
        if (this.flushScheduled) host.timers.endOfTick(() => this.flushQueues());
        return;
      }

      table.releaseIdle();
      index?.tick();
      state.queueFailure = undefined;
    } catch (error) {
      state.queueFailure = `queues cannot be written: ${textOf(error)}`;
      host.log.error({ ...errorFields(error) }, 'writing consume queues failed');
      return;
    }

    this.round = undefined;
    this.advanceWrittenMark(round.position);
    if (!this.snapshotScheduled) this.snapshotLmqs();

    const now = host.clock.monotonicMs();
    const due =
      now - this.lastQueueSyncMs >= options.flushConsumeQueueThoroughInterval ||
      round.position - this.lastQueueSyncAt >= this.queueSyncBytes;
    if (state.phase !== 'started') return;

    if (!due && this.deps.manifest.isDue) {
      this.syncing ??= this.saveManifest().finally(() => {
        this.syncing = undefined;
      });
    }

    if (!due) return;
    this.lastQueueSyncMs = now;
    this.syncing ??= this.syncQueues(round).finally(() => {
      this.syncing = undefined;
    });
  }

  /**
   * Queues are also synced after this many dispatched log bytes. A log file can be deleted only once its units are
   * synced, and when a quota is used up, it is too late to write them.
   */
  private get queueSyncBytes(): number {
    return Math.min(Math.max(this.deps.commitLog.fileSize, MIN_QUEUE_SYNC_BYTES), MAX_QUEUE_SYNC_BYTES);
  }

  /** Call before each `flushSlice`, which may begin a round of the table. */
  private currentRound(): { position: number; timestamp: number } {
    const { dispatcher } = this.deps;
    this.round ??= { position: dispatcher.position, timestamp: dispatcher.lastTimestamp };
    return this.round;
  }

  /** @returns whether the round has queues left @throws HostError */
  private flushSlice(): boolean {
    const { table, host } = this.deps;
    const slice = new TimeSlice(host, FLUSH_SLICE_MS);
    slice.begin();
    return table.flushSome(undefined, () => slice.isUsedUp());
  }

  /**
   * Ends the round in progress and runs another, in slices, so that little is left for a `flushAll`. Each write may
   * have to wait for the disk, if the end of its queue is not cached.
   * @throws HostError
   */
  private async flushAhead(): Promise<void> {
    const { state } = this;
    for (let rounds = 0; rounds < 2 && state.phase === 'started' && !state.truncating;) {
      const round = this.currentRound();
      if (this.flushSlice()) await yieldToEventLoop(this.deps.host.timers);
      else this.round = undefined;
      // The periodic flush may have ended it meanwhile.
      if (this.round !== round) rounds++;
    }
  }

  /** Writes a snapshot of the LMQ index if one is due, one part per event-loop tick. */
  private snapshotLmqs(): void {
    const { table, host } = this.deps;
    this.snapshotScheduled = false;
    try {
      this.snapshotScheduled = this.state.phase === 'started' && table.lmq.snapshotSome();
    } catch (error) {
      host.log.error({ ...errorFields(error) }, 'writing consume queues failed');
    }
    if (this.snapshotScheduled) host.timers.endOfTick(() => this.snapshotLmqs());
  }

  /** Records that queues and index are written up to log offset `position`. */
  advanceWrittenMark(position: number): void {
    const { commitLog, checksums, host } = this.deps;
    if (commitLog.failed !== undefined) return;
    checksums.flush();
    try {
      this.ports.setWrittenMark(this.isDispatchDurable ? position : -1);
    } catch (error) {
      host.log.debug({ error: textOf(error) }, 'failed to update the written mark');
    }
  }

  /** Called after a sync failure, when the file contents can no longer be trusted. */
  invalidateWrittenMark(): void {
    try {
      this.ports.setWrittenMark(-1);
    } catch (error) {
      this.deps.host.log.error({ ...errorFields(error) }, 'failed to invalidate the written mark');
    }
  }

  /** Advances the checkpoint's queue timestamp only after the units and the key index are synced. */
  private async syncQueues({ position, timestamp }: { position: number; timestamp: number }): Promise<void> {
    const { table, index, checkpoint, host } = this.deps;
    this.lastQueueSyncAt = position;
    try {
      await table.sync();
      await index?.sync();
      if (this.queuesLost) return;
      if (this.isDispatchDurable) checkpoint.queuesTimestamp = timestamp;
      this.queuesSyncedTo = position;
      await this.saveManifest();
    } catch (error) {
      this.invalidateWrittenMark();
      host.log.error(
        { ...errorFields(error) },
        'syncing consume queues failed; recovery will rebuild them from the log',
      );
    }
  }

  /** Never throws: without a manifest, a start only checks less. */
  async saveManifest(): Promise<void> {
    const { manifest, index, host } = this.deps;
    if (this.state.truncating) return;
    try {
      index?.tick();
      await manifest.save();
    } catch (error) {
      host.log.warn({ ...errorFields(error) }, 'writing the manifest failed');
    }
  }

  /** Logs when the wall clock falls behind the log, which explains why storeTimestamp stops advancing. */
  private watchClock(): void {
    const { host } = this.deps;
    const behindMs = lastTimestamp(this.deps) - host.clock.wallMs();
    const isBehind = behindMs > CLOCK_TOLERANCE_MS;
    if (isBehind === this.clockIsBehind) return;
    this.clockIsBehind = isBehind;
    if (isBehind) {
      host.log.error(
        { behindMs, hint: 'the clock may have been ahead here or on a previous master; verify that it is correct now' },
        'the clock went back: new messages reuse the latest storeTimestamp until it catches up',
      );
    } else {
      host.log.info({}, 'the clock has caught up with the log');
    }
  }

  private saveCheckpoint(): void {
    const { checkpoint, cleaner, index, host } = this.deps;
    checkpoint.clockMark = cleaner.expiryClock.mark();
    checkpoint.confirmOffset = this.dispatchService.confirmOffset();
    if (index !== undefined) checkpoint.indexTimestamp = index.savedTimestamp;
    this.advanceDurableEnd();
    checkpoint
      .save()
      .catch((error: unknown) => host.log.error({ ...errorFields(error) }, 'writing the checkpoint failed'));
  }

  /** The synced end itself will not do: on a slave it can be inside a record. */
  private advanceDurableEnd(): void {
    const { checkpoint, commitLog, dispatcher } = this.deps;
    if (this.state.truncating || commitLog.failed !== undefined || commitLog.min < 0) return;
    const synced = this.ports.syncedEnd();
    for (const end of [this.nextDurableEnd, dispatcher.position]) {
      if (end <= synced) checkpoint.durableEnd = Math.max(checkpoint.durableEnd, end);
    }
    if (this.nextDurableEnd <= synced) this.nextDurableEnd = dispatcher.position;
    checkpoint.logStart = commitLog.min;
  }

  /** Saves the checkpoint on clean shutdown. @throws HostError */
  async saveFinalCheckpoint(): Promise<void> {
    const { checkpoint, commitLog, index, dispatcher } = this.deps;
    if (commitLog.failed === undefined) checkpoint.logTimestamp = lastTimestamp(this.deps);
    // Use the dispatcher's timestamp: records above the confirm offset are not in any queue.
    if (commitLog.failed === undefined && this.isDispatchDurable) {
      checkpoint.queuesTimestamp = Math.max(checkpoint.queuesTimestamp, dispatcher.lastTimestamp);
    }
    if (index !== undefined) checkpoint.indexTimestamp = index.savedTimestamp;
    // It may have been inside a partial record that is now discarded.
    checkpoint.confirmOffset = Math.min(this.dispatchService.confirmOffset(), commitLog.end);
    this.advanceDurableEnd();
    await checkpoint.save();
  }

  /**
   * Runs one cleaning pass. Syncs the queues first, because the log files to be deleted may be the only durable record
   * of their offsets (`quiet-topic-restarts-at-0`).
   */
  async clean(cause: CleaningCause = 'periodic'): Promise<CleaningResult> {
    const { cleaner, commitLog } = this.deps;
    const { starts } = commitLog.series;
    // Other passes leave the later files to the next one, because syncing many queues takes seconds.
    const wantedEnd = cause === 'operator' ? starts.at(-1) : starts[1];
    if (starts.length > 1 && (wantedEnd as number) > this.neededFrom()) await this.syncAllQueues();
    if (this.state.phase !== 'started') return { deletedFiles: 0, obstacle: STOPPED };
    return cleaner.run({ neededFrom: () => this.neededFrom(), removed: () => this.logFileRemoved() }, cause);
  }

  private logFileRemoved(): void {
    const { commitLog, checksums, damage, host } = this.deps;
    this.deps.manifest.isDue = true;
    damage.limitToLog();
    this.ports.logStartMoved();
    try {
      checksums.removeBelow(commitLog.min);
    } catch (error) {
      host.log.warn({ ...errorFields(error) }, 'failed to delete the checksums of expired log files');
    }
  }

  /** The lowest log offset to retain. After a sync failure `queuesSyncedTo` never advances, so it is ignored. */
  private neededFrom(): number {
    const { position } = this.deps.dispatcher;
    return this.queuesLost ? position : Math.min(position, this.queuesSyncedTo);
  }

  /** @returns false if the queues could not be written; the table counts failed syncs */
  async syncAllQueues(): Promise<boolean> {
    await this.syncing;
    // `flushAll` meets the same error, and reports it.
    await this.flushAhead().catch(() => {});
    // A sync during a truncation could raise the marks that the truncation has just lowered.
    while (this.syncing !== undefined || this.state.truncating) {
      await (this.syncing ?? sleep(this.deps.host.timers, TRUNCATION_POLL_MS));
    }
    if (this.state.phase === 'stopped') return false;

    const { table, dispatcher, host } = this.deps;
    const { position, lastTimestamp: timestamp } = dispatcher;
    try {
      table.flushAll();
    } catch (error) {
      host.log.error({ ...errorFields(error) }, 'writing consume queues failed');
      return false;
    }
    this.syncing = this.syncQueues({ position, timestamp }).finally(() => {
      this.syncing = undefined;
    });
    await this.syncing;
    return true;
  }

  truncateTo(offset: number): void {
    this.nextDurableEnd = 0;
    this.lastQueueSyncAt = Math.min(this.lastQueueSyncAt, offset);
    this.queuesSyncedTo = Math.min(this.queuesSyncedTo, offset);
    if (this.round === undefined) return;
    this.round.position = Math.min(this.round.position, offset);
    this.round.timestamp = Math.min(this.round.timestamp, this.deps.dispatcher.lastTimestamp);
  }
}
