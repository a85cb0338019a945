import type { MetadataChange } from '@batonmq/broker';
import type { BrokerCore } from '@batonmq/broker/internals';
import type { Bucket } from '../bucket';
import type { Catalog, RemoteQueue, RemoteSegment } from '../catalog';
import { chunkName, nonce, segmentFolder } from '../format/paths';
import { ChunkBuilder } from './chunk-builder';
import { IndexBuilder } from './index-builder';
import { LogReader } from './log-reader';
import type { UploadSession } from './upload-session';

const CHUNKS_IN_FLIGHT = 4;
/** Log bytes per event-loop tick: about a millisecond of work. */
const STEP_BYTES = 512 << 10;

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
   * @returns a function that computes the catalog changes; call it in the tick of the commit
   * @throws TieredError; HostError
   */
  async run(): Promise<() => MetadataChange[]> {
    const { host, topics, bucket, catalog, session } = this.deps;
    const { start, folder } = this;
    const index = new IndexBuilder(topics);
    const { end, firstMs, lastMs } = await this.uploadChunks(index);
    // Unlike a chunk, the index can differ between attempts, and an earlier request may still take effect.
    const name = `index-${nonce(host)}`;
    const { object, header } = await session.run(index.encode(host.checksums, folder + name));
    await bucket.putVerified(folder + name, object);
    const segment: RemoteSegment = { start, end, folder, chunks: index.chunks, index: name, header, firstMs, lastMs };
    // A long list is split into several records. The segment comes last, and the other changes can be repeated.
    return () => [
      ...[...index.queues()].map(([topic, added]) =>
        catalog.changeQueues(topic, (queues) => ({
          ...queues,
          ...Object.fromEntries(added.map(([queueId, queue]) => [queueId, extended(queues[queueId], queue)])),
        })),
      ),
      catalog.segmentTable.change(String(start), segment),
    ];
  }

  private async uploadChunks(index: IndexBuilder): Promise<{ end: number; firstMs: number; lastMs: number }> {
    const { host, store, topics, session } = this.deps;
    const reader = new LogReader(store.log, host.checksums, this.start, this.fileEnd);
    const inFlight: Promise<void>[] = [];
    let [firstMs, lastMs, pauseAt] = [Number.MAX_SAFE_INTEGER, 0, this.start + STEP_BYTES];
    try {
      let hasMore = reader.read();
      while (hasMore && !index.isFull) {
        const chunk = new ChunkBuilder(topics, reader.position);
        for (; hasMore && chunk.bytes < this.chunkBytes; hasMore = reader.read()) {
          chunk.add(reader.window, reader.at, reader.header);
          firstMs = Math.min(firstMs, reader.header.storeTimestamp);
          lastMs = Math.max(lastMs, reader.header.storeTimestamp);
          reader.advance();
          if (reader.position < pauseAt) continue;
          pauseAt = reader.position + STEP_BYTES;
          await session.pause();
        }
        const upload = this.uploadChunk(chunk, index);
        upload.catch(() => {}); // awaited below
        if (inFlight.push(upload) >= CHUNKS_IN_FLIGHT) await inFlight.shift();
        await session.pause();
      }
      await Promise.all(inFlight);
      return { end: hasMore ? reader.position : this.fileEnd, firstMs, lastMs };
    } finally {
      await Promise.allSettled(inFlight);
    }
  }

  private async uploadChunk(chunk: ChunkBuilder, index: IndexBuilder): Promise<void> {
    const path = this.folder + chunkName(index.chunks);
    const { object, fingerprint } = chunk.finish(this.deps.host.checksums, path, index);
    if (this.verified.get(path) === fingerprint) return;
    this.verified.delete(path);
    await this.deps.bucket.putVerified(path, object);
    this.verified.set(path, fingerprint);
  }
}

/** A queue after the upload of more of its messages. If they start at offset 0, it was deleted and created again. */
function extended(current: RemoteQueue | undefined, added: RemoteQueue): RemoteQueue {
  if (current === undefined || added.minOffset <= current.minOffset) return added;
  return { ...current, endOffset: added.endOffset, lastRun: added.lastRun };
}
