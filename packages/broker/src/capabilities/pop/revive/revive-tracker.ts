import { ChurnMap } from '@batonmq/host/internals';
import type { Ack } from '../records/ack';
import { pointKey, reviveTime, type CheckPoint } from '../records/check-point';
import { OpenByGroup } from './open-by-group';

/** A checkpoint that has not been fully processed. */
export interface OpenCheckpoint {
  point: CheckPoint;
  /** Commit log offset of its record. */
  writtenAt: number;
  /** When its messages are revived, in epoch ms. */
  dueMs: number;
  /** In the revive queue. */
  readonly offset: number;
  /** Queue offsets of the unacked messages. The caller removes each one after reviving it. */
  readonly left: Set<number>;
}

/**
 * Acks are delivered one second after their checkpoint. All timely acks have been read once the queue's delivery time
 * is this far past the revive time.
 * @source PopAckConstants.ackTimeInterval
 */
const ACK_GRACE_MS = 2000;
/**
 * Limits the memory of open checkpoints, and is enough for a few seconds of them. Above the limit, the checkpoints of
 * the group that uses the most memory are revived without waiting for their acks. That group may get duplicates, but
 * loses nothing.
 */
const MAX_OPEN_BYTES = 64 << 20;

/** Estimated heap use. Each name is also in the key, and a character can take two bytes. */
const bytesOf = ({ topic, group, brokerName, offsets }: CheckPoint): number =>
  600 + 4 * (topic.length + group.length + brokerName.length) + 32 * offsets.length;

/**
 * Matches the checkpoints and acks of one revive queue, which arrive in delivery time order. Determines the messages to
 * revive and the offset to commit. Pure.
 * @source PopReviveService
 */
export class ReviveTracker {
  private readonly open = new ChurnMap<string, OpenCheckpoint>();
  /** Delivery time of the last record read. It can go back after a failover, when acks are delivered again. */
  private delivered = 0;
  private lastReviveTime = 0;
  private readonly byGroup = new OpenByGroup<OpenCheckpoint>();

  constructor(
    /** Offset of the last record that was read. */
    private lastRead: number,
    private readonly maxOpenBytes = MAX_OPEN_BYTES,
  ) {}

  get next(): number {
    return this.lastRead + 1;
  }

  get openCount(): number {
    return this.open.size;
  }

  /** Revive time of the oldest open checkpoint; undefined if there is none. */
  get firstReviveTime(): number | undefined {
    const [first] = this.open.values();
    return first?.dueMs;
  }

  /** @param deliverMs the record's scheduled delivery time; 0 unless the timer delivered it */
  readPoint(offset: number, deliverMs: number, point: CheckPoint, writtenAt = Infinity): void {
    this.note(offset, deliverMs);
    this.lastReviveTime = Math.max(reviveTime(point), this.open.size === 0 ? 0 : this.lastReviveTime);
    const key = pointKey(point);
    const known = this.open.get(key);
    // The same key appears twice if the timer repeats a checkpoint, or two masters popped at the same pop time.
    // Replacing the first checkpoint would forget its acks, and ignoring the second could lose messages, so the offsets
    // are merged.
    if (known !== undefined) {
      // Two groups can have the same key only if a name contains the key's separator, which no valid name does.
      if (known.point.group !== point.group) return;
      const others = point.offsets.filter((offset) => !known.point.offsets.includes(offset));
      for (const offset of others) known.left.add(offset);
      const before = bytesOf(known.point);
      known.point = { ...point, offsets: [...known.point.offsets, ...others] };
      known.writtenAt = Math.max(known.writtenAt, writtenAt);
      this.byGroup.resize(point.group, bytesOf(known.point) - before);
      return;
    }
    const open = { point, offset, writtenAt, dueMs: reviveTime(point), left: new Set(point.offsets) };
    this.open.set(key, open);
    this.byGroup.push(point.group, open, bytesOf(point));
  }

  /** Caps the revive time of all open checkpoints. */
  expireBy(latestMs: number): void {
    if (this.lastReviveTime <= latestMs) return;
    this.lastReviveTime = latestMs;
    for (const open of this.open.values()) open.dueMs = Math.min(open.dueMs, latestMs);
  }

  /** An ack without an open checkpoint is ignored: that checkpoint has already been processed. */
  readAck(offset: number, deliverMs: number, ack: Ack): void {
    this.note(offset, deliverMs);
    const known = this.open.get(pointKey(ack));
    for (const acked of ack.offsets) known?.left.delete(acked);
  }

  /** Skips an unrecognized record or a gap in the queue. */
  skipTo(offset: number): void {
    this.lastRead = Math.max(this.lastRead, offset);
  }

  /**
   * Returns the oldest checkpoint if it is expired or fully acked, or one that must make room. Call after each record,
   * and `close` the result.
   * @param ackedUntilMs all timely acks of the checkpoints that expire by this time have been read
   */
  due(ackedUntilMs = -Infinity): OpenCheckpoint | undefined {
    const [first] = this.open.values();
    if (first === undefined) return undefined;
    if (first.left.size === 0) return first;
    const isOver = first.dueMs <= ackedUntilMs || this.delivered - first.dueMs > ACK_GRACE_MS;
    if (isOver) return first;
    return this.byGroup.bytes > this.maxOpenBytes ? this.byGroup.oldestOfLargest : undefined;
  }

  close({ point }: OpenCheckpoint): void {
    if (this.open.delete(pointKey(point))) this.byGroup.shift(point.group, bytesOf(point));
  }

  /** Offset up to which all records are processed, inclusive. */
  get progress(): number {
    const [first] = this.open.values();
    return first === undefined ? this.lastRead : first.offset - 1;
  }

  private note(offset: number, deliverMs: number): void {
    this.lastRead = offset;
    this.delivered = deliverMs;
  }
}
