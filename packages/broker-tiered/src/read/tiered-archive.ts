/**
 * Reads from the object store, for messages that the local log no longer has.
 *
 * The uploaded log is divided as follows (../format):
 *
 * - A segment is a range of one commit log file, with an index of its own. The `Catalog` lists all segments locally.
 * - A chunk is a part of a segment, and is stored as one object.
 * - A block holds the records of one queue in one chunk, so that a consumer downloads only its own queue.
 * - A run is an entry of the index. It says which block has some consecutive messages of a queue.
 *
 * The broker's reads are synchronous, and downloads are not. A read therefore uses only the cache. If something is
 * missing, it throws `NotLoaded` with a function that downloads it; the caller awaits that function and reads again. A
 * pull (`QueueReader`) can need two such rounds:
 *
 * 1. `RunFinder` searches the indexes for the segment with the queue offset. The queue's runs in that segment are
 *    cached together, and are called a span.
 * 2. `SegmentReader` downloads and verifies the block of the first run. The next blocks are read ahead, so that a
 *    consumer that reads in order seldom waits again.
 *
 * A read by commit log offset does not know its queue, so it loads the whole chunk. A query by key (`findByKey`) is
 * asynchronous. It visits the segments from the newest to the oldest, and each index names the blocks that have the
 * key's hash. Hashes collide, so the query compares the records' keys, and a budget limits that work.
 *
 * The main danger is that a slow object store or one busy reader exhausts the broker's memory. `ReadCache` therefore
 * has a limit in bytes that includes downloads in progress, and the number of waiting reads is limited too. Both limits
 * are shared among accounts. An account is the user of a read, or else its topic.
 */
import { type Archive, type ArchivedQueue, type BrokerCore, type KeyQuery } from '@batonmq/broker/internals';
import { NotLoaded, type KeyQueryBudget } from '@batonmq/broker-store/internals';
import { declareLimit } from '@batonmq/host';
import { Pool } from '@batonmq/remoting/internals';
import type { Catalog } from '../catalog';
import { logOffsetOf } from '../format/block';
import type { Health } from '../health';
import type { TieredSettings } from '../keys';
import { findByKey } from './key-search';
import { QueueReader, type QueueReaderDeps } from './queue-reader';
import type { SegmentReader } from './segment-reader';

/** Each holds its matches outside the cache. */
const MAX_KEY_QUERIES = 32;
/** Reads that share a download still hold their requests, until an unresponsive object store times out. */
const MAX_WAITING = 4096;
/**
 * The limits are shared among users, or else topics. Reads by log offset, whose topic is unknown, then count as one.
 */
const BY_OFFSET = '';

/** Serves the messages that the local log no longer has from the object store. */
export class TieredArchive implements Archive {
  private readonly deps: QueueReaderDeps;
  private readonly keyQueries: Pool;
  private readonly waiting: Pool;

  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'store' | 'topics' | 'tenants'>,
    { catalog, reader, health }: { catalog: Catalog; reader: SegmentReader; health: Health },
    private readonly settings: Pick<TieredSettings, 'tieredStoreFileReservedTime'>,
  ) {
    this.keyQueries = new Pool(core.host.limits, declareLimit('tieredQueries'), MAX_KEY_QUERIES);
    this.waiting = new Pool(core.host.limits, declareLimit('tieredReads'), MAX_WAITING);
    const watched = async <T>(account: string, read: (reader: SegmentReader) => Promise<T>): Promise<T> => {
      this.waiting.requireRoom(account);
      this.waiting.add(account, 1);
      try {
        return await read(reader.chargedTo(account, core.host.timers));
      } catch (error) {
        health.failed('read', error);
        throw error;
      } finally {
        this.waiting.add(account, -1);
      }
    };
    // With access control, a user must not get a share for each of its topics through the broker's own reads.
    const accountOf = (topic: string): string => (core.tenants.hasAccessControl ? BY_OFFSET : topic);
    this.deps = { store: core.store, catalog, reader, watched, accountOf };
  }

  get reservedHours(): number {
    return this.settings.tieredStoreFileReservedTime;
  }

  get minLogOffset(): number {
    return this.deps.catalog.start;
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
