import type { Checksums } from '@batonmq/host';
import { RecordHeader, PropertyOffsets } from '@batonmq/message';

/** The record fields needed for compaction. An instance is reused across records. */
export class KeyedRecord {
  size = 0;
  /** Queue offset. */
  base = 0;
  storeTimestamp = 0;
  tagsCode = 0;
  /** The entire KEYS property, not split; empty if absent. */
  key = '';
  /** False for a tombstone, which deletes its key. */
  hasBody = false;
  private readonly header = new RecordHeader();
  private readonly properties = new PropertyOffsets();

  /** @returns the record size in bytes, or a `FOUND` value */
  read(bytes: Buffer, at: number, available: number): number {
    const { header, properties } = this;
    const found = header.read(bytes, at, available);
    if (found <= 0) return found;
    properties.scan(bytes, header.propertiesStart, header.propertiesEnd);
    this.size = found;
    this.base = header.queueOffset;
    this.storeTimestamp = header.storeTimestamp;
    this.tagsCode = properties.tagsCode(bytes);
    this.key = properties.keysStart === 0 ? '' : bytes.toString('utf8', properties.keysStart, properties.keysEnd);
    this.hasBody = header.bodyEnd > header.bodyStart;
    return found;
  }

  /** Whether the body of the record that was last read from `bytes` matches its CRC. */
  hasIntactBody(bytes: Buffer, checksums: Checksums): boolean {
    const { bodyStart, bodyEnd, bodyCrc } = this.header;
    return (checksums.crc32(bytes.subarray(bodyStart, bodyEnd)) & 0x7fff_ffff) === bodyCrc;
  }
}

/** Visits the complete records at the start of `bytes`. @returns the end position of the last one */
export function eachKeyedRecord(
  bytes: Buffer,
  record: KeyedRecord,
  visit: (record: KeyedRecord, bytes: Buffer) => void,
): number {
  let at = 0;
  while (at < bytes.length && record.read(bytes, at, bytes.length - at) > 0) {
    visit(record, bytes.subarray(at, at + record.size));
    at += record.size;
  }
  return at;
}
