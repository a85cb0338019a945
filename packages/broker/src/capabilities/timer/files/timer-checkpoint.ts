import { parentDirectory, type Files } from '@batonmq/host';
import { readInt64, writeInt64 } from '@batonmq/message';

const FILE_BYTES = 4096;
const RMQ_BYTES = 56;
const USED_BYTES = 72;

/**
 * Delivery progress of the timer. A message of the timer topic with a queue offset below `handled` has been delivered
 * if its slot is before `readTimeMs`, and is in the wheel otherwise.
 */
export interface TimerProgress {
  /** Time of the next slot to deliver, in epoch milliseconds. */
  readonly readTimeMs: number;
  /** Messages below this queue offset are linked in the synced timer log. */
  readonly position: number;
  /** Queue offset reached by the delivering broker; `position <= handled`. */
  readonly handled: number;
  /** A commit log offset that covers all messages delivered so far; -1 if unknown. */
  readonly logEnd: number;
}

/** RocketMQ's DataVersion. */
export interface CheckpointVersion {
  readonly stateVersion: number;
  readonly timestamp: number;
  readonly counter: number;
}

/**
 * The timer checkpoint: `config/timercheck` (4096 bytes), whose first 56 bytes are the body of GET_TIMER_CHECK_POINT.
 * The last two fields are BatonMQ extensions. Java brokers do not update them, so `log end` is valid only if both read
 * times are equal.
 *
 *     0               8                  16              24                32..56           56            64
 *     | read time i64 | timer log's i64  | position i64  | handled    i64  | version 3 i64  | log end i64 | read time i64 |
 *
 * @source TimerCheckpoint
 */
export interface TimerCheckpoint extends TimerProgress {
  /** Synced end of the timer log, in bytes. */
  readonly timerLogEnd: number;
  readonly version: CheckpointVersion;
}

/** Encodes the 56 bytes that RocketMQ defines, without `logEnd`. */
export function encodeTimerCheckpoint(check: TimerCheckpoint): Buffer {
  const bytes = Buffer.alloc(RMQ_BYTES);
  const { version } = check;
  const fields = [check.readTimeMs, check.timerLogEnd, check.position, check.handled];
  [...fields, version.stateVersion, version.timestamp, version.counter].forEach((value, i) =>
    writeInt64(bytes, value, i * 8),
  );
  return bytes;
}

/** Decodes a checkpoint file or response body. @returns undefined for fewer than 32 bytes */
export function decodeTimerCheckpoint(bytes: Buffer): TimerCheckpoint | undefined {
  if (bytes.length < 32) return undefined;
  const field = (at: number): number => (at + 8 <= bytes.length ? readInt64(bytes, at) : 0);
  const readTimeMs = field(0);
  const own = bytes.length >= USED_BYTES && field(64) === readTimeMs && readTimeMs !== 0;
  return {
    readTimeMs,
    timerLogEnd: field(8),
    position: field(16),
    handled: field(24),
    version: { stateVersion: field(32), timestamp: field(40), counter: field(48) },
    logEnd: own ? field(56) : -1,
  };
}

/** Reads and writes `config/timercheck`. */
export class TimerCheckpointFile {
  constructor(
    private readonly files: Files,
    private readonly path: string,
  ) {}

  /** @returns undefined if the file is missing or too short */
  load(): TimerCheckpoint | undefined {
    const bytes = this.files.readAll(this.path);
    return bytes === undefined || bytes.length === 0 ? undefined : decodeTimerCheckpoint(bytes);
  }

  /** Writes and syncs the checkpoint. @throws HostError */
  async save(check: TimerCheckpoint): Promise<void> {
    const bytes = Buffer.alloc(USED_BYTES);
    encodeTimerCheckpoint(check).copy(bytes);
    writeInt64(bytes, check.logEnd, RMQ_BYTES);
    writeInt64(bytes, check.readTimeMs, RMQ_BYTES + 8);
    const isNew = this.files.stat(this.path) === undefined;
    const file = this.files.open(this.path, 'create');
    try {
      if (file.bytes() !== FILE_BYTES) file.truncateSync(FILE_BYTES);
      file.writeSync(bytes, 0, bytes.length, 0);
      await file.datasync();
    } finally {
      file.close();
    }
    if (isNew) this.files.syncDir(parentDirectory(this.path));
  }
}
