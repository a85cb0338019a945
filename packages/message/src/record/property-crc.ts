import { includesBytes } from '../includes-bytes';

/**
 * Name of the last property of a record with `enabledAppendPropCRC`. Its value is the CRC of all preceding bytes, so it
 * also covers the header, topic and properties. Ten decimal digits, least significant first.
 *
 *     "__CRC32#" 0x01 "4449435561" 0x02
 *
 * @source MessageExtEncoder
 */
export const PROPERTY_CRC = '__CRC32#';
const NAME = Buffer.from(`${PROPERTY_CRC}\u0001`, 'latin1');
const DIGITS = 10;
const PAIR_END = 2;
const ZERO = 0x30;
/** Encoded size of the CRC property, including separators. */
export const PROPERTY_CRC_BYTES = NAME.length + DIGITS + 1;

/** Writes the CRC property at `at`. @param crc CRC-32 of the record up to `at`; the low 31 bits are stored */
export function writePropertyCrc(target: Buffer, at: number, crc: number): void {
  let position = at + NAME.copy(target, at);
  for (let i = 0, left = crc & 0x7fff_ffff; i < DIGITS; i++, left = Math.floor(left / 10)) {
    target[position++] = ZERO + (left % 10);
  }
  target[position] = PAIR_END;
}

/** Reads the CRC property of the record that ends at `end`; undefined if it has none. */
export function propertyCrcBefore(bytes: Buffer, end: number): number | undefined {
  const at = end - PROPERTY_CRC_BYTES;
  if (at < 0 || bytes[end - 1] !== PAIR_END || !includesBytes(bytes, at, at + NAME.length, NAME)) return undefined;
  let crc = 0;
  for (let position = end - 2; position >= at + NAME.length; position--) {
    const digit = (bytes[position] as number) - ZERO;
    if (digit < 0 || digit > 9) return undefined;
    crc = crc * 10 + digit;
  }
  return crc;
}

const ZERO_RUN = Buffer.alloc(8);

/**
 * Whether encoded properties have the zeros that a partial write or a lost sector leaves. Clients can send them too.
 */
export function looksUnwritten(bytes: Buffer): boolean {
  return bytes.at(-1) === 0 || bytes.includes(ZERO_RUN);
}

const SECTOR_BYTES = 512;

/**
 * Whether the disk may have an earlier version of a sector, although it has the next one. That can leave a single zero.
 * @param position of the bytes in the log
 */
export function endsSectorWithZero(bytes: Buffer, position: number): boolean {
  for (let at = SECTOR_BYTES - 1 - (position % SECTOR_BYTES); at < bytes.length; at += SECTOR_BYTES) {
    if (bytes[at] === 0) return true;
  }
  return false;
}
