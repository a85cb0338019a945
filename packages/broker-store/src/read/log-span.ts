import type { CommitLog } from '../log/commit-log';

/** Small enough to still be in the CPU cache when records are copied out. */
export const MAX_SPAN_BYTES = 128 << 10;
/** A file read takes as long as copying 8 to 13 KiB more, depending on the machine. Larger gaps are not read. */
export const MAX_SPAN_GAP_BYTES = 10 << 10;
/**
 * Offset of the data within the buffer. Large buffers start 16 bytes after a page boundary. If a file read has such a
 * small difference in alignment, copying is four times slower on some CPUs (`rep movsb` on AMD).
 */
const SHIFT = 64;

/**
 * Several records that lie close together, read with one call, including the records of other queues between them.
 *
 * A span serves one request and is then forgotten. A cache that requests share would save those of other queues a
 * copy, but only while their readers are at the same position. Readers drift apart within seconds, and each would then
 * fill the cache with the whole log. One scattering read (`preadv`) into the response is slower than this read and a
 * copy of each record.
 */
export class LogSpan {
  /** It is reused, so callers must not retain slices. */
  readonly buffer = Buffer.allocUnsafeSlow(SHIFT + MAX_SPAN_BYTES);
  private start = 0;
  private end = 0;

  constructor(private readonly log: Pick<CommitLog, 'readInto'>) {}

  holds(offset: number, size: number): boolean {
    return offset >= this.start && offset + size <= this.end;
  }

  /** Where a log offset is in `buffer`. */
  positionOf(offset: number): number {
    return SHIFT + offset - this.start;
  }

  /** Reads the log offsets `[start, end)`, which must fit, up to the end of a file. @throws NotCached; HostError */
  read(start: number, end: number): void {
    this.clear();
    const bytes = this.log.readInto(this.buffer, SHIFT, end - start, start);
    this.start = start;
    this.end = start + bytes;
  }

  clear(): void {
    this.start = 0;
    this.end = 0;
  }
}
