/** A log range in memory. While it has readers, the bytes below `used` are immutable. */
export class Segment {
  used = 0;
  readonly view: DataView;
  /**
   * Number of readers that may hold a slice. One that never releases it leaves the segment to the garbage collector.
   */
  readers = 0;
  /** Ends the use by one reader. */
  readonly release = (): void => void this.readers--;

  constructor(
    readonly buffer: Buffer,
    /** Log offset of its first byte. */
    public start: number,
  ) {
    this.view = new DataView(buffer.buffer, buffer.byteOffset, buffer.length);
  }

  get end(): number {
    return this.start + this.used;
  }
}

const SEGMENT_BYTES = 1 << 20;
/** Limit on the evicted segments kept for reuse, in multiples of the segment size. */
const MAX_SPARE = 10;

/**
 * Caches the end of the log. Serves as both the write buffer and the read cache for slaves and caught-up consumers. A
 * segment with readers is never overwritten, so a slice stays valid until released (and retains the entire segment).
 * The others are recycled: each new one costs page faults, and every few dozen cause a full garbage collection.
 */
export class TailCache {
  private readonly segments: Segment[] = [];
  private readonly spare: Segment[] = [];
  private spareBytes = 0;
  private heldBytes = 0;
  /** The last lookup result, a fast path for sequential reads. */
  private found: Segment | undefined;

  /** @param maxBytes cache size limit; the newest segment is always kept */
  constructor(
    private readonly maxBytes: number,
    private readonly segmentBytes = SEGMENT_BYTES,
  ) {}

  /** A segment that ends at `offset` and has room for `bytes` more. */
  reserveAt(offset: number, bytes: number): Segment {
    const last = this.segments.at(-1);
    if (last !== undefined && last.end === offset && last.buffer.length - last.used >= bytes) return last;
    return this.add(offset, bytes);
  }

  /** A segment that ends at `offset` and has any free space, for data that can be split anywhere. */
  reserveAnyAt(offset: number): Segment {
    return this.reserveAt(offset, 1);
  }

  private add(offset: number, bytes: number): Segment {
    const capacity = this.capacityFor(bytes);
    const segment = this.takeSpare(capacity) ?? new Segment(Buffer.allocUnsafeSlow(capacity), offset);
    segment.start = offset;
    segment.used = 0;
    this.segments.push(segment);
    this.heldBytes += segment.buffer.length;
    return segment;
  }

  /** Rounds large sizes up, so that records of similar size can reuse each other's segments. */
  private capacityFor(bytes: number): number {
    const step = Math.ceil(this.segmentBytes / 8);
    return bytes <= this.segmentBytes ? this.segmentBytes : Math.ceil(bytes / step) * step;
  }

  private takeSpare(capacity: number): Segment | undefined {
    const index = this.spare.findIndex(({ buffer }) => buffer.length === capacity);
    if (index < 0) return undefined;
    this.spareBytes -= capacity;
    return this.spare.splice(index, 1)[0];
  }

  /** At the limit the oldest are dropped, so that sizes no longer in use do not stay. */
  private keepSpare(segment: Segment): void {
    this.spare.push(segment);
    this.spareBytes += segment.buffer.length;
    while (this.spareBytes > MAX_SPARE * this.segmentBytes) {
      this.spareBytes -= (this.spare.shift() as Segment).buffer.length;
    }
  }

  /** The segment that holds the byte at `offset`. */
  find(offset: number): Segment | undefined {
    const { segments } = this;
    const last = segments.at(-1);
    if (last === undefined || offset >= last.end) return undefined;
    if (offset >= last.start) return last;
    if (offset < (segments[0] as Segment).start) return undefined;
    const { found } = this;
    if (found !== undefined && offset >= found.start && offset < found.end) return found;
    let low = 0;
    let high = segments.length - 2;
    while (low <= high) {
      const middle = (low + high) >> 1;
      const segment = segments[middle] as Segment;
      if (offset < segment.start) {
        high = middle - 1;
      } else if (offset >= segment.end) {
        low = middle + 1;
      } else {
        this.found = segment;
        return segment;
      }
    }
    return undefined;
  }

  /** Evicts the oldest segments while over the size limit. Keeps segments that extend past `written`. */
  shrink(written: number): void {
    let count = 0;
    while (this.heldBytes > this.maxBytes && count < this.segments.length - 1) {
      const oldest = this.segments[count] as Segment;
      if (oldest.end > written) break;
      this.heldBytes -= oldest.buffer.length;
      if (oldest.readers === 0) this.keepSpare(oldest);
      count++;
    }
    if (count === 0) return;
    this.segments.splice(0, count);
    this.found = undefined;
  }

  /** Discards unwritten data after `end`, which no reader can have seen. */
  truncateTo(end: number): void {
    this.found = undefined;
    for (let last = this.segments.at(-1); last !== undefined && last.start >= end; last = this.segments.at(-1)) {
      this.segments.pop();
      this.heldBytes -= last.buffer.length;
    }
    const last = this.segments.at(-1);
    if (last !== undefined && last.end > end) last.used = end - last.start;
  }

  /** Empties the cache, which may be stale after a truncation. */
  clear(): void {
    this.segments.length = 0;
    this.heldBytes = 0;
    this.found = undefined;
  }

  get bytes(): number {
    return this.heldBytes;
  }
}
