import { readInt64, writeInt64 } from '@batonmq/message/internals';

/**
 * Size of an ext unit without its filter bitmap, which only RocketMQ writes and reads.
 *
 *     0            2               10                  18               20
 *     | size  i16  | tags code i64 | store time   i64  | bit map's i16  | bit map        big-endian
 *
 * @source ConsumeQueueExt.CqExtUnit
 */
export const EXT_UNIT_BYTES = 20;
/** End-of-file marker, stored in the size field. */
export const EXT_END = -1;
/** Space reserved for the end-of-file marker. @source ConsumeQueueExt.END_BLANK_DATA_LENGTH */
export const EXT_END_BYTES = 4;

/** Writes a unit of `EXT_UNIT_BYTES`, with an empty bitmap. */
export function writeExtUnit(target: Buffer, at: number, tagsCode: number, storeTimestamp: number): void {
  target.writeInt16BE(EXT_UNIT_BYTES, at);
  writeInt64(target, tagsCode, at + 2);
  writeInt64(target, storeTimestamp, at + 10);
  target.writeInt16BE(0, at + 18);
}

/** Size of the unit at `at`; 0 when there is none. */
export function extUnitSize(units: Buffer, at: number): number {
  if (at + EXT_UNIT_BYTES > units.length) return 0;
  const size = units.readInt16BE(at);
  return size < EXT_UNIT_BYTES ? 0 : size;
}

export function extTagsCode(units: Buffer, at: number): number {
  return readInt64(units, at + 2);
}
