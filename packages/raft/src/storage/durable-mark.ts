import type { Checksums, Files, OpenFile } from '@batonmq/host';
import { isDamage } from './level-files';
import { readU64, writeU64 } from './u64';

const BYTES = 12;

/**
 * The number of the last batch that is known to be synced, kept outside LevelDB, which takes a damaged batch for a torn
 * write and drops it. It is written after that sync, and not synced itself: an older or unreadable mark only proves less.
 *
 *     0            4             12
 *     | crc  u32   | batch  u64  |
 */
export class DurableMark {
  private file: OpenFile | undefined;
  private readonly bytes = Buffer.alloc(BYTES);

  constructor(
    private readonly files: Files,
    private readonly checksums: Checksums,
    private readonly path: string,
  ) {}

  /** @returns 0 if there is no valid mark @throws HostError */
  read(): number {
    let bytes: Buffer | undefined;
    try {
      bytes = this.files.readAll(this.path);
    } catch (error) {
      if (!isDamage(error)) throw error;
      this.files.removeTree(this.path);
    }
    if (bytes?.length !== BYTES) return 0;
    const isValid = bytes.readUInt32BE(0) === this.checksums.crc32(bytes.subarray(4));
    return isValid ? readU64(bytes, 4) : 0;
  }

  /** @throws HostError */
  write(batch: number): void {
    const { bytes } = this;
    writeU64(bytes, batch, 4);
    bytes.writeUInt32BE(this.checksums.crc32(bytes.subarray(4)), 0);
    (this.file ??= this.files.open(this.path, 'create')).writeSync(bytes, 0, BYTES, 0);
  }

  close(): void {
    this.file?.close();
    this.file = undefined;
  }
}
