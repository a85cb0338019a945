import type { ReplicaLog } from '@batonmq/broker-store';
import type { Checksums } from '@batonmq/host';
import { RecordHeader } from '@batonmq/message';
import { BLANK_BYTES, FOUND, RecordCheck } from '@batonmq/message/internals';
import { TieredError } from '../errors';

const WINDOW_BYTES = 1 << 20;

/** Reads and verifies the records of one sealed commit log file. */
export class LogReader {
  /** Describes the current record, which is in `window` at `at`. Windows are never overwritten. */
  readonly header = new RecordHeader();
  window: Buffer = Buffer.alloc(0);
  at = 0;
  private readonly check: RecordCheck;

  /** @param position commit log offset of the current record */
  constructor(
    private readonly log: Pick<ReplicaLog, 'read'>,
    checksums: Checksums,
    public position: number,
    private readonly fileEnd: number,
  ) {
    this.check = new RecordCheck(checksums, false);
  }

  /**
   * Reads the record at `position`.
   * @returns false at the end of the file
   * @throws TieredError TIERED_LOCAL_CORRUPT; HostError
   */
  read(): boolean {
    const left = this.fileEnd - this.position;
    let found = this.decode();
    if (found === FOUND.incomplete) found = this.load(Math.min(WINDOW_BYTES, left));
    if (found === FOUND.incomplete && this.header.size + BLANK_BYTES <= left) found = this.load(this.header.size);
    if (found > 0) return true;
    if (found === FOUND.blank && this.window.readInt32BE(this.at) === left) return false;
    throw new TieredError('TIERED_LOCAL_CORRUPT', `the commit log has no valid record at offset ${this.position}`, {
      hint: 'uploads wait until it has been repaired from another replica, or given up',
    });
  }

  /** Moves past the current record. */
  advance(): void {
    this.at += this.header.size;
    this.position += this.header.size;
  }

  private decode(): number {
    return this.check.size(this.header, this.window, this.at, this.window.length - this.at, this.position);
  }

  private load(bytes: number): number {
    const parts: Buffer[] = [];
    for (let done = 0; done < bytes;) {
      const part = this.log.read(this.position + done, bytes - done);
      if (part === undefined) break;
      parts.push(part);
      done += part.length;
    }
    this.window = parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);
    this.at = 0;
    return this.decode();
  }
}
