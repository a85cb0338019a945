/** Shorter reads are merged, so that a peer cannot make the reader keep an object for each byte. */
const MIN_CHUNK_BYTES = 1024;

/** The reads that have brought the start of a frame. Nothing is allocated for bytes that have not arrived. */
export class PartialFrame {
  /** Bytes received so far. */
  length = 0;
  /** Length of the whole frame; undefined while its length field is incomplete. */
  total: number | undefined;
  private readonly chunks: Buffer[] = [];

  /** @param precedingBytes of other frames in the first read, which stay in memory with it */
  constructor(private readonly precedingBytes: number) {}

  get retainedBytes(): number {
    return this.precedingBytes + this.length;
  }

  append(bytes: Buffer): void {
    const { chunks } = this;
    const last = chunks.at(-1);
    this.length += bytes.length;
    if (last === undefined || last.length + bytes.length > MIN_CHUNK_BYTES) return void chunks.push(bytes);
    // Not from the shared pool, which a small buffer would retain.
    const merged = Buffer.allocUnsafeSlow(last.length + bytes.length);
    bytes.copy(merged, last.copy(merged));
    chunks[chunks.length - 1] = merged;
  }

  /** The first `count` bytes, which are copied only if they span reads. */
  head(count: number): Buffer {
    const first = this.chunks[0] as Buffer;
    return first.length >= count ? first.subarray(0, count) : Buffer.concat(this.chunks, count);
  }

  /** The bytes from `start` on, without copying. */
  tail(start: number): Buffer[] {
    const tail: Buffer[] = [];
    let skip = start;
    for (const chunk of this.chunks) {
      if (skip < chunk.length) tail.push(skip > 0 ? chunk.subarray(skip) : chunk);
      skip -= chunk.length;
    }
    return tail;
  }
}
