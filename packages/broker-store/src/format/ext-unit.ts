import { readInt64 } from '@batonmq/message';

/**
 * Size of an ext unit without its filter bitmap, which only RocketMQ writes and reads.
 *
 *     0            2               10                  18               20
 *     | size  i16  | tags code i64 | store time   i64  | bit map's i16  | bit map        big-endian
 *
 * @source ConsumeQueueExt.CqExtUnit
 */
const EXT_UNIT_BYTES = 20;

/** Size of the unit at `at`; 0 when there is none. */
export function extUnitSize(units: Buffer, at: number): number {
  if (at + EXT_UNIT_BYTES > units.length) return 0;
  const size = units.readInt16BE(at);
  return size < EXT_UNIT_BYTES ? 0 : size;
}

export function extTagsCode(units: Buffer, at: number): number {
  return readInt64(units, at + 2);
}
