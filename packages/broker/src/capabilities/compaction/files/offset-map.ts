import type { Checksums } from '@batonmq/host';
import type { KeyedRecord } from './keyed-record';

/** Estimated memory per entry, excluding the key text. */
const ENTRY_BYTES = 64;
/** V8 hashes a string of over 16,383 characters by its length alone, so such keys would all collide. */
const MAX_KEY_LENGTH = 1024;

/** Maps each key to its latest queue offset, within a memory limit. @source CompactionLog.OffsetMap */
export class OffsetMap {
  /** Last queue offset added. Later messages are left for the next compaction. */
  last = -1;
  private readonly offsets = new Map<string, number>();
  private bytes = 0;

  constructor(
    private readonly maxBytes: number,
    private readonly checksums: Pick<Checksums, 'md5'>,
  ) {}

  /** @returns false if a new key would exceed the memory limit */
  add(fullKey: string, offset: number): boolean {
    const key = this.shortened(fullKey);
    if (!this.offsets.has(key)) {
      if (this.bytes > 0 && this.bytes + key.length + ENTRY_BYTES > this.maxBytes) return false;
      this.bytes += key.length + ENTRY_BYTES;
    }
    this.offsets.set(key, offset);
    this.last = offset;
    return true;
  }

  /** Whether to retain the message: it is not yet mapped, or is the latest of its key and not a tombstone. */
  keeps({ key, base, hasBody }: Readonly<Pick<KeyedRecord, 'key' | 'base' | 'hasBody'>>): boolean {
    return base > this.last || (hasBody && base >= (this.offsets.get(this.shortened(key)) ?? -1));
  }

  /** No property value has 0x02. RocketMQ compares all keys by their MD5. */
  private shortened(key: string): string {
    return key.length > MAX_KEY_LENGTH ? `\x02${this.checksums.md5(Buffer.from(key)).toString('hex')}` : key;
  }
}
