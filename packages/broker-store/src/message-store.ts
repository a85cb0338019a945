import type { Host, Lifecycle } from '@batonmq/host';
import type { CleaningResult } from './cleaning/cleaner';
import type { ExpiryClock } from './cleaning/expiry-clock';
import type { Fullness } from './cleaning/fullness';
import { fittingLogFileSize } from './log/log-file-size';
import type { OwedLog } from './cleaning/owed-log';
import type { RetentionHolds } from './cleaning/retention-holds';
import type { StoreDamage } from './damage/store-damage';
import type { ArrivalListener } from './dispatch/dispatcher';
import { StoreError } from './errors';
import type { Inheritance } from './inherited/inheritance';
import type { LmqCatalog } from './lmq/lmq-catalog';
import {
  type ResolvedOptions,
  type StoreOptions,
  UNSET_OPTIONS,
  resolveOptions,
  DYNAMIC_STORE_OPTIONS,
} from './options';
import type { BatchInput, MessageInput, PutResult } from './put/messages';
import { type QueueEnd, queueEndsBelow, restoreQueueEnd } from './queue/queue-ends';
import type { TopicDirectories } from './queue/topic-directories';
import { loadStore } from './recovery/load-store';
import { validateStore } from './recovery/validate-store';
import type { ReplicaLog } from './replica-log';
import { type StoreStatus, statusOf } from './store/status';
import { StoreServices } from './store/store-services';
import { StoreReader } from './store-reader';
import type { StoreFormat } from './store/store-format';

/** The offsets of a queue's visible messages: from `minOffset` up to, but not including, `maxOffset`. */
export interface QueueRange {
  readonly topic: string;
  readonly queueId: number;
  /** Queue offset of the oldest retained message. */
  readonly minOffset: number;
  /** Queue offset after the last message. */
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
 * const store = new MessageStore(nodeHost(), { storePathRootDir });
 * await store.load();
 * await store.start();
 * const result = store.put(message);
 * if (result.status !== 'PUT_OK') throw new Error(result.reason);
 * await store.whenDurable(result.endOffset);
 */
export class MessageStore extends StoreReader implements Lifecycle {
  /** The options in effect, with their defaults. */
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
  /**
   * The highest format that has been written to this store.
   * @internal
   */
  readonly format: StoreFormat;
  private isValidated = false;
  private hasDeletedQueues = false;
  private bootTimestamp = 0;

  constructor(
    private readonly host: Host,
    options: StoreOptions,
  ) {
    super(new StoreServices(host, resolveOptions(options)));
    const { deps, log, damage } = this.services;
    this.options = deps.options;
    this.format = deps.format;
    this.log = log;
    this.damage = damage;
    this.topicQueues = { [Symbol.iterator]: () => deps.table.all() };
    this.queues = { [Symbol.iterator]: () => deps.table.allWithLmqs() };
    this.lmqs = deps.table.lmq;
    this.retention = deps.cleaner.holds;
  }

  // ---- lifecycle ----

  /**
   * Locks the directory before `load`, for callers that read other files in it first. `stop` releases the lock.
   * @throws StoreError STORE_LOCKED, FORMAT_UNKNOWN; HostError
   * @internal
   */
  takeLock(): Promise<void> {
    return this.services.directoryLock.take();
  }

  /**
   * Makes the checks of `load` ahead of it, for callers that write other files in between. Call it after `takeLock`.
   * @throws StoreError STORE_CORRUPT, STORE_UNSUPPORTED; HostError
   * @internal
   */
  validate(): void {
    if (!this.isValidated) validateStore(this.services);
    this.isValidated = true;
  }

  /**
   * The size in bytes that this store's log files have, or that fits the volume of a new store. Call it after
   * `takeLock`.
   * @throws HostError
   * @internal
   */
  fittingLogFileSize(): number {
    return fittingLogFileSize(this.host.files, this.options, this.services.directoryLock);
  }

  /** The deletions of topics that RocketMQ made before this store was taken over. @internal */
  get inheritance(): Inheritance {
    return this.services.deps.inheritance;
  }

  /** Known after `takeLock`: false for a new store, and if a Java broker has run on it since we last did. @internal */
  get wasOurs(): boolean {
    return this.services.directoryLock.wasOurs;
  }

  /**
   * Known after `takeLock`: whether a Java broker has left its mark. A missing or damaged `lock` is no such evidence.
   * @internal
   */
  get wasJavas(): boolean {
    return this.services.directoryLock.wasJavas;
  }

  /** Known after `takeLock`: `wasJavas`, or BatonMQ has never run on this directory. @internal */
  get isInherited(): boolean {
    return this.services.directoryLock.isInherited;
  }

  /** Changes the address in later records and message ids. @param ip 4 or 16 bytes, from `parseIp` @internal */
  setStoreIp(ip: Buffer): void {
    this.services.deps.appender.setStoreIp(ip);
  }

  /**
   * Locks the directory, loads its files and runs recovery. If the store is refused, no file but `lock` has changed.
   * @param deletions the log end at the last deletion of each topic; recovery does not dispatch its earlier records
   * @throws StoreError STORE_LOCKED, STORE_CORRUPT, STORE_UNSUPPORTED, FORMAT_UNKNOWN; HostError
   */
  async load(deletions: Iterable<readonly [topic: string, logEnd: number]> = []): Promise<void> {
    const { state, directoryLock } = this.services;
    if (state.phase !== 'new') {
      throw new StoreError('STORE_STOPPED', `a store can be loaded only once; this one is ${state.phase}`);
    }
    await directoryLock.take();
    try {
      this.validate();
      await loadStore(this.services, () => {
        for (const [topic, logEnd] of deletions) {
          if (!this.deleteLmq(topic, logEnd)) this.services.deps.table.topic(topic).ignoreBelow = logEnd;
        }
      });
      state.phase = 'loaded';
    } catch (error) {
      await this.services.release();
      throw error;
    }
  }

  /** Starts accepting puts and running background tasks. @throws StoreError STORE_STOPPED unless just loaded */
  async start(): Promise<void> {
    const { state } = this.services;
    if (state.phase !== 'loaded') {
      throw new StoreError('STORE_STOPPED', `load before start; the store is ${state.phase}`);
    }
    this.bootTimestamp = this.host.clock.wallMs();
    this.services.start();
  }

  /** Writes and syncs everything, removes the `abort` file if that succeeded, and releases the lock. Idempotent. */
  async stop(): Promise<void> {
    const { state, directoryLock } = this.services;
    if (state.phase !== 'stopped' && state.phase !== 'new') return this.services.stop();
    state.phase = 'stopped';
    return directoryLock.release();
  }

  // ---- writing ----

  /** False if the store is not running, fenced or truncating, the disk is full, or a write or sync has failed. */
  get writable(): boolean {
    return this.services.state.notWritableReason() === undefined;
  }

  /** While fenced, puts fail with SERVICE_NOT_AVAILABLE. Reads and replication are unaffected. */
  fence(on: boolean): void {
    this.services.state.fenced = on;
  }

  /**
   * Buffers a message and assigns its offsets; it is written at the end of this tick. Failures are returned in
   * `status`. Await `whenDurable` before acknowledging the message.
   */
  put(message: MessageInput): PutResult {
    this.refreshQueueOffsets();
    return this.services.putService.put(message, this.options.maxMessageSize, 'new');
  }

  /**
   * Like `put`, for a client's message that settles a stored one, such as a retry or a recall. A full disk accepts it
   * like a derived record.
   * @internal
   */
  putSettling(message: MessageInput): PutResult {
    this.refreshQueueOffsets();
    return this.services.putService.put(message, this.options.maxMessageSize, 'derived');
  }

  /**
   * Like `put`, for a record that derives from stored messages, such as a retry, a due timer message or a checkpoint.
   * `maxMessageSize` does not apply, because it may have been lowered since those messages were accepted. It may use
   * most of the space above `diskSpaceWarningLevelRatio`, so that consumers can drain a full disk.
   * @internal
   */
  putDerived(message: MessageInput): PutResult {
    this.refreshQueueOffsets();
    return this.services.putService.put(message, Infinity, 'derived');
  }

  /**
   * Like `putDerived`, but may use the last free space. For small administrative records.
   * @internal
   */
  putReserved(message: MessageInput): PutResult {
    return this.services.putService.putReserved(message);
  }

  /** Records after a topic's deletion may already have queue offsets, which its new queues must continue. */
  private refreshQueueOffsets(): void {
    if (!this.hasDeletedQueues || this.services.state.notWritableReason('reserved') !== undefined) return;
    this.log.rebuildQueueOffsets();
    this.hasDeletedQueues = false;
  }

  /** Like `put`, for a client batch. Stores one record per message, with consecutive queue offsets. */
  putBatch(batch: BatchInput): PutResult {
    this.refreshQueueOffsets();
    return this.services.putService.putBatch(batch);
  }

  /**
   * Resolves when the log up to `endOffset` is written (ASYNC_FLUSH) or synced (SYNC_FLUSH).
   * @param endOffset of an accepted put
   * @throws StoreError BAD_OFFSET, STORE_FAILED, STORE_STOPPED
   */
  whenDurable(endOffset: number): Promise<void> {
    return endOffset >= 0 ? this.services.putService.whenDurable(endOffset) : rejectOffset(endOffset);
  }

  // ---- dispatch ----

  /**
   * Whether more records are confirmed than one event-loop tick can dispatch. Background writers should wait.
   * @internal
   */
  isDispatchBehind(): boolean {
    return this.services.dispatchService.isBehind;
  }

  /** The physical offset below which all messages are visible to consumers. */
  dispatchedOffset(): number {
    return this.services.deps.dispatcher.position;
  }

  /** Resolves when dispatch reaches this physical offset. @throws StoreError BAD_OFFSET, STORE_STOPPED */
  whenDispatched(offset: number): Promise<void> {
    return offset >= 0 ? this.services.dispatchService.when(offset) : rejectOffset(offset);
  }

  /** Subscribes to messages becoming visible. @returns a function that unsubscribes */
  onArrival(listener: ArrivalListener): () => void {
    return this.services.deps.arrivals.add(listener);
  }

  // ---- truncation ----

  /** True from before the `beforeTruncate` listeners are called until after the `onTruncate` listeners. */
  get isTruncating(): boolean {
    return this.services.state.truncating;
  }

  /**
   * Subscribes to truncations that are about to happen. The listener must durably rewind whatever it has saved about
   * the log from `offset` on: after a crash, that would describe other records. If it fails, the log is not truncated.
   * @returns a function that unsubscribes
   */
  beforeTruncate(rewind: (offset: number) => void | Promise<void>): () => void {
    this.services.rewinders.add(rewind);
    return () => this.services.rewinders.delete(rewind);
  }

  /**
   * Subscribes to log truncations, including the loss of buffered appends to a failed write. Called before any new
   * append.
   * @returns a function that unsubscribes
   */
  onTruncate(listener: (offset: number) => void): () => void {
    return this.services.truncateListeners.add(listener);
  }

  /**
   * Calls `listener` when retention removes a commit log file. The queues' minimum offsets follow in the same tick.
   * @returns a function that unsubscribes
   */
  onExpiry(listener: () => void): () => void {
    return this.services.expiryListeners.add(listener);
  }

  // ---- administration ----

  /**
   * Applies new values of {@link DYNAMIC_STORE_OPTIONS}. Omitted options keep their values.
   * `undefined` restores the default of an option whose absence has a meaning, such as `fileReservedTime`.
   */
  reconfigure(options: Pick<StoreOptions, (typeof DYNAMIC_STORE_OPTIONS)[number]>): void {
    for (const key of DYNAMIC_STORE_OPTIONS) Object.assign(this.options, { [key]: options[key] ?? this.options[key] });
    for (const key of UNSET_OPTIONS) if (key in options) Object.assign(this.options, { [key]: options[key] });
    this.services.readService.refreshLimits();
  }

  /** Lets a filling disk delete the unexpired files that are owed to nobody. @internal */
  setOwedLog(owed: OwedLog): void {
    this.services.deps.cleaner.owed = owed;
  }

  /** The time by which files expire. @internal */
  get expiryClock(): Pick<ExpiryClock, 'nowMs'> {
    return this.services.deps.cleaner.expiryClock;
  }

  /** Lets a disk that is short of space look for deletable files again without waiting for its interval. @internal */
  cleanSoon(): void {
    this.services.deps.cleaner.retrySoon();
  }

  /** Up to a second old. @internal */
  get fullness(): Fullness {
    return this.services.deps.cleaner.fullness;
  }

  /** The commit log offset at which the first unexpired file begins. @internal */
  get unexpiredStart(): number {
    return this.services.deps.cleaner.unexpiredStart;
  }

  /**
   * The ends of the queues without a record at or after `logStart`; yields undefined for every other queue.
   * @internal
   */
  *queueEndsBelow(logStart: number): Iterator<QueueEnd | undefined, void> {
    const { table, unreachedEnds } = this.services.deps;
    yield* queueEndsBelow(table, logStart);
    yield* unreachedEnds.below(logStart);
  }

  /**
   * Adopts another replica's ends for queues that have no record in this log. Durable when it resolves. The log must be
   * dispatched as far as that replica's was when it reported them.
   * @throws StoreError STORE_FAILED; HostError
   * @internal
   */
  async restoreQueueEnds(ends: readonly QueueEnd[]): Promise<void> {
    const { table, commitLog } = this.services.deps;
    for (const end of ends) restoreQueueEnd(table, end, commitLog.min, this.host.clock.wallMs());
    await this.syncQueues();
  }

  /** Makes the queues durable as they are now, including deletions. @throws StoreError STORE_FAILED */
  async syncQueues(): Promise<void> {
    const { table } = this.services.deps;
    const { syncFailures } = table;
    const isWritten = await this.services.housekeeping.syncAllQueues();
    if (!isWritten || table.syncFailures > syncFailures) {
      throw new StoreError('STORE_FAILED', 'consume queues could not be synced', { hint: 'check the disk' });
    }
  }

  /**
   * Deletes the queues of a topic, so its offsets restart at 0. Its records stay in the log until they expire. They are
   * no longer dispatched, but a restart may restore some of them until the topic is reused.
   */
  deleteTopic(topic: string): void {
    if (this.deleteLmq(topic, this.services.deps.commitLog.end)) return;
    this.services.deps.manifest.discard();
    this.services.deps.table.deleteTopic(topic, this.services.deps.commitLog.end);
    this.services.deps.extUnits.deleteTopic(topic);
  }

  /**
   * Applies the master's topic deletion on a slave, deleting the queues whose records all end at or below `logEnd`.
   * An LMQ with later records keeps only those. Its deletion is durable after `syncQueues`.
   * @param logEnd the local log end when the topic was known to be deleted; later records belong to a recreated topic
   */
  forgetTopic(topic: string, logEnd: number): void {
    if (this.deleteLmq(topic, logEnd)) return;
    this.hasDeletedQueues = true;
    this.services.deps.manifest.discard();
    this.services.deps.table.forgetTopic(topic, logEnd);
  }

  /** @returns whether the name was an LMQ and nothing else, such as the topic of a record */
  private deleteLmq(name: string, logEnd: number): boolean {
    const { lmq, topics } = this.services.deps.table;
    if (!lmq.owns(name, 0)) return false;
    lmq.delete(name, logEnd);
    return !topics.has(name);
  }

  /** Deletes the expired log files and their queue and index files, ignoring `deleteWhen`. A hold ends the deletion. */
  deleteExpired(): Promise<CleaningResult> {
    return this.services.housekeeping.clean('operator');
  }

  /**
   * Compares this log with that of a replica, which begins at `logStart`.
   * @returns where the unexpired files begin that the replica lacks; `logStart` if it lacks only expired ones;
   * undefined if it lacks none, or only the few by which replicas differ that all delete for space
   * @internal
   */
  findMissingFiles(logStart: number): Promise<number | undefined> {
    return this.services.deps.cleaner.findMissingFiles(logStart);
  }

  /** A snapshot of the store's offsets and counters; see {@link StoreStatus} for units. */
  status(): StoreStatus {
    return statusOf(this.services.deps, this.bootTimestamp, this.services.putService, this.services.readService);
  }

  /** For how long the commit log's sync in flight has been running, in ms; 0 if there is none. @internal */
  syncingMs(): number {
    return this.services.putService.flusher.syncingMs;
  }

  /** @internal */
  get topicDirectories(): TopicDirectories {
    return this.services.deps.topicDirectories;
  }
}

/** In JavaScript, the `endOffset` of a rejected put is undefined. Waiting for it must neither succeed nor hang. */
const rejectOffset = (offset: unknown): Promise<never> =>
  Promise.reject(
    new StoreError('BAD_OFFSET', `expected a commit log offset, found ${String(offset)}`, {
      hint: 'check the status of the put: only PUT_OK has an endOffset',
    }),
  );
