import { codeOf, errorFields, textOf, type Files, type Logger } from '@batonmq/host';
import { BLANK_BYTES, MAGIC_BLANK } from '@batonmq/message';
import { StoreError } from '../errors';
import { FileSeries } from '../file-series';
import type { BackgroundReads } from '../loading/background-reads';
import type { FileRange } from '../loading/not-loaded';
import { OpenFiles } from '../open-files';
import { type Segment, TailCache } from './tail-cache';
import { ZeroFill } from './zero-fill';

/** Limits the cache memory that is set aside for replicated records that have not fully arrived. */
const MAX_RESERVED_BYTES = 8 << 20;

/** Buffered bytes above which the write happens immediately instead of at the end of the tick. */
const MAX_PENDING_BYTES = 8 << 20;
/** The same while writes are held. Beyond it, waiting for the disk is better than running out of memory. */
const MAX_HELD_BYTES = 64 << 20;
const MAX_OPEN_FILES = 32;

export interface CommitLogOptions {
  /** With several directories, files are assigned round-robin. */
  readonly directories: readonly [string, ...string[]];
  readonly fileSize: number;
  readonly tailCacheBytes: number;
}

/** A slice of the log that is valid until it is released. */
export interface BorrowedBytes {
  readonly bytes: Buffer;
  /** Allows the memory to be reused. Optional; call at most once, and do not access `bytes` afterwards. */
  readonly release?: (() => void) | undefined;
}

/**
 * The commit log: contiguous records in fixed-size files. A record never spans files. Appends go to the tail cache, and
 * `writePending` writes them once per tick. Reads are limited to `writtenEnd`, and `writtenEnd <= end`.
 * @source CommitLog
 */
export class CommitLog {
  readonly series: FileSeries;
  readonly zeroFill: ZeroFill = new ZeroFill(this);
  /** Whether the latest failure discarded appends. */
  hasDiscarded = false;
  /** Data within this distance of the end is expected to be in the page cache. */
  memoryBytes = Infinity;
  /** Set from a failure to create the next file until an attempt succeeds, or a truncation makes room again. */
  creationFailure: string | undefined;
  /**
   * While this is set, appends stay in the tail cache. On btrfs, and on a device that needs stable pages, a write to a
   * file that is being synced waits for the disk, and so would the event loop.
   */
  holdsWrites = false;
  /** Whether the last write, or creation of a file, found no space. A quota does not show in the disk's usage. */
  isOutOfSpace = false;
  private readonly open: OpenFiles;
  private readonly cache: TailCache;
  private endOffset = 0;
  private written = 0;
  /** Start offsets of files written since their last sync. */
  private readonly unsynced = new Set<number>();
  private failure: StoreError | undefined;
  /** Directories with unsynced entries. */
  private readonly unsyncedDirs = new Set<string>();
  /** The log was empty, and the directory entry of its first file is not durable yet. */
  private isFirstFileUnsynced = false;

  constructor(
    private readonly files: Files,
    private readonly logger: Logger,
    private readonly reads: BackgroundReads,
    options: CommitLogOptions,
  ) {
    this.open = new OpenFiles(files, MAX_OPEN_FILES);
    const [directory, ...others] = options.directories;
    this.series = new FileSeries(files, this.open, directory, options.fileSize, others);
    this.cache = new TailCache(options.tailCacheBytes, Math.min(1 << 20, options.fileSize));
  }

  get fileSize(): number {
    return this.series.fileSize;
  }

  /** End of the log, including appends not yet written. */
  get end(): number {
    return this.endOffset;
  }

  /** End of the data written to the files, synced or not. */
  get writtenEnd(): number {
    return this.written;
  }

  /** Start of the oldest file, -1 when there is none. */
  get min(): number {
    return this.series.first ?? -1;
  }

  get cachedBytes(): number {
    return this.cache.bytes;
  }

  /** Sets the end of the log after recovery or truncation. */
  openAt(end: number): void {
    this.cache.clear();
    this.creationFailure = undefined;
    this.isOutOfSpace &&= this.failure !== undefined;
    this.endOffset = end;
    this.written = end;
  }

  /** The write or sync error that made the log read-only, if any. */
  get failed(): StoreError | undefined {
    return this.failure;
  }

  /** Records a write or sync failure and discards unwritten appends. `LogRepair` can recover from this state. */
  fail(what: `${'writing' | 'syncing'} the commit log failed`, cause: unknown): StoreError {
    if (this.failure !== undefined) return this.failure;
    this.failure = new StoreError('STORE_FAILED', `${what}: ${textOf(cause)}`, {
      hint: 'the store rejects writes until the disk recovers',
      cause,
    });
    this.isOutOfSpace = codeOf(cause) === 'DISK_FULL';
    this.hasDiscarded = this.endOffset > this.written;
    this.endOffset = this.written;
    this.cache.truncateTo(this.written);
    this.logger.error({ ...errorFields(cause), written: this.written }, `${what}; rejecting writes`);
    return this.failure;
  }

  /** Clears the failure. Requires that all written data is synced and followed by zeros. */
  clearFailure(): void {
    this.failure = undefined;
    this.isOutOfSpace = false;
    this.unsynced.clear();
  }

  /**
   * Reserves `bytes` of contiguous space at the end of the log. If they do not fit in the current file, writes a blank
   * record and rolls to the next. The caller fills `segment.buffer` from `segment.used` and calls `advance`.
   * @throws HostError if the next file cannot be created; StoreError STORE_FAILED
   */
  reserve(bytes: number): Segment {
    const { fileSize } = this;
    const offsetInFile = this.endOffset % fileSize;
    if (offsetInFile === 0) this.ensureFile();
    else if (bytes + BLANK_BYTES > fileSize - offsetInFile) this.roll(fileSize - offsetInFile);
    if (this.endOffset - this.written > MAX_PENDING_BYTES) this.writeUnlessHeld();
    return this.cache.reserveAt(this.endOffset, bytes);
  }

  advance(segment: Segment, bytes: number): void {
    segment.used += bytes;
    this.endOffset += bytes;
  }

  /** Puts are rejected while the log is out of space, so they cannot show that a file can be created again. */
  retryCreation(): void {
    if (!this.isOutOfSpace || this.failure !== undefined) return;
    try {
      this.ensureFile();
    } catch {
      // `creationFailure` has the reason.
    }
  }

  private ensureFile(): void {
    if (this.series.last === this.endOffset) return;
    this.writePending();
    this.createFile(this.endOffset);
  }

  /**
   * `sync` makes the directory entry durable, and recovery notices a file that a power loss took before that. It could
   * not notice the loss of the very first file, because a log can begin anywhere. So if a new log fills that file
   * before its first sync has finished, the next files are provisional until then: recovery keeps them only if it finds
   * the first one.
   */
  private createFile(start: number): void {
    const isFirst = this.series.first === undefined;
    const isNaming = this.series.hasProvisional;
    try {
      this.series.create(start, !isFirst && this.isFirstFileUnsynced);
    } catch (error) {
      if (this.creationFailure === undefined) {
        this.logger.error({ ...errorFields(error) }, 'cannot create the next commit log file; rejecting writes');
      }
      this.creationFailure = textOf(error);
      this.isOutOfSpace = !isFirst && codeOf(error) === 'DISK_FULL';
      throw error;
    }
    this.creationFailure = undefined;
    this.isOutOfSpace = false;
    this.isFirstFileUnsynced ||= isFirst;
    // The next `sync` repeats this, and reports a failure.
    if (this.series.hasProvisional && !isNaming) this.nameProvisionalFiles().catch(() => {});
  }

  private async nameProvisionalFiles(): Promise<void> {
    const { series } = this;
    const { removals } = series;
    await series.syncDirectories();
    if (removals === series.removals) this.isFirstFileUnsynced = false;
  }

  /** Directories whose sync fails stay pending and are retried on the next call. */
  private async syncPendingDirs(): Promise<void> {
    const { series, unsyncedDirs } = this;
    if (series.hasProvisional) await this.nameProvisionalFiles();
    const { first } = series;
    series.takeUnsyncedDirs(1, unsyncedDirs);
    if (unsyncedDirs.size === 0) return;
    await this.files.syncDirs(unsyncedDirs);
    unsyncedDirs.clear();
    if (first === series.first) this.isFirstFileUnsynced = false;
  }

  private roll(left: number): void {
    const segment = this.cache.reserveAt(this.endOffset, BLANK_BYTES);
    segment.buffer.writeInt32BE(left, segment.used);
    segment.buffer.writeInt32BE(MAGIC_BLANK, segment.used + 4);
    this.advance(segment, BLANK_BYTES);
    this.writePending();
    this.endOffset += left - BLANK_BYTES;
    this.written = this.endOffset;
    this.ensureFile();
  }

  /**
   * Appends replicated bytes and writes them immediately, unless writes are held. An empty log
   * starts with the file that contains `offset`.
   * @param validate called if the bytes fit; throws to reject them, or returns the range of the records that begin in
   * them
   * @throws StoreError OFFSET_MISMATCH, STORE_FAILED; HostError
   */
  appendRaw(offset: number, bytes: Buffer, validate: () => { from: number; to: number }): void {
    this.writeUnlessHeld();
    if (this.series.first === undefined) {
      this.openAt(offset);
      this.createFile(this.series.startOf(offset));
    }

    if (offset !== this.endOffset) {
      throw new StoreError('OFFSET_MISMATCH', `replica bytes at ${offset}, the log ends at ${this.endOffset}`);
    }
    if ((offset % this.fileSize) + bytes.length > this.fileSize) {
      throw new StoreError(
        'OFFSET_MISMATCH',
        `${bytes.length} replica bytes at ${offset} cross the end of their file`,
        { hint: `all replicas need the same mappedFileSizeCommitLog; this one has ${this.fileSize}` },
      );
    }
    if (bytes.length === 0) return;

    const { from, to } = validate();
    if (offset % this.fileSize === 0) this.ensureFile();
    this.cacheRaw(bytes, 0, from - offset);
    // Dispatch would have to read a record that spans two segments back from the file.
    if (to > from && to - from <= MAX_RESERVED_BYTES) this.cache.reserveAt(from, to - from);
    this.cacheRaw(bytes, from - offset, bytes.length);
    this.writeUnlessHeld();
  }

  private cacheRaw(bytes: Buffer, start: number, end: number): void {
    for (let at = start; at < end;) {
      const segment = this.cache.reserveAnyAt(this.endOffset);
      const count = bytes.copy(segment.buffer, segment.used, at, end);
      this.advance(segment, count);
      at += count;
    }
  }

  /** Like `writePending`, but see `holdsWrites`. @throws StoreError STORE_FAILED */
  writeUnlessHeld(): void {
    if (this.failure !== undefined) throw this.failure;
    if (!this.holdsWrites || this.endOffset - this.written > MAX_HELD_BYTES) this.writePending();
  }

  /** Writes buffered appends, with one write per cache segment. @throws StoreError STORE_FAILED */
  writePending(): void {
    if (this.failure !== undefined) throw this.failure;
    if (this.written === this.endOffset) return;
    const start = this.series.startOf(this.written);
    try {
      const file = this.series.file(start);
      while (this.written < this.endOffset) {
        const segment = this.cache.find(this.written);
        if (segment === undefined) throw new StoreError('STORE_CORRUPT', `no bytes to write at ${this.written}`);
        const from = this.written - segment.start;
        this.zeroFill.cacheLastPage(segment.end);
        file.writeSync(segment.buffer, from, segment.used - from, this.written - start);
        this.written = segment.end;
      }
    } catch (cause) {
      throw this.fail('writing the commit log failed', cause);
    }
    this.unsynced.add(start);
    this.cache.shrink(this.written);
  }

  /**
   * Syncs all dirty files and their directory entries. Calls must not overlap.
   * @throws HostError; retrying does not make the affected data durable
   */
  async sync(): Promise<void> {
    for (const result of await Promise.allSettled([this.syncFiles(), this.syncPendingDirs()])) {
      if (result.status === 'rejected') throw result.reason;
    }
  }

  private async syncFiles(): Promise<void> {
    for (const start of [...this.unsynced].sort((a, b) => a - b)) {
      this.unsynced.delete(start);
      await this.series.syncFile(start);
    }
  }

  /** Copies appended bytes, whether or not they are written. @returns 0 if they cannot be read @throws HostError */
  copyAppended(target: Buffer, targetStart: number, offset: number, maxBytes: number): number {
    const segment = this.cache.find(offset);
    if (segment === undefined) return this.readInto(target, targetStart, maxBytes, offset);
    const from = offset - segment.start;
    return segment.buffer.copy(target, targetStart, from, Math.min(from + maxBytes, segment.used));
  }

  /** The segment with the written byte at `offset`. */
  cached(offset: number): Segment | undefined {
    return offset < this.written ? this.cache.find(offset) : undefined;
  }

  /**
   * Reads written bytes from the files into `target`.
   * @returns 0 when the file is gone or `offset` is not below `writtenEnd`
   * @throws NotCached; HostError
   */
  readInto(target: Buffer, targetStart: number, length: number, offset: number): number {
    const count = Math.min(length, this.written - offset, this.fileSize - (offset % this.fileSize));
    if (count <= 0 || !this.hasFile(offset)) return 0;
    if (this.written - offset > this.memoryBytes) this.reads.requireLoaded(this.rangeOf(offset, count) as FileRange);
    return this.series.read(target, targetStart, count, offset);
  }

  /** Whether the data is old, or reads of its file have just had to wait for the disk. */
  mayBeUncached(offset: number): boolean {
    const { series } = this;
    return this.written - offset > this.memoryBytes || this.reads.isSlow(series.path(series.startOf(offset)));
  }

  /** The part of a file that `readInto` would read; undefined if there is none. @throws HostError */
  rangeOf(offset: number, length: number): FileRange | undefined {
    const position = offset % this.fileSize;
    const bytes = Math.min(length, this.written - offset, this.fileSize - position);
    return bytes > 0 && this.hasFile(offset)
      ? { file: this.series.file(offset - position), position, bytes }
      : undefined;
  }

  /** Brings bytes of one file into the page cache. @returns undefined if they were loaded recently @throws HostError */
  load(offset: number, length: number): Promise<void> | undefined {
    return this.reads.load([this.rangeOf(offset, length)]);
  }

  /** Reads asynchronously into several buffers. The range must be written and within one file. @throws HostError */
  async readAsync(targets: readonly Buffer[], offset: number): Promise<number> {
    const start = this.series.startOf(offset);
    return this.series.file(start).read(targets, offset - start);
  }

  hasFile(offset: number): boolean {
    const { first, last } = this.series;
    if (first === undefined || last === undefined || offset < first || offset >= last + this.fileSize) return false;
    const start = this.series.startOf(offset);
    // Files are contiguous unless the log is corrupt, so the linear search is rarely needed.
    const index = (start - first) / this.fileSize;
    return this.series.starts[index] === start || this.series.has(start);
  }

  /**
   * Reads up to `maxBytes` contiguous bytes within one file. Recent data is returned as a slice of the tail cache. The
   * caller may retain the buffer.
   */
  read(offset: number, maxBytes: number): Buffer | undefined {
    return this.borrow(offset, maxBytes)?.bytes;
  }

  /** Like `read`, for a caller that knows when it no longer needs the bytes. */
  borrow(offset: number, maxBytes: number): BorrowedBytes | undefined {
    if (offset < 0 || offset >= this.written || maxBytes <= 0) return undefined;
    const segment = this.cache.find(offset);
    if (segment !== undefined) {
      const from = offset - segment.start;
      segment.readers++;
      // On a slave, a cache segment can span a file boundary, because replicated bytes are cached as a stream.
      const count = Math.min(maxBytes, segment.used - from, this.fileSize - (offset % this.fileSize));
      const bytes = segment.buffer.subarray(from, Math.min(from + count, this.written - segment.start));
      return { bytes, release: segment.release };
    }
    const count = Math.min(maxBytes, this.written - offset, this.fileSize - (offset % this.fileSize));
    const bytes = Buffer.allocUnsafeSlow(count);
    const got = this.readInto(bytes, 0, count, offset);
    return got === 0 ? undefined : { bytes: bytes.subarray(0, got) };
  }

  /** Durably truncates to `offset`: zeroes the rest of that file and deletes later files. @throws HostError */
  async truncate(offset: number): Promise<void> {
    this.truncateInFiles(offset);
    await this.series.sync();
  }

  /** The synchronous step of a truncation; not durable yet. */
  truncateInFiles(offset: number): void {
    this.series.truncate(offset, offset % this.fileSize === 0 && offset === this.series.first, true);
    for (const start of this.unsynced) if (!this.series.has(start)) this.unsynced.delete(start);
    this.openAt(offset);
  }

  /** See `FileSeries.removeFirst`. */
  async removeOldestFile(): Promise<void> {
    const start = this.series.first;
    if (start === undefined) return;
    this.unsynced.delete(start);
    await this.series.removeFirst();
  }

  close(): void {
    this.open.closeAll();
  }
}
