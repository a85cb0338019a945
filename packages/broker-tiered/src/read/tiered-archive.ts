import { NotLoaded, type Archive, type ArchivedQueue, type BrokerCore, type KeyQuery } from '@batonmq/broker/internals';
import { hasKey, keyPrefixHash } from '@batonmq/broker-store/internals';
import { javaHash } from '@batonmq/message/internals';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { SharedCount } from '@batonmq/remoting/internals';
import type { Catalog, RemoteSegment } from '../catalog';
import { logOffsetOf, storeTimestampOf } from '../format/block';
import type { Health } from '../health';
import { QueueReader, type QueueReaderDeps } from './queue-reader';
import type { SegmentReader } from './segment-reader';

/** Segments whose indexes a query by key downloads concurrently. */
const SEGMENTS_AT_ONCE = 8;
/** Each holds its matches outside the cache. */
const MAX_KEY_QUERIES = 32;
/** Reads that share a download still hold their requests, until an unresponsive object store times out. */
const MAX_WAITING = 4096;
/** The limits are shared among users, or else topics. Reads by log offset, whose topic is unknown, then count as one. */
const BY_OFFSET = '';
/** The local index has a resolution of one second, and callers rely on that margin. */
const TIME_MARGIN_MS = 1000;

/** Serves the messages that the local log no longer has from the object store. */
export class TieredArchive implements Archive {
  private readonly deps: QueueReaderDeps;
  private readonly keyQueries = new SharedCount();
  private readonly waiting = new SharedCount();

  constructor(
    private readonly core: Pick<BrokerCore, 'store' | 'topics'>,
    { catalog, reader, health }: { catalog: Catalog; reader: SegmentReader; health: Health },
  ) {
    const watched = async <T>(account: string, read: (reader: SegmentReader) => Promise<T>): Promise<T> => {
      if (!this.waiting.allows(account, MAX_WAITING))
        throw new RequestRejected(
          ResponseCode.SYSTEM_BUSY,
          `${this.waiting.total} reads wait for the object store; try again`,
        );
      this.waiting.add(account, 1);
      try {
        return await read(reader.chargedTo(account));
      } catch (error) {
        health.failed('read', error);
        throw error;
      } finally {
        this.waiting.add(account, -1);
      }
    };
    this.deps = { store: core.store, catalog, reader, watched };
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
    if (blocks === undefined)
      throw new NotLoaded((user) => watched(user ?? BY_OFFSET, (charged) => charged.chunkAt(segment, logOffset)));
    const records = blocks.map((block) => block.record(block.indexOfLogOffset(logOffset)));
    return records.find((record) => logOffsetOf(record) === logOffset);
  }

  async queryByKey(query: KeyQuery, below: number): Promise<Buffer[]> {
    const account = query.user ?? query.topic;
    if (!this.keyQueries.allows(account, MAX_KEY_QUERIES))
      throw new RequestRejected(
        ResponseCode.SYSTEM_BUSY,
        `${this.keyQueries.total} queries by key are running; try again`,
      );
    this.keyQueries.add(account, 1);
    return this.deps
      .watched(account, (reader) => this.findByKey(reader, query, below))
      .finally(() => this.keyQueries.add(account, -1));
  }

  private async findByKey(reader: SegmentReader, query: KeyQuery, below: number): Promise<Buffer[]> {
    const { catalog } = this.deps;
    const { topic, key, kind, maxNum, isUnique } = query;
    // What the broker looks up in its own topics is pending, and so in the local log.
    if (this.core.topics.isClosed(topic)) return [];
    const [beginMs, endMs] = [query.beginMs - TIME_MARGIN_MS, query.endMs + TIME_MARGIN_MS];
    const inRange = ({ end, firstMs, lastMs }: RemoteSegment) => end <= below && lastMs >= beginMs && firstMs <= endMs;
    const matches = (record: Buffer): boolean => {
      const storedMs = storeTimestampOf(record);
      return storedMs >= beginMs && storedMs <= endMs && record.includes(key) && hasKey(record, topic, key, kind);
    };
    const hash = javaHash(key, keyPrefixHash(topic, kind));
    const segments = catalog.segments.filter(inRange).reverse();
    let found: Buffer[] = [];
    for (let at = 0; at < segments.length && found.length < (isUnique ? 1 : maxNum); at += SEGMENTS_AT_ONCE) {
      const some = segments.slice(at, at + SEGMENTS_AT_ONCE);
      const candidates = await Promise.all(some.map((segment) => reader.blocksWithKey(segment, hash)));
      for (const [index, segment] of some.entries()) {
        let chunk = -1;
        for (const location of candidates[index]?.reverse() ?? []) {
          // The blocks of a chunk overlap in the log, so any of them can have the latest match.
          if (location.chunk !== chunk && found.length >= maxNum) break;
          chunk = location.chunk;
          const records = (await reader.block(segment, location)).records().filter(matches).slice(-maxNum);
          // Copies, so that the result does not retain whole blocks.
          found = [...found, ...records.map((record) => Buffer.from(record))];
          found = found.sort((a, b) => logOffsetOf(a) - logOffsetOf(b)).slice(-maxNum);
        }
      }
    }
    return found;
  }
}
