import type { MessageFilter } from '@batonmq/broker-store';
import type { GetResult, KeyQueryBudget } from '@batonmq/broker-store/internals';
import { declareLimit } from '@batonmq/host';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { ReadCache } from '../archive/read-cache';
import { SegmentArchive } from '../archive/segment-archive';
import { SegmentReader } from '../archive/segment-reader';
import { emptyResult, type Archive, type ArchivedQueue, type KeyQuery } from '../read/archive';
import type { WithClients } from '../steps/clients';
import type { KeptFiles } from './kept-files';

/** It holds decoded indexes and the blocks that consumers are about to read. The page cache has the rest. */
const CACHE_BYTES = 64 << 20;

type Deps = Pick<WithClients, 'host' | 'store' | 'topics' | 'tenants'>;

/** Serves the kept files. While some are missing, a reader that may need them waits. */
export class KeptArchive implements Archive {
  readonly cache: ReadCache;
  private readonly segments: SegmentArchive;

  constructor(
    private readonly deps: Deps,
    private readonly files: KeptFiles,
  ) {
    const limit = declareLimit('keptReads');
    this.cache = new ReadCache(CACHE_BYTES, deps.host.limits, {
      limit,
      busy: (text) => new RequestRejected(ResponseCode.SYSTEM_BUSY, text),
      isOutage: () => false,
    });
    this.segments = new SegmentArchive(deps, {
      catalog: files.catalog,
      reader: new SegmentReader(files, this.cache),
      limits: { reads: limit, queries: declareLimit('keptQueries') },
      watch: (read) => files.protect(read),
    });
  }

  get minLogOffset(): number {
    return Math.min(this.segments.minLogOffset, this.files.gaps[0]?.from ?? Infinity);
  }

  queue(topic: string, queueId: number): ArchivedQueue | undefined {
    const present = this.segments.queue(topic, queueId);
    return this.files.gaps.length === 0 ? present : this.withGaps(topic, queueId, present);
  }

  messageAt(physicalOffset: number): Buffer | undefined {
    return this.segments.messageAt(physicalOffset);
  }

  queryByKey(query: KeyQuery, below: number, budget: KeyQueryBudget): Promise<Buffer[]> {
    return this.segments.queryByKey(query, below, budget);
  }

  /** Any message before the log's first may be in a gap. */
  private withGaps(topic: string, queueId: number, present: ArchivedQueue | undefined): ArchivedQueue {
    const { store } = this.deps;
    const logStartMs = (): number => store.timeOfRecord(store.log.minOffset());
    return {
      minOffset: 0,
      earliestMs: present?.earliestMs ?? 0,
      firstLogOffset: 0,
      latestMsAt: (offset) => present?.latestMsAt(offset) ?? logStartMs(),
      offsetAt: (logOffset) => present?.offsetAt(logOffset) ?? 0,
      get: (offset: number, maxCount: number, maxBytes: number, filter?: MessageFilter): GetResult => {
        const isPresent = present !== undefined && this.files.catalog.savedTo(topic, queueId, offset) > offset;
        if (isPresent) return { ...present.get(offset, maxCount, maxBytes, filter), minOffset: 0 };
        return emptyResult('DAMAGED', offset, 0, store.maxOffsetInQueue(topic, queueId));
      },
      offsetByTime: async (timestampMs) => {
        if (timestampMs > (await store.reads.complete(logStartMs))) return Infinity;
        // An earlier offset repeats messages, and a later one would skip some.
        return 0;
      },
    };
  }
}
