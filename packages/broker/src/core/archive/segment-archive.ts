/**
 * Reads the messages that the local log no longer has, from a bucket or from kept files. Both have segments in one
 * format (`segments/segment.ts` of @batonmq/broker-store), and a catalog that lists them in memory.
 *
 * The broker's reads are synchronous, and loads are not. A read therefore uses only the cache. If something is
 * missing, it throws `NotLoaded` with a function that loads it; the caller awaits that function and reads again. A
 * pull (`QueueReader`) can need two such rounds:
 *
 * 1. `RunFinder` searches the indexes for the segment with the queue offset. The queue's runs in that segment are
 *    cached together, and are called a span.
 * 2. `SegmentReader` loads and verifies the block of the first run. The next blocks are read ahead, so that a
 *    consumer that reads in order seldom waits again.
 *
 * A read by commit log offset does not know its queue, so it loads the whole chunk. A query by key (`findByKey`) is
 * asynchronous. It visits the segments from the newest to the oldest, and each index names the blocks that have the
 * key's hash. Hashes collide, so the query compares the records' keys, and a budget limits that work.
 *
 * The main danger is that a slow source or one busy reader exhausts the broker's memory. `ReadCache` therefore
 * has a limit in bytes that includes loads in progress, and the number of waiting reads is limited too. Both limits
 * are shared among accounts. An account is the user of a read, or else its topic.
 */
import { NotLoaded, type KeyQueryBudget, logOffsetOf } from '@batonmq/broker-store/internals';
import type { LimitName } from '@batonmq/host/internals';
import { Pool } from '@batonmq/remoting/internals';
import type { Archive, ArchivedQueue, KeyQuery } from '../read/archive';
import type { WithClients } from '../steps/clients';
import { findByKey } from './key-search';
import { QueueReader, type QueueReaderDeps } from './queue-reader';
import type { SegmentReader } from './segment-reader';
import type { SegmentCatalog } from './segment-source';

/** Each holds its matches outside the cache. */
const MAX_KEY_QUERIES = 32;
/** Reads that share a download still hold their requests, until an unresponsive object store times out. */
const MAX_WAITING = 4096;
/**
 * The limits are shared among users, or else topics. Reads by log offset, whose topic is unknown, then count as one.
 */
const BY_OFFSET = '';

export interface SegmentArchiveOptions {
  readonly catalog: SegmentCatalog;
  readonly reader: SegmentReader;
  /** The limits for the reads that wait, and for the queries by key. */
  readonly limits: { readonly reads: LimitName; readonly queries: LimitName };
  /** Sees each read that a client waits for. Its failure is passed on in any case. */
  readonly watch: (read: Promise<unknown>) => void;
}

/** See the top of this file. */
export class SegmentArchive implements Archive {
  private readonly deps: QueueReaderDeps;
  private readonly keyQueries: Pool;
  private readonly waiting: Pool;

  constructor(
    private readonly core: Pick<WithClients, 'host' | 'store' | 'topics' | 'tenants'>,
    { catalog, reader, limits, watch }: SegmentArchiveOptions,
  ) {
    this.keyQueries = new Pool(core.host.limits, limits.queries, MAX_KEY_QUERIES);
    this.waiting = new Pool(core.host.limits, limits.reads, MAX_WAITING);
    const watched = async <T>(account: string, read: (reader: SegmentReader) => Promise<T>): Promise<T> => {
      this.waiting.requireRoom(account);
      this.waiting.add(account, 1);
      try {
        const reading = read(reader.chargedTo(account, core.host.timers));
        watch(reading);
        return await reading;
      } finally {
        this.waiting.add(account, -1);
      }
    };
    // With access control, a user must not get a share for each of its topics through the broker's own reads.
    const accountOf = (topic: string): string => (core.tenants.hasAccessControl ? BY_OFFSET : topic);
    this.deps = { store: core.store, catalog, reader, watched, accountOf };
  }

  get minLogOffset(): number {
    return this.deps.catalog.segments[0]?.start ?? Infinity;
  }

  queue(topic: string, queueId: number): ArchivedQueue | undefined {
    const queue = this.deps.catalog.queue(topic, queueId);
    return queue && new QueueReader(this.deps, topic, queueId, queue);
  }

  messageAt(logOffset: number): Buffer | undefined {
    const { catalog, reader, watched } = this.deps;
    const [segment] = catalog.between(logOffset, logOffset);
    if (segment === undefined) return undefined;
    const blocks = reader.cachedChunkAt(segment, logOffset);
    if (blocks === undefined) {
      throw new NotLoaded((user) => watched(user ?? BY_OFFSET, (charged) => charged.chunkAt(segment, logOffset)));
    }
    const records = blocks.map((block) => block.record(block.indexOfLogOffset(logOffset)));
    return records.find((record) => logOffsetOf(record) === logOffset);
  }

  async queryByKey(query: KeyQuery, below: number, budget: KeyQueryBudget): Promise<Buffer[]> {
    // What the broker looks up in its own topics is pending, and so in the local log.
    if (this.core.topics.isClosed(query.topic)) return [];
    const account = query.user ?? query.topic;
    this.keyQueries.requireRoom(account);
    const segments = this.deps.catalog.segments.filter(({ end }) => end <= below);
    this.keyQueries.add(account, 1);
    return this.deps
      .watched(account, (reader) => findByKey(reader, segments, query, budget))
      .finally(() => this.keyQueries.add(account, -1));
  }
}
