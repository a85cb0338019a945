import type { MessageFilter, MessageStore, KeyQueryResult } from '@batonmq/broker-store';
import { Block, NotLoaded, type GetResult } from '@batonmq/broker-store/internals';
import type { Host } from '@batonmq/host';
import { firstIndex } from '@batonmq/host/internals';
import { decodeMessage, type StoredMessage, type UntrustedOffset } from '@batonmq/message';
import type { Peer, RemotingCommand } from '@batonmq/remoting';
import type { Payer } from '@batonmq/remoting/internals';
import { BrokerError } from '../../errors';
import { readQueue } from '../../state/log-reader';
import { emptyResult, type Archive, type ArchivedQueue, type KeyQuery } from './archive';
import { DispatchWaits } from './dispatch-waits';
import { KeyQueries } from './key-queries';
import { withoutForeignRetries } from './retry-owner';

const READ_BYTES = 1 << 20;

/** The messages of a topic that its own retention has ended. They may still be on the disk. */
export interface ExpiredPrefix {
  readonly storedBeforeMs: number;
  /** By queue id. */
  readonly firstOffsets: readonly number[];
}

/** A queue that is not read from the commit log. */
export interface QueueSource {
  readonly minOffset: number;
  /** How many of its offsets have no message. */
  readonly removedCount?: number;
  get(offset: number, maxCount: number, maxBytes: number, filter?: MessageFilter): GetResult;
}

type Boundary = 'LOWER' | 'UPPER';

export type ReadListener = (group: string, topic: string, queueId: number, result: GetResult) => void;

/**
 * The consumer read path: reads from a registered queue source if there is one, otherwise from the store, and from the
 * archive what the store no longer has.
 */
export class Queues {
  private readonly finders: ((topic: string, queueId: number) => QueueSource | undefined)[] = [];

  private readonly listeners: ReadListener[] = [];

  private bucket: { readonly archive: Archive; readonly reservedHours: () => number } | undefined;
  private kept: Archive | undefined;
  private readonly expired = new Map<string, ExpiredPrefix>();
  private expiries = 0;

  private readonly dispatchWaits: DispatchWaits;
  private readonly keyQueries: KeyQueries;

  constructor(
    timers: Host['timers'],
    private readonly store: MessageStore,
    private readonly deletedAt: (topic: string) => number | undefined,
    waitPayerOf: (request: RemotingCommand) => Payer,
  ) {
    this.dispatchWaits = new DispatchWaits(timers, store, waitPayerOf);
    this.keyQueries = new KeyQueries(timers, store, {
      waitPayerOf,
      archive: () => ((this.archive?.minLogOffset ?? Infinity) < Infinity ? this.archive : undefined),
      isCurrent: (record) => this.isCurrent(record),
    });
  }

  /**
   * The commit log offset of the oldest record that can be read, although its topic is deleted. Kept files do not
   * count, because they drop such records.
   */
  get minLogOffset(): number {
    return Math.min(this.store.log.minOffset(), this.bucket?.archive.minLogOffset ?? Infinity);
  }

  /** Grows whenever the start of some queue may have moved. */
  get expiryMark(): number {
    return this.minLogOffset + this.expiries;
  }

  /** Whether tiered storage has a copy of the log. */
  get hasBucket(): boolean {
    return this.bucket !== undefined;
  }

  /** For how long the bucket keeps a message that the log no longer has, counted from its store time; 0 without one. */
  get bucketHours(): number {
    return this.bucket?.reservedHours() ?? 0;
  }

  /** Whether a queue is read from a `QueueSource`. */
  hasSource(topic: string, queueId: number): boolean {
    return this.find(topic, queueId) !== undefined;
  }

  /** See `QueueSource.removedCount`. Undefined for a queue that has all its messages. */
  removedCount(topic: string, queueId: number): number | undefined {
    return this.find(topic, queueId)?.removedCount;
  }

  /** It is then the only archive. @throws BrokerError BAD_CONFIG if there is one already */
  setBucket(archive: Archive, reservedHours: () => number): void {
    if (this.bucket !== undefined) throw new BrokerError('BAD_CONFIG', 'two capabilities provide an archive');
    this.bucket = { archive, reservedHours };
  }

  setKept(archive: Archive): void {
    this.kept = archive;
  }

  /** Hides the oldest messages of a topic, or shows again what is still stored. */
  setExpired(topic: string, prefix: ExpiredPrefix | undefined): void {
    if (String(prefix?.firstOffsets) !== String(this.expired.get(topic)?.firstOffsets)) this.noteExpiry();
    if (prefix === undefined) this.expired.delete(topic);
    else this.expired.set(topic, prefix);
  }

  /** Call when kept messages have gone. */
  noteExpiry(): void {
    this.expiries++;
  }

  /** @param find returns the source of a queue, if any; runs on every read, so keep it fast */
  add(find: (topic: string, queueId: number) => QueueSource | undefined): void {
    this.finders.push(find);
  }

  /** Adds a listener for consumer reads. */
  onRead(listener: ReadListener): void {
    this.listeners.push(listener);
  }

  /** Like `getMessages`, and notifies the read listeners. */
  read(
    group: string,
    topic: string,
    queueId: number,
    offset: number,
    maxCount: number,
    maxBytes: number,
    filter?: MessageFilter,
  ): GetResult {
    const result = this.getMessages(
      topic,
      queueId,
      offset,
      maxCount,
      maxBytes,
      withoutForeignRetries(topic, group, filter),
    );
    for (const listener of this.listeners) listener(group, topic, queueId, result);
    return result;
  }

  /** See `MessageStore.getMessages`. @throws NotLoaded; `readThrough` handles it */
  getMessages(
    topic: string,
    queueId: number,
    offset: number,
    maxCount: number,
    maxBytes: number,
    filter?: MessageFilter,
  ): GetResult {
    const first = this.firstUnexpired(topic, queueId);
    if (first === 0) return this.getStored(topic, queueId, offset, maxCount, maxBytes, filter);
    const minOffset = this.minOffsetInQueue(topic, queueId);
    if (offset < minOffset) {
      return emptyResult('OFFSET_TOO_SMALL', minOffset, minOffset, this.maxOffsetInQueue(topic, queueId));
    }
    return { ...this.getStored(topic, queueId, offset, maxCount, maxBytes, filter), minOffset };
  }

  /**
   * Like `readQueue`, for the broker's own work, which kept files serve too.
   * @throws NotLoaded; HostError
   */
  readRecords(
    topic: string,
    queueId: number,
    offset: number,
    maxCount: number,
  ): { records: StoredMessage[]; next: number } {
    const kept = offset < this.store.minOffsetInQueue(topic, queueId) ? this.keptQueue(topic, queueId) : undefined;
    if (kept === undefined) return readQueue(this.store, topic, queueId, offset, maxCount);
    const { chunks, nextBeginOffset } = kept.get(Math.max(offset, kept.minOffset), maxCount, READ_BYTES);
    const records = chunks.flatMap((bytes) => new Block(bytes).records()).map((record) => decodeMessage(record));
    return { records, next: nextBeginOffset };
  }

  /** Like `BackgroundReads.complete`, for a read that may also need the archive. @throws what its load throws */
  async complete<T>(read: () => T): Promise<T> {
    for (;;) {
      try {
        return await this.store.reads.complete(read);
      } catch (error) {
        if (!(error instanceof NotLoaded)) throw error;
        await error.loaded;
      }
    }
  }

  private getStored(
    topic: string,
    queueId: number,
    offset: number,
    maxCount: number,
    maxBytes: number,
    filter?: MessageFilter,
  ): GetResult {
    const source = this.find(topic, queueId);
    const { reads } = this.store;
    if (source !== undefined) return reads.attempt(() => source.get(offset, maxCount, maxBytes, filter));
    const local = reads.attempt(() => this.store.getMessages(topic, queueId, offset, maxCount, maxBytes, filter));
    // An acknowledged message can wait behind a record that all replicas must have first. Its offset is not a wrong
    // one.
    if (offset > local.maxOffset && offset <= this.store.recoveredEndOfQueue(topic, queueId)) {
      return { ...local, status: 'OFFSET_OVERFLOW_ONE', nextBeginOffset: offset };
    }
    const archived = this.archived(topic, queueId);
    if (archived === undefined) return local;
    const { minOffset } = archived;
    if (local.status !== 'OFFSET_TOO_SMALL') return { ...local, minOffset };
    if (offset < minOffset) return { ...local, minOffset, nextBeginOffset: minOffset };
    return archived.get(offset, maxCount, maxBytes, filter);
  }

  minOffsetInQueue(topic: string, queueId: number): number {
    return Math.max(this.firstStored(topic, queueId), this.firstUnexpired(topic, queueId));
  }

  get hasKeptFiles(): boolean {
    return (this.kept?.minLogOffset ?? Infinity) < Infinity;
  }

  /** Like `minOffsetInQueue`, for `readRecords`. */
  firstLocal(topic: string, queueId: number): number {
    return this.keptQueue(topic, queueId)?.minOffset ?? this.store.minOffsetInQueue(topic, queueId);
  }

  /** Whether some of the queue's messages are only in kept files. */
  hasKept(topic: string, queueId: number): boolean {
    return this.keptQueue(topic, queueId) !== undefined;
  }

  /**
   * Like `MessageStore.queueOffsetAt`. The archive cannot tell exactly which of its messages precede an offset, so the
   * result is too low there.
   * @throws NotCached
   */
  queueOffsetAt(topic: string, queueId: number, logOffset: number): number {
    const isArchived = logOffset <= this.store.log.minOffset() && !this.hasSource(topic, queueId);
    const archived = isArchived ? this.archived(topic, queueId) : undefined;
    return archived?.offsetAt(logOffset) ?? this.store.queueOffsetAt(topic, queueId, logOffset);
  }

  /** Like `MessageStore.logOffsetOf`. For a kept message, the result can be too low. @throws NotCached */
  logOffsetNear(topic: string, queueId: number, offset: number): number {
    const localMin = this.store.minOffsetInQueue(topic, queueId);
    const kept = offset < localMin ? this.keptQueue(topic, queueId) : undefined;
    return kept?.firstLogOffset ?? this.store.logOffsetOf(topic, queueId, offset);
  }

  maxOffsetInQueue(topic: string, queueId: number): number {
    return this.store.maxOffsetInQueue(topic, queueId);
  }

  /** See `MessageStore.isCold`. Archived messages are cold; those of a queue source are not. */
  isCold(topic: string, queueId: number, offset: number): boolean {
    if (this.find(topic, queueId) !== undefined) return false;
    return offset < this.store.minOffsetInQueue(topic, queueId) || this.store.isCold(topic, queueId, offset);
  }

  /** See `MessageStore.offsetByTime`. @param user whose share of the archive the search takes */
  async offsetByTime(
    topic: string,
    queueId: number,
    timestampMs: number,
    boundary: Boundary,
    user: string | undefined,
  ): Promise<number> {
    const inSource = await this.store.reads.complete(() => this.searchSource(topic, queueId, timestampMs, boundary));
    const found = inSource ?? (await this.searchLog(topic, queueId, timestampMs, boundary, user));
    return Math.max(found, this.firstUnexpired(topic, queueId));
  }

  /** The offset of the first message that was stored at or after a time, even if its topic's retention hides it. */
  async firstStoredSince(topic: string, queueId: number, timestampMs: number): Promise<number> {
    const { store } = this;
    const earliest = (): number => this.archived(topic, queueId)?.earliestMs ?? store.earliestTime(topic, queueId);
    // Nearly all queues have nothing older, which takes one read to find out.
    if ((await store.reads.complete(earliest)) >= timestampMs) return this.firstStored(topic, queueId);
    return this.searchLog(topic, queueId, timestampMs, 'LOWER', undefined);
  }

  private searchSource(topic: string, queueId: number, timestampMs: number, boundary: Boundary): number | undefined {
    const source = this.find(topic, queueId);
    if (source === undefined) return undefined;
    const end = this.maxOffsetInQueue(topic, queueId);
    if (boundary === 'LOWER') return endOfOlder(source, end, timestampMs);
    return Math.max(source.minOffset, endOfOlder(source, end, timestampMs + 1) - 1);
  }

  private async searchLog(
    topic: string,
    queueId: number,
    timestampMs: number,
    boundary: Boundary,
    user: string | undefined,
  ): Promise<number> {
    const { store } = this;
    const fromMs = boundary === 'LOWER' ? timestampMs : timestampMs + 1;
    const local = await store.reads.complete(() => {
      const archived = this.archived(topic, queueId);
      const localMin = store.minOffsetInQueue(topic, queueId);
      const isLocal = archived === undefined || store.offsetByTime(topic, queueId, fromMs, 'LOWER') > localMin;
      return isLocal ? store.offsetByTime(topic, queueId, timestampMs, boundary) : { archived, localMin };
    });
    if (typeof local === 'number') return local;
    const { archived, localMin } = local;
    const first = Math.min(localMin, Math.max(archived.minOffset, await archived.offsetByTime(fromMs, user)));
    return boundary === 'LOWER' ? first : Math.max(archived.minOffset, first - 1);
  }

  /** See `MessageStore.earliestTime`. */
  earliestTime(topic: string, queueId: number): number {
    const storedMs = this.archived(topic, queueId)?.earliestMs ?? this.store.earliestTime(topic, queueId);
    const prefix = this.expired.get(topic);
    if (prefix === undefined || storedMs >= prefix.storedBeforeMs) return storedMs;
    const first = this.minOffsetInQueue(topic, queueId);
    const isArchived = first < this.store.minOffsetInQueue(topic, queueId);
    return isArchived ? prefix.storedBeforeMs : this.store.timeAt(topic, queueId, first);
  }

  /** Like `MessageStore.timeAt`. For an archived message it returns the latest possible time, without I/O. */
  latestTimeAt(topic: string, queueId: number, offset: number): number {
    const storedMs = this.store.timeAt(topic, queueId, offset);
    const archived = storedMs < 0 ? this.archived(topic, queueId) : undefined;
    return archived !== undefined && offset >= archived.minOffset ? archived.latestMsAt(offset) : storedMs;
  }

  /**
   * The record at a commit log offset from a request, provided that a queue or the archive's index points to it.
   * @throws NotLoaded, also until the record is dispatched; `readThrough` handles it
   */
  messageAt(physicalOffset: UntrustedOffset, request: RemotingCommand): Buffer | undefined {
    if (physicalOffset < this.store.log.minOffset()) {
      const record = this.archive?.messageAt(physicalOffset);
      return record && this.isCurrent(record) ? record : undefined;
    }
    const dispatched = this.untilDispatched(physicalOffset, request);
    if (dispatched !== undefined) throw new NotLoaded(() => dispatched);
    const record = this.store.reads.attempt(() => this.store.indexedRecordAt(physicalOffset));
    return record && (this.expired.size === 0 || this.isCurrent(record)) ? record : undefined;
  }

  /** See `DispatchWaits.until`. */
  untilDispatched(physicalOffset: UntrustedOffset, request: RemotingCommand): Promise<void> | undefined {
    return this.dispatchWaits.until(physicalOffset, request);
  }

  /** See `MessageStore.queryByKey`. @returns a promise only if it takes several steps, or has to search the archive */
  queryByKey(query: KeyQuery, request: RemotingCommand, peer: Peer): KeyQueryResult | Promise<KeyQueryResult> {
    return this.keyQueries.run(query, request, peer);
  }

  /** The key index and the archive keep the records of a deleted topic, whose name can pass to another user. */
  private isCurrent(record: Buffer): boolean {
    const { topic, queueId, queueOffset, physicalOffset } = decodeMessage(record);
    const isExpired = queueOffset >= 0 && queueOffset < this.firstUnexpired(topic, queueId);
    return physicalOffset >= (this.deletedAt(topic) ?? 0) && !isExpired;
  }

  private get archive(): Archive | undefined {
    return this.bucket?.archive ?? this.kept;
  }

  private firstStored(topic: string, queueId: number): number {
    const other = this.find(topic, queueId) ?? this.archived(topic, queueId);
    return other?.minOffset ?? this.store.minOffsetInQueue(topic, queueId);
  }

  private firstUnexpired(topic: string, queueId: number): number {
    const first = this.expired.size === 0 ? undefined : this.expired.get(topic)?.firstOffsets[queueId];
    return first === undefined ? 0 : Math.min(first, this.maxOffsetInQueue(topic, queueId));
  }

  private keptQueue(topic: string, queueId: number): ArchivedQueue | undefined {
    return this.bucket === undefined ? this.archived(topic, queueId) : undefined;
  }

  /** The archived queue, if it begins before the local one. */
  private archived(topic: string, queueId: number): ArchivedQueue | undefined {
    const queue = this.archive?.queue(topic, queueId);
    return queue !== undefined && queue.minOffset < this.store.minOffsetInQueue(topic, queueId) ? queue : undefined;
  }

  private find(topic: string, queueId: number): QueueSource | undefined {
    for (const find of this.finders) {
      const source = find(topic, queueId);
      if (source !== undefined) return source;
    }
    return undefined;
  }
}

/** The offset after the last message stored before `timestampMs`. Reading at a gap returns the message after it. */
function endOfOlder(source: QueueSource, end: number, timestampMs: number): number {
  const { minOffset } = source;
  const isReached = (index: number): boolean => {
    const [record] = source.get(minOffset + index, 1, 1).chunks;
    const isOlder = record !== undefined && decodeMessage(record).storeTimestamp < timestampMs;
    return !isOlder;
  };
  return minOffset + firstIndex(end - minOffset, isReached);
}
