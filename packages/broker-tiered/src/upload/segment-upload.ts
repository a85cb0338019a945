import type { MetadataChange } from '@batonmq/broker';
import type { BrokerCore } from '@batonmq/broker/internals';
import {
  type SegmentQueue,
  type Segment,
  chunkName,
  extendTrail,
  type EncodedChunk,
  IndexBuilder,
} from '@batonmq/broker-store/internals';
import type { Bucket } from '../bucket';
import type { Catalog } from '../catalog';
import { nonce, segmentFolder } from '../format/paths';
import { readChunk } from './chunk-reader';
import type { UploadSession } from './upload-session';

const CHUNKS_IN_FLIGHT = 4;

export interface SegmentUploadDeps extends Pick<BrokerCore, 'host' | 'store' | 'topics'> {
  readonly bucket: Bucket;
  readonly catalog: Catalog;
  readonly session: UploadSession;
}

/** Uploads the commit log from `start` to the end of its sealed file, or until the index is full. */
export class SegmentUpload {
  private readonly folder: string;
  /** The fingerprints of the chunks that earlier attempts have verified, by path. */
  private readonly verified = new Map<string, number>();
  /** Where each chunk ends. A request of an earlier attempt may still take effect, so a chunk must not change. */
  private readonly ends: number[] = [];

  constructor(
    private readonly deps: SegmentUploadDeps,
    readonly start: number,
    private readonly fileEnd: number,
    private readonly chunkBytes: number,
  ) {
    const { history, epoch } = deps.catalog.state;
    this.folder = segmentFolder(history, start, epoch, nonce(deps.host));
  }

  /**
   * Uploads and verifies the objects. After a failure, another call continues with those that are left.
   * @returns the catalog changes, for `UploadSession.commitInParts`
   * @throws TieredError; HostError
   */
  async run(): Promise<Iterable<MetadataChange>> {
    const { host, topics, bucket, catalog, session } = this.deps;
    const { start, folder } = this;
    const index = new IndexBuilder(topics, catalog);
    const { end, firstMs, lastMs } = await this.uploadChunks(index);
    // Unlike a chunk, the index can differ between attempts, and an earlier request may still take effect.
    const name = `index-${nonce(host)}`;
    const { object, header } = await session.run(index.encode(host.checksums, folder + name));
    await bucket.putVerified(folder + name, object);
    const number = (catalog.lastBelow(start)?.number ?? 0) + 1;
    const segment: Segment = {
      number,
      start,
      end,
      folder,
      chunks: index.chunks,
      index: name,
      header,
      firstMs,
      lastMs,
    };
    return changesOf(catalog, index, segment);
  }

  private async uploadChunks(index: IndexBuilder): Promise<{ end: number; firstMs: number; lastMs: number }> {
    const { store, topics, bucket, session } = this.deps;
    const { fileEnd, ends } = this;
    const deletions = topics.deletionsAfter(this.start);

    const inFlight: Promise<void>[] = [];
    let start = this.start;
    let firstMs = Number.MAX_SAFE_INTEGER;
    let lastMs = 0;

    try {
      while (start < fileEnd && !index.isFull) {
        const number = index.chunks;
        const path = this.folder + chunkName(number);
        const limit = ends[number] ?? start + this.chunkBytes;
        const chunk = await readChunk(store.log, bucket, { start, limit, fileEnd, path, deletions }, ends[number]);
        session.check();
        ends[number] = chunk.end;

        if (chunk.blocks.length > 0) {
          index.addChunk(start, chunk);
          const upload = this.uploadChunk(path, chunk);
          upload.catch(() => {}); // awaited below
          if (inFlight.push(upload) >= CHUNKS_IN_FLIGHT) await inFlight.shift();
        }

        start = chunk.end;
        firstMs = Math.min(firstMs, chunk.firstMs);
        lastMs = Math.max(lastMs, chunk.lastMs);
      }

      await Promise.all(inFlight);
      return { end: start, firstMs, lastMs };
    } finally {
      await Promise.allSettled(inFlight);
    }
  }

  private async uploadChunk(path: string, { bytes, fingerprint }: EncodedChunk): Promise<void> {
    if (this.verified.get(path) === fingerprint) return;
    this.verified.delete(path);
    await this.deps.bucket.putVerified(path, bytes);
    this.verified.set(path, fingerprint);
  }
}

/** The segment comes last: until then every replica keeps its file, and another upload can repeat the other changes. */
function* changesOf(catalog: Catalog, index: IndexBuilder, segment: Segment): Generator<MetadataChange> {
  for (const [topic, added] of index.queues()) {
    yield catalog.changeQueues(topic, (queues) => ({
      ...queues,
      ...Object.fromEntries(added.map(([queueId, queue]) => [queueId, extended(queues[queueId], queue, segment)])),
    }));
  }
  yield catalog.segmentTable.change(String(segment.start), segment);
}

/** A queue after the upload of more of its messages. If they start at offset 0, it was deleted and created again. */
function extended(current: SegmentQueue | undefined, added: SegmentQueue, { number }: Segment): SegmentQueue {
  if (current === undefined || added.minOffset <= current.minOffset) return added;
  return { ...current, endOffset: added.endOffset, lastRun: added.lastRun, trail: extendTrail(current.trail, number) };
}
