/**
 * The three sources of a kept file: the log, other kept files, and another replica. Each yields records in log order.
 */
import type { MessageStore } from '@batonmq/broker-store';
import { Block, FRAME_HEADER_BYTES, chunkName, damageOfFrames, logOffsetOf } from '@batonmq/broker-store/internals';
import type { Host } from '@batonmq/host';
import { FOUND, RecordHeader } from '@batonmq/message';
import { readObject, type KeptFile } from './kept-file';
import type { KeptFiles } from './kept-files';

const PAGE_BYTES = 512 << 10;
/** What `ReplicaLog.load` guarantees to be in memory. */
const READ_BYTES = 128 << 10;
/** The size and the magic number of a record. */
const HEAD_BYTES = 8;

/** Whole, verified records. A source has no other records below the commit log offset `next`. */
export interface RecordPage {
  readonly records: Buffer;
  readonly next: number;
}

export const emptyPage = (next: number): RecordPage => ({ records: Buffer.alloc(0), next });

/**
 * @param from where a record begins, in a completed file
 * @returns undefined if that record is damaged, or if its file is gone
 * @throws HostError
 */
export async function readLogPage({ log }: MessageStore, from: number, to: number): Promise<RecordPage | undefined> {
  const fileEnd = from - (from % log.fileSize) + log.fileSize;
  const parts: Buffer[] = [];
  let length = 0;
  for (let wanted = PAGE_BYTES; length < wanted && from + length < fileEnd;) {
    await log.load(from + length);
    const part = log.read(from + length, READ_BYTES);
    if (part === undefined || part.length === 0) break;
    if (length === 0 && part.length >= HEAD_BYTES && !isBlank(part, 0)) wanted = Math.max(wanted, part.readInt32BE(0));
    parts.push(part);
    length += part.length;
  }

  const bytes = Buffer.concat(parts);
  const header = new RecordHeader();
  let at = 0;
  while (from + at < to && header.read(bytes, at, length - at) > 0) at += header.size;
  const next = Math.min(to, isBlank(bytes, at) ? fileEnd : from + at);
  return next > from ? { records: bytes.subarray(0, at), next } : undefined;
}

const isBlank = (bytes: Buffer, at: number): boolean =>
  new RecordHeader().read(bytes, at, bytes.length - at) === FOUND.blank;

/** Reads the blocks of a chunk. */
export type ChunkReader = (file: KeptFile, chunk: number) => Promise<Block[]>;

/** @returns a reader that fails with BrokerError QUEUE_DAMAGED */
export function wholeChunks(files: KeptFiles): ChunkReader {
  return async (file, chunk) => blocksIn(await files.getFrames(file.folder + chunkName(chunk)), () => true);
}

/** @returns a reader that leaves out the blocks that are damaged, or cannot be found behind damage */
export function intactBlocks(host: Host, { directory }: KeptFiles): ChunkReader {
  return async (file, chunk) => {
    const bytes = await readObject(host, directory, file, chunkName(chunk)).catch(() => Buffer.alloc(0));
    const path = file.folder + chunkName(chunk);
    return blocksIn(bytes, (frame, at) => damageOfFrames(host.checksums, path, at, frame) === undefined);
  };
}

function blocksIn(chunk: Buffer, isIntact: (frame: Buffer, position: number) => boolean): Block[] {
  const blocks: Block[] = [];
  for (let at = 0; at + FRAME_HEADER_BYTES < chunk.length;) {
    const frame = chunk.subarray(at, at + FRAME_HEADER_BYTES + chunk.readUInt32BE(at));
    if (isIntact(frame, at)) blocks.push(new Block(frame.subarray(FRAME_HEADER_BYTES)));
    at += frame.length;
  }
  return blocks;
}

/** The records of the next chunk, dead ones included. */
export async function readKeptPage(files: KeptFiles, read: ChunkReader, from: number, to: number): Promise<RecordPage> {
  const [file] = files.catalog.between(from, to - 1);
  if (file === undefined) return emptyPage(to);
  const { chunkStarts } = file;
  const chunk = Math.max(
    0,
    chunkStarts.findLastIndex((start) => start <= from),
  );
  const next = Math.min(to, chunkStarts[chunk + 1] ?? file.end);
  const reading = read(file, chunk);
  files.protect(reading);

  const records = (await reading)
    .flatMap((block) => block.records())
    .map((record) => ({ record, offset: logOffsetOf(record) }))
    .filter(({ offset }) => offset >= from && offset < next)
    .sort((a, b) => a.offset - b.offset);
  return { records: Buffer.concat(records.map(({ record }) => record)), next };
}
