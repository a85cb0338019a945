import type { CompactedQueue } from './files/compacted-queue';
import { topicOf } from './files/compacted-queues';
import type { SealedFile } from '../../core/metadata/sealed-file';

/** Queue offsets by `topic_queueId`. */
type Offsets = Record<string, number>;

/** An open compacted queue, and the queue offset below which all messages have been copied to it. */
export interface CopiedQueue {
  readonly name: string;
  readonly queue: CompactedQueue;
  readonly position: number;
}

/** BatonMQ's own members of the file; Java brokers drop them. */
const SYNCED = 'batonSyncedOffsets';
const COUNTS = 'batonSyncedCounts';
const SUPERSEDING = 'batonSupersedingLogOffsets';
const DAMAGED = 'batonDamagedQueues';

/**
 * How far each queue is compacted, and how far its files can be trusted after a restart: they are synced and the log is
 * durable up to there. Later messages are copied from the log again. Methods that write throw HostError.
 * @source CompactionPositionMgr
 */
export class CompactionCheckpoint {
  /** The file was last written by a Java broker. */
  isForeign = false;
  private compacted: Offsets = {};
  private synced: Offsets = {};
  /** `synced` as the file has it durably, and the number of the write that it is from. */
  private saved = { offsets: {} as Offsets, write: 0 };
  private writes = 0;
  /** Each queue has at least this many messages below its synced offset. With fewer, it is damaged. */
  private counts: Offsets = {};
  /** The commit log offset of the last message that may have superseded a removed one. */
  private superseding: Offsets = {};
  private damaged = new Set<string>();
  /** Becomes `synced` once the files are synced and the log is durable up to `logEnd`. */
  private next:
    | { readonly logEnd: number; readonly offsets: Offsets; readonly counts: Offsets; isSynced: boolean }
    | undefined;
  private isChanged = false;
  /** Set during `batch`. */
  private batched: { needsWrite: boolean } | undefined;

  constructor(private readonly file: SealedFile) {}

  /** @throws BrokerError METADATA_UNREADABLE */
  load(): void {
    const saved = this.file.read();
    this.isForeign = saved !== undefined && !(SYNCED in saved);
    this.compacted = { ...(saved?.['queueOffsetMap'] as Offsets | undefined) };
    this.synced = { ...(saved?.[SYNCED] as Offsets | undefined) };
    this.saved.offsets = { ...this.synced };
    this.counts = { ...(saved?.[COUNTS] as Offsets | undefined) };
    this.superseding = { ...(saved?.[SUPERSEDING] as Offsets | undefined) };
    this.damaged = new Set(saved?.[DAMAGED] as string[] | undefined);
  }

  countOf(name: string): number {
    return this.counts[name] ?? 0;
  }

  /** Whether the queue may lack messages that are current again once the log is truncated to `logEnd`. */
  reliesOnLogFrom(name: string, logEnd: number): boolean {
    return (this.superseding[name] ?? -1) >= logEnd;
  }

  /** Call and await before messages are removed from a queue, because of those up to a commit log offset. */
  reduceCount(name: string, by: number, supersedingAt: number): Promise<void> {
    if (by > 0) this.superseding[name] = Math.max(supersedingAt, this.superseding[name] ?? -1);
    for (const counts of [this.counts, this.next?.counts ?? {}]) {
      if (name in counts) counts[name] = Math.max(0, (counts[name] ?? 0) - by);
    }
    return this.write();
  }

  isDamaged(name: string): boolean {
    return this.damaged.has(name);
  }

  /**
   * Written with its batch, or in the background: the files stay as they are, so a restart would find the damage again.
   */
  setDamaged(name: string): void {
    this.damaged.add(name);
    this.writeUnlessBatched();
  }

  /** The queue has new, durable files with `count` messages, which are all those below `offset`. Call `write` next. */
  setRepaired(name: string, offset: number, count: number): void {
    this.forgetPending(name);
    delete this.compacted[name];
    delete this.superseding[name];
    this.synced[name] = offset;
    this.counts[name] = count;
    this.damaged.delete(name);
    this.isChanged = true;
  }

  private forgetPending(name: string): void {
    delete this.next?.offsets[name];
    delete this.next?.counts[name];
  }

  syncedOf(name: string): number | undefined {
    return this.synced[name];
  }

  /** The queue offset from which a restart would copy the log again. It lags `syncedOf` while the file is written. */
  savedOf(name: string): number {
    return Math.min(this.synced[name] ?? 0, this.saved.offsets[name] ?? 0);
  }

  /**
   * False while the file claims more of the queue than `syncedOf`: a restart would trust new messages that are not
   * synced.
   */
  mayAppend(name: string): boolean {
    return (this.saved.offsets[name] ?? 0) <= (this.synced[name] ?? 0);
  }

  compactedOf(name: string): number {
    return this.compacted[name] ?? -1;
  }

  setCompacted(name: string, offset: number): void {
    this.compacted[name] = offset;
    this.isChanged = true;
  }

  /** @returns the topics that had entries. Call `write` before their files are removed or their names used again. */
  removeTopics(topics: ReadonlySet<string>): Set<string> {
    const names = [...Object.keys(this.synced), ...this.damaged].filter((name) => topics.has(topicOf(name)));
    for (const name of names) {
      for (const offsets of [this.compacted, this.synced, this.counts, this.superseding]) delete offsets[name];
      this.damaged.delete(name);
      this.forgetPending(name);
    }
    return new Set(names.map(topicOf));
  }

  /**
   * Stops trusting a queue's files from `offset` on. If the file claims more, written with its batch or in the
   * background.
   */
  lower(name: string, offset: number): void {
    const before = this.synced[name] ?? offset;
    this.forgetPending(name);
    if (before > offset) delete this.counts[name];
    this.synced[name] = Math.min(before, offset);
    if (this.compactedOf(name) >= offset) this.setCompacted(name, offset - 1);
    if (before > offset) this.writeUnlessBatched();
  }

  /** Writes the file at most once for changes to many queues. Those queues must not be written until it returns. */
  batch(change: () => void): void {
    const batched = { needsWrite: false };
    this.batched = batched;
    try {
      change();
    } finally {
      this.batched = undefined;
      if (batched.needsWrite) this.writeBlocking();
    }
  }

  private writeUnlessBatched(): void {
    // `save` repeats a write that has failed, and reports the failure.
    if (this.batched === undefined) this.write().catch(() => {});
    else this.batched.needsWrite = true;
  }

  /** Writes the checkpoint. @param raised offsets up to which queues have been synced since */
  async write(raised: Offsets = {}, counted: Offsets = {}): Promise<void> {
    Object.assign(this.counts, counted);
    for (const [name, offset] of Object.entries(raised)) this.synced[name] = Math.max(offset, this.synced[name] ?? 0);
    const saved = { offsets: { ...this.synced }, write: ++this.writes };
    this.file.update(this.toJson());
    this.isChanged = false;
    await this.file.flush();
    if (saved.write > this.saved.write) this.saved = saved;
  }

  /** Like `write`, for a truncation, where the files change in the same tick. */
  private writeBlocking(): void {
    this.file.writeBlocking(this.toJson());
    this.saved = { offsets: { ...this.synced }, write: ++this.writes };
    this.isChanged = false;
  }

  private toJson(): unknown {
    return {
      queueOffsetMap: this.compacted,
      [SYNCED]: this.synced,
      [COUNTS]: this.counts,
      [SUPERSEDING]: this.superseding,
      [DAMAGED]: [...this.damaged],
    };
  }

  /** Writes the pending checkpoint if the log is durable up to its end, and prepares the next one. */
  async save(safeEnd: number, logEnd: number, queues: readonly CopiedQueue[]): Promise<void> {
    const ready = this.next?.isSynced === true && this.next.logEnd <= safeEnd ? this.next : undefined;
    if (ready !== undefined) this.next = undefined;
    const isDue = ready !== undefined || this.isChanged || !this.file.isSaved;
    // Both begin in this tick, in which `logEnd` is true of the queues.
    await Promise.all([
      isDue ? this.write(ready?.offsets, ready?.counts) : undefined,
      this.next === undefined ? this.prepare(logEnd, queues) : undefined,
    ]);
  }

  /** Syncs the queues for the next checkpoint. @param logEnd all their messages lie below this log offset */
  async prepare(logEnd: number, queues: readonly CopiedQueue[]): Promise<void> {
    const grown = queues.filter(
      ({ name, position, queue }) =>
        !queue.isDamaged && (position > (this.synced[name] ?? 0) || queue.count > this.countOf(name)),
    );
    if (grown.length === 0) return;
    const offsets = Object.fromEntries(grown.map(({ name, position }) => [name, position]));
    const counts = Object.fromEntries(grown.map(({ name, queue }) => [name, queue.count]));
    const next = { logEnd, offsets, counts, isSynced: false };
    this.next = next;
    try {
      for (const { queue } of grown) await queue.sync();
      next.isSynced = true;
    } catch (error) {
      if (this.next === next) this.next = undefined;
      throw error;
    }
  }
}
