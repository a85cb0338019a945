import type { Logger } from '@batonmq/host';
import { ChurnMap, copyString } from '@batonmq/host/internals';
import type { Affected, GroupQueue } from '../history';
import { keyOf } from '../in-flight/in-flight-batches';
import { reviveTime, type CheckPoint, type CheckpointId } from '../records/check-point';

/**
 * About 25 MiB. Further messages are missing from the lag, but are redelivered like any other. Until then no kept file
 * is written or shrunk.
 */
const MAX_MESSAGES = 200_000;
/** Room above the limit for the first message of a queue, so that one group cannot hide the lag of the others. */
const RESERVE = 20_000;
/** The messages that one call of `expire` visits. */
const VISITS_PER_CALL = 1000;

/** The latest checkpoint of a message. */
interface Delivery {
  readonly popTime: number;
  /** When it is revived, in epoch ms. */
  readonly dueMs: number;
  /** The checkpoint lies at or after this offset of the timer topic. */
  readonly position: number;
  /** Whether a consumer is working on the message, which otherwise waits for its retry. */
  readonly isHeld: boolean;
  /** Whether the checkpoint is of a change of the invisible time, and so of this message alone. */
  readonly isRenewal: boolean;
}

interface Queue extends GroupQueue {
  /** By queue offset. */
  readonly messages: Map<number, Delivery>;
  heldCount: number;
}

/**
 * The popped messages that are neither acknowledged nor revived. The master keeps them to report lag, and for the
 * floors of kept files. It lists offsets instead of counting them, so repeated acks and renewals cannot make it drift.
 */
export class UnackedMessages {
  /** New checkpoints are written at or after this offset of the timer topic. */
  position = 0;
  /** The checkpoints of earlier masters have been read. */
  isRecovered = false;
  private readonly queues = new ChurnMap<string, Queue>();
  private readonly countByPosition = new Map<number, number>();
  private size = 0;
  /** When the last message that had no room is revived, in epoch ms; undefined once that has happened. */
  private omittedUntilMs: number | undefined;
  private hasWarned = false;
  private visits: Iterator<[Queue, number, Delivery]> | undefined;

  constructor(private readonly log: Pick<Logger, 'warn'>) {}

  get isComplete(): boolean {
    return this.isRecovered && this.omittedUntilMs === undefined;
  }

  /** The offset of the timer topic from which this table can be rebuilt; undefined if it is empty. */
  get oldestPosition(): number | undefined {
    let oldest: number | undefined;
    for (const position of this.countByPosition.keys()) oldest = Math.min(oldest ?? position, position);
    return oldest;
  }

  /** Adds the messages of a checkpoint that this master has written. */
  add(point: CheckPoint, isRenewal = false): void {
    this.put(point, isRenewal, reviveTime(point), this.position);
  }

  /** Adds the messages of an earlier master's checkpoint, except those that have a later checkpoint. */
  inherit(point: CheckPoint, isRenewal: boolean, dueMs: number, position: number): void {
    const known = this.queueOf(point)?.messages;
    const offsets = point.offsets.filter((offset) => (known?.get(offset)?.popTime ?? 0) <= point.popTime);
    this.put({ ...point, offsets }, isRenewal, dueMs, position);
  }

  /** Removes acknowledged or revived messages, unless they have another checkpoint by now. */
  remove(id: CheckpointId, offsets: readonly number[]): void {
    const queue = this.queueOf(id);
    for (const offset of offsets) {
      if (queue?.messages.get(offset)?.popTime === id.popTime) this.delete(queue, offset);
    }
  }

  /** A message's latest checkpoint, if that is of a change of the invisible time. */
  renewalOf(place: GroupQueue, offset: number): Pick<Delivery, 'popTime' | 'dueMs'> | undefined {
    const delivery = this.queueOf(place)?.messages.get(offset);
    return delivery?.isRenewal ? delivery : undefined;
  }

  /** The messages of a checkpoint that still depend on it. */
  offsetsOf(point: CheckPoint): number[] {
    const messages = this.queueOf(point)?.messages;
    return point.offsets.filter((offset) => messages?.get(offset)?.popTime === point.popTime);
  }

  /** The number of messages below a queue offset, and the lowest of their offsets; `end` if there is none. */
  below(place: GroupQueue, end: number): { count: number; oldestOffset: number } {
    let count = 0;
    let oldestOffset = end;
    for (const offset of this.queueOf(place)?.messages.keys() ?? []) {
      if (offset < end) count += 1;
      if (offset < oldestOffset) oldestOffset = offset;
    }
    return { count, oldestOffset };
  }

  heldCount(place: GroupQueue): number {
    return this.queueOf(place)?.heldCount ?? 0;
  }

  /**
   * Removes some of the messages that were due before `revivedUntilMs`. The log does not show which checkpoints an
   * earlier master has revived, so a few inherited ones never reach `remove`.
   */
  expire(revivedUntilMs: number): void {
    if ((this.omittedUntilMs ?? Infinity) < revivedUntilMs) this.omittedUntilMs = undefined;
    const visits = this.visits ?? this.all();
    this.visits = undefined;
    for (let count = 0; count < VISITS_PER_CALL; count++) {
      const next = visits.next();
      if (next.done === true) return;
      const [queue, offset, { dueMs }] = next.value;
      if (dueMs < revivedUntilMs) this.delete(queue, offset);
    }
    this.visits = visits;
  }

  /** Removes the messages at or after the queue offset `from`. */
  forgetFrom(place: GroupQueue, from: number): void {
    const queue = this.queueOf(place);
    if (queue === undefined) return;
    for (const offset of queue.messages.keys()) if (offset >= from) this.delete(queue, offset);
  }

  forget(isAffected: Affected): void {
    for (const queue of [...this.queues.values()]) if (isAffected(queue)) this.forgetFrom(queue, 0);
  }

  clear(): void {
    this.queues.clear();
    this.countByPosition.clear();
    this.size = 0;
    this.position = 0;
    this.isRecovered = false;
    this.omittedUntilMs = undefined;
    this.visits = undefined;
  }

  private put(point: CheckPoint, isRenewal: boolean, dueMs: number, position: number): void {
    const { popTime, offsets, startOffset } = point;
    let queue = this.queueOf(point);
    const isHeld = !isRenewal || isExtension(queue?.messages.get(startOffset), popTime);
    const delivery = { popTime, dueMs, position, isHeld, isRenewal };
    for (const offset of offsets) {
      const previous = queue?.messages.get(offset);
      if (previous === undefined && this.isFull(queue)) {
        this.omittedUntilMs = Math.max(this.omittedUntilMs ?? 0, dueMs);
        continue;
      }
      queue ??= this.addQueue(point);
      if (previous !== undefined) this.count(queue, previous, -1);
      queue.messages.set(offset, delivery);
      this.count(queue, delivery, 1);
    }
  }

  private isFull(queue: Queue | undefined): boolean {
    if (this.size < MAX_MESSAGES / 2) this.hasWarned = false;
    if (this.size < MAX_MESSAGES + (queue === undefined ? RESERVE : 0)) return false;
    if (!this.hasWarned) this.log.warn({ limit: MAX_MESSAGES }, 'too many unacknowledged pops: the lag omits some');
    this.hasWarned = true;
    return true;
  }

  /** The names are copied, because a slice would keep the whole header of its request. */
  private addQueue({ topic, group, queueId }: GroupQueue): Queue {
    const queue = { topic: copyString(topic), group: copyString(group), queueId, messages: new Map(), heldCount: 0 };
    this.queues.set(keyOf(queue.topic, queue.group, queueId), queue);
    return queue;
  }

  private delete(queue: Queue, offset: number): void {
    this.count(queue, queue.messages.get(offset) as Delivery, -1);
    queue.messages.delete(offset);
    if (queue.messages.size === 0) this.queues.delete(keyOf(queue.topic, queue.group, queue.queueId));
  }

  private count(queue: Queue, { position, isHeld }: Delivery, change: number): void {
    this.size += change;
    if (isHeld) queue.heldCount += change;
    const count = (this.countByPosition.get(position) ?? 0) + change;
    if (count === 0) this.countByPosition.delete(position);
    else this.countByPosition.set(position, count);
  }

  private queueOf({ topic, group, queueId }: GroupQueue): Queue | undefined {
    return this.size === 0 ? undefined : this.queues.get(keyOf(topic, group, queueId));
  }

  private *all(): Generator<[Queue, number, Delivery]> {
    for (const queue of this.queues.values()) {
      for (const [offset, delivery] of queue.messages) yield [queue, offset, delivery];
    }
  }
}

/**
 * Consumers change the invisible time both to get more time and to schedule a retry, and the request does not say
 * which. More time is requested when the old time runs out, so a change in its first half is taken for a retry.
 */
const isExtension = (previous: Delivery | undefined, changedMs: number): boolean =>
  previous !== undefined && changedMs >= (previous.popTime + previous.dueMs) / 2;
