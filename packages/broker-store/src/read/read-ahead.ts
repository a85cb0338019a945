import type { CommitLog } from '../log/commit-log';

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

/** Loads the log ahead of sequential readers, so that they rarely have to wait for it. */
export class ReadAhead {
  /** Keyed by the next expected offset, least recently used first. */
  private readonly streams = new Map<number, Stream>();
  private inFlight = 0;
  private readSeq = 0;
  isOn = true;

  constructor(private readonly log: CommitLog) {}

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

  /** Drops all streams after a truncation or file deletion. */
  reset(): void {
    this.streams.clear();
  }
}
