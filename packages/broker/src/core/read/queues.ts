import type { MessageFilter, MessageStore, KeyQueryResult } from '@batonmq/broker-store';
import { type GetResult, KeyQueryBudget, NotCached, NotLoaded } from '@batonmq/broker-store/internals';
import type { Host } from '@batonmq/host';
import { TaskScheduler, awaitInSteps, firstIndex, type WaitingSteps } from '@batonmq/host/internals';
import { decodeMessage, type UntrustedOffset } from '@batonmq/message';
import { RequestRejected, ResponseCode, type Peer, type RemotingCommand } from '@batonmq/remoting';
import { entryBytes, type Payer } from '@batonmq/remoting/internals';
import { BrokerError } from '../../errors';
import type { Archive, ArchivedQueue, KeyQuery } from './archive';
import { DispatchWaits } from './dispatch-waits';
import { OTHER_REQUESTS } from './load-waits';
import { withoutForeignRetries } from './retry-owner';

/** A queue that is not read from the commit log. */
export interface QueueSource {
  readonly minOffset: number;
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

  private archive: Archive | undefined;

  private readonly dispatchWaits: DispatchWaits;
  private readonly longQueries: TaskScheduler;

  constructor(
    timers: Host['timers'],
    private readonly store: MessageStore,
    private readonly deletedAt: (topic: string) => number | undefined,
    private readonly waitPayerOf: (request: RemotingCommand) => Payer,
  ) {
    this.dispatchWaits = new DispatchWaits(timers, store, waitPayerOf);
    this.longQueries = new TaskScheduler(timers);
  }

  /** The commit log offset of the oldest record that can be read, locally or from the archive. */
  get minLogOffset(): number {
    return Math.min(this.store.log.minOffset(), this.archive?.minLogOffset ?? Infinity);
  }

  get hasArchive(): boolean {
    return this.archive !== undefined;
  }

  /** For how long the archive keeps a message; 0 without one. */
  get archivedHours(): number {
    return this.archive?.reservedHours ?? 0;
  }

  /** Whether a queue is read from a `QueueSource`. */
  hasSource(topic: string, queueId: number): boolean {
    return this.find(topic, queueId) !== undefined;
  }

  /** @throws BrokerError BAD_CONFIG if there is one already */
  setArchive(archive: Archive): void {
    if (this.archive !== undefined) throw new BrokerError('BAD_CONFIG', 'two capabilities provide an archive');
    this.archive = archive;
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
    const other = this.find(topic, queueId) ?? this.archived(topic, queueId);
    return other?.minOffset ?? this.store.minOffsetInQueue(topic, queueId);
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
    return inSource ?? this.searchLog(topic, queueId, timestampMs, boundary, user);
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
    const first = Math.min(localMin, await archived.offsetByTime(fromMs, user));
    return boundary === 'LOWER' ? first : Math.max(archived.minOffset, first - 1);
  }

  /** See `MessageStore.earliestTime`. */
  earliestTime(topic: string, queueId: number): number {
    return this.archived(topic, queueId)?.earliestMs ?? this.store.earliestTime(topic, queueId);
  }

  /** Like `MessageStore.timeAt`. For an archived message it returns the latest possible time, without I/O. */
  latestTimeAt(topic: string, queueId: number, offset: number): number {
    const storedMs = this.store.timeAt(topic, queueId, offset);
    const archived = storedMs < 0 ? this.archived(topic, queueId) : undefined;
    return archived !== undefined && offset >= archived.minOffset ? archived.latestMs : storedMs;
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
    return this.store.reads.attempt(() => this.store.indexedRecordAt(physicalOffset));
  }

  /** See `DispatchWaits.until`. */
  untilDispatched(physicalOffset: UntrustedOffset, request: RemotingCommand): Promise<void> | undefined {
    return this.dispatchWaits.until(physicalOffset, request);
  }

  /** See `MessageStore.queryByKey`. @returns a promise only if it takes several steps, or has to search the archive */
  queryByKey(query: KeyQuery, request: RemotingCommand, peer: Peer): KeyQueryResult | Promise<KeyQueryResult> {
    const indexed = this.attemptStep(this.queryIndex(query));
    if (!(indexed instanceof NotCached) && indexed.resume === undefined) return this.withArchived(query, indexed);
    // It starts again when the earlier long queries have ended, so that it holds no matches while it waits.
    const reservation = this.waitPayerOf(request).reserve(entryBytes(request));
    return this.longQueries
      .run(this.queryInSteps(query, peer))
      .finally(() => reservation.release())
      .then((found) => this.withArchived(query, found as KeyQueryResult));
  }

  private queryIndex({ topic, key, maxNum, beginMs, endMs, kind }: KeyQuery): () => KeyQueryResult {
    return this.store.keyQuery(topic, key, maxNum, beginMs, endMs, kind);
  }

  private attemptStep(step: () => KeyQueryResult): KeyQueryResult | NotCached {
    try {
      const { reads } = this.store;
      return reads.onBehalfOf(OTHER_REQUESTS, () => reads.attempt(step));
    } catch (error) {
      if (error instanceof NotCached) return error;
      throw error;
    }
  }

  private *queryInSteps(query: KeyQuery, peer: Peer): WaitingSteps<KeyQueryResult> {
    for (const step = this.queryIndex(query); !peer.closed; yield) {
      const found = this.attemptStep(step);
      if (found instanceof NotCached) yield* awaitInSteps(found.loaded);
      else if (found.resume === undefined) return found;
    }
    throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'the client has disconnected');
  }

  private withArchived(query: KeyQuery, indexed: KeyQueryResult): KeyQueryResult | Promise<KeyQueryResult> {
    const { store, archive } = this;
    const local = { ...indexed, records: indexed.records.filter(this.isCurrent) };
    const limit = Math.min(query.maxNum, store.options.maxMsgsNumBatch);
    const isComplete = local.records.length >= (query.isUnique ? 1 : limit);
    if (archive === undefined || isComplete || !store.options.messageIndexEnable) return local;
    // The tail cache can still have records of deleted files.
    const logStart = store.log.minOffset();
    const newer = local.records.filter((record) => decodeMessage(record).physicalOffset >= logStart);
    const budget = new KeyQueryBudget(query.topic);
    for (const record of newer) budget.match(record);
    return archive.queryByKey({ ...query, maxNum: limit - newer.length }, logStart, budget).then((older) => {
      const records = [...older, ...newer].filter(this.isCurrent);
      return { ...local, records, isTruncated: records.length < limit && (local.isTruncated || budget.isSpent) };
    });
  }

  /** The key index and the archive keep the records of a deleted topic, whose name can pass to another user. */
  private readonly isCurrent = (record: Buffer): boolean => {
    const { topic, physicalOffset } = decodeMessage(record);
    return physicalOffset >= (this.deletedAt(topic) ?? 0);
  };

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
