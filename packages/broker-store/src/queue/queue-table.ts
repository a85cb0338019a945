import type { Files, Logger } from '@batonmq/host';
import { ChurnMap, unshared } from '@batonmq/host/internals';
import { javaHash, javaHashOfBytes } from '@batonmq/message';
import { StoreError } from '../errors';
import type { LmqIndex } from '../lmq/lmq-index';
import { OpenFiles } from '../open-files';
import type { BatchQueue } from './batch-queue';
import type { BatchTable } from './batch-table';
import { ConsumeQueue } from './consume-queue';
import type { ExtUnits } from './ext-units';
import type { ReadableQueue } from './readable-queue';
import { syncQueueFiles } from './sync-queues';
import { isUsableTopic } from './topic-name';
import { UnitView } from './unit-view';
import { KnownTagsCodes } from '../damage/known-tags-codes';
import type { Trash } from '../store/trash';
import { UnsyncedDeletions } from './unsynced-deletions';

const MAX_OPEN_FILES = 512;
/** Maximum queues written per event-loop tick by the periodic flush. */
const FLUSH_PER_TICK = 64;
const CACHED_TOPICS = 1 << 16;
/** As many as a broker remembers across a restart. */
const MAX_DELETED_TOPICS = 210_000;
/** A broker remembers this many deletions across a restart even if the log has expired past them. */
const KEPT_DELETED_TOPICS = 10_000;
const never = (): boolean => false;

/** A topic and its queues, found by name or by the bytes of its name. */
export class Topic {
  readonly bytes: Buffer;
  /** The name exceeds 127 characters, so its records use format version 2. */
  readonly long: boolean;
  /** Hash of `name#`, the prefix of its index keys. */
  readonly keyHash: number;
  /** Hash of `name#T#`, the prefix of its tag index keys. */
  readonly tagHash: number;
  /** Whether the name is a valid directory name. */
  readonly usable: boolean;
  readonly queues = new Map<number, ConsumeQueue>();
  readonly tagsCodes = new KnownTagsCodes();
  /** Records below this physical offset belong to a deleted topic of the same name. */
  ignoreBelow = 0;

  constructor(readonly name: string) {
    this.usable = isUsableTopic(name);
    this.bytes = unshared(Buffer.from(name, 'utf8'));
    this.long = name.length > 127;
    this.keyHash = javaHash('#', javaHash(name));
    this.tagHash = javaHash('T#', this.keyHash);
  }
}

/** All queues of the store. @source ConsumeQueueStore */
export class QueueTable {
  readonly topics = new ChurnMap<string, Topic>();
  readonly unitView = new UnitView();
  /** A cache. Clients can choose names with equal hashes, so it has no chains. */
  private readonly byHash = new Array<Topic | undefined>(CACHED_TOPICS);
  /** Oldest first. */
  private readonly deleted = new Set<string>();
  private readonly open: OpenFiles;
  private dirty: ConsumeQueue[] = [];
  /** Dirty queues that the current flush round has yet to write. */
  private round: ConsumeQueue[] = [];
  private readonly unsynced = new Set<ConsumeQueue>();
  private readonly withMemory = new Set<ConsumeQueue>();
  /** The number of failed syncs. The affected units must be rebuilt from the log on the next start. */
  syncFailures = 0;
  /** A topic deletion has not been synced. A power loss could restore its units, even for truncated records. */
  private removalsUnsynced = false;
  readonly unsyncedDeletions: UnsyncedDeletions;
  readonly fileSize: number;

  /** @param fileSize rounded up to whole units */
  constructor(
    private readonly files: Files,
    private readonly log: Logger,
    private readonly trash: Trash,
    private readonly directory: string,
    fileSize: number,
    /** Queues of topics with `queue.type=BatchCQ`. */
    readonly batch: BatchTable,
    /** Whether a topic without queues is configured as BatchCQ. */
    private readonly isBatchTopic: (topic: string) => boolean,
    private readonly extUnits: ExtUnits,
    /** The light message queues, which have no files of their own. */
    readonly lmq: LmqIndex,
  ) {
    this.open = new OpenFiles(files, MAX_OPEN_FILES);
    this.unsyncedDeletions = new UnsyncedDeletions(files, log, [directory, batch.directory]);
    this.fileSize = Math.ceil(fileSize / 20) * 20;
  }

  *[Symbol.iterator](): IterableIterator<ConsumeQueue> {
    for (const topic of this.topics.values()) yield* topic.queues.values();
  }

  topic(name: string): Topic {
    const known = this.topics.get(name);
    if (known !== undefined) return known;
    const topic = new Topic(name);
    this.topics.set(name, topic);
    return topic;
  }

  /** Looks up a topic by its UTF-8 name, without allocating a string if the topic is cached. */
  topicOfBytes(bytes: Buffer, start: number, end: number): Topic {
    const slot = javaHashOfBytes(bytes, start, end) & (CACHED_TOPICS - 1);
    const cached = this.byHash[slot];
    if (cached !== undefined && sameBytes(cached.bytes, bytes, start, end)) return cached;
    this.byHash[slot] = this.topic(bytes.toString('utf8', start, end));
    return this.byHash[slot];
  }

  find(topic: string, queueId: number): ConsumeQueue | undefined {
    return this.topics.get(topic)?.queues.get(queueId);
  }

  /** An ordinary queue or an LMQ. */
  readable(topic: string, queueId: number): ReadableQueue | undefined {
    return this.lmq.owns(topic, queueId) ? this.lmq.find(topic) : this.find(topic, queueId);
  }

  /** A queue of any kind. */
  bounds(topic: string, queueId: number): ReadableQueue | BatchQueue | undefined {
    return this.readable(topic, queueId) ?? this.batch.find(topic, queueId);
  }

  /** Ordinary and batch queues. */
  *all(): IterableIterator<ConsumeQueue | BatchQueue> {
    yield* this;
    yield* this.batch;
  }

  *allWithLmqs(): IterableIterator<ReadableQueue | BatchQueue> {
    yield* this.all();
    yield* this.lmq.queues();
  }

  /**
   * Whether the topic uses batch queues. Existing queues fix the type. A topic without queues uses them if it is
   * configured to, or if the record is an inner batch.
   */
  isBatch(topic: Topic, isInnerBatch: boolean): boolean {
    if (topic.queues.size > 0 || this.lmq.owns(topic.name, 0)) return false;
    return this.batch.has(topic.name) || (topic.usable && (isInnerBatch || this.isBatchTopic(topic.name)));
  }

  queue(topic: Topic, queueId: number): ConsumeQueue {
    let queue = topic.queues.get(queueId);
    if (queue === undefined) {
      const directory = `${this.directory}/${topic.name}/${queueId}`;
      queue = new ConsumeQueue(this.files, this.open, topic.name, queueId, directory, this.fileSize);
      queue.series.repairLog = this.log;
      topic.queues.set(queueId, queue);
    }
    return queue;
  }

  /** Marks a queue as dirty after an append. */
  touch(queue: ConsumeQueue): void {
    if (queue.dirty) return;
    queue.dirty = true;
    this.dirty.push(queue);
  }

  /**
   * Lists `consumequeue/`, with topics on the first level and queue ids on the second, and the batch queues. Changes no
   * file; see `FileSeries.list`.
   * @throws StoreError STORE_CORRUPT
   */
  list(): void {
    for (const name of this.files.list(this.directory)) {
      if (this.files.stat(`${this.directory}/${name}`)?.kind !== 'directory') continue;
      for (const id of this.files.list(`${this.directory}/${name}`)) {
        if (/^\d{1,9}$/.test(id) && this.files.stat(`${this.directory}/${name}/${id}`)?.kind === 'directory') {
          this.files.checkWritable?.(`${this.directory}/${name}`);
          this.queue(this.topic(name), Number(id)).series.list(this.log, true);
        }
      }
    }
    this.batch.list();
    for (const { topic, series } of this.batch) {
      const plain = this.topics.get(topic)?.queues.values().next().value;
      if (plain === undefined) continue;
      throw new StoreError('STORE_CORRUPT', `${series.directory} and ${plain.series.directory}: two kinds of queue`, {
        hint: 'was queue.type of the topic changed by hand? Move away the directory of the wrong kind',
      });
    }
  }

  /** @param whole the files are contiguous and lost nothing since the last process exited */
  recover(whole: boolean): void {
    this.batch.recover(whole);
    for (const queue of this) {
      queue.recover(whole, this.unitView);
      if (queue.unsyncedFrom !== Infinity) this.unsynced.add(queue);
    }
  }

  /** Physical offset range of the last dispatched record; -1 if none. */
  lastDispatched(): { start: number; end: number } {
    const last = this.newest();
    const found =
      last === undefined ? { start: -1, end: -1 } : { start: last.lastRecordStart(this.unitView), end: last.maxPhysic };
    for (const { lastPhy, maxPhysic } of this.batch) {
      if (maxPhysic > found.end) Object.assign(found, { start: lastPhy, end: maxPhysic });
    }
    return found;
  }

  /** Marks units that the previous process wrote for records after `phy` as unsynced. */
  markUnsynced(phy: number): void {
    for (const queue of this) {
      queue.markUnsynced(phy, this.unitView);
      if (queue.unsyncedFrom !== Infinity) this.unsynced.add(queue);
    }
    this.removalsUnsynced = true;
    this.batch.markUnsynced(phy);
  }

  /** Start of a dispatched record at or after `phy`, or else of the last one; -1 if none. */
  recordNear(phy: number): number {
    const queue = this.newest();
    if (queue === undefined) return this.lastDispatched().start;
    return queue.recordNear(phy, this.unitView);
  }

  private newest(): ConsumeQueue | undefined {
    let last: ConsumeQueue | undefined;
    for (const queue of this) if (queue.maxPhysic > (last?.maxPhysic ?? -1)) last = queue;
    return last;
  }

  /** Writes all buffered units. @throws HostError */
  flushAll(): void {
    this.flushSome(Infinity);
    this.flushSome(Infinity);
  }

  /**
   * Flushes up to `limit` queues of the current round, which covers the queues that were dirty when it started.
   * @param isOver deadline check after each queue; creating a queue's files takes about ten times as long as a write
   * @returns whether the round has queues left
   * @throws HostError
   */
  flushSome(limit = FLUSH_PER_TICK, isOver: () => boolean = never): boolean {
    if (this.round.length === 0) {
      this.lmq.flush();
      [this.round, this.dirty] = [this.dirty, this.round];
    }
    for (let i = 0; i < limit; i++) {
      const queue = this.round.at(-1);
      if (queue === undefined) return false;
      queue.flush();
      this.round.pop();
      queue.dirty = false;
      if (queue.unsyncedFrom !== Infinity) this.unsynced.add(queue);
      if (queue.holdsMemory) this.withMemory.add(queue);
      if (isOver()) break;
    }
    return this.round.length > 0;
  }

  releaseIdle(): void {
    for (const queue of this.withMemory) {
      queue.releaseIfIdle();
      if (!queue.holdsMemory) this.withMemory.delete(queue);
    }
  }

  /** Syncs all written units and their directories. @throws HostError */
  sync(): Promise<void> {
    return this.countFailure(this.syncAll());
  }

  /** Syncs topic deletions and the LMQ journal, but no file of a single queue. May overlap `sync`. @throws HostError */
  async syncShared(): Promise<void> {
    await this.countFailure(this.files.syncDirs([this.directory, this.batch.directory]));
    await this.countFailure(this.lmq.sync());
  }

  private async countFailure(sync: Promise<void>): Promise<void> {
    try {
      await sync;
    } catch (error) {
      this.syncFailures++;
      throw error;
    }
  }

  private async syncAll(): Promise<void> {
    const queues = [...this.unsynced];
    this.unsynced.clear();
    const directories = await syncQueueFiles(queues);
    // Recovery trusts units after a clean shutdown and below the checkpoint, so directory entries must be durable.
    if (this.removalsUnsynced) directories.add(this.directory);
    this.removalsUnsynced = false;
    await this.files.syncDirs(directories);
    await this.batch.sync();
    await this.lmq.sync();
  }

  correctMin(minPhy: number): void {
    for (const queue of this) queue.correctMin(minPhy, this.unitView);
    this.batch.correctMin(minPhy);
    this.forgetExpiredDeletions(minPhy);
  }

  /** A deletion takes about 1 KB of memory, and has no records left to hide once the log starts after it. */
  private forgetExpiredDeletions(logStart: number): void {
    for (const name of this.deleted) {
      const deletedAt = this.topics.get(name)?.ignoreBelow ?? 0;
      if (this.deleted.size <= KEPT_DELETED_TOPICS || deletedAt > logStart) return;
      this.forgetDeletion(name);
    }
  }

  /**
   * Deletes the files of a queue that refer only to the log below `minPhy`. Call `correctMin` first.
   * @throws HostError
   */
  async removeExpired(queue: ConsumeQueue | BatchQueue, minPhy: number): Promise<void> {
    await queue.removeExpired(minPhy, this.unitView);
  }

  /** Called when the log ends at `logEnd` again: the records that follow belong to no deleted topic. */
  limitDeletions(logEnd: number): void {
    for (const topic of this.topics.values()) topic.ignoreBelow = Math.min(topic.ignoreBelow, logEnd);
    this.lmq.limitDeletions(logEnd);
  }

  /** Truncates every queue at `phy` and resets its next offset. Does not sync. @throws HostError */
  truncateAbove(phy: number): void {
    this.lmq.truncateAbove(phy);
    this.limitDeletions(phy);
    this.batch.truncateAbove(phy);
    for (const queue of this) {
      queue.truncateAbove(phy, this.unitView);
      if (queue.unsyncedFrom !== Infinity) this.unsynced.add(queue);
    }
  }

  /**
   * Truncates the units that crash recovery will dispatch again. An emptied queue restarts at its next unit.
   * @param whole there was no power loss, so the units below `phy` are intact
   * @returns a function to call after the dispatch
   */
  truncateForRebuild(phy: number, whole: boolean): () => void {
    this.batch.truncateAbove(phy);
    const emptied: [queue: ConsumeQueue, began: number][] = [];
    for (const queue of this) {
      const truncated = queue.truncateAbove(phy, this.unitView, whole);
      if (queue.isEmpty && (truncated || !whole)) emptied.push([queue, queue.resetToEmpty()]);
      if (queue.unsyncedFrom !== Infinity) this.unsynced.add(queue);
    }
    return () => {
      for (const [queue, began] of emptied) {
        queue.restoreStartOffset(began);
        if (queue.unsyncedFrom !== Infinity) this.unsynced.add(queue);
      }
    };
  }

  /** @param logEnd records of the topic below this offset are no longer dispatched */
  deleteTopic(name: string, logEnd = 0): void {
    this.batch.deleteTopic(name);
    const topic = this.topics.get(name);
    // A new replica learns of the deletion before it receives the topic's records.
    if (topic === undefined) return this.rememberDeletion(name, logEnd);
    for (const queue of topic.queues.values()) {
      queue.series.abandon();
      this.unsynced.delete(queue);
      this.withMemory.delete(queue);
    }
    this.dirty = this.dirty.filter((queue) => queue.topic !== name);
    this.removalsUnsynced = true;
    this.round = this.round.filter((queue) => queue.topic !== name);
    this.trash.discard(this.directory, name);
    this.remove(name);
    this.rememberDeletion(name, logEnd);
  }

  private remove(name: string): void {
    this.topics.delete(name);
    this.byHash[javaHash(name) & (CACHED_TOPICS - 1)] = undefined;
  }

  private rememberDeletion(name: string, logEnd: number): void {
    if (logEnd === 0) return;
    this.topic(name).ignoreBelow = logEnd;
    this.deleted.delete(name);
    if (this.deleted.add(name).size <= MAX_DELETED_TOPICS) return;
    const [oldest = ''] = this.deleted;
    this.forgetDeletion(oldest);
  }

  private forgetDeletion(name: string): void {
    this.deleted.delete(name);
    if (this.topics.get(name)?.queues.size === 0 && !this.batch.has(name)) this.remove(name);
  }

  /**
   * Applies a deletion from the master, which may have recreated the topic since. Deletes only queues whose records all
   * end at or below `logEnd`.
   * @throws HostError
   */
  forgetTopic(name: string, logEnd: number): void {
    const topic = this.topics.get(name);
    const isOld = ({ maxPhysic }: ConsumeQueue | BatchQueue): boolean => maxPhysic <= logEnd;
    const batch = this.batch.allOf(name);
    const plain = [...(topic?.queues.values() ?? [])];
    if (batch.every(isOld) && plain.every(isOld)) {
      this.deleteTopic(name, logEnd);
      this.extUnits.deleteTopic(name);
      if (plain.length + batch.length > 0) this.unsyncedDeletions.add(name, batch.length > 0);
      return;
    }
    for (const queue of batch.filter(isOld)) this.batch.deleteQueue(queue);
    if (topic === undefined) return;
    topic.ignoreBelow = Math.max(topic.ignoreBelow, logEnd);
    for (const queue of plain.filter(isOld)) {
      this.drop(queue);
      this.files.removeTree(`${this.directory}/${name}/${queue.queueId}`);
      topic.queues.delete(queue.queueId);
    }
  }

  /** Deletes the files of one queue, and its topic if it was the last. Durable after `sync`. @throws HostError */
  deleteQueue(queue: ConsumeQueue): void {
    const { queues } = this.topic(queue.topic);
    if (queues.size === 1) return this.deleteTopic(queue.topic);
    this.drop(queue);
    queues.delete(queue.queueId);
    this.files.syncDir(`${this.directory}/${queue.topic}`);
  }

  private drop(queue: ConsumeQueue): void {
    queue.series.removeAll();
    this.unsynced.delete(queue);
    this.withMemory.delete(queue);
    this.dirty = this.dirty.filter((other) => other !== queue);
    this.round = this.round.filter((other) => other !== queue);
    this.removalsUnsynced = true;
  }

  /** Deletes all queues. Used when the commit log is empty. */
  deleteAll(): void {
    for (const name of [...this.topics.keys()]) this.deleteTopic(name);
    this.batch.deleteAll();
    this.lmq.limitDeletions(0);
  }

  close(): void {
    this.trash.stop();
    this.open.closeAll();
    this.batch.close();
    this.lmq.table.journal.close();
  }
}

/** Whether `bytes` has `name` in `[start, end)`. */
export function sameBytes(name: Buffer, bytes: Buffer, start: number, end: number): boolean {
  if (name.length !== end - start) return false;
  for (let i = 0; i < name.length; i++) if (name[i] !== bytes[start + i]) return false;
  return true;
}
