import type { Checksums } from '@batonmq/host';
import type { Configuration, HardState, History, LogPoint } from '../core/types';
import { corrupt } from './corrupt';
import { readU64, writeU64 } from './u64';

/**
 * Keys, in their order in the database:
 *
 *     "b"                  where the log begins
 *     "h"                  hard state
 *     "r" | index u64      a run of entries, the first of which is at `index`; see RunFormat
 *     "s"                  the snapshot's record
 *     "t" | index u64 | n u32    a piece of the snapshot's data
 *     "v"                  version of this format
 *     "w"                  the last batch: its number, the log's last index after it, and the version again
 */
export const Key = {
  base: Buffer.from('b'),
  hardState: Buffer.from('h'),
  snapshot: Buffer.from('s'),
  version: Buffer.from('v'),
  lastBatch: Buffer.from('w'),
  run: (first: number): Buffer => indexKey(0x72, first, 9),
  firstOf: (key: Buffer): number => readU64(key, 1),
  chunk(index: number, n: number): Buffer {
    const key = indexKey(0x74, index, 13);
    key.writeUInt32BE(n, 9);
    return key;
  },
};

/** Version 1 had one key per entry. */
export const FORMAT_VERSION = 2;
export const SNAPSHOT_PIECE_BYTES = 1 << 20;

function indexKey(prefix: number, index: number, bytes: number): Buffer {
  const key = Buffer.allocUnsafe(bytes);
  key[0] = prefix;
  writeU64(key, index, 1);
  return key;
}

export interface SnapshotRecord extends LogPoint {
  readonly bytes: number;
  readonly pieces: number;
  readonly crc: number;
  /** Absent in a restored snapshot, to which the initial configuration applies. */
  readonly configuration?: Configuration;
}

export interface LastBatch {
  /** From 1. */
  readonly batch: number;
  readonly lastIndex: number;
}

/** Encodes metadata records as a CRC-32 followed by JSON. */
export class LevelFormat {
  constructor(private readonly checksums: Checksums) {}

  crc32(bytes: Buffer): number {
    return this.checksums.crc32(bytes);
  }

  /** | crc u32 | JSON | */
  private encodeRecord(record: object): Buffer {
    const text = Buffer.from(JSON.stringify(record));
    const value = Buffer.alloc(4 + text.length);
    text.copy(value, 4);
    value.writeUInt32BE(this.checksums.crc32(text), 0);
    return value;
  }

  private decodeRecord(value: Buffer, what: string): Record<string, unknown> {
    if (value.length < 4 || value.readUInt32BE(0) !== this.checksums.crc32(value.subarray(4))) {
      throw corrupt(`${what} does not match its checksum`);
    }
    return JSON.parse(value.toString('utf8', 4)) as Record<string, unknown>;
  }

  encodeHardState(hardState: HardState): Buffer {
    return this.encodeRecord(hardState);
  }

  decodeHardState(value: Buffer): HardState {
    const record = this.decodeRecord(value, 'the hard state');
    const votedFor = record['votedFor'];
    const history = record['history'] as History | undefined;
    return {
      term: Number(record['term']),
      votedFor: typeof votedFor === 'string' ? votedFor : undefined,
      ...(history === undefined ? {} : { history }),
    };
  }

  encodeBase(base: LogPoint): Buffer {
    return this.encodeRecord({ index: base.index, term: base.term });
  }

  decodeBase(value: Buffer): LogPoint {
    const { index, term } = this.decodeRecord(value, 'the beginning of the log');
    return { index: Number(index), term: Number(term) };
  }

  encodeLastBatch(record: LastBatch): Buffer {
    return this.encodeRecord({ ...record, version: FORMAT_VERSION });
  }

  /** The format that wrote the last batch. Unlike the key "v", it has a checksum. */
  versionOf(lastBatch: Buffer): unknown {
    return this.decodeRecord(lastBatch, 'the record of the last batch')['version'];
  }

  decodeLastBatch(value: Buffer): LastBatch {
    const { batch, lastIndex } = this.decodeRecord(value, 'the record of the last batch');
    return { batch: Number(batch), lastIndex: Number(lastIndex) };
  }

  encodeSnapshot(record: SnapshotRecord): Buffer {
    return this.encodeRecord(record);
  }

  decodeSnapshot(value: Buffer): SnapshotRecord {
    const record = this.decodeRecord(value, 'the snapshot record');
    const { index, term, bytes, pieces, crc } = record;
    const configuration = record['configuration'] as Configuration | undefined;
    return {
      index: Number(index),
      term: Number(term),
      bytes: Number(bytes),
      pieces: Number(pieces),
      crc: Number(crc),
      ...(configuration === undefined ? {} : { configuration }),
    };
  }
}
