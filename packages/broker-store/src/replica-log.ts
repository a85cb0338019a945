import { SYS_FLAG, FOUND, type RecordHeader } from '@batonmq/message';
import { Fullness } from './cleaning/fullness';
import { AppendCheck } from './damage/append-check';
import { hasUnit, isFiller } from './damage/filler';
import { VerifiedReads } from './damage/verified-reads';
import type { Dispatcher } from './dispatch/dispatcher';
import { StoreError } from './errors';
import { messagesIn } from './format/message-count';
import type { BorrowedBytes, CommitLog } from './log/commit-log';
import type { QueueTable } from './queue/queue-table';
import { LogScanner } from './recovery/scan-log';
import type { StoreComponents } from './store/store-components';

/** Callbacks from `ReplicaLog` into the store. */
export interface ReplicaLogHooks {
  confirmOffset(): number;
  setConfirmOffset(offset: number): void;
  /** Called after an append, to schedule the end-of-tick work. */
  appended(): void;
  copiedBacklog(offset: number, masterStart: number): Promise<void> | undefined;
  onAppended(listener: (maxOffset: number) => void): () => void;
  durableOffset(): number;
  onDurable(listener: () => void): () => void;
  /** Resolves when the written log is synced. */
  settle(): Promise<void>;
  heldOffset(): number;
  diskWaitMs(): number;
  syncingMs(): number;
  queueFailure(): string | undefined;
  unsyncedTailLost(): boolean;
  clearLostTail(): void;
  wasOurs(): boolean;
  isTruncating(): boolean;
  /** Reports a storeTimestamp found in the log, so that later puts do not get an earlier one. */
  observeTimestamp(timestamp: number): void;
  /** Backs up the data after `offset` before it is truncated. @throws HostError */
  backUp(offset: number): void;
  /** Runs a truncation with no log sync in progress, then updates the state that depends on the log end. */
  runTruncation(work: (removesUnits: boolean) => Promise<void>, offset: number): Promise<void>;
}

/** What decides whether this store is fit for a master. */
export interface StorageCondition {
  /** The disk is so full that writes are rejected, or are about to be. */
  readonly isFull: boolean;
  /** The disk is above `diskMaxUsedSpaceRatio`. */
  readonly isLowOnSpace: boolean;
  /** Why writes are rejected although the log has not failed, for example because a file cannot be created. */
  readonly writeError: string | undefined;
  /** Duration of the sync in flight, in ms, whether or not anything waits for it; 0 if there is none. */
  readonly syncingMs: number;
  /** The offset at which the first file begins that is unexpired or has an owed message. */
  readonly unexpiredStart: number;
  /** The store has all needed messages from before its log, in kept files. */
  readonly hasAllKept?: boolean | undefined;
  readonly hasKeptFiles?: boolean | undefined;
}

/** A packet for a slave, and what its verification reads beyond it. */
const NEXT_READ_BYTES = 128 << 10;
const LOAD_BYTES = 2 << 20;
const REPLICATION = Symbol('replication');

/** The commit log interface for replication, available as `MessageStore.log`. Offsets are physical, in bytes. */
export class ReplicaLog {
  /** The size of each commit log file, in bytes. */
  readonly fileSize: number;
  private readonly commitLog: CommitLog;
  private readonly queues: QueueTable;
  private readonly dispatcher: Dispatcher;
  private readonly scanner: LogScanner;
  private readonly appendCheck: AppendCheck;
  private readonly reads: VerifiedReads;

  /** @internal */
  constructor(
    private readonly deps: StoreComponents,
    private readonly hooks: ReplicaLogHooks,
  ) {
    const { commitLog } = deps;
    this.commitLog = commitLog;
    this.queues = deps.table;
    this.dispatcher = deps.dispatcher;
    this.fileSize = commitLog.fileSize;
    this.scanner = new LogScanner(commitLog, deps.checksums);
    this.appendCheck = new AppendCheck(commitLog, deps.check, deps.format, () => this.endOfWholeRecords(Infinity));
    this.reads = new VerifiedReads(commitLog, deps.damage);
  }

  /** Start of the oldest file; -1 if there is none. */
  minOffset(): number {
    return this.commitLog.min;
  }

  /** End of the log, including appends that will be written at the end of this tick, or of the sync in flight. */
  maxOffset(): number {
    return this.commitLog.end;
  }

  /** End of the data written to the files, synced or not. */
  writtenOffset(): number {
    return this.commitLog.writtenEnd;
  }

  /** End of the data that is written (ASYNC_FLUSH) or synced (SYNC_FLUSH). */
  durableOffset(): number {
    return this.hooks.durableOffset();
  }

  /** With SYNC_FLUSH, calls `listener` after each sync. @returns a function that unsubscribes */
  onDurable(listener: () => void): () => void {
    return this.hooks.onDurable(listener);
  }

  /** The store's confirm offset: a commit log position, in bytes. */
  confirmOffset(): number {
    return this.hooks.confirmOffset();
  }

  /** Lowest offset under a retention hold other than that for slaves; Infinity without one. */
  heldOffset(): number {
    return this.hooks.heldOffset();
  }

  /**
   * Keeps the log from `offset()` on for the slaves that copy it, unless the disk is about to be full.
   * @returns a function that releases the hold
   */
  holdForSlaves(offset: () => number): () => void {
    return this.deps.cleaner.holds.hold({ name: 'replication', offset, yieldsToFullDisk: true, isForCopy: true });
  }

  /**
   * Like `minOffset`, but after the oldest files that are missing and await their repair. @throws HostError
   * @internal
   */
  firstPresentOffset(): number {
    return this.deps.damage.firstPresentOffset();
  }

  /** End of the last record that consumers can see. */
  dispatchedOffset(): number {
    return this.dispatcher.position;
  }

  /**
   * End of the last complete record at or below the confirm offset. Slaves acknowledge bytes, so the confirm offset may
   * be inside a record, which is then unconfirmed.
   */
  confirmedEnd(): number {
    const { scanner } = this;
    let end = Math.min(this.dispatcher.position, this.confirmOffset());
    this.scan(end, Math.min(this.confirmOffset(), this.commitLog.writtenEnd), (size) => {
      end = scanner.header.physicalOffset + size;
    });
    return end;
  }

  /**
   * Sets the visibility limit in controller mode. Dispatch runs at the end of this tick.
   * @param offset at most the log end; a higher value halts the process (`Host.halt`)
   */
  setConfirmOffset(offset: number): void {
    this.hooks.setConfirmOffset(offset);
  }

  /**
   * Reads up to `maxBytes` of written data within one file, without copying if it is cached. Ends before damage.
   * @returns a buffer that the caller may retain; undefined if `offset` is outside the written log, or is damaged
   */
  read(offset: number, maxBytes: number): Buffer | undefined {
    return this.reads.borrow(offset, maxBytes)?.bytes;
  }

  /** Like `read`, but releasing the result lets the tail cache reuse its memory. For sending the log to slaves. */
  borrow(offset: number, maxBytes: number): BorrowedBytes | undefined {
    return this.deps.reads.blocking(() => this.reads.borrow(offset, maxBytes));
  }

  /**
   * Loads what `borrow` reads from `offset` on, if that is a backlog which may not be in the page cache.
   * @returns a promise that never rejects; undefined if `borrow` can be called now
   * @throws HostError
   */
  load(offset: number): Promise<unknown> | undefined {
    const { commitLog, checksums, reads } = this.deps;
    const isNearEnd = commitLog.writtenEnd - offset < Math.min(NEXT_READ_BYTES, this.fileSize);
    if (isNearEnd || commitLog.cached(offset) !== undefined) return undefined;
    const next = commitLog.rangeOf(offset, NEXT_READ_BYTES);
    if (next === undefined || reads.loader.has(next.file.path, next.position, next.bytes)) return undefined;
    const ranges = [commitLog.rangeOf(offset, LOAD_BYTES), checksums.rangeOf(offset, LOAD_BYTES)];
    return reads.load(ranges, REPLICATION);
  }

  /** Like `load`, for what `heldOffset` reads. Call it again when the promise has resolved. @internal */
  loadHeldOffset(): Promise<unknown> | undefined {
    return this.deps.cleaner.holds.prepareLowestOffset();
  }

  /**
   * Reads written bytes of one file without blocking, for a caller that verifies them elsewhere: with `RecordCheck`,
   * and then with `matchesChecksum`.
   * @returns a new buffer @throws HostError
   * @internal
   */
  async readUnverified(offset: number, length: number): Promise<Buffer> {
    const bytes = Buffer.allocUnsafeSlow(length);
    return bytes.subarray(0, await this.commitLog.readAsync([bytes], offset));
  }

  /**
   * Whether the `RecordCheck.recordCrc` of the record at `offset` is the stored one, or none is stored.
   * @internal
   */
  matchesChecksum(offset: number, crc: number): boolean {
    return this.deps.checksums.allows(offset, crc);
  }

  /**
   * Validates replicated bytes and appends them, without syncing. `offset` must be the log end unless the
   * log is empty.
   * @throws StoreError OFFSET_MISMATCH, INVALID_RECORD, FORMAT_UNKNOWN, STORE_FAILED; HostError
   */
  append(offset: number, bytes: Buffer): void {
    if (this.hooks.isTruncating()) {
      throw new StoreError('OFFSET_MISMATCH', 'cannot append while the log is being truncated');
    }
    this.commitLog.appendRaw(offset, bytes, () => this.appendCheck.verify(offset, bytes));
    this.hooks.appended();
  }

  /**
   * Call after an `append` at `offset` that is part of a catch-up. Completed files then expire with their originals,
   * and expired files are deleted before the copy fills the disk.
   * @param masterStart where the master's log begins; 0 if that is unknown
   * @returns a promise, which resolves within 5 s, if the copy should wait for a deletion
   * @internal
   */
  copiedBacklog(offset: number, masterStart: number): Promise<void> | undefined {
    return this.hooks.copiedBacklog(offset, masterStart);
  }

  /** Makes everything that has been put and appended durable. @throws StoreError STORE_FAILED */
  sync(): Promise<void> {
    this.commitLog.writeUnlessHeld();
    return this.hooks.settle();
  }

  /** See `MessageStore.wasOurs`. @internal */
  wasOurs(): boolean {
    return this.hooks.wasOurs();
  }

  /**
   * Whether the log has known damage that is not repaired yet, or a topic that the file system cannot store by name.
   */
  isDamaged(): boolean {
    return this.deps.damage.ranges.length > 0 || this.deps.topicDirectories.substituted.length > 0;
  }

  /** The error that made the log unwritable, if any. */
  failure(): Error | undefined {
    return this.commitLog.failed;
  }

  /** The state of the disk. Its usage is up to a second old. */
  condition(): StorageCondition {
    const { cleaner } = this.deps;
    const { fullness } = cleaner;
    return {
      isFull: fullness >= Fullness.FULL,
      isLowOnSpace: fullness >= Fullness.LOW,
      writeError: this.commitLog.creationFailure ?? this.hooks.queueFailure(),
      syncingMs: this.hooks.syncingMs(),
      unexpiredStart: cleaner.keptStart,
      hasAllKept: cleaner.owed?.saver?.hasAll,
      hasKeptFiles: cleaner.owed?.saver?.hasFiles,
    };
  }

  /** Sets the function that a cleaning pass awaits before it deletes unexpired files. @internal */
  beforeForcedDeletion(prepare: () => Promise<void>): void {
    this.deps.cleaner.beforeForcedDeletion = prepare;
  }

  /** Duration of the sync in flight; 0 if there is none, or with ASYNC_FLUSH. */
  diskWaitMs(): number {
    return this.hooks.diskWaitMs();
  }

  /**
   * Whether acknowledged data may be missing from the end of the log, after a power loss or corruption. Persists across
   * restarts until `clearLostTail`.
   */
  unsyncedTailLost(): boolean {
    return this.hooks.unsyncedTailLost();
  }

  /** Clears the lost-tail flag once the log is known to be complete again. */
  clearLostTail(): void {
    this.hooks.clearLostTail();
  }

  /** Calls `listener` after the write in each tick in which the log grew. @returns a function that unsubscribes */
  onAppended(listener: (maxOffset: number) => void): () => void {
    return this.hooks.onAppended(listener);
  }

  /**
   * Truncates the log and the queues to `offset`, backing up the removed messages (`truncatedMessages`). On resolution
   * the removed range is zeroed and synced, so a crash cannot restore it (`truncate-then-crash`, `cut-comes-back`).
   * Puts and appends are rejected until then.
   * @throws StoreError NOT_A_MESSAGE_BOUNDARY if no record starts at `offset`; HostError
   */
  async truncate(offset: number): Promise<void> {
    const { commitLog } = this;
    if (this.hasHeldAppends) await this.hooks.settle();
    commitLog.writePending();
    if (offset === commitLog.end) return this.hooks.settle();
    this.scanner.cursor.reset();
    const inside = offset >= commitLog.min && offset < commitLog.end && commitLog.min >= 0;
    const found = inside ? this.scanner.at(offset, commitLog.end) : FOUND.bad;
    const isInvalid = found === FOUND.bad || (found === FOUND.incomplete && offset !== this.endOfWholeRecords(offset));
    if (isInvalid && this.deps.damage.checkAround(offset) === undefined) {
      throw new StoreError(
        'NOT_A_MESSAGE_BOUNDARY',
        `no message begins at ${offset} (log: ${commitLog.min} to ${commitLog.end})`,
      );
    }
    await this.truncateUnchecked(offset, () => this.hooks.backUp(offset));
  }

  /** Writing them now could block the event loop; see `CommitLog.holdsWrites`. */
  private get hasHeldAppends(): boolean {
    return this.commitLog.holdsWrites && this.commitLog.end > this.commitLog.writtenEnd;
  }

  /** End of the last complete record, scanning from the lower of the dispatched offset and `atMost`. */
  private endOfWholeRecords(atMost: number): number {
    if (this.hasHeldAppends) this.commitLog.writePending();
    const from = Math.max(this.commitLog.min, Math.min(this.dispatcher.position, atMost));
    return this.scan(from, this.commitLog.end, () => {});
  }

  /** Like `LogScanner.run`, but continues after damage. Appends are validated, so only the last record can be torn. */
  private scan(from: number, limit: number, visit: (size: number) => void): number {
    this.scanner.cursor.reset();
    for (let at = from; ;) {
      const end = this.scanner.run(at, limit, visit);
      const damaged = end < limit ? this.deps.damage.checkRecord(end) : undefined;
      if (damaged === undefined) return end;
      at = damaged.to;
    }
  }

  /** CRC-32 of the last record that starts before `offset`; undefined if that is expired, damaged or given up. */
  checksumBefore(offset: number): number | undefined {
    const record = this.deps.damage.finder.recordBefore(offset);
    return record === undefined || isFiller(record) ? undefined : this.deps.host.checksums.crc32(record);
  }

  /** storeTimestamp of the first record in the file that contains `offset - 1`; 0 if there is none. @internal */
  timestampBelow(offset: number): number {
    const { commitLog, scanner } = this;
    scanner.cursor.reset();
    const start = commitLog.series.startOf(Math.max(0, offset - 1));
    return scanner.at(start, Math.min(offset, commitLog.writtenEnd)) > 0 ? scanner.header.storeTimestamp : 0;
  }

  private async truncateUnchecked(offset: number, backUp = (): void => {}): Promise<void> {
    await this.hooks.runTruncation(async (removesUnits) => {
      this.dispatcher.truncateTo(offset);
      this.queues.truncateAbove(offset);
      await (removesUnits ? this.queues.sync() : this.queues.syncShared());
      await this.deps.checksums.truncate(offset);
      this.appendCheck.reset();
      this.reads.reset();
      backUp();
      await this.commitLog.truncate(offset);
      this.deps.damage.limitToLog();
      this.rebuildQueueOffsets();
    }, offset);
  }

  /** Truncates the log after its last complete record. @returns the new end */
  async truncateIncompleteTail(): Promise<number> {
    if (this.hasHeldAppends) await this.hooks.settle();
    this.commitLog.writePending();
    const end = Math.min(this.endOfWholeRecords(Infinity), this.commitLog.end);
    if (end < this.commitLog.end) await this.truncateUnchecked(end);
    return this.commitLog.end;
  }

  /**
   * For a clean shutdown, after which recovery takes any bytes behind the last record for damage: removes a record that
   * was only partly copied. Nothing derives from it, so no listener is called.
   * @throws HostError
   * @internal
   */
  async discardPartialRecord(): Promise<void> {
    const { commitLog, scanner } = this;
    scanner.cursor.reset();
    const end = this.endOfWholeRecords(Infinity);
    if (end < commitLog.end && scanner.at(end, commitLog.end) === FOUND.incomplete) await commitLog.truncate(end);
  }

  /** Recomputes the next offset of every queue, including undispatched records (`shared-queue-offset`). */
  rebuildQueueOffsets(): void {
    const { scanner, queues } = this;
    this.commitLog.writePending();
    for (const queue of queues.all()) queue.nextOffset = queue.maxOffset;
    queues.lmq.clearAssigned();
    this.hooks.observeTimestamp(this.dispatcher.lastTimestamp);

    this.scan(this.dispatcher.position, this.commitLog.end, () => {
      const { header } = scanner;
      this.hooks.observeTimestamp(header.storeTimestamp);
      if (!hasUnit(scanner.cursor.buffer, header) || header.queueId < 0) return;
      this.dispatcher.lmqUnitsOf(scanner.cursor.buffer, header, (name, offset) =>
        queues.lmq.assign(name, offset + 1, header.physicalOffset + header.size),
      );

      const topic = queues.topicOfBytes(scanner.cursor.buffer, header.topicStart, header.topicEnd);
      if (header.physicalOffset < topic.ignoreBelow || queues.lmq.owns(topic.name, header.queueId)) return;
      if (queues.isBatch(topic, (header.sysFlag & SYS_FLAG.innerBatch) !== 0)) {
        const queue = queues.batch.queue(topic.name, header.queueId);
        const count = messagesIn(scanner.cursor.buffer, header);
        queue.nextOffset = nextAfter(header, queue, count);
        return;
      }

      const queue = queues.queue(topic, header.queueId);
      queue.nextOffset = nextAfter(header, queue);
    });

    const { damage } = this.deps;
    damage.hidesQueueOffsets = damage.ranges.some(({ to }) => to > this.dispatcher.position);
  }
}

/** The next queue offset after a record. As in its dispatch, the queue continues from a record that it lacks. */
function nextAfter(
  { queueOffset, physicalOffset }: RecordHeader,
  queue: { readonly nextOffset: number; readonly maxPhysic: number },
  count = 1,
): number {
  const isNew = physicalOffset >= queue.maxPhysic && queueOffset >= 0;
  return isNew ? queueOffset + count : Math.max(queue.nextOffset, queueOffset + count);
}
