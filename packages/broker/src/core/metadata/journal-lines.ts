import type { Checksums } from '@batonmq/host';
import type { Patch } from './patch';

/** Length and checksum of a file; `none`: there is no such file. */
export type Fingerprint = string;

/** One line of the metadata journal. */
export interface JournalEntry {
  /**
   * On a segment's first line: the checksum of the previous segment's last line. A mismatch invalidates the segment.
   */
  readonly after?: number;
  /** The JSON files include all changes from earlier segments. */
  readonly whole?: true;
  /** Patches, by file name. */
  readonly changes?: Readonly<Record<string, Patch>>;
  /** Fingerprints of the files as this broker wrote or found them, to detect changes by other programs. */
  readonly files?: Readonly<Record<string, Fingerprint>>;
}

const CHECKSUM_DIGITS = 8;

/**
 * Encodes lines as `checksum JSON`. Each CRC is seeded with the previous one, which invalidates everything after a torn
 * line, as well as stale disk contents.
 */
export class LineChain {
  /** Checksum of the last line. */
  last = 0;

  constructor(private readonly checksums: Pick<Checksums, 'crc32'>) {}

  /** Encodes the next line. Call `take` after writing it to advance the chain. */
  encode(entry: JournalEntry): Buffer {
    const json = Buffer.from(JSON.stringify(entry), 'utf8');
    return Buffer.concat([Buffer.from(`${hex(this.checksums.crc32(json, this.last))} `), json, Buffer.from('\n')]);
  }

  take(line: Buffer): void {
    this.last = parseInt(line.toString('latin1', 0, CHECKSUM_DIGITS), 16);
  }

  /** Yields the entries before the first invalid line. */
  *decode(bytes: Buffer): IterableIterator<JournalEntry> {
    let start = 0;
    for (let end = bytes.indexOf(0x0a); end >= 0; end = bytes.indexOf(0x0a, start)) {
      const line = bytes.subarray(start, end);
      start = end + 1;
      const json = line.subarray(CHECKSUM_DIGITS + 1);
      const stored = line.toString('latin1', 0, CHECKSUM_DIGITS + 1);
      if (stored !== `${hex(this.checksums.crc32(json, this.last))} `) return;
      this.take(line);
      yield JSON.parse(json.toString('utf8')) as JournalEntry;
    }
  }
}

const hex = (checksum: number): string => checksum.toString(16).padStart(CHECKSUM_DIGITS, '0');

export const fingerprintFrom = (bytes: number, checksum: number): Fingerprint => `${bytes}-${hex(checksum)}`;

export const fingerprintOf = (content: Buffer | undefined, checksums: Pick<Checksums, 'crc32'>): Fingerprint =>
  content === undefined ? 'none' : fingerprintFrom(content.length, checksums.crc32(content));
