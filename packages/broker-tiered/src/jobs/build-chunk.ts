import type { Checksums } from '@batonmq/host';
import { RecordHeader, FOUND, RecordCheck, parseLiteQueueName } from '@batonmq/message';
import { ChunkBuilder, type EncodedChunk } from '@batonmq/broker-store/internals';

/** Offsets are those of the commit log. */
export interface ChunkInput {
  /** The log from `start` on. It may be damaged, and may end anywhere. */
  readonly bytes: Buffer;
  readonly start: number;
  /** No record but the first ends after this. */
  readonly limit: number;
  readonly fileEnd: number;
  readonly path: string;
  /** The offset of each topic's last deletion, if that is after the segment's start. */
  readonly deletions: ReadonlyMap<string, number>;
}

export interface Chunk extends EncodedChunk {
  /** Where the next chunk starts: `start` if the first record is invalid or incomplete. */
  readonly end: number;
  /** For each record, its distance from `start` and its `RecordCheck.recordCrc`. */
  readonly recordCrcs: Uint32Array;
  /** The range of the store timestamps. */
  readonly firstMs: number;
  readonly lastMs: number;
}

/**
 * Lite topics and their cursors are never read from the bucket, and leave no tombstone that would remove their rows.
 */
const isIndexed = (name: string): boolean => parseLiteQueueName(name) === undefined;

/** Encodes the valid records at the start of `bytes`. */
export function buildChunk(checksums: Checksums, { bytes, start, limit, fileEnd, path, deletions }: ChunkInput): Chunk {
  const header = new RecordHeader();
  const check = new RecordCheck(checksums, false);
  const builder = new ChunkBuilder(deletions, isIndexed);
  const crcs: number[] = [];
  let at = 0;
  let firstMs = Number.MAX_SAFE_INTEGER;
  let lastMs = 0;
  for (;;) {
    const size = check.size(header, bytes, at, bytes.length - at, start + at);
    if (size === FOUND.blank && bytes.readInt32BE(at) === fileEnd - start - at) at = fileEnd - start;
    if (size <= 0 || builder.isFull || (at > 0 && start + at + size > limit)) break;
    builder.add(bytes, at, header);
    crcs.push(at, check.recordCrc(header, bytes, at));
    firstMs = Math.min(firstMs, header.storeTimestamp);
    lastMs = Math.max(lastMs, header.storeTimestamp);
    at += size;
  }
  return { ...builder.finish(checksums, path), end: start + at, recordCrcs: Uint32Array.from(crcs), firstMs, lastMs };
}
