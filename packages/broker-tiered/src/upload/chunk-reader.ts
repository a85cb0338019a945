import type { BrokerCore } from '@batonmq/broker/internals';
import { BLANK_BYTES } from '@batonmq/message';
import type { Bucket } from '../bucket';
import { TieredError } from '../errors';
import type { Chunk, ChunkInput } from '../jobs/build-chunk';

type Log = Pick<BrokerCore['store']['log'], 'read' | 'readUnverified' | 'matchesChecksum'>;
type ChunkRange = Omit<ChunkInput, 'bytes'>;

/**
 * Builds a chunk from a sealed commit log file. The event loop touches the bytes only if they are damaged, or if the
 * first record alone exceeds the limit.
 * @param minEnd the chunk ends before damage, but not before this offset
 * @throws TieredError TIERED_LOCAL_CORRUPT; HostError
 */
export async function readChunk(log: Log, bucket: Bucket, range: ChunkRange, minEnd = range.start + 1): Promise<Chunk> {
  const { start, limit, fileEnd } = range;
  // With the head of the next record, which may mark the end of the file.
  const lengthTo = (end: number): number => Math.min(end + BLANK_BYTES, fileEnd) - start;
  const bytes = await log.readUnverified(start, lengthTo(limit)).catch(() => Buffer.alloc(0));
  const chunk = await bucket.buildChunk({ ...range, bytes });
  if (chunk.end >= minEnd && matchesChecksums(log, start, chunk)) return chunk;

  // A verified read ends before damage, and starts its repair.
  const head = readVerified(log, start, BLANK_BYTES);
  const firstEnd = start + (head.length < BLANK_BYTES ? 0 : head.readInt32BE(0));
  const verified = readVerified(log, start, lengthTo(Math.max(limit, firstEnd)));
  const retry = await bucket.buildChunk({ ...range, bytes: verified });
  if (retry.end >= minEnd) return retry;
  throw new TieredError('TIERED_LOCAL_CORRUPT', `the commit log has no valid record at offset ${retry.end}`, {
    hint: 'uploads wait until it has been repaired from another replica, or given up',
  });
}

function matchesChecksums(log: Log, start: number, { recordCrcs }: Chunk): boolean {
  for (let at = 0; at < recordCrcs.length; at += 2) {
    if (!log.matchesChecksum(start + (recordCrcs[at] as number), recordCrcs[at + 1] as number)) return false;
  }
  return true;
}

/** @returns a copy */
function readVerified(log: Log, start: number, length: number): Buffer {
  const parts: Buffer[] = [];
  for (let done = 0; done < length;) {
    const part = log.read(start + done, length - done);
    if (part === undefined) break;
    parts.push(part);
    done += part.length;
  }
  return Buffer.concat(parts);
}
