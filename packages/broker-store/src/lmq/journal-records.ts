import type { Checksums } from '@batonmq/host';

/**
 * The records of the LMQ journal. Each starts with its type (u8) and the id of its queue (u32). Big-endian; offsets,
 * positions and times are f64.
 *
 *     UNIT  | offset | phy | storeTimestamp | previous | jump | size i32 | tags code i32 | CRC of the record u32 |
 *     HEAD  | the fields of {@link Head}, in order | name length u8 | name |
 *     FREE  (the queue was deleted)
 */
export const RECORD = { unit: 1, head: 2, free: 3 } as const;
export const UNIT_RECORD_BYTES = 57;
/** Without the name. */
export const HEAD_RECORD_BYTES = 62;
export const FREE_RECORD_BYTES = 5;
/** In place of a journal position or a physical offset. */
export const NONE = -1;

const UNIT_CRC_AT = UNIT_RECORD_BYTES - 4;

/** One message of an LMQ. */
export interface Unit {
  /** Journal position of this unit. */
  readonly position: number;
  readonly id: number;
  readonly offset: number;
  readonly phy: number;
  readonly storeTimestamp: number;
  /** Journal position of the queue's previous unit. */
  readonly previous: number;
  /** Journal position of an earlier unit of the queue, to shorten searches. */
  readonly jump: number;
  readonly size: number;
  readonly tagsCode: number;
}

/** The state of an LMQ. If it has no unit, `minOffset` equals `maxOffset` and the last four fields are NONE. */
export interface Head {
  /** Offset of the first unit. Its record may have expired since. */
  readonly minOffset: number;
  readonly maxOffset: number;
  readonly lastStoreTimestamp: number;
  /** Physical offsets of the first and the last record. */
  readonly minPhy: number;
  readonly lastPhy: number;
  /** `position` and `jump` of the last unit. */
  readonly last: number;
  readonly lastJump: number;
}

/** A queue without units, whose next message gets `offset`. */
export function emptyHead(offset: number, lastStoreTimestamp: number): Head {
  const minOffset = offset;
  const maxOffset = offset;
  return { minOffset, maxOffset, lastStoreTimestamp, minPhy: NONE, lastPhy: NONE, last: NONE, lastJump: NONE };
}

/** The queue with `unit` as its last one. A unit without a predecessor restarts the queue. */
export function endingWith(head: Head, unit: Unit): Head {
  const isFirst = unit.previous === NONE;
  return {
    minOffset: isFirst ? unit.offset : head.minOffset,
    maxOffset: unit.offset + 1,
    lastStoreTimestamp: unit.storeTimestamp,
    minPhy: isFirst ? unit.phy : head.minPhy,
    lastPhy: unit.phy,
    last: unit.position,
    lastJump: unit.jump,
  };
}

export const idOf = (bytes: Buffer, at: number): number => bytes.readUInt32BE(at + 1);

export function writeRecordStart(bytes: Buffer, at: number, type: number, id: number): void {
  bytes[at] = type;
  bytes.writeUInt32BE(id, at + 1);
}

export function encodeUnit(bytes: Buffer, at: number, unit: Unit, checksums: Pick<Checksums, 'crc32'>): void {
  writeRecordStart(bytes, at, RECORD.unit, unit.id);
  bytes.writeDoubleBE(unit.offset, at + 5);
  bytes.writeDoubleBE(unit.phy, at + 13);
  bytes.writeDoubleBE(unit.storeTimestamp, at + 21);
  bytes.writeDoubleBE(unit.previous, at + 29);
  bytes.writeDoubleBE(unit.jump, at + 37);
  bytes.writeInt32BE(unit.size, at + 45);
  bytes.writeInt32BE(unit.tagsCode | 0, at + 49);
  bytes.writeUInt32BE(checksums.crc32(bytes.subarray(at, at + UNIT_CRC_AT)), at + UNIT_CRC_AT);
}

/** Whether `bytes` starts with an intact unit. */
export function isIntactUnit(bytes: Buffer, checksums: Pick<Checksums, 'crc32'>): boolean {
  const crc = checksums.crc32(bytes.subarray(0, UNIT_CRC_AT));
  return bytes[0] === RECORD.unit && crc === bytes.readUInt32BE(UNIT_CRC_AT);
}

export function decodeUnit(bytes: Buffer, at: number, position: number): Unit {
  return {
    position,
    id: idOf(bytes, at),
    offset: bytes.readDoubleBE(at + 5),
    phy: bytes.readDoubleBE(at + 13),
    storeTimestamp: bytes.readDoubleBE(at + 21),
    previous: bytes.readDoubleBE(at + 29),
    jump: bytes.readDoubleBE(at + 37),
    size: bytes.readInt32BE(at + 45),
    tagsCode: bytes.readInt32BE(at + 49),
  };
}

/** @param name at most 255 bytes */
export function encodeHead(bytes: Buffer, at: number, id: number, name: string, head: Head): void {
  writeRecordStart(bytes, at, RECORD.head, id);
  bytes.writeDoubleBE(head.minOffset, at + 5);
  bytes.writeDoubleBE(head.maxOffset, at + 13);
  bytes.writeDoubleBE(head.lastStoreTimestamp, at + 21);
  bytes.writeDoubleBE(head.minPhy, at + 29);
  bytes.writeDoubleBE(head.lastPhy, at + 37);
  bytes.writeDoubleBE(head.last, at + 45);
  bytes.writeDoubleBE(head.lastJump, at + 53);
  bytes[at + HEAD_RECORD_BYTES - 1] = bytes.write(name, at + HEAD_RECORD_BYTES);
}

export function decodeHead(bytes: Buffer, at: number): Head {
  return {
    minOffset: bytes.readDoubleBE(at + 5),
    maxOffset: bytes.readDoubleBE(at + 13),
    lastStoreTimestamp: bytes.readDoubleBE(at + 21),
    minPhy: bytes.readDoubleBE(at + 29),
    lastPhy: bytes.readDoubleBE(at + 37),
    last: bytes.readDoubleBE(at + 45),
    lastJump: bytes.readDoubleBE(at + 53),
  };
}

/** End of the HEAD record at `at`. */
export const headEnd = (bytes: Buffer, at: number): number =>
  at + HEAD_RECORD_BYTES + bytes.readUInt8(at + HEAD_RECORD_BYTES - 1);
