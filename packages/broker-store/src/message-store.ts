import { type Host, type Lifecycle } from '@batonmq/host';
import type { TrustedOffset, UntrustedOffset } from '@batonmq/message';
import { type ArrivalListener, Listeners } from './dispatch/dispatcher';
import { DispatchService } from './dispatch/dispatch-service';
import { StoreError } from './errors';
import { type ResolvedOptions, type StoreOptions, resolveOptions, DYNAMIC_STORE_OPTIONS } from './options';
import type { BatchInput, MessageInput, PutResult } from './put/messages';
import { PutService } from './put/put-service';
import { NO_TRANSFER_LIMITS } from './read/get-messages';
import type { GetResult, MessageFilter } from './read/get-result';
import type { KeyKind, KeyQueryResult } from './read/query-by-key';
import { ReadService } from './read/read-service';
import type { LmqCatalog } from './lmq/lmq-catalog';
import { backUpTail } from './recovery/tail-backup';
import { loadStore } from './recovery/load-store';
import { ReplicaLog } from './replica-log';
import { IndexRepair } from './damage/index-repair';
import { Scrubber } from './damage/scrubber';
import { StoreDamage } from './damage/store-damage';
import { DirectoryLock } from './store/directory-lock';
import { WriteFailureRecovery } from './store/write-failure-recovery';
import { type StoreStatus, statusOf } from './store/status';
import { type StoreComponents, createComponents } from './store/store-components';
import { StoreState } from './store/store-state';
import { TickScheduler } from './store/tick-scheduler';
import { Housekeeping } from './store/housekeeping';
import type { RetentionHolds } from './cleaning/retention-holds';
import { type QueueEnd, queueEndsBelow, restoreQueueEnd } from './queue/queue-ends';

/** The offsets of a queue's visible messages: from `minOffset` up to, but not including, `maxOffset`. */
export interface QueueRange {
  readonly topic: string;
  readonly queueId: number;
  readonly minOffset: number;
  readonly maxOffset: number;
}

/**
 * A message store in RocketMQ's file format: commit log, consume queues, key index, recovery and retention. Call
 * `load`, then `start`. Only one store can open a directory at a time.
 *
 * Physical offsets are byte positions in the commit log, queue offsets count messages from 0, and timestamps are epoch
 * milliseconds. Writes and dispatch are batched at the end of each event-loop tick.
 * @throws StoreError BAD_OPTION from the constructor
 * @source DefaultMessageStore
 * @example
 * const store = new MessageStore(nodeHost(), { storePathRootDir, storeHost: { host: '127.0.0.1', port: 10911 } });
 * await store.load();
 * await store.start();
 * const result = store.put(message);
 * if (result.status === 'PUT_OK') await store.whenDurable(result.endOffset);
 */
export class MessageStore implements Lifecycle {
  readonly options: ResolvedOptions;
  /** The commit log interface for replication. */
  readonly log: ReplicaLog;
  /** All queues, including the light message queues, of which there may be millions. */
  readonly queues: Iterable<QueueRange>;
  /** The queues other than the light message queues. */
  readonly topicQueues: Iterable<QueueRange>;
  /** Counts and lists the light message queues. */
  readonly lmqs: LmqCatalog;
  /** Keeps commit log files that a component still needs. */
  readonly retention: RetentionHolds;
  /** Lists and repairs corrupt ranges of the commit log. */
  readonly damage: StoreDamage;
  private readonly deps: StoreComponents;
  private readonly state: StoreState;
  private readonly tickScheduler: TickScheduler;
  private readonly directoryLock: DirectoryLock;
  private readonly putService: PutService;
  private readonly dispatchService: DispatchService;
  private readonly readService: ReadService;
  private readonly housekeeping: Housekeeping;
  private readonly failureRecovery: WriteFailureRecovery;
  private readonly indexRepair: IndexRepair | undefined;
  private readonly scrubber: Scrubber;
  private stopScrubber = (): void => {};
  private readonly truncateListeners: Listeners<[offset: number]>;
  private readonly rewinders = new Set<(offset: number) => void | Promise<void>>();
  private hasDeletedQueues = false;
  private bootTimestamp = 0;

  constructor(
    private readonly host: Host,
    options: StoreOptions,
  ) {
    this.options = resolveOptions(options);
    const deps = (this.deps = createComponents(host, this.options));
    const state = (this.state = new StoreState(deps));
    const tickScheduler = (this.tickScheduler = new TickScheduler(host.timers, state, () => this.endTick()));
    this.topicQueues = { [Symbol.iterator]: () => deps.table.all() };
    this.queues = { [Symbol.iterator]: () => deps.table.allWithLmqs() };
    this.lmqs = deps.table.lmq;
    this.retention = deps.cleaner.holds;
    this.truncateListeners = new Listeners(host.log);
    this.directoryLock = new DirectoryLock(host, this.options.storePathRootDir, this.options.flushDiskType);
    this.indexRepair = deps.index && new IndexRepair(deps, deps.index, () => state.truncating);
    this.putService = new PutService(deps, state, tickScheduler, () => {
      this.housekeeping.invalidateWrittenMark();
      this.failureRecovery.writeFailureMarker();
    });
    this.dispatchService = new DispatchService(deps, state, tickScheduler, this.putService);
    this.readService = new ReadService(deps, state);
    this.housekeeping = new Housekeeping(deps, state, this.dispatchService, this.readService, {
      setWrittenMark: (offset) => this.directoryLock.setWrittenMark(offset),
      syncedEnd: () => this.putService.flusher.flushed,
    });
    this.log = new ReplicaLog(deps, {
      confirmOffset: () => this.dispatchService.confirmOffset(),
      setConfirmOffset: (offset) => this.dispatchService.setConfirm(offset),
      appended: () => tickScheduler.schedule(),
      isTruncating: () => state.truncating,
      heldOffset: () => this.retention.lowestOffset(),
      settle: () => this.settle(),
      diskWaitMs: () => this.putService.flusher.waitedMs,
      unsyncedTailLost: () => this.directoryLock.unsyncedTailLost,
      clearLostTail: () => this.directoryLock.clearLostTail(),
      wasOurs: () => this.wasOurs,
      observeTimestamp: (timestamp) => {
        deps.appender.lastTimestamp = Math.max(deps.appender.lastTimestamp, timestamp);
      },
      onAppended: (listener) => this.putService.appended.add(listener),
      backUp: (offset) => {
        const { storePathRootDir: root } = this.options;
        backUpTail(host.files, host.log, root, deps.commitLog, offset, 'superseded');
      },
      runTruncation: (work, offset) => this.runTruncation(work, offset),
    });
    this.scrubber = new Scrubber(deps, () => this.putService.flusher.flushed);
    this.damage = new StoreDamage(deps, state, tickScheduler, this.readService, this.log);
    this.failureRecovery = new WriteFailureRecovery(deps, state, tickScheduler, this.putService, this.log, (end) =>
      this.truncateListeners.call(end),
    );
  }

  // ---- lifecycle ----

  /**
   * Locks the directory before `load`, for callers that read other files in it first. `stop` releases the lock.
   * @throws StoreError STORE_LOCKED; HostError
   */
  takeLock(): Promise<void> {
    return this.directoryLock.take();
  }

  /** Known after `takeLock`: false for a new store, and if a Java broker has run on it since we last did. */
  get wasOurs(): boolean {
    return this.directoryLock.wasOurs;
  }

  /** Changes the address in later records and message ids. @param ip 4 or 16 bytes, from `parseIp` */
  setStoreIp(ip: Buffer): void {
    this.deps.appender.setStoreIp(ip);
  }

  /**
   * Locks the directory, loads its files and runs recovery.
   * @param deletions the log end at the last deletion of each topic; recovery does not dispatch its earlier records
   * @throws StoreError STORE_LOCKED, STORE_CORRUPT, STORE_UNSUPPORTED; HostError
   */
  async load(deletions: Iterable<readonly [topic: string, logEnd: number]> = []): Promise<void> {
    const { state, directoryLock, failureRecovery, dispatchService, putService, housekeeping, log } = this;
    if (state.phase !== 'new')
      throw new StoreError('STORE_STOPPED', `a store can be loaded only once; this one is ${state.phase}`);
    await directoryLock.take();
    try {
      const services = { directoryLock, failureRecovery, dispatchService, putService, housekeeping, log };
      await loadStore(this.deps, services, () => {
        for (const [topic, logEnd] of deletions)
          if (!this.deleteLmq(topic, logEnd)) this.deps.table.topic(topic).ignoreBelow = logEnd;
      });
      state.phase = 'loaded';
    } catch (error) {
      await this.release();
      throw error;
    }
  }

  /** Starts accepting puts and running background tasks. @throws StoreError STORE_STOPPED unless just loaded */
  async start(): Promise<void> {
    const { state } = this;
    if (state.phase !== 'loaded')
      throw new StoreError('STORE_STOPPED', `load before start; the store is ${state.phase}`);
    state.phase = 'started';
    this.bootTimestamp = this.host.clock.wallMs();
    this.putService.flusher.start();
    this.housekeeping.start(() => this.failureRecovery.tick());
    this.stopScrubber = this.scrubber.start();
    this.indexRepair?.start();
    this.tickScheduler.schedule();
  }

  /** Writes and syncs everything, removes the `abort` file if that succeeded, and releases the lock. Idempotent. */
  async stop(): Promise<void> {
    const { state, housekeeping, putService } = this;
    if (state.phase === 'stopped' || state.phase === 'new') {
      state.phase = 'stopped';
      return this.directoryLock.release();
    }
    this.tickScheduler.end();
    state.phase = 'stopped';
    housekeeping.stop();
    this.stopScrubber();
    this.indexRepair?.stop();
    const { commitLog, table, index, dispatcher } = this.deps;
    try {
      await this.scrubber.whenIdle();
      await this.damage.whenIdle();
      await this.failureRecovery.whenIdle();
      await putService.flusher.stop();
      await housekeeping.whenIdle();
      while (dispatcher.run(this.dispatchService.confirmOffset(), Infinity));
      if (commitLog.failed === undefined) await this.log.discardPartialRecord();
      table.flushAll();
      await table.sync();
      await index?.close();
      await housekeeping.saveFinalCheckpoint();
      if (commitLog.failed === undefined && !housekeeping.queuesLost) {
        await housekeeping.saveManifest();
        this.directoryLock.markClean(this.options.enableControllerMode);
      }
    } finally {
      const stopped = new StoreError('STORE_STOPPED', 'the store has been stopped');
      putService.end(commitLog.failed ?? stopped);
      this.dispatchService.end(stopped);
      await this.release();
    }
  }

  private async release(): Promise<void> {
    const { checkpoint, commitLog, table, extUnits, index, checksums } = this.deps;
    checksums.close();
    extUnits.close();
    checkpoint.close();
    commitLog.close();
    table.close();
    index?.closeFiles();
    await this.directoryLock.release();
  }

  /** Batches the work of one tick into one write, one dispatch and one notification. */
  private endTick(): void {
    this.deps.appender.endTick();
    if (this.state.phase === 'stopped') return;
    this.putService.endTick();
    // Dispatch even if the write failed, so that messages acknowledged earlier remain available.
    this.dispatchService.run();
  }

  // ---- writing ----

  /** False if the store is not running, fenced or truncating, the disk is full, or a write or sync has failed. */
  get writable(): boolean {
    return this.state.notWritableReason() === undefined;
  }

  /** While fenced, puts fail with SERVICE_NOT_AVAILABLE. Reads and replication are unaffected. */
  fence(on: boolean): void {
    this.state.fenced = on;
  }

  /**
   * Buffers a message and assigns its offsets; it is written at the end of this tick. Failures are returned in
   * `status`. Await `whenDurable` before acknowledging the message.
   */
  put(message: MessageInput): PutResult {
    this.refreshQueueOffsets();
    return this.putService.put(message);
  }

  /** Like `put`, but may use the disk space above `diskSpaceWarningLevelRatio`. For small administrative records. */
  putReserved(message: MessageInput): PutResult {
    return this.putService.putReserved(message);
  }

  /** Records after a topic's deletion may already have queue offsets, which its new queues must continue. */
  private refreshQueueOffsets(): void {
    if (!this.hasDeletedQueues || !this.writable) return;
    this.log.rebuildQueueOffsets();
    this.hasDeletedQueues = false;
  }

  /** Like `put`, for a client batch. Stores one record per message, with consecutive queue offsets. */
  putBatch(batch: BatchInput): PutResult {
    this.refreshQueueOffsets();
    return this.putService.putBatch(batch);
  }

  /** Resolves when the log up to `endOffset` is written (ASYNC_FLUSH) or synced (SYNC_FLUSH). @throws StoreError */
  whenDurable(endOffset: number): Promise<void> {
    return this.putService.whenDurable(endOffset);
  }

  // ---- dispatch ----

  /** The physical offset below which all messages are visible to consumers. */
  dispatchedOffset(): number {
    return this.deps.dispatcher.position;
  }

  /** Resolves when dispatch reaches this physical offset. @throws StoreError STORE_STOPPED */
  whenDispatched(offset: number): Promise<void> {
    return this.dispatchService.when(offset);
  }

  /** Subscribes to messages becoming visible. @returns a function that unsubscribes */
  onArrival(listener: ArrivalListener): () => void {
    return this.deps.arrivals.add(listener);
  }

  // ---- truncation ----

  /** True from before the `beforeTruncate` listeners are called until after the `onTruncate` listeners. */
  get isTruncating(): boolean {
    return this.state.truncating;
  }

  /**
   * Subscribes to truncations that are about to happen. The listener must durably rewind whatever it has saved about the
   * log from `offset` on: after a crash, that would describe other records. If it fails, the log is not truncated.
   * @returns a function that unsubscribes
   */
  beforeTruncate(rewind: (offset: number) => void | Promise<void>): () => void {
    this.rewinders.add(rewind);
    return () => this.rewinders.delete(rewind);
  }

  /**
   * Subscribes to log truncations, including the loss of buffered appends to a failed write. Called before any new append.
   * @returns a function that unsubscribes
   */
  onTruncate(listener: (offset: number) => void): () => void {
    return this.truncateListeners.add(listener);
  }

  private async runTruncation(work: () => Promise<void>, offset: number): Promise<void> {
    const { state } = this;
    if (state.truncating) throw new StoreError('NOT_A_MESSAGE_BOUNDARY', 'a log truncation is already in progress');
    state.truncating = true;
    try {
      await this.settle();
      for (const rewind of this.rewinders) await rewind(offset);
      // Lower the checkpoint first, or a power loss could leave it covering different records.
      await this.dispatchService.lowerCheckpoint(offset, this.log.timestampBelow(offset));
      // If the truncation is interrupted, the next process cannot tell what was synced and must not trust the mark.
      const written = Math.min(this.directoryLock.writtenTo, offset);
      this.directoryLock.setWrittenMark(-1);
      this.housekeeping.truncateTo(offset);
      if (offset <= Math.max(this.dispatchedOffset() - 1, this.deps.index?.lastPhyOffset ?? 0))
        this.deps.manifest.discard();
      await work();
      this.damage.truncated();
      this.scrubber.truncateTo(offset);
      this.housekeeping.advanceWrittenMark(written);
      this.putService.truncateTo(offset, this.deps.checkpoint.logTimestamp);
      this.readService.reset();
      this.deps.index?.truncateAbove(offset);
      this.dispatchService.truncateTo(offset);
      this.truncateListeners.call(offset);
    } finally {
      state.truncating = false;
      this.tickScheduler.schedule();
    }
  }

  /** Syncs the written log and waits for any queue sync in flight. @throws StoreError STORE_FAILED */
  private async settle(): Promise<void> {
    const { commitLog } = this.deps;
    await this.putService.flusher.flushNow();
    await this.housekeeping.whenIdle();
    if (commitLog.failed !== undefined) throw commitLog.failed;
  }

  // ---- reading ----

  /**
   * Reads visible messages of a queue for a consumer, starting at queue offset `offset`. The `maxTransfer*` options also limit the
   * result. The first message is returned even if it exceeds `maxBytes`. A read ends before a damaged message, and makes no
   * progress there (status DAMAGED) until it is repaired or given up.
   * @throws HostError if a read fails
   */
  getMessages(
    topic: string,
    queueId: number,
    offset: number,
    maxCount: number,
    maxBytes: number,
    filter?: MessageFilter,
  ): GetResult {
    return this.readService.getMessages(topic, queueId, offset, maxCount, maxBytes, filter);
  }

  /** Like `getMessages`, for the broker's own readers: the consumers' `maxTransfer*` limits do not apply. */
  scan(
    topic: string,
    queueId: number,
    offset: number,
    maxCount: number,
    maxBytes: number,
    filter?: MessageFilter,
  ): GetResult {
    return this.readService.getMessages(topic, queueId, offset, maxCount, maxBytes, filter, NO_TRANSFER_LIMITS);
  }

  /** Enables or disables read-ahead for sequential reads of cold data. Enabled by default. */
  readAhead(on: boolean): void {
    this.readService.readAhead(on);
  }

  /** Queue offset of the oldest retained message; 0 for an unknown queue. */
  minOffsetInQueue(topic: string, queueId: number): number {
    return this.deps.table.bounds(topic, queueId)?.minOffset ?? 0;
  }

  /** Queue offset after the last visible message; 0 for an unknown queue. */
  maxOffsetInQueue(topic: string, queueId: number): number {
    return this.deps.table.bounds(topic, queueId)?.maxOffset ?? 0;
  }

  /** Commit log offset of the first retained message at or after a queue offset; Infinity if there is none. */
  logOffsetOf(topic: string, queueId: number, offset: number): number {
    return this.readService.logOffsetOf(topic, queueId, offset);
  }

  /** Queue offset of the first visible message at or after a commit log offset; `maxOffsetInQueue` if there is none. */
  queueOffsetAt(topic: string, queueId: number, logOffset: number): number {
    return this.readService.queueOffsetAt(topic, queueId, logOffset);
  }

  /** Like `maxOffsetInQueue`, but also counts the records that recovery found and that are not visible yet. */
  recoveredEndOfQueue(topic: string, queueId: number): number {
    const { table } = this.deps;
    const queue = table.find(topic, queueId) ?? table.batch.find(topic, queueId);
    return Math.max(queue?.nextOffset ?? 0, this.maxOffsetInQueue(topic, queueId));
  }

  /** Applies new values of {@link DYNAMIC_STORE_OPTIONS}. Omitted options keep their values. */
  reconfigure(options: Pick<StoreOptions, (typeof DYNAMIC_STORE_OPTIONS)[number]>): void {
    for (const key of DYNAMIC_STORE_OPTIONS) Object.assign(this.options, { [key]: options[key] ?? this.options[key] });
    this.readService.refreshLimits();
  }

  /** The ends of the queues without a record at or after `logStart`; yields undefined for every other queue. */
  queueEndsBelow(logStart: number): Iterator<QueueEnd | undefined, void> {
    return queueEndsBelow(this.deps.table, logStart);
  }

  /**
   * Adopts another replica's ends for queues that have no record in this log. Durable when it resolves. The log must be
   * dispatched as far as that replica's was when it reported them. @throws StoreError STORE_FAILED; HostError
   */
  async restoreQueueEnds(ends: readonly QueueEnd[]): Promise<void> {
    const { table, commitLog } = this.deps;
    for (const end of ends) restoreQueueEnd(table, end, commitLog.min, this.host.clock.wallMs());
    await this.syncQueues();
  }

  /** Makes the queues durable as they are now, including deletions. @throws StoreError STORE_FAILED */
  async syncQueues(): Promise<void> {
    const { table } = this.deps;
    const { syncFailures } = table;
    const isWritten = await this.housekeeping.syncAllQueues();
    if (!isWritten || table.syncFailures > syncFailures)
      throw new StoreError('STORE_FAILED', 'consume queues could not be synced', { hint: 'check the disk' });
  }

  /** Whether the topic has batch queues. */
  hasBatchQueues(topic: string): boolean {
    return this.deps.table.batch.has(topic);
  }

  /** Queue offset of the first message at or after the time (LOWER), or of the last at or before it (UPPER). */
  offsetByTime(topic: string, queueId: number, timestampMs: number, boundary: 'LOWER' | 'UPPER'): number {
    return this.readService.offsetByTime(topic, queueId, timestampMs, boundary);
  }

  /** storeTimestamp of the first message in the queue; -1 if empty. */
  earliestTime(topic: string, queueId: number): number {
    return this.readService.earliestTime(topic, queueId);
  }

  /** storeTimestamp of the record at a trusted offset; -1 if there is none, or it is damaged. For statistics. */
  timeOfRecord(physicalOffset: TrustedOffset): number {
    return this.readService.timeOfRecord(physicalOffset);
  }

  /** storeTimestamp of the message at a queue offset; -1 if it does not exist. */
  timeAt(topic: string, queueId: number, offset: number): number {
    return this.readService.timeAt(topic, queueId, offset);
  }

  /**
   * The record at an offset of any origin, provided that a unit of its consume queue, its batch queue or one of its
   * LMQs points to it. Undefined otherwise: also if it is not dispatched yet, or its queues have been deleted.
   * @throws StoreError RECORD_DAMAGED
   */
  indexedRecordAt(physicalOffset: UntrustedOffset): Buffer | undefined {
    return this.readService.indexedRecordAt(physicalOffset);
  }

  /**
   * The written record at an offset that an index or the log itself supplied, confirmed or not; undefined if there is
   * none. A message body can contain bytes that look like a record, so an offset from a request needs `indexedRecordAt`.
   * @throws StoreError RECORD_DAMAGED until the record is repaired or given up
   */
  recordAtTrustedOffset(physicalOffset: TrustedOffset): Buffer | undefined {
    return this.readService.recordAtTrustedOffset(physicalOffset);
  }

  /** The 8-byte header of the blank record that pads a log file from this offset; undefined if there is none. */
  blankAt(physicalOffset: number): Buffer | undefined {
    return this.readService.blankAt(physicalOffset);
  }

  /**
   * Finds the latest `maxNum` (at most `maxMsgsNumBatch`) visible records with this topic and key, stored in [begin,
   * end] at one-second resolution. Returns them oldest first, without hash collisions.
   */
  queryByKey(topic: string, key: string, maxNum: number, begin: number, end: number, kind?: KeyKind): KeyQueryResult {
    return this.readService.queryByKey(topic, key, maxNum, begin, end, kind);
  }

  /**
   * Finds the latest `maxNum` records of any topic with this UNIQ_KEY that `queryByKey` cannot return yet, because they
   * are not confirmed or not dispatched. Returns them oldest first.
   */
  queryUnindexed(uniqueKey: string, maxNum: number): Buffer[] {
    return this.readService.queryUnindexed(uniqueKey, maxNum);
  }

  /**
   * Deletes the queues of a topic, so its offsets restart at 0. Its records stay in the log until they expire. They are
   * no longer dispatched, but a restart may restore some of them until the topic is reused.
   */
  deleteTopic(topic: string): void {
    if (this.deleteLmq(topic, this.deps.commitLog.end)) return;
    this.deps.manifest.discard();
    this.deps.table.deleteTopic(topic, this.deps.commitLog.end);
    this.deps.extUnits.deleteTopic(topic);
  }

  /**
   * Applies the master's topic deletion on a slave, deleting the queues whose records all end at or below `logEnd`.
   * An LMQ with later records keeps only those. Its deletion is durable after `syncQueues`.
   * @param logEnd the local log end when the topic was known to be deleted; later records belong to a recreated topic
   */
  forgetTopic(topic: string, logEnd: number): void {
    if (this.deleteLmq(topic, logEnd)) return;
    this.hasDeletedQueues = true;
    this.deps.manifest.discard();
    this.deps.table.forgetTopic(topic, logEnd);
  }

  /** @returns whether the name was an LMQ and nothing else, such as the topic of a record */
  private deleteLmq(name: string, logEnd: number): boolean {
    const { lmq, topics } = this.deps.table;
    if (!lmq.owns(name, 0)) return false;
    lmq.delete(name, logEnd);
    return !topics.has(name);
  }

  /** Deletes up to `deleteFileBatchMax` expired log files and their queue and index files, ignoring `deleteWhen`. */
  deleteExpired(): Promise<void> {
    return this.housekeeping.clean(true);
  }

  /** A snapshot of the store's offsets and counters; see {@link StoreStatus} for units. */
  status(): StoreStatus {
    return statusOf(this.deps, this.bootTimestamp, this.putService, this.readService);
  }
}
