import type { Bucket } from '../bucket';
import type { RemoteSegment } from '../catalog';
import { corruptObject } from '../errors';
import { Block } from '../format/block';
import { FRAME_HEADER_BYTES, payloadOf } from '../format/frame';
import { chunkName } from '../format/paths';
import {
  blocksWithKey,
  decodeRun,
  pageOf,
  pageOfQueue,
  type BlockLocation,
  type IndexHeader,
  type Run,
  type RunPage,
} from '../format/segment-index';
import type { Extent } from '../object-store';
import type { ReadCache } from './read-cache';

/** Parsed JSON takes about this many times the size of its text. */
const JSON_FACTOR = 4;

const blockKey = (segment: RemoteSegment, { chunk, position }: BlockLocation): string =>
  `${segment.folder}${chunk}@${position}`;

const pageKey = ({ folder, index }: RemoteSegment, [position]: Extent): string => `${folder}${index}@${position}`;

const chunkOf = ({ chunkStarts }: IndexHeader, logOffset: number): number =>
  chunkStarts.findLastIndex((start) => start <= logOffset);

/** Downloads, verifies and caches the parts of remote segments. Its promises reject with TieredError. */
export class SegmentReader {
  constructor(
    private readonly bucket: Bucket,
    readonly cache: ReadCache,
    private readonly account?: string,
  ) {}

  /** A reader whose downloads take the share of a user or topic. */
  chargedTo(account: string): SegmentReader {
    return new SegmentReader(this.bucket, this.cache, account);
  }

  header(segment: RemoteSegment): Promise<IndexHeader> {
    return this.json(segment, segment.header);
  }

  /** The runs of a queue, in order. */
  async runs(segment: RemoteSegment, queueName: string): Promise<Run[]> {
    const { runPages } = await this.header(segment);
    const page = await this.json<RunPage>(segment, runPages[pageOfQueue(queueName, runPages.length)] as Extent);
    return page[queueName]?.map(decodeRun) ?? [];
  }

  /** The blocks that may have a key, in the order of their chunks. */
  async blocksWithKey(segment: RemoteSegment, hash: number): Promise<BlockLocation[]> {
    const { keyPages } = await this.header(segment);
    const path = segment.folder + segment.index;
    const extent = keyPages[pageOf(hash, keyPages.length)] as Extent;
    return blocksWithKey(await this.load(pageKey(segment, extent), extent[1], () => this.frame(path, extent)), hash);
  }

  cachedBlock(segment: RemoteSegment, location: BlockLocation): Block | undefined {
    return this.cache.get(blockKey(segment, location));
  }

  block(segment: RemoteSegment, location: BlockLocation): Promise<Block> {
    const { chunk, position, bytes } = location;
    const fetch = async () => new Block(await this.frame(segment.folder + chunkName(chunk), [position, bytes]));
    return this.load(blockKey(segment, location), bytes, fetch);
  }

  /** Starts loading a block if there is capacity. A failure shows when the block is read. */
  prefetch(segment: RemoteSegment, location: BlockLocation): void {
    if (this.cache.hasSpareCapacity && !this.cache.knows(blockKey(segment, location)))
      this.block(segment, location).catch(() => {});
  }

  /** All blocks of the chunk that contains a commit log offset. */
  async chunkAt(segment: RemoteSegment, logOffset: number): Promise<Block[]> {
    return this.chunk(segment, chunkOf(await this.header(segment), logOffset));
  }

  cachedChunkAt(segment: RemoteSegment, logOffset: number): Block[] | undefined {
    const header = this.cache.get<IndexHeader>(pageKey(segment, segment.header));
    return header && this.cache.get(segment.folder + chunkName(chunkOf(header, logOffset)));
  }

  /** All blocks of a chunk. */
  async chunk(segment: RemoteSegment, chunk: number): Promise<Block[]> {
    const path = segment.folder + chunkName(chunk);
    const bytes = (await this.header(segment)).chunkBytes[chunk] as number;
    const fetch = async (): Promise<Block[]> => {
      const object = await this.bucket.getFrames(path);
      if (object.length !== bytes) throw corruptObject(path, `has ${object.length} bytes, expected ${bytes}`);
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

  private json<T>(segment: RemoteSegment, extent: Extent): Promise<T> {
    const path = segment.folder + segment.index;
    const fetch = async () => JSON.parse(String(await this.frame(path, extent))) as T;
    return this.load(pageKey(segment, extent), JSON_FACTOR * extent[1], fetch);
  }

  private async frame(path: string, extent: Extent): Promise<Buffer> {
    return payloadOf(await this.bucket.getFrames(path, extent));
  }
}
