import type { MessageFilter, MessageStore } from '@batonmq/broker-store';
import {
  NotLoaded,
  type GetResult,
  isLmqTopic,
  storeTimestampOf,
  endOf,
  queueName,
  type Run,
} from '@batonmq/broker-store/internals';
import { firstIndex } from '@batonmq/host/internals';
import type { ArchivedQueue } from '../read/archive';
import { BlockRead } from './block-read';
import { RunFinder, type SegmentRuns } from './run-finder';
import type { SegmentReader } from './segment-reader';
import type { ListedQueue, SegmentCatalog } from './segment-source';

/** A chunk has about one run of each queue, so all queues together read ahead by about this many chunks. */
const READ_AHEAD_RUNS = 6;
/** Segments remembered per queue, for groups at different offsets. */
const MAX_SPANS = 8;
/** They are one entry of the cache, which must not displace all others. */
const MAX_OTHER_RUNS = 100_000;
const RUN_BYTES = 128;

export interface QueueReaderDeps {
  readonly store: MessageStore;
  readonly catalog: SegmentCatalog;
  readonly reader: SegmentReader;
  /** Who is charged for a read that has no user. */
  readonly accountOf: (topic: string) => string;
  /** Starts a read unless too many of the user or topic are waiting. Reports its failure, and passes it on. */
  readonly watched: <T>(account: string, read: (reader: SegmentReader) => Promise<T>) => Promise<T>;
}

/** The segment that a read of the queue offsets [`from`, `end`) continues in. */
interface Span extends SegmentRuns {
  readonly from: number;
  readonly end: number;
  /** Who loaded it, and is charged for reading ahead. */
  readonly reader: SegmentReader;
  /** The search for the next span has been started. */
  isFollowed: boolean;
}

/** Reads one queue from segments. All state is in the cache. */
export class QueueReader implements ArchivedQueue {
  constructor(
    private readonly deps: QueueReaderDeps,
    private readonly topic: string,
    private readonly queueId: number,
    private readonly queue: ListedQueue,
  ) {}

  get minOffset(): number {
    return this.queue.minOffset;
  }

  get earliestMs(): number {
    return this.queue.earliestMs;
  }

  get firstLogOffset(): number {
    return this.queue.firstRun;
  }

  latestMsAt(offset: number): number {
    const { catalog, store } = this.deps;
    return catalog.latestMsOf(this.queue, offset, store.log.minOffset());
  }

  offsetAt(logOffset: number): number {
    return this.deps.catalog.offsetAt?.(this.queue, logOffset) ?? this.minOffset;
  }

  get(offset: number, maxCount: number, maxBytes: number, filter?: MessageFilter): GetResult {
    const { store, reader } = this.deps;
    const { maxTransferCountOnMessageInMemory: countLimit, maxTransferBytesOnMessageInMemory: byteLimit } =
      store.options;
    const read = new BlockRead(offset, Math.min(maxCount, countLimit), Math.min(maxBytes, byteLimit), filter);
    if (offset >= this.queue.endOffset) return this.skipTo(read, Infinity);

    const span = this.spanAt(offset);
    if (span === undefined) throw this.notLoaded((charged) => this.loadSpan(charged, offset));

    const first = firstIndex(span.runs.length, (index) => endOf(span.runs[index] as Run) > offset);
    let at = first;
    for (let run = span.runs[at]; run !== undefined; run = span.runs[++at]) {
      if (run.queueOffset > read.next && at === first) return this.skipTo(read, run.queueOffset);
      const block = run.queueOffset > read.next ? undefined : reader.cachedBlock(span.segment, run);
      if (block === undefined && at === first) {
        throw this.notLoaded((charged) => {
          const loaded = charged.block(span.segment, run);
          if (maxCount > 1) this.readAhead(span, at);
          return loaded;
        });
      }
      if (block === undefined || !read.take(run, block, isLmqTopic(this.topic))) break;
    }

    // Single messages are read at random offsets, for redelivery, and they continue the same run for many reads.
    if (maxCount > 1 || read.next === endOf(span.runs[first] as Run)) this.readAhead(span, at);
    return this.resultOf(read, read.count > 0 ? 'FOUND' : 'NO_MATCHED_MESSAGE');
  }

  offsetByTime(timestampMs: number, user?: string): Promise<number> {
    return this.deps.watched(user ?? this.topic, (reader) => this.search(reader, timestampMs));
  }

  private notLoaded(load: (reader: SegmentReader) => Promise<unknown>): NotLoaded {
    return new NotLoaded((user) => this.deps.watched(user ?? this.deps.accountOf(this.topic), load));
  }

  private async search(reader: SegmentReader, timestampMs: number): Promise<number> {
    const finder = new RunFinder(this.deps.catalog, reader);
    if (timestampMs <= this.earliestMs) return this.minOffset;
    const isReached = ({ lastMs }: { readonly lastMs: number }): boolean => lastMs >= timestampMs;
    const found = await finder.find(this.topic, this.queueId, this.queue, isReached, isReached);
    const run = found?.runs[firstIndex(found.runs.length, (at) => isReached(found.runs[at] as Run))];
    if (found === undefined || run === undefined) return Infinity;
    if (run.firstMs >= timestampMs) return run.queueOffset;
    const block = await reader.block(found.segment, run);
    return block.queueOffsetOf(firstIndex(block.length, (at) => storeTimestampOf(block.record(at)) >= timestampMs));
  }

  /** Passes over offsets that were deleted from the log without being archived. */
  private skipTo(read: BlockRead, offset: number): GetResult {
    read.next = Math.min(offset, this.deps.store.minOffsetInQueue(this.topic, this.queueId));
    return this.resultOf(read, 'OFFSET_TOO_SMALL');
  }

  private resultOf({ next, messages, count, bytes, skippedBytes }: BlockRead, status: GetResult['status']): GetResult {
    const { minOffset } = this;
    const maxOffset = this.deps.store.maxOffsetInQueue(this.topic, this.queueId);
    const suggestPullingFromSlave = count > 0;
    return {
      status,
      nextBeginOffset: next,
      minOffset,
      maxOffset,
      chunks: messages,
      count,
      bytes,
      skippedBytes,
      suggestPullingFromSlave,
    };
  }

  private readAhead(span: Span, at: number): void {
    const { reader } = span;
    const localMin = this.deps.store.minOffsetInQueue(this.topic, this.queueId);
    const prefetch = ({ segment, runs }: Span, from: number, count: number): void => {
      for (const run of runs.slice(from, from + count)) if (run.queueOffset < localMin) reader.prefetch(segment, run);
    };
    prefetch(span, at, 1 + READ_AHEAD_RUNS);
    const left = at + 1 + READ_AHEAD_RUNS - span.runs.length;
    if (left <= 0 || span.end >= Math.min(localMin, this.queue.endOffset)) return;
    const next = this.spanAt(span.end);
    if (next !== undefined) {
      prefetch(next, 0, left);
    } else if (!span.isFollowed && reader.cache.hasSpareCapacity(reader.account)) {
      this.loadSpan(reader, span.end).catch(() => {});
    }
    span.isFollowed = true;
  }

  /** Changes when the queue is created again. */
  private get spansKey(): string {
    return `${queueName(this.topic, this.queueId)}#${this.queue.firstRun}`;
  }

  private spans(): Span[] {
    return this.deps.reader.cache.get<Span[]>(this.spansKey) ?? [];
  }

  private spanAt(offset: number): Span | undefined {
    return this.spans().find(
      ({ from, end, segment }) => from <= offset && offset < end && this.deps.catalog.has(segment),
    );
  }

  private async loadSpan(reader: SegmentReader, offset: number): Promise<void> {
    const { catalog } = this.deps;
    const { topic, queueId, queue } = this;

    const previous = this.spans().find(({ end, segment }) => end === offset && catalog.has(segment));
    const range = { ...queue, minOffset: offset, firstRun: previous?.segment.end ?? queue.firstRun };
    const found = await new RunFinder(catalog, reader).find(topic, queueId, range, (run) => endOf(run) > offset);
    if (found === undefined) {
      throw reader.source.inconsistent(`no segment has offset ${offset} of queue ${queueId} of ${topic}`);
    }

    const { segment, runs } = found;
    const from = Math.min(offset, (runs[0] as Run).queueOffset);
    const others = this.spans().filter((span) => span.segment !== segment);
    const span: Span = { segment, runs, reader, from, end: endOf(runs.at(-1) as Run), isFollowed: false };

    let left = MAX_OTHER_RUNS;
    const spans = [
      span,
      ...others.filter((one) => {
        left -= one.runs.length;
        return left >= 0;
      }),
    ].slice(0, MAX_SPANS);

    reader.cache.set(
      this.spansKey,
      spans,
      RUN_BYTES * spans.reduce((sum, one) => sum + one.runs.length, 0),
      reader.account,
    );
  }
}
