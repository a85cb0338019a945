import { StoreError } from '@batonmq/broker-store';
import type { Host } from '@batonmq/host';
import { javaHash } from '@batonmq/message';
import { ALL_SLOTS, doneBelow, type TimerProgress } from '../timer-progress';
import { assignSlot, slotTime, type WheelShape } from './slot-assignment';
import { SlotReader } from './slot-reader';
import { TimerLog } from './timer-log';
import { NODE_BIT, changeOf, hashOf, isMarker, sumOf, type TimerNode } from './timer-node';
import { TimerWheel, type Slot } from './timer-wheel';

/** Location and dimensions of the timer files. `mappedFileSizeTimerLog` is in bytes. */
export interface TimerStoreOptions {
  readonly storePathRootDir: string;
  readonly shape: WheelShape;
  readonly mappedFileSizeTimerLog: number;
}

/** A record of the timer topic to schedule. `phy` and `size` locate it in the commit log; times are epoch ms. */
export interface TimedRecord {
  readonly phy: number;
  readonly size: number;
  readonly storeTimestamp: number;
  /** TIMER_OUT_MS. */
  readonly dueMs: number;
  /** REAL_TOPIC. */
  readonly topic: string;
  /** Whether it is a delete marker (has TIMER_DEL_UNIQKEY). */
  readonly remove: boolean;
}

/** The positions in the timer log between which all pending nodes lie. */
export interface TimerLogRange {
  readonly from: number;
  readonly end: number;
}

export const isDone = (progress: TimerProgress | undefined, node: TimerNode): boolean =>
  node.phy < doneBelow(progress, node.slotMs, isMarker(node));

/**
 * An index of the pending timer messages by slot: lists in RocketMQ's append-only `timerlog/`, and their ends in memory.
 * Methods throw HostError, and then leave it unchanged.
 * @source TimerMessageStore
 */
export class TimerStore {
  readonly wheel: TimerWheel;
  readonly log: TimerLog;
  /** Messages minus delete markers, by the `javaHash` of their topic. */
  readonly counts = new Map<number, number>();
  private syncedEnd = 0;

  constructor(
    private readonly host: Pick<Host, 'files' | 'log'>,
    options: TimerStoreOptions,
  ) {
    this.wheel = new TimerWheel(options.shape);
    this.log = new TimerLog(host.files, `${options.storePathRootDir}/timerlog`, options.mappedFileSizeTimerLog);
  }

  /** The timer wheel's slot width (ms) and slot counts. */
  get shape(): WheelShape {
    return this.wheel.shape;
  }

  get range(): TimerLogRange {
    return { from: this.wheel.oldest?.first ?? this.log.end, end: this.log.end };
  }

  /** Deletes the timer log. */
  reset(): void {
    this.clear();
    this.log.removeAll();
    this.syncedEnd = 0;
  }

  /** Returns to an earlier `range`. @throws StoreError STORE_CORRUPT if the timer log no longer has it */
  restore({ from, end }: TimerLogRange, progress: TimerProgress | undefined): void {
    const { log, wheel } = this;
    this.clear();
    log.load(this.host.log);
    const link = (position: number, node: TimerNode & { readonly previous: number }): void => {
      const slot = wheel.slot(node.slotMs);
      if (position < from || (slot === undefined && isDone(progress, node))) return;
      if (slot !== undefined && node.previous !== slot.last) throw damaged(position);
      this.add(node, position);
    };
    const reached = log.scan(from, link, end);
    if (reached !== end) throw damaged(reached);
    log.truncate(end);
    this.syncedEnd = end;
  }

  /** The slot for a record; identical on all replicas. */
  assignSlot(record: TimedRecord): { readonly slotMs: number; readonly roll: boolean } {
    return assignSlot(record.dueMs, slotTime(record.storeTimestamp, this.shape.precisionMs), this.shape);
  }

  /** Adds a record to its slot. @returns false if `progress` covers it */
  link(record: TimedRecord, progress: TimerProgress | undefined): boolean {
    const { slotMs, roll } = this.assignSlot(record);
    const { phy, size, topic } = record;
    const bits = NODE_BIT.always | (roll ? NODE_BIT.roll : 0) | (record.remove ? NODE_BIT.remove : 0);
    const node = { slotMs, bits, phy, size, topicHash: javaHash(topic) };
    if (isDone(progress, node)) return false;
    // A node stores its slot as a 32-bit distance from this time, and an overdue message can be older than that.
    const writeMs = Math.min(slotMs, slotTime(record.storeTimestamp, this.shape.precisionMs));
    const previous = this.wheel.slot(slotMs)?.last ?? -1;
    this.add(node, this.log.append(previous, bits, writeMs, slotMs, phy, size, node.topicHash));
    return true;
  }

  /**
   * Drops the slots that are done.
   * @returns how much each topic hash lost of its count
   * @throws StoreError STORE_CORRUPT
   */
  dropDone(progress: TimerProgress, previous: TimerProgress = []): Map<number, number> {
    // Ranges from a wrong clock reach far ahead, so only the new ones are checked.
    const isNew = ([ms, below]: readonly number[]): boolean =>
      ms !== ALL_SLOTS && !previous.some((one) => one[0] === ms && one[1] === below);
    const beforeMs = Math.max(...progress.filter(isNew).map(([ms]) => ms));
    const done: Slot[] = [];
    const lost = new Map<number, number>();
    for (const slot of this.wheel.slots) {
      if (slot.timeMs >= beforeMs) break;
      if (slot.lastPhy >= doneBelow(progress, slot.timeMs, true)) continue;
      this.readSlot(slot).read((node) => lost.set(node.topicHash, (lost.get(node.topicHash) ?? 0) + changeOf(node)));
      done.push(slot);
    }
    for (const slot of done) this.wheel.drop(slot);
    for (const [topicHash, count] of lost) this.count(topicHash, -count);
    return lost;
  }

  readSlot(slot: Slot): SlotReader {
    return new SlotReader(this.log, slot);
  }

  /** A hash of the pending nodes, independent of their positions. @throws StoreError STORE_CORRUPT */
  digest(progress: TimerProgress | undefined): number {
    let sum = 0;
    for (const slot of this.wheel.slots) {
      if (slot.firstPhy >= doneBelow(progress, slot.timeMs)) sum = sumOf(sum, slot.hash);
      else this.readSlot(slot).read((node) => isDone(progress, node) || (sum = sumOf(sum, hashOf(node))));
    }
    return sum;
  }

  /** Makes the timer log durable, and deletes its files that refer only to the commit log below `minPhy`. */
  async sync(minPhy: number): Promise<void> {
    const { log } = this;
    log.write();
    const { from, end } = this.range;
    log.removeExpired(minPhy, Math.min(from, this.syncedEnd));
    if (end !== this.syncedEnd) await log.sync(this.syncedEnd);
    this.syncedEnd = Math.min(end, log.end);
  }

  private add(node: TimerNode, position: number): void {
    this.wheel.link(node, position);
    this.count(node.topicHash, changeOf(node));
  }

  private count(topicHash: number, change: number): void {
    const count = (this.counts.get(topicHash) ?? 0) + change;
    if (count === 0) this.counts.delete(topicHash);
    else this.counts.set(topicHash, count);
  }

  private clear(): void {
    this.wheel.clear();
    this.counts.clear();
  }
}

const damaged = (position: number): StoreError =>
  new StoreError('STORE_CORRUPT', `the timer log has no valid node at ${position}`);
