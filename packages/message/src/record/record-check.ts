import type { Checksums } from '@batonmq/host';
import { PROPERTY_CRC_BYTES, endsSectorWithZero, looksUnwritten, propertyCrcBefore } from './property-crc';
import { FOUND, type RecordHeader } from './layout';

/** From this size on, reading a body twice costs more than the calls that it takes to leave it out. */
const LARGE_BODY_BYTES = 4096;

/** Verifies the body CRC of records and, optionally, the CRC property that covers the entire record. */
export class RecordCheck {
  /** @param wholeRecord also verify the CRC property of records that have one */
  constructor(
    private readonly checksums: Pick<Checksums, 'crc32'>,
    private readonly wholeRecord: boolean,
  ) {}

  /** Whether the CRCs match. @param header the decoded header of the complete record at `buffer[at]` */
  crcMatches(header: RecordHeader, buffer: Buffer, at: number): boolean {
    const body = this.crc(buffer, header.bodyStart, header.bodyEnd);
    if (body !== header.bodyCrc) return false;
    return !this.wholeRecord || this.propertyCrcMatches(header, buffer, at) !== false;
  }

  /** Whether a record that passes `crcMatches` was torn after its body, where the body's CRC cannot tell. */
  isTorn(header: RecordHeader, buffer: Buffer, at: number): boolean {
    if (buffer.subarray(header.topicStart, header.topicEnd).includes(0)) return true;
    const properties = buffer.subarray(header.propertiesStart, header.propertiesEnd);
    const start = header.physicalOffset + header.propertiesStart - at;
    const hasHole = looksUnwritten(properties) || endsSectorWithZero(properties, start);
    return hasHole && this.propertyCrcMatches(header, buffer, at) !== true;
  }

  /** Undefined if the record has no CRC property. */
  private propertyCrcMatches(header: RecordHeader, buffer: Buffer, at: number): boolean | undefined {
    const end = at + header.size;
    const written = end - header.propertiesStart < PROPERTY_CRC_BYTES ? undefined : propertyCrcBefore(buffer, end);
    return written === undefined ? undefined : written === this.crc(buffer, at, end - PROPERTY_CRC_BYTES);
  }

  /**
   * Decodes the record at `at` into `header` and validates its framing, CRCs and physical offset (`offset`).
   * @param available number of readable bytes from `at`
   * @returns the record size, or a `FOUND` value
   */
  size(header: RecordHeader, buffer: Buffer, at: number, available: number, offset: number): number {
    const found = header.read(buffer, at, available);
    if (found <= 0) return found;
    return header.physicalOffset === offset && this.crcMatches(header, buffer, at) ? found : FOUND.bad;
  }

  /** A CRC-32 of the whole record. It covers a large body only through the body CRC in the record's header. */
  recordCrc(header: RecordHeader, buffer: Buffer, at: number): number {
    const { checksums } = this;
    const end = at + header.size;
    if (!this.hasLargeBody(header)) return checksums.crc32(view(buffer, at, end));
    return checksums.crc32(view(buffer, header.bodyEnd, end), checksums.crc32(view(buffer, at, header.bodyStart)));
  }

  /** Whether the body CRC must be verified in addition to `recordCrc`. */
  protected hasLargeBody({ bodyStart, bodyEnd }: RecordHeader): boolean {
    return bodyEnd - bodyStart >= LARGE_BODY_BYTES;
  }

  /** The lower 31 bits of the CRC-32, as RocketMQ stores it. */
  private crc(buffer: Buffer, start: number, end: number): number {
    return this.checksums.crc32(view(buffer, start, end)) & 0x7fff_ffff;
  }
}

/** `subarray` would add a third to the time for a record of 1 KB. */
const view = (buffer: Buffer, start: number, end: number): Uint8Array =>
  new Uint8Array(buffer.buffer, buffer.byteOffset + start, end - start);
