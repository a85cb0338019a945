import type { Clock } from '@batonmq/host';
import type { CommitLog } from '../log/commit-log';
import { RecentRanges } from './recent-ranges';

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
/** Leaves thread pool capacity for syncs. */
const MAX_IN_FLIGHT = 2;
const SCRATCH_BYTES = 256 << 10;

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
 * Prefetches log data into the page cache for sequential readers, using the thread pool. The bytes read are discarded;
 * the operating system handles caching and eviction.
 */
export class ReadAhead {
  /** Keyed by the next expected offset, least recently used first. */
  private readonly streams = new Map<number, Stream>();
  private readonly scratch: Buffer[] = [];
  /** The readers of a topic's queues pass over the same log ranges, which only the first of them prefetches. */
  private readonly recent: RecentRanges;
  private inFlight = 0;
  private readSeq = 0;
  isOn = true;

  constructor(
    private readonly log: CommitLog,
    clock: Pick<Clock, 'monotonicMs'>,
  ) {
    this.recent = new RecentRanges(clock, MAX_TOTAL);
  }

  /** Records a read of [start, end). @param forward whether the preceding range was read recently */
  onRead(start: number, end: number, forward: boolean): void {
    if (!this.isOn) return;
    const { streams } = this;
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
      stream.prefetchedTo = this.recent.endOf(start) ?? start + this.load(start, part);
      if (stream.prefetchedTo === start) return;
    }
  }

  /** @returns bytes requested; 0 at the end of the log */
  private load(start: number, most: number): number {
    const { log } = this;
    const bytes = Math.min(most, log.writtenEnd - start, log.fileSize - (start % log.fileSize));
    if (bytes <= 0 || !log.hasFile(start)) return 0;
    const scratch = this.scratch.pop() ?? Buffer.allocUnsafeSlow(SCRATCH_BYTES);
    const targets = Array.from({ length: Math.ceil(bytes / SCRATCH_BYTES) }, () => scratch);
    const rest = bytes % SCRATCH_BYTES;
    if (rest > 0) targets[targets.length - 1] = scratch.subarray(0, rest);
    this.inFlight++;
    this.recent.add(start, start + bytes);
    void log
      .readAsync(targets, start)
      .catch(() => 0) // The foreground read will report the error.
      .then(() => {
        this.inFlight--;
        this.scratch.push(scratch);
      });
    return bytes;
  }

  /** Drops all streams after a truncation or file deletion. */
  reset(): void {
    this.streams.clear();
    this.recent.clear();
  }
}
