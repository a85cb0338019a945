import type { Host, OpenFile } from '@batonmq/host';
import { SharedTask } from '@batonmq/host/internals';
import { readInt64, writeInt64 } from '@batonmq/message';

const FILE_BYTES = 4096;
/** Our fields leave room for RocketMQ's to grow, and share their sector, so that all are written atomically. */
const OURS_AT = 256;
const CRC_AT = OURS_AT + 16;
const SCRUB_AT = CRC_AT + 4;
const CLOCK_AT = SCRUB_AT + 8;
const USED_BYTES = CLOCK_AT + 8;
/** Safety margin for recovery: the checkpoint may be slightly ahead of the data on disk. */
const MARGIN_MS = 3000;

/**
 * Records how far the other store files are synced. RocketMQ's five i64 values and four of ours, zero-padded to
 * 4096 bytes.
 *
 *     0            8              16            24                    32
 *     | log time   | queues time  | index time  | master's flushed    | confirm offset
 *     256          264            272              276           284
 *     | log start  | durable end  | CRC-32 of both | scrubbed to | clock mark
 *
 * @source StoreCheckpoint
 */
export class Checkpoint {
  /** storeTimestamp of a message synced in the commit log. */
  logTimestamp = 0;
  /** storeTimestamp up to which all queue units are synced. */
  queuesTimestamp = 0;
  /** storeTimestamp of the last message in a full, synced index file. */
  indexTimestamp = 0;
  masterFlushedOffset = 0;
  confirmOffset = 0;
  /** The durable end mark: the end of a record that is synced and confirmed. Below it, nothing can be a torn write. */
  durableEnd = 0;
  /** Start of the oldest log file that retention has not deleted. */
  logStart = 0;
  /** Start of the log file at which the scrubber resumes its pass; 0 between passes. Only a hint, so it has no CRC. */
  scrubbedTo = 0;
  /** See `ExpiryClock.mark`; 0 if there is none. A wrong value delays expiry by an hour at most, so it has no CRC. */
  clockMark = 0;
  /** Set during `raiseLogStart`, so that a periodic save does not write the old value again. */
  private nextLogStart: number | undefined;
  /** Upper bound of the confirm offset on disk. Unknown after `load`, which may have read only the page cache. */
  private confirmHigh = Infinity;
  private file: OpenFile | undefined;
  /** The file has been written since its last sync. */
  private unsynced = false;
  private readonly saved = Buffer.alloc(FILE_BYTES);
  private readonly confirmBytes = Buffer.alloc(8);
  private syncing: Promise<void> | undefined;
  private isConfirmOffsetDue = false;
  private readonly saving = new SharedTask(() => this.saveOnce());

  constructor(
    private readonly host: Pick<Host, 'files' | 'checksums'>,
    private readonly path: string,
  ) {}

  /** Missing fields (no file, or the 24-byte file of RocketMQ 4.9) read as 0, so recovery starts earlier. */
  load(): void {
    const content = this.host.files.readAll(this.path);
    if (content === undefined) return;
    content.copy(this.saved, 0, 0, Math.min(content.length, USED_BYTES));
    this.logTimestamp = readInt64(this.saved, 0);
    this.queuesTimestamp = readInt64(this.saved, 8);
    this.indexTimestamp = readInt64(this.saved, 16);
    this.masterFlushedOffset = readInt64(this.saved, 24);
    this.confirmOffset = readInt64(this.saved, 32);
    if (this.saved.readInt32BE(CRC_AT) !== this.crcOf(this.saved)) return;
    this.logStart = readInt64(this.saved, OURS_AT);
    this.durableEnd = readInt64(this.saved, OURS_AT + 8);
    this.scrubbedTo = readInt64(this.saved, SCRUB_AT);
    this.clockMark = readInt64(this.saved, CLOCK_AT);
  }

  /** Whether the confirm offset on disk, or in a pending write, may exceed `offset`. */
  mayExceed(offset: number): boolean {
    return this.confirmHigh > offset;
  }

  /** @returns whether it changed */
  lowerDurableEnd(offset: number): boolean {
    if (this.durableEnd <= offset) return false;
    this.durableEnd = offset;
    return true;
  }

  /** Caps the log and queue timestamps. @returns whether either changed */
  lowerTimestamps(timestamp: number): boolean {
    if (this.logTimestamp <= timestamp && this.queuesTimestamp <= timestamp) return false;
    this.logTimestamp = Math.min(this.logTimestamp, timestamp);
    this.queuesTimestamp = Math.min(this.queuesTimestamp, timestamp);
    return true;
  }

  /** Messages stored before this time are synced in both the commit log and their queues. */
  get safeTimestamp(): number {
    return Math.max(0, Math.min(this.logTimestamp, this.queuesTimestamp) - MARGIN_MS);
  }

  /** Waits for the previous save, then writes and syncs the file if any value changed. @throws HostError */
  save(): Promise<void> {
    return this.saving.run();
  }

  private async saveOnce(): Promise<void> {
    do await this.whenIdle();
    while (this.syncing !== undefined);

    const next = Buffer.alloc(USED_BYTES);
    writeInt64(next, this.logTimestamp, 0);
    writeInt64(next, this.queuesTimestamp, 8);
    writeInt64(next, this.indexTimestamp, 16);
    writeInt64(next, this.masterFlushedOffset, 24);
    writeInt64(next, this.confirmOffset, 32);
    this.encodeOurs(next);
    if (this.file !== undefined && !this.unsynced && next.equals(this.saved.subarray(0, USED_BYTES))) return;

    next.copy(this.saved);
    const { confirmOffset } = this;
    this.confirmHigh = Math.max(this.confirmHigh, confirmOffset);
    this.file ??= this.openFile();
    this.file.writeSync(this.saved, 0, USED_BYTES, 0);

    this.unsynced = false;
    try {
      await this.sync(this.file);
    } catch (error) {
      // The same values must be written again.
      this.unsynced = true;
      throw error;
    }

    // Keep the bound if a higher offset was written during the sync.
    if (this.confirmOffset <= confirmOffset) this.confirmHigh = confirmOffset;
  }

  /**
   * Writes the confirm offset without syncing. This is cheap enough for every tick, and keeps visible messages visible
   * after a process crash. During a sync it is put off, because the write could then wait for the disk.
   * @throws HostError
   */
  writeConfirmOffset(offset: number): void {
    if (offset === this.confirmOffset && this.file !== undefined) return;
    this.confirmOffset = offset;
    this.confirmHigh = Math.max(this.confirmHigh, offset);
    this.unsynced = true;
    this.isConfirmOffsetDue = true;
    if (this.syncing === undefined) this.writeDueConfirmOffset();
  }

  private writeDueConfirmOffset(): void {
    if (!this.isConfirmOffsetDue) return;
    this.isConfirmOffsetDue = false;
    this.file ??= this.openFile();
    const bytes = this.confirmBytes;
    writeInt64(bytes, this.confirmOffset, 0);
    this.file.writeSync(bytes, 0, 8, 32);
  }

  private sync(file: OpenFile): Promise<void> {
    this.syncing = file.datasync().finally(() => {
      this.syncing = undefined;
      if (this.file === file) this.writeDueConfirmOffset();
    });
    return this.syncing;
  }

  /** A failure of the sync in flight is reported to its own caller. */
  private async whenIdle(): Promise<void> {
    await this.syncing?.catch(() => {});
  }

  /** Call and await before the log files below `offset` are deleted. Calls must not overlap. @throws HostError */
  async raiseLogStart(offset: number): Promise<void> {
    this.nextLogStart = offset;
    try {
      while (this.syncing !== undefined) await this.whenIdle();
      this.encodeOurs(this.saved);
      this.unsynced = true;
      this.file ??= this.openFile();
      this.file.writeSync(this.saved, OURS_AT, USED_BYTES - OURS_AT, OURS_AT);
      await this.sync(this.file);
    } finally {
      this.logStart = offset;
      this.nextLogStart = undefined;
    }
  }

  private encodeOurs(content: Buffer): void {
    writeInt64(content, this.nextLogStart ?? this.logStart, OURS_AT);
    writeInt64(content, this.durableEnd, OURS_AT + 8);
    writeInt64(content, this.scrubbedTo, SCRUB_AT);
    writeInt64(content, this.clockMark, CLOCK_AT);
    content.writeInt32BE(this.crcOf(content), CRC_AT);
  }

  private crcOf(content: Buffer): number {
    return this.host.checksums.crc32(content.subarray(OURS_AT, CRC_AT)) | 0;
  }

  private openFile(): OpenFile {
    const file = this.host.files.open(this.path, 'create');
    if (file.bytes() !== FILE_BYTES) file.truncateSync(FILE_BYTES);
    return file;
  }

  close(): void {
    this.file?.close();
    this.file = undefined;
  }
}
