import type { Timers } from '@batonmq/host';
import { yieldToEventLoop } from '@batonmq/host/internals';
import {
  type Segment,
  Block,
  FRAME_HEADER_BYTES,
  payloadOf,
  chunkName,
  blocksWithKey,
  decodeRunPage,
  Paging,
  runPageOf,
  type BlockLocation,
  type IndexHeader,
  type Run,
  type RunPage,
  type Extent,
} from '@batonmq/broker-store/internals';
import type { ReadCache } from './read-cache';
import type { SegmentSource } from './segment-source';

/** Parsed JSON takes about this many times the size of its text. */
const JSON_FACTOR = 4;

const blockKey = (segment: Segment, { chunk, position }: BlockLocation): string =>
  `${segment.folder}${chunk}@${position}`;

const pageKey = ({ folder, index }: Segment, [position]: Extent): string => `${folder}${index}@${position}`;

const chunkOf = ({ chunkStarts }: IndexHeader, logOffset: number): number =>
  chunkStarts.findLastIndex((start) => start <= logOffset);

/**
 * Loads, verifies and caches the parts of segments. Its promises reject with the errors of the source and the cache.
 */
export class SegmentReader {
  constructor(
    readonly source: SegmentSource,
    readonly cache: ReadCache,
    readonly account?: string,
    private readonly timers?: Pick<Timers, 'endOfTick'>,
  ) {}

  /** A reader whose downloads take the share of a user or topic. */
  chargedTo(account: string, timers: Pick<Timers, 'endOfTick'>): SegmentReader {
    return new SegmentReader(this.source, this.cache, account, timers);
  }

  /** A search can visit thousands of cached blocks without any I/O. */
  nextTick(): Promise<void> | undefined {
    return this.timers && yieldToEventLoop(this.timers);
  }

  header(segment: Segment): Promise<IndexHeader> {
    return this.json(segment, segment.header, (text) => JSON.parse(text) as IndexHeader);
  }

  /** The runs of a queue, in order. All callers share them. */
  async runs(segment: Segment, queueName: string): Promise<readonly Run[]> {
    // Before the download, because thousands of waiting reads must not each hold a page outside the cache.
    await this.nextTick();
    const extent = runPageOf(segment.folder + segment.index, await this.header(segment), queueName);
    return (await this.runPage(segment, extent)).get(queueName) ?? [];
  }

  runPage(segment: Segment, extent: Extent): Promise<RunPage> {
    return this.json(segment, extent, decodeRunPage);
  }

  /** The blocks that may have a key, in the order of their chunks. */
  async blocksWithKey(segment: Segment, hash: number): Promise<BlockLocation[]> {
    const { keyPages } = await this.header(segment);
    const path = segment.folder + segment.index;
    const extent = keyPages[new Paging(path, keyPages.length).ofKey(hash)] as Extent;
    const page = await this.load(pageKey(segment, extent), extent[1], () => this.frame(path, extent));
    await this.nextTick();
    return blocksWithKey(page, hash);
  }

  cachedBlock(segment: Segment, location: BlockLocation): Block | undefined {
    return this.cache.get(blockKey(segment, location));
  }

  block(segment: Segment, location: BlockLocation): Promise<Block> {
    const { chunk, position, bytes } = location;
    const fetch = async () => new Block(await this.frame(segment.folder + chunkName(chunk), [position, bytes]));
    return this.load(blockKey(segment, location), bytes, fetch);
  }

  /** Starts loading a block if there is capacity. A failure shows when the block is read. */
  prefetch(segment: Segment, location: BlockLocation): void {
    if (this.cache.hasSpareCapacity(this.account, location.bytes) && !this.cache.knows(blockKey(segment, location))) {
      this.block(segment, location).catch(() => {});
    }
  }

  /** All blocks of the chunk that contains a commit log offset. */
  async chunkAt(segment: Segment, logOffset: number): Promise<Block[]> {
    return this.chunk(segment, chunkOf(await this.header(segment), logOffset));
  }

  cachedChunkAt(segment: Segment, logOffset: number): Block[] | undefined {
    const header = this.cache.get<IndexHeader>(pageKey(segment, segment.header));
    return header && this.cache.get(segment.folder + chunkName(chunkOf(header, logOffset)));
  }

  /** All blocks of a chunk. */
  async chunk(segment: Segment, chunk: number): Promise<Block[]> {
    const path = segment.folder + chunkName(chunk);
    const bytes = (await this.header(segment)).chunkBytes[chunk] as number;
    const fetch = async (): Promise<Block[]> => {
      const object = await this.source.getFrames(path);
      if (object.length !== bytes) {
        throw this.source.inconsistent(`${path} has ${object.length} bytes, expected ${bytes}`);
      }
      const blocks: Block[] = [];
      for (let at = 0; at < bytes;) {
        const payload = payloadOf(object.subarray(at));
        blocks.push(new Block(payload));
        at += FRAME_HEADER_BYTES + payload.length;
      }
      return blocks;
    };
    return this.load(path, bytes, fetch);
  }

  private load<T>(key: string, bytes: number, fetch: () => Promise<T>): Promise<T> {
    return this.cache.load(key, bytes, fetch, this.account);
  }

  private json<T>(segment: Segment, extent: Extent, parse: (text: string) => T): Promise<T> {
    const path = segment.folder + segment.index;
    const fetch = async () => parse(String(await this.frame(path, extent)));
    return this.load(pageKey(segment, extent), JSON_FACTOR * extent[1], fetch);
  }

  private async frame(path: string, extent: Extent): Promise<Buffer> {
    return payloadOf(await this.source.getFrames(path, extent));
  }
}
