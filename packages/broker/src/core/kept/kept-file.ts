/**
 * A kept file has the needed records of one range of the commit log, as one segment:
 *
 *     | chunk 0 | chunk 1 | ... | index | summary frame | bytes of that frame u32 |
 *
 * Each frame's checksum covers the file's name, so a file cannot pass for another. A file is never changed.
 */
import {
  FRAME_HEADER_BYTES,
  chunkName,
  damageOfFrames,
  payloadOf,
  type Extent,
  type Segment,
  type SegmentQueue,
} from '@batonmq/broker-store/internals';
import type { Host } from '@batonmq/host';
import { BrokerError } from '../../errors';

export const INDEX = 'index';
export const SUMMARY = 'summary';
export const TRAILER_BYTES = 4;

/** What one file has of one queue. */
export interface StoredPart extends SegmentQueue {
  readonly topic: string;
  readonly queueId: number;
  /** The store time of its last message. */
  readonly lastMs: number;
  /** The size of its records. One that is in several queues counts for one of them. */
  readonly bytes: number;
}

/** The JSON in a file's last frame. */
export interface Summary extends Pick<Segment, 'start' | 'end' | 'header' | 'firstMs' | 'lastMs'> {
  readonly writtenMs: number;
  /** See `IndexBuilder.load`. */
  readonly load: number;
  /** The commit log offset at which each chunk begins. The index has them too, but it can be rebuilt from these. */
  readonly chunkStarts: readonly number[];
  /** Where in the file each chunk begins, and then the index and the summary. */
  readonly positions: readonly number[];
  readonly parts: readonly StoredPart[];
}

export interface KeptFile extends Segment, Summary {
  readonly name: string;
  readonly bytes: number;
}

type FileHost = Pick<Host, 'files' | 'checksums'>;

/** Sorts in log order. The random part tells a file from the one that replaces it. */
export const newFileName = ({ random }: Pick<Host, 'random'>, start: number): string =>
  `${String(start).padStart(20, '0')}-${random.bytes(6).toString('hex')}`;

export const isFileName = (name: string): boolean => /^\d{20}-[\da-f]{12}$/.test(name);

export function keptFileOf(name: string, bytes: number, summary: Summary): KeptFile {
  return { ...summary, name, bytes, number: 0, folder: `${name}/`, chunks: summary.chunkStarts.length, index: INDEX };
}

export const damagedFile = (name: string, problem: string, cause?: unknown): BrokerError =>
  new BrokerError('QUEUE_DAMAGED', `the kept file ${name} ${problem}`, {
    hint: 'consumers wait until it is repaired from another replica; mqadmin doctor tells how to give it up',
    cause,
  });

/** @throws BrokerError QUEUE_DAMAGED; HostError */
export async function readKeptFile(host: FileHost, directory: string, name: string): Promise<KeptFile> {
  const path = `${directory}/${name}`;
  const bytes = host.files.stat(path)?.bytes;
  if (bytes === undefined) throw damagedFile(name, 'is missing');

  const end = bytes - TRAILER_BYTES;
  const size = end < 0 ? 0 : (await readBytes(host, path, [end, TRAILER_BYTES])).readUInt32BE(0);
  if (size < FRAME_HEADER_BYTES || size > end) throw damagedFile(name, 'has no summary');
  const frame = await readBytes(host, path, [end - size, size]);
  const damage = damageOfFrames(host.checksums, `${name}/${SUMMARY}`, 0, frame);
  if (damage !== undefined) throw damagedFile(name, `has a summary that ${damage}`);
  return keptFileOf(name, bytes, JSON.parse(payloadOf(frame).toString()) as Summary);
}

/**
 * Reads a chunk or the index, or an extent of it, without verifying it.
 * @param object `INDEX`, or the result of `chunkName`
 * @throws HostError
 */
export function readObject(
  host: FileHost,
  directory: string,
  { name, chunks, positions }: KeptFile,
  object: string,
  extent?: Extent,
): Promise<Buffer> {
  const number = object === INDEX ? chunks : Number(object);
  const start = positions[number] as number;
  const [position, bytes] = extent ?? [0, (positions[number + 1] as number) - start];
  return readBytes(host, `${directory}/${name}`, [start + position, bytes]);
}

/** The names of a file's chunks and of its index. */
export const objectsOf = ({ chunkStarts }: KeptFile): string[] => [...chunkStarts.map((_, at) => chunkName(at)), INDEX];

/** What lies beyond the end of the file reads as zeros, which fail their checksum. */
async function readBytes({ files }: FileHost, path: string, [position, bytes]: Extent): Promise<Buffer> {
  const target = Buffer.allocUnsafeSlow(bytes);
  const file = files.open(path, 'read');
  try {
    return target.fill(0, await file.read([target], position));
  } finally {
    file.close();
  }
}
