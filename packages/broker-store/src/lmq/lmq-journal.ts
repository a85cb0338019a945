import { errorFields, type Host } from '@batonmq/host';
import { parentDirectory } from '@batonmq/host/internals';
import { JournalCheckpoint, type JournalRange } from './journal-checkpoint';
import { JournalFiles } from './journal-files';

/** A block starts with its length (u32), the CRC of the rest (u32), and `logEnd` (f64). */
const HEADER_BYTES = 16;
const BUFFER_BYTES = 512 << 10;

export type JournalHost = Pick<Host, 'files' | 'checksums' | 'log'>;

/**
 * The append-only journal of the LMQ index. Records are buffered and written in checksummed blocks. Written data never
 * changes, so whatever prefix survives a crash is a state that the index once had, and its last block says from where
 * the commit log must be dispatched again.
 */
export class LmqJournal {
  /** The journal reflects all commit log records that start below this offset. */
  logEnd = 0;
  /** Data below this position is deleted. */
  first = 0;
  /** Start of the last complete snapshot. Takes effect with the next sync. */
  replayFrom = 0;
  /** End of the written blocks, and position of `buffer`. */
  writtenEnd = 0;
  /** The block being filled. Replaced when it grows. */
  buffer: Buffer = Buffer.alloc(0);
  private used = HEADER_BYTES;
  private writtenLogEnd = 0;
  /** What the checkpoint says; undefined until the first sync of a new journal. */
  private saved: JournalRange | undefined;
  /**
   * The data after `saved.syncedEnd` may be in the page cache only, in pages that a failed sync has marked clean. That
   * sync can be one of an earlier process, unless this process has created the journal.
   */
  private needsRewrite = true;
  private isInvalid = false;
  private syncing: Promise<void> = Promise.resolve();
  private readonly files: JournalFiles;
  private readonly checkpoint: JournalCheckpoint;

  constructor(
    private readonly host: JournalHost,
    readonly directory: string,
    fileSize: number,
  ) {
    this.files = new JournalFiles(host.files, directory, fileSize);
    this.checkpoint = new JournalCheckpoint(host, directory);
  }

  /**
   * Replays the journal and truncates an incomplete tail. Call `sync` before appending, or else `reset`.
   * @param apply receives the records of each block, and their position
   * @throws HostError
   */
  load(apply: (records: Buffer, position: number) => void): 'loaded' | 'missing' | 'corrupt' {
    const range = this.checkpoint.load();
    if (typeof range === 'string') return range;
    this.files.load();
    if (!this.files.cover(range.first, range.syncedEnd)) return 'corrupt';
    let end = range.replayFrom;
    for (let block = this.blockAt(end); block !== undefined; block = this.blockAt(end)) {
      apply(block.subarray(HEADER_BYTES), end + HEADER_BYTES);
      this.writtenLogEnd = block.readDoubleBE(8);
      this.logEnd = this.writtenLogEnd;
      end += block.length;
    }
    if (end < range.syncedEnd) return 'corrupt';
    this.files.truncate(end);
    this.saved = range;
    this.first = range.first;
    this.replayFrom = range.replayFrom;
    this.writtenEnd = end;
    return 'loaded';
  }

  /** Deletes the directory, durably. @throws HostError */
  remove(): void {
    this.files.close();
    if (this.host.files.stat(this.directory) === undefined) return;
    this.checkpoint.remove();
    this.host.files.syncDir(this.directory);
    this.host.files.removeTree(this.directory);
    this.host.files.syncDir(parentDirectory(this.directory));
  }

  /** Starts an empty journal, which `load` accepts only after the next `sync`. @throws HostError */
  reset(): void {
    this.remove();
    this.files.starts = [];
    this.logEnd = 0;
    this.writtenLogEnd = 0;
    this.first = 0;
    this.replayFrom = 0;
    this.writtenEnd = 0;
    this.used = HEADER_BYTES;
    this.saved = undefined;
    this.needsRewrite = false;
    this.isInvalid = false;
  }

  /**
   * Makes the next start rebuild the index from the commit log. Durable after the next `sync`. If a power loss restores
   * the checkpoint before that, the damage is found again.
   */
  invalidate(reason: string): void {
    if (this.isInvalid) return;
    this.isInvalid = true;
    const fields = { path: this.directory, reason, hint: 'the next start rebuilds it' };
    this.host.log.error(fields, 'the LMQ index is incomplete');
    try {
      this.checkpoint.remove();
    } catch (error) {
      this.host.log.error({ ...errorFields(error) }, 'removing the checkpoint of the LMQ index failed; retrying');
    }
  }

  /** Allocates a record. @returns its start in `buffer`; add `writtenEnd` for its position */
  reserve(bytes: number): number {
    const at = this.used;
    if (at + bytes > this.buffer.length) {
      const bigger = Buffer.allocUnsafeSlow(Math.max(4096, 2 * this.buffer.length));
      this.buffer.copy(bigger);
      this.buffer = bigger;
    }
    this.used += bytes;
    return at;
  }

  /** Fills `target`. @returns false if the journal lacks the bytes. @throws HostError */
  read(target: Buffer, position: number): boolean {
    if (position < this.writtenEnd) return this.files.read(target, target.length, position);
    const at = position - this.writtenEnd;
    return this.buffer.copy(target, 0, at, Math.min(this.used, at + target.length)) === target.length;
  }

  get isFull(): boolean {
    return this.used >= BUFFER_BYTES / 2;
  }

  /**
   * Writes the buffered records as one block, without syncing.
   * @param evenIfEmpty replay needs at least one block, for its `logEnd`
   * @throws HostError; the next call retries
   */
  flush(evenIfEmpty = false): void {
    if (!evenIfEmpty && this.used === HEADER_BYTES && this.logEnd === this.writtenLogEnd) return;
    this.reserve(0);
    const block = this.buffer.subarray(0, this.used);
    block.writeUInt32BE(block.length, 0);
    block.writeDoubleBE(this.logEnd, 8);
    block.writeUInt32BE(this.crcOf(block, this.writtenEnd), 4);
    this.files.append(block, this.writtenEnd);
    this.writtenEnd += block.length;
    this.writtenLogEnd = this.logEnd;
    this.used = HEADER_BYTES;
    if (this.buffer.length > BUFFER_BYTES) this.buffer = Buffer.alloc(0);
  }

  /**
   * Makes all records durable, and deletes the files that are no longer needed.
   * @param logStart start of the commit log
   * @throws HostError
   */
  sync(logStart: number): Promise<void> {
    const run = (): Promise<void> => this.syncNow(logStart);
    this.syncing = this.syncing.then(run, run);
    return this.syncing;
  }

  private async syncNow(logStart: number): Promise<void> {
    const { saved, files } = this;
    this.flush();
    this.skipExpiredFiles(logStart);
    const range = { first: this.first, replayFrom: this.replayFrom, syncedEnd: this.writtenEnd };
    const isSaved = Object.entries(range).every(([key, value]) => saved?.[key as keyof JournalRange] === value);
    if (isSaved && !this.needsRewrite && !this.isInvalid) return;
    const unsyncedFrom = saved?.syncedEnd ?? 0;
    if (this.needsRewrite) this.rewrite(unsyncedFrom);
    this.needsRewrite = true;
    await files.sync(unsyncedFrom);
    if (this.isInvalid) {
      this.checkpoint.remove();
      await this.host.files.syncDirs([this.directory]);
    } else {
      await this.checkpoint.save(range);
    }
    this.saved = range;
    this.needsRewrite = false;
    files.removeBelow(range.first);
  }

  private rewrite(from: number): void {
    for (let position = from; position < this.writtenEnd;) {
      const block = this.blockAt(position);
      if (block === undefined) return this.invalidate(`the block at ${position} was lost by a failed sync`);
      this.files.write(block, position);
      position += block.length;
    }
  }

  /** Every unit in use points below the `logEnd` of each later block, such as the first one of the next file. */
  private skipExpiredFiles(logStart: number): void {
    for (const start of this.files.starts) {
      if (start <= this.first) continue;
      if (start > this.replayFrom || (this.blockAt(start)?.readDoubleBE(8) ?? Infinity) > logStart) return;
      this.first = start;
    }
  }

  /** undefined unless a valid block starts at `position`. */
  private blockAt(position: number): Buffer | undefined {
    const header = Buffer.allocUnsafe(HEADER_BYTES);
    if (!this.files.read(header, HEADER_BYTES, position)) return undefined;
    const length = header.readUInt32BE(0);
    if (length < HEADER_BYTES || (length > BUFFER_BYTES && length > this.files.bytesAfter(position))) return undefined;
    const block = Buffer.allocUnsafe(length);
    const isValid = this.files.read(block, length, position) && block.readUInt32BE(4) === this.crcOf(block, position);
    return isValid ? block : undefined;
  }

  private crcOf(block: Buffer, position: number): number {
    return this.host.checksums.crc32(block.subarray(8), position >>> 0);
  }

  close(): void {
    this.files.close();
  }
}
