import type { CompactedQueue } from './files/compacted-queue';
import type { JsonFile } from '../../core/metadata/json-file';

/** Queue offsets by `topic_queueId`. */
type Offsets = Record<string, number>;

/** An open compacted queue, and the queue offset below which all messages have been copied to it. */
export interface CopiedQueue {
  readonly name: string;
  readonly queue: CompactedQueue;
  readonly position: number;
}

/** BatonMQ's own member of the file; Java brokers drop it. */
const SYNCED = 'batonSyncedOffsets';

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
  /** Becomes `synced` once the files are synced and the log is durable up to `logEnd`. */
  private next: { readonly logEnd: number; readonly offsets: Offsets; isSynced: boolean } | undefined;
  private isChanged = false;

  constructor(private readonly file: JsonFile) {}

  /** @throws BrokerError METADATA_UNREADABLE */
  load(): void {
    const saved = this.file.read();
    this.isForeign = saved !== undefined && !(SYNCED in saved);
    this.compacted = { ...(saved?.['queueOffsetMap'] as Offsets | undefined) };
    this.synced = { ...(saved?.[SYNCED] as Offsets | undefined) };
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

  /** Synced immediately: a new topic of this name must not inherit the offsets. */
  removeTopic(topic: string): void {
    const names = Object.keys(this.synced).filter((name) => name.slice(0, name.lastIndexOf('_')) === topic);
    if (names.length === 0) return;
    for (const name of names) for (const offsets of [this.compacted, this.synced]) delete offsets[name];
    this.next = undefined;
    this.write();
  }

  /** Stops trusting a queue's files from `offset` on. Synced immediately if the file claims more. */
  lower(name: string, offset: number): void {
    const before = this.synced[name] ?? offset;
    if (this.next !== undefined) delete this.next.offsets[name];
    this.synced[name] = Math.min(before, offset);
    if (this.compactedOf(name) >= offset) this.setCompacted(name, offset - 1);
    if (before > offset) this.write();
  }

  /** Writes the checkpoint. @param raised offsets up to which queues have been synced since */
  write(raised: Offsets = {}): void {
    const synced = { ...this.synced };
    for (const [name, offset] of Object.entries(raised)) synced[name] = Math.max(offset, synced[name] ?? 0);
    this.isChanged = true;
    this.file.write({ queueOffsetMap: this.compacted, [SYNCED]: synced });
    this.synced = synced;
    this.isChanged = false;
  }

  /** Writes the pending checkpoint if the log is durable up to its end, and prepares the next one. */
  async save(safeEnd: number, logEnd: number, queues: readonly CopiedQueue[]): Promise<void> {
    if (this.next?.isSynced === true && this.next.logEnd <= safeEnd) {
      this.write(this.next.offsets);
      this.next = undefined;
    } else if (this.isChanged) this.write();
    if (this.next === undefined) await this.prepare(logEnd, queues);
  }

  /** Syncs the queues for the next checkpoint. @param logEnd all their messages lie below this log offset */
  async prepare(logEnd: number, queues: readonly CopiedQueue[]): Promise<void> {
    const grown = queues.filter(({ name, position }) => position > (this.synced[name] ?? 0));
    if (grown.length === 0) return;
    const offsets = Object.fromEntries(grown.map(({ name, position }) => [name, position]));
    const next = { logEnd, offsets, isSynced: false };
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
