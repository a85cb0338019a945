import type { Host } from '@batonmq/host';
import { parentDirectory } from '@batonmq/host/internals';

const MAGIC = 0x4c4d_5131;
const CRC_AT = 28;

/** Journal positions, with `first <= replayFrom <= syncedEnd`. */
export interface JournalRange {
  /** Start of the oldest file that is still needed. */
  readonly first: number;
  /** Start of the last complete snapshot. */
  readonly replayFrom: number;
  /** Missing data below this position is corruption, not an interrupted write. */
  readonly syncedEnd: number;
}

/**
 * `lmqindex/checkpoint`, overwritten in place. Without a valid one, the journal is discarded.
 *
 *     0        4           12               20              28
 *     | "LMQ1" | first f64 | replayFrom f64 | syncedEnd f64 | CRC u32 |
 */
export class JournalCheckpoint {
  private readonly path: string;
  private isEntrySynced = false;

  constructor(
    private readonly host: Pick<Host, 'files' | 'checksums'>,
    private readonly directory: string,
  ) {
    this.path = `${directory}/checkpoint`;
  }

  load(): JournalRange | 'missing' | 'corrupt' {
    const bytes = this.host.files.readAll(this.path);
    // A crash during the first save leaves an empty file.
    if (bytes === undefined || bytes.every((byte) => byte === 0)) return 'missing';
    if (bytes.length !== CRC_AT + 4 || bytes.readUInt32BE(0) !== MAGIC) return 'corrupt';
    if (bytes.readUInt32BE(CRC_AT) !== this.host.checksums.crc32(bytes.subarray(0, CRC_AT))) return 'corrupt';
    return { first: bytes.readDoubleBE(4), replayFrom: bytes.readDoubleBE(12), syncedEnd: bytes.readDoubleBE(20) };
  }

  /** Durable when it resolves. @throws HostError */
  async save({ first, replayFrom, syncedEnd }: JournalRange): Promise<void> {
    const { files, checksums } = this.host;
    const bytes = Buffer.alloc(CRC_AT + 4);
    bytes.writeUInt32BE(MAGIC, 0);
    bytes.writeDoubleBE(first, 4);
    bytes.writeDoubleBE(replayFrom, 12);
    bytes.writeDoubleBE(syncedEnd, 20);
    bytes.writeUInt32BE(checksums.crc32(bytes.subarray(0, CRC_AT)), CRC_AT);
    files.makeDirs(this.directory);
    const file = files.open(this.path, 'create');
    try {
      file.writeSync(bytes, 0, bytes.length, 0);
      await file.datasync();
    } finally {
      file.close();
    }
    if (!this.isEntrySynced) await files.syncDirs([this.directory, parentDirectory(this.directory)]);
    this.isEntrySynced = true;
  }

  /** Durable on return. @throws HostError */
  remove(): void {
    const { files } = this.host;
    this.isEntrySynced = false;
    files.remove(this.path);
    if (files.stat(this.directory) !== undefined) files.syncDir(this.directory);
  }
}
