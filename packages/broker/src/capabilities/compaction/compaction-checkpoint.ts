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
  /** Each queue has at least this many messages below its synced offset. With fewer, it is damaged. */
  private counts: Offsets = {};
  /** The commit log offset of the last message that may have superseded a removed one. */
  private superseding: Offsets = {};
  private damaged = new Set<string>();
  /** Becomes `synced` once the files are synced and the log is durable up to `logEnd`. */
  private next:
    { readonly logEnd: number; readonly offsets: Offsets; readonly counts: Offsets; isSynced: boolean } | undefined;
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

  /** Call before messages are removed from a queue, because of those up to a commit log offset. Synced immediately. */
  reduceCount(name: string, by: number, supersedingAt: number): void {
    if (by > 0) this.superseding[name] = Math.max(supersedingAt, this.superseding[name] ?? -1);
    for (const counts of [this.counts, this.next?.counts ?? {}])
      if (name in counts) counts[name] = Math.max(0, (counts[name] ?? 0) - by);
    this.write();
  }

  isDamaged(name: string): boolean {
    return this.damaged.has(name);
  }

  /** Synced immediately, or with its batch. */
  setDamaged(name: string): void {
    this.damaged.add(name);
    this.writeUnlessBatched();
  }

  /** The queue has new, durable files with `count` messages, which are all those below `offset`. Synced immediately. */
  setRepaired(name: string, offset: number, count: number): void {
    this.forgetPending(name);
    delete this.compacted[name];
    delete this.superseding[name];
    this.synced[name] = offset;
    this.counts[name] = count;
    this.damaged.delete(name);
    this.write();
  }

  private forgetPending(name: string): void {
    delete this.next?.offsets[name];
    delete this.next?.counts[name];
  }

  syncedOf(name: string): number | undefined {
    return this.synced[name];
  }

  compactedOf(name: string): number {
    return this.compacted[name] ?? -1;
  }

  setCompacted(name: string, offset: number): void {
    this.compacted[name] = offset;
    this.isChanged = true;
  }

  /** Synced immediately: new topics of these names must not inherit the offsets. */
  removeTopics(topics: ReadonlySet<string>): void {
    const names = [...Object.keys(this.synced), ...this.damaged].filter((name) => topics.has(topicOf(name)));
    if (names.length === 0) return;
    for (const name of names) {
      for (const offsets of [this.compacted, this.synced, this.counts, this.superseding]) delete offsets[name];
      this.damaged.delete(name);
      this.forgetPending(name);
    }
    this.write();
  }

  /** Stops trusting a queue's files from `offset` on. If the file claims more, synced immediately or with its batch. */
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
    const batched = (this.batched = { needsWrite: false });
    try {
      change();
    } finally {
      this.batched = undefined;
      if (batched.needsWrite) this.write();
    }
  }

  private writeUnlessBatched(): void {
    if (this.batched === undefined) this.write();
    else this.batched.needsWrite = true;
  }

  /** Writes the checkpoint. @param raised offsets up to which queues have been synced since */
  write(raised: Offsets = {}, counted: Offsets = {}): void {
    const counts = { ...this.counts, ...counted };
    const synced = { ...this.synced };
    for (const [name, offset] of Object.entries(raised)) synced[name] = Math.max(offset, synced[name] ?? 0);
    this.isChanged = true;
    this.file.write({
      queueOffsetMap: this.compacted,
      [SYNCED]: synced,
      [COUNTS]: counts,
      [SUPERSEDING]: this.superseding,
      [DAMAGED]: [...this.damaged],
    });
    this.counts = counts;
    this.synced = synced;
    this.isChanged = false;
  }

  /** Writes the pending checkpoint if the log is durable up to its end, and prepares the next one. */
  async save(safeEnd: number, logEnd: number, queues: readonly CopiedQueue[]): Promise<void> {
    if (this.next?.isSynced === true && this.next.logEnd <= safeEnd) {
      this.write(this.next.offsets, this.next.counts);
      this.next = undefined;
    } else if (this.isChanged) this.write();
    if (this.next === undefined) await this.prepare(logEnd, queues);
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
