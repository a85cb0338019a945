import { RecordHeader } from '@batonmq/message';
import type { RecordChecksums } from '../damage/record-checksums';
import { NotCached } from '../loading/not-loaded';
import type { CommitLog } from '../log/commit-log';
import type { Segment } from '../log/tail-cache';
import { LogWindows } from './log-windows';
import { Slabs } from './slabs';

/** Larger records are read into a dedicated buffer. */
const MAX_COPIED_BYTES = 16 << 10;
/** Records further apart than this are read individually, bypassing the windows. */
const MAX_GAP_BYTES = 64 << 10;
/** What is loaded for a record whose size is not known yet. */
const USUAL_RECORD_BYTES = 4096;

/**
 * Reads records as slices that the caller may retain. Recent records are slices of the tail cache. Older ones are
 * copied into slabs, so that retaining a few holds little memory and the read windows can be reused.
 */
export class RecordReader {
  /** Describes the record that `seekRecord` found. */
  readonly header = new RecordHeader();
  private readonly windows: LogWindows;
  /** Location and owner of the record found by `seek`. */
  private buffer: Buffer = Buffer.alloc(0);
  private at = 0;
  private segment: Segment | undefined;
  private own = false;
  private readonly slabs = new Slabs();
  private runBuffer: Buffer | undefined;
  private runStart = 0;
  private runEnd = 0;
  private slices: Buffer[] = [];
  /** The tail cache segments that `slices` refer to. */
  private borrowed: Segment[] = [];
  private scattered = false;

  constructor(
    private readonly log: CommitLog,
    private readonly check: RecordChecksums,
  ) {
    this.windows = new LogWindows(log);
  }

  /** Enables or disables read-ahead. */
  readAhead(on: boolean): void {
    this.windows.ahead.isOn = on;
  }

  /** Begins a list of slices. */
  begin(): void {
    this.runBuffer = undefined;
    this.slices = [];
    if (this.borrowed.length > 0) this.borrowed = [];
    this.scattered = false;
    this.slabs.begin();
  }

  /** Hints the average distance between the next records, to choose between windowed and individual reads. */
  expectGap(bytes: number): void {
    this.scattered = bytes > MAX_GAP_BYTES;
  }

  /**
   * The bytes read for the current record, `distance` after the previous one: a window includes what is between them.
   */
  bytesReadFor(size: number, distance: number): number {
    return this.own || this.segment !== undefined ? size : Math.max(size, Math.min(distance, MAX_GAP_BYTES));
  }

  /** @returns false if the range has expired or is not yet written */
  seek(offset: number, size: number): boolean {
    const { log, windows } = this;
    this.segment = undefined;
    this.own = false;
    if (offset < 0 || size <= 0 || offset + size > log.writtenEnd) return false;
    if (windows.inLast(offset, size)) return this.inWindow();
    if ((offset % log.fileSize) + size > log.fileSize) return false;
    const segment = log.cached(offset);
    if (segment !== undefined && offset + size <= segment.end) {
      this.segment = segment;
      this.buffer = segment.buffer;
      this.at = offset - segment.start;
      return true;
    }
    if (!log.hasFile(offset)) return false;
    if (size <= MAX_COPIED_BYTES && windows.find(offset, size, !this.scattered)) return this.inWindow();
    return this.readOne(offset, size);
  }

  /** Adds to a load what `seekRecord` reads for a record. @throws HostError */
  addToLoad(load: NotCached, offset: number, size: number): void {
    const { log } = this;
    if (!log.hasFile(offset) || log.cached(offset) !== undefined) return;
    const window = this.scattered || size > MAX_COPIED_BYTES ? undefined : this.windows.rangeOf(offset, size);
    load.add(this.check.rangeOf(offset));
    load.add(window ?? log.rangeOf(offset, size));
  }

  private inWindow(): boolean {
    this.buffer = this.windows.buffer;
    this.at = this.windows.at;
    return true;
  }

  /** Reads a record directly into its final buffer. */
  private readOne(offset: number, size: number): boolean {
    this.own = true;
    if (size > MAX_COPIED_BYTES) {
      this.buffer = Buffer.allocUnsafeSlow(size);
      this.at = 0;
    } else {
      this.buffer = this.slabs.reserve(size);
      this.at = this.slabs.at;
    }
    return this.log.readInto(this.buffer, this.at, size, offset) === size;
  }

  /** The record at `offset`, provided it is valid and contains that offset. A message body can imitate both. */
  recordAt(offset: number): Buffer | undefined {
    this.begin();
    this.scattered = true;
    try {
      if (!Number.isSafeInteger(offset) || !this.seek(offset, 8)) return undefined;
    } catch (error) {
      if (error instanceof NotCached) this.addToLoad(error, offset, USUAL_RECORD_BYTES);
      throw error;
    }
    const size = this.buffer.readInt32BE(this.at);
    if (!this.seekRecord(offset, size)) return undefined;
    this.take(size);
    return this.finish()[0];
  }

  /** Like `seek`, but false unless a valid record of that size is there. What comes from a file is verified. */
  seekRecord(offset: number, size: number): boolean {
    const { header } = this;
    if (!this.seek(offset, size) || header.read(this.buffer, this.at, size) !== size) return false;
    if (header.physicalOffset !== offset) return false;
    return this.segment !== undefined || this.check.crcMatches(header, this.buffer, this.at);
  }

  /** The buffer that contains the current record at `start`. Valid until the next `seek`. */
  get bytes(): Buffer {
    return this.buffer;
  }
  get start(): number {
    return this.at;
  }

  /** Adds the current record to the result, merging adjacent records into one slice. */
  take(size: number): void {
    if (this.segment !== undefined) this.borrow(this.segment);
    else if (size <= MAX_COPIED_BYTES) this.keepInSlab(size);
    const { buffer, at } = this;
    if (this.runBuffer === buffer && this.runEnd === at) {
      this.runEnd = at + size;
      return;
    }
    this.endRun();
    this.runBuffer = buffer;
    this.runStart = at;
    this.runEnd = at + size;
  }

  private borrow(segment: Segment): void {
    if (this.borrowed.at(-1) === segment) return;
    this.borrowed.push(segment);
    segment.readers++;
  }

  private keepInSlab(size: number): void {
    if (!this.own) {
      const slab = this.slabs.reserve(size);
      // Buffer.copy takes twice as long.
      slab.set(new Uint8Array(this.buffer.buffer, this.buffer.byteOffset + this.at, size), this.slabs.at);
      this.buffer = slab;
      this.at = this.slabs.at;
    }
    this.slabs.take(size);
  }

  private endRun(): void {
    if (this.runBuffer !== undefined) this.slices.push(this.runBuffer.subarray(this.runStart, this.runEnd));
    this.runBuffer = undefined;
  }

  /** Returns the slices collected since `begin`. */
  finish(): Buffer[] {
    this.endRun();
    const { slices } = this;
    this.slices = [];
    return slices;
  }

  /** Call after `finish` to get the release function for the `GetResult`. */
  release(): (() => void) | undefined {
    const releaseSlabs = this.slabs.finish();
    const { borrowed } = this;
    if (borrowed.length === 0) return releaseSlabs;
    this.borrowed = [];
    return () => {
      releaseSlabs?.();
      for (const segment of borrowed) segment.release();
    };
  }

  /** Frees the slices of a read that has failed. */
  abandon(): void {
    this.finish();
    this.release()?.();
  }

  /** Invalidates cached data after a truncation or file deletion. */
  reset(): void {
    this.windows.reset();
  }
}
