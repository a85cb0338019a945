import type { KeyedRecord } from './keyed-record';

/** Estimated memory per entry, excluding the key text. */
const ENTRY_BYTES = 64;

/** Maps each key to its latest queue offset, within a memory limit. @source CompactionLog.OffsetMap */
export class OffsetMap {
  /** Last queue offset added. Later messages are left for the next compaction. */
  last = -1;
  private readonly offsets = new Map<string, number>();
  private bytes = 0;

  constructor(private readonly maxBytes: number) {}

  /** @returns false if a new key would exceed the memory limit */
  add(key: string, offset: number): boolean {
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
    return base > this.last || (hasBody && base >= (this.offsets.get(key) ?? -1));
  }
}
