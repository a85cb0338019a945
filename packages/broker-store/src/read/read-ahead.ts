import type { FileRange } from '../loading/not-loaded';
import type { CommitLog } from '../log/commit-log';

/** Sequential readers are tracked, and their records are loaded, in aligned blocks of this size. */
const BLOCK_BYTES = 128 << 10;
/** The readers of several queues go through the same blocks. Within this many blocks, they count as one stream. */
const MAX_RECENT_BLOCKS = 64;
/** Read-ahead is 4 × the bytes read sequentially, from 2 to 16 MiB. */
const DEPTH_FACTOR = 4;
const MIN_DEPTH = 2 << 20;
const MAX_DEPTH = 16 << 20;
/** Total read-ahead across all streams, in bytes. */
const MAX_TOTAL = 128 << 20;
/** Reads per read-ahead range. Kept low because a thread pool round trip costs as much as reading 100 KB. */
const CHUNKS = 8;
/** Maximum sequential streams tracked; the least recently used is evicted. */
const MAX_STREAMS = 64;
/** A stream is evicted after this many reads by other streams, which frees its share of the total. */
const MAX_IDLE_READS = 1024;
/** Leaves most of the disk's time to the loads that a reader is waiting for. */
const MAX_IN_FLIGHT = 2;

/** The state of one sequential reader. */
interface Stream {
  /** Bytes read sequentially so far. */
  read: number;
  /** End offset of the requested read-ahead. */
  prefetchedTo: number;
  /** Sequence number of the stream's latest read. */
  lastReadSeq: number;
}

/**
 * Loads the log ahead of sequential readers, so that they rarely have to wait for it. Reads of data that is expected to
 * be in the page cache are not tracked: loading it would copy every byte once more.
 */
export class ReadAhead {
  /** Keyed by the next expected offset, least recently used first. */
  private readonly streams = new Map<number, Stream>();
  /** The start offsets of blocks, oldest first. */
  private readonly recentBlocks = new Set<number>();
  private readonly blockBytes: number;
  private inFlight = 0;
  private readSeq = 0;
  isOn = true;

  constructor(private readonly log: CommitLog) {
    this.blockBytes = Math.min(BLOCK_BYTES, log.fileSize);
  }

  /** Call before a sequential reader reads the log offsets `[from, to)` from a file. */
  onRead(from: number, to: number): void {
    if (!this.isOn || !this.log.mayBeUncached(from)) return;
    for (let start = this.startOfBlock(from); start < to; start += this.blockBytes) {
      if (!this.recentBlocks.has(start)) this.onBlock(start);
    }
  }

  /** The blocks that contain a record. @throws HostError */
  blocksOf(offset: number, size: number): FileRange | undefined {
    const start = this.startOfBlock(offset);
    return this.log.rangeOf(start, this.startOfBlock(offset + size - 1) + this.blockBytes - start);
  }

  private startOfBlock(offset: number): number {
    return offset - ((offset % this.log.fileSize) % this.blockBytes);
  }

  private onBlock(start: number): void {
    const { streams, recentBlocks, blockBytes } = this;
    const end = start + blockBytes;
    const forward = recentBlocks.has(start - blockBytes);
    const [oldest] = recentBlocks.size < MAX_RECENT_BLOCKS ? [] : recentBlocks;
    if (oldest !== undefined) recentBlocks.delete(oldest);
    recentBlocks.add(start);

    let stream = streams.get(start);
    if (stream !== undefined) streams.delete(start);
    else if (forward) stream = { read: 0, prefetchedTo: end, lastReadSeq: 0 };
    else return;
    stream.read += end - start;
    stream.lastReadSeq = ++this.readSeq;
    streams.set(end, stream);
    this.evictIdleStreams();
    this.prefetch(end, stream);
  }

  private evictIdleStreams(): void {
    for (const [place, { lastReadSeq }] of this.streams) {
      if (this.streams.size <= MAX_STREAMS && this.readSeq - lastReadSeq <= MAX_IDLE_READS) return;
      this.streams.delete(place);
    }
  }

  private prefetch(at: number, stream: Stream): void {
    const share = Math.max(MIN_DEPTH, MAX_TOTAL / this.streams.size);
    const depth = Math.min(Math.max(MIN_DEPTH, stream.read * DEPTH_FACTOR), MAX_DEPTH, share);
    const part = Math.floor(depth / CHUNKS);
    stream.prefetchedTo = Math.max(stream.prefetchedTo, at);
    while (stream.prefetchedTo + part <= at + depth && this.inFlight < MAX_IN_FLIGHT) {
      const start = stream.prefetchedTo;
      stream.prefetchedTo = start + this.load(start, part);
      if (stream.prefetchedTo === start) return;
    }
  }

  /** @returns bytes requested; 0 at the end of the log */
  private load(start: number, most: number): number {
    const { log } = this;
    const bytes = Math.min(most, log.writtenEnd - start, log.fileSize - (start % log.fileSize));
    if (bytes <= 0 || !log.hasFile(start)) return 0;
    const loading = log.load(start, bytes);
    if (loading === undefined) return bytes;
    this.inFlight++;
    void loading.then(() => {
      this.inFlight--;
    });
    return bytes;
  }
}
