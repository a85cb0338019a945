import { RecordHeader } from '@batonmq/message';
import type { RecordChecksums } from '../damage/record-checksums';
import { NotCached } from '../loading/not-loaded';
import type { CommitLog } from '../log/commit-log';
import type { Segment } from '../log/tail-cache';
import { LogSpan, MAX_SPAN_BYTES, MAX_SPAN_GAP_BYTES } from './log-span';
import { ReadAhead } from './read-ahead';
import { Slabs } from './slabs';

/** Larger records are read into a dedicated buffer. */
const MAX_COPIED_BYTES = 16 << 10;
/** A reader whose records are further apart than this loads only those from the disk, and gets no read-ahead. */
const MAX_SEQUENTIAL_GAP_BYTES = 64 << 10;
/** What is loaded for a record whose size is not known yet. */
const USUAL_RECORD_BYTES = 4096;

/**
 * Reads records as slices that the caller may retain. Recent records are slices of the tail cache. Older ones are
 * copied into slabs, so that retaining a few holds little memory. Nothing of the log is kept between two reads.
 */
export class RecordReader {
  /** Describes the record that `seekRecord` found. */
  readonly header = new RecordHeader();
  private readonly span: LogSpan;
  private readonly ahead: ReadAhead;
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
    this.span = new LogSpan(log);
    this.ahead = new ReadAhead(log);
  }

  /** Enables or disables read-ahead. */
  readAhead(on: boolean): void {
    this.ahead.isOn = on;
  }

  /** Begins a list of slices. */
  begin(): void {
    this.runBuffer = undefined;
    this.slices = [];
    if (this.borrowed.length > 0) this.borrowed = [];
    this.scattered = false;
    this.span.clear();
    this.slabs.begin();
  }

  /** Hints the average distance between the next records, which decides how much is loaded from the disk. */
  expectGap(bytes: number): void {
    this.scattered = bytes > MAX_SEQUENTIAL_GAP_BYTES;
  }

  /**
   * The bytes read for the current record, `distance` after the previous one: a span includes what is between them.
   */
  bytesReadFor(size: number, distance: number): number {
    return this.own || this.segment !== undefined
      ? size
      : Math.max(size, Math.min(distance, size + MAX_SPAN_GAP_BYTES));
  }

  /**
   * @param spanEnd the end of further records that the caller will seek, and that lie close to this one
   * @returns false if the range has expired or is not yet written
   */
  seek(offset: number, size: number, spanEnd = offset + size): boolean {
    const { log, span } = this;
    this.segment = undefined;
    this.own = false;
    if (offset < 0 || size <= 0 || offset + size > log.writtenEnd) return false;
    if (size <= MAX_COPIED_BYTES && span.holds(offset, size)) return this.inSpan(offset);
    if ((offset % log.fileSize) + size > log.fileSize) return false;
    const segment = log.cached(offset);
    if (segment !== undefined && offset + size <= segment.end) {
      this.segment = segment;
      this.buffer = segment.buffer;
      this.at = offset - segment.start;
      return true;
    }
    if (!log.hasFile(offset)) return false;

    // The end comes from queue units, which may be damaged.
    const end = Math.max(offset + size, Math.min(spanEnd, offset + MAX_SPAN_BYTES));
    if (this.isSequential(size)) this.ahead.onRead(offset, end);
    if (size > MAX_COPIED_BYTES || end === offset + size) return this.readOne(offset, size);
    span.read(offset, end);
    return span.holds(offset, size) && this.inSpan(offset);
  }

  /** Adds to a load what `seekRecord` reads for a record. @throws HostError */
  addToLoad(load: NotCached, offset: number, size: number): void {
    const { log } = this;
    if (!log.hasFile(offset) || log.cached(offset) !== undefined) return;
    load.add(this.check.rangeOf(offset));
    load.add(this.isSequential(size) ? this.ahead.blocksOf(offset, size) : log.rangeOf(offset, size));
  }

  private isSequential(size: number): boolean {
    return !this.scattered && size <= MAX_COPIED_BYTES;
  }

  private inSpan(offset: number): boolean {
    this.buffer = this.span.buffer;
    this.at = this.span.positionOf(offset);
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
  seekRecord(offset: number, size: number, spanEnd?: number): boolean {
    const { header } = this;
    if (!this.seek(offset, size, spanEnd) || header.read(this.buffer, this.at, size) !== size) return false;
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
}
