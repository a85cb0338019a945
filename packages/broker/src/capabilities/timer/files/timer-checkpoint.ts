import type { Files } from '@batonmq/host';
import { parentDirectory, replaceFile } from '@batonmq/host/internals';
import { readInt64, writeInt64 } from '@batonmq/message';

const FILE_BYTES = 4096;
const USED_BYTES = 56;

/** RocketMQ's DataVersion. */
export interface CheckpointVersion {
  readonly stateVersion: number;
  readonly timestamp: number;
  readonly counter: number;
}

/**
 * RocketMQ's timer progress: `config/timercheck` (4096 bytes), whose first 56 bytes are the body of
 * GET_TIMER_CHECK_POINT. A message of the timer topic below `handled` is delivered if its slot is before `readTimeMs`.
 *
 *     0               8                  16              24                32..56
 *     | read time i64 | timer log's i64  | position i64  | handled    i64  | version 3 i64  |
 *
 * @source TimerCheckpoint
 */
export interface TimerCheckpoint {
  /** Time of the next slot to deliver, in epoch milliseconds. */
  readonly readTimeMs: number;
  /** Synced end of the timer log, in bytes. */
  readonly timerLogEnd: number;
  /** Messages below this queue offset are linked in the timer log. */
  readonly position: number;
  /** The `position` of the master. */
  readonly handled: number;
  readonly version: CheckpointVersion;
}

export function encodeTimerCheckpoint(check: TimerCheckpoint): Buffer {
  const bytes = Buffer.alloc(USED_BYTES);
  const { version } = check;
  const fields = [check.readTimeMs, check.timerLogEnd, check.position, check.handled];
  [...fields, version.stateVersion, version.timestamp, version.counter].forEach((value, i) =>
    writeInt64(bytes, value, i * 8),
  );
  return bytes;
}

/** Decodes a checkpoint file or response body. @returns undefined for fewer than 32 bytes */
export function decodeTimerCheckpoint(bytes: Buffer | undefined): TimerCheckpoint | undefined {
  if (bytes === undefined || bytes.length < 32) return undefined;
  const field = (at: number): number => (at + 8 <= bytes.length ? readInt64(bytes, at) : 0);
  return {
    readTimeMs: field(0),
    timerLogEnd: field(8),
    position: field(16),
    handled: field(24),
    version: { stateVersion: field(32), timestamp: field(40), counter: field(48) },
  };
}

/** Reads and writes `config/timercheck`. Methods throw HostError. */
export class TimerCheckpointFile {
  constructor(
    private readonly files: Files,
    private readonly path: string,
  ) {}

  /** @returns undefined if the file is missing or too short */
  read(): TimerCheckpoint | undefined {
    return decodeTimerCheckpoint(this.files.readAll(this.path));
  }

  async save(check: TimerCheckpoint): Promise<void> {
    const isNew = this.files.stat(this.path) === undefined;
    const file = this.files.open(this.path, 'create');
    try {
      if (file.bytes() !== FILE_BYTES) file.truncateSync(FILE_BYTES);
      file.writeSync(encodeTimerCheckpoint(check), 0, USED_BYTES, 0);
      await file.datasync();
    } finally {
      file.close();
    }
    if (isNew) await this.files.syncDirs([parentDirectory(this.path)]);
  }

  /**
   * Call before the timer log is deleted: a Java broker must then link the whole queue again. Durable when it resolves.
   */
  async forgetLinks(): Promise<void> {
    const content = this.withoutLinks();
    if (content !== undefined) await replaceFile(this.files, this.path, content);
  }

  /** Like `forgetLinks`, for a start or a truncation. */
  forgetLinksBlocking(): void {
    const content = this.withoutLinks();
    if (content !== undefined) this.files.replace(this.path, content);
  }

  /** @returns undefined if the file claims no links */
  private withoutLinks(): Buffer | undefined {
    const check = this.read();
    if (check === undefined || check.position === 0) return undefined;
    return Buffer.concat([encodeTimerCheckpoint({ ...check, timerLogEnd: 0, position: 0 })], FILE_BYTES);
  }
}
