import { NotCached } from '@batonmq/broker-store/internals';
import type { Host } from '@batonmq/host';
import { ChurnMap } from '@batonmq/host/internals';
import { javaHash } from '@batonmq/message';
import { countedTopic, topicKey, type TopicKey } from '../counted-topic';
import { ALL_SLOTS, doneBelow, isBegun, type TimerProgress } from '../timer-progress';
import { assignSlot, isAtWindowEnd, slotTime, type SlotAssignment, type WheelShape } from './slot-assignment';
import { SlotReader, type SlotPart } from './slot-reader';
import { SlotTrimming } from './slot-trimming';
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

/** What is in memory. The timer log is append-only, so its part up to `end` completes the state. */
export interface TimerSnapshot {
  readonly end: number;
  /** `TimerWheel.pack`, in base64. */
  readonly slots: string;
  readonly counts: readonly (readonly [topicHash: number, count: number])[];
  readonly dropped?: readonly SlotPart[];
}

/** Producers choose the size of a slot, so no list is read at once. */
const NODES_PER_TICK = 2000;
/**
 * The timers of deleted topics stay, so the topic table does not limit these. Beyond it, the statistics are too low.
 */
const MAX_COUNTED_TOPICS = 200_000;

const isDone = (progress: TimerProgress | undefined, node: TimerNode): boolean =>
  node.phy < doneBelow(progress, node.slotMs, isMarker(node));

/**
 * An index of the pending timer messages by slot: lists in RocketMQ's append-only `timerlog/`, and their ends in
 * memory. Methods throw HostError, and then leave it unchanged.
 * @source TimerMessageStore
 */
export class TimerStore {
  readonly wheel: TimerWheel;
  readonly log: TimerLog;
  /** Messages minus delete markers, by topic. */
  readonly counts = new ChurnMap<TopicKey, number>();
  /** The nodes of dropped slots that `counts` still includes. */
  private dropped: SlotPart[] = [];
  /** All nodes below this commit log offset are done. Only an early roll leaves such nodes in their slots. */
  private allDoneBelow = 0;
  private trimming: SlotTrimming | undefined;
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

  snapshot(): TimerSnapshot {
    return {
      end: this.log.end,
      slots: this.wheel.pack().toString('base64'),
      counts: Array.from(this.counts, ([key, count]) => [Number(key.slice(1)), count]),
      dropped: [...this.dropped],
    };
  }

  /** Deletes the timer log. */
  reset(): void {
    this.clear();
    this.log.removeAll();
    this.syncedEnd = 0;
  }

  /**
   * Returns to a snapshot without reading the lists. Each is verified when it is read.
   * @throws StoreError STORE_CORRUPT if the timer log is too short
   */
  restore({ end, slots, counts, dropped = [] }: TimerSnapshot): void {
    this.clear();
    this.log.load(this.host.log, end);
    this.syncedEnd = end;
    this.dropped = [...dropped];
    this.wheel.unpack(Buffer.from(slots, 'base64'));
    for (const [topicHash, count] of counts) this.counts.set(topicKey(topicHash), count);
  }

  /** The slot for a record; identical on all replicas. */
  assignSlot(record: TimedRecord): { readonly slotMs: number; readonly roll: boolean } {
    return assignSlot(record.dueMs, slotTime(record.storeTimestamp, this.shape.precisionMs), this.shape);
  }

  /** Whether a record is linked into the slot in which it is due as well as into that in which it is rolled. */
  isLinkedTwice({ dueMs, storeTimestamp }: TimedRecord): boolean {
    return isAtWindowEnd(dueMs, slotTime(storeTimestamp, this.shape.precisionMs), this.shape);
  }

  /** The last slot into which `link` would put a record. */
  lastSlotMs(record: TimedRecord): number {
    return this.isLinkedTwice(record) ? slotTime(record.dueMs, this.shape.precisionMs) : this.assignSlot(record).slotMs;
  }

  /** Adds a record to its slot. @returns false if `progress` covers it */
  link(record: TimedRecord, progress: TimerProgress | undefined): boolean {
    const isLinked = this.linkAt(record, this.assignSlot(record), progress);
    if (!this.isLinkedTwice(record)) return isLinked;
    // A Java master's progress passes the first slot whether or not it has rolled the message.
    const due = { slotMs: slotTime(record.dueMs, this.shape.precisionMs), roll: false };
    return this.linkAt(record, due, progress) || isLinked;
  }

  private linkAt(record: TimedRecord, { slotMs, roll }: SlotAssignment, progress: TimerProgress | undefined): boolean {
    // An earlier attempt has failed at the second slot.
    if (this.wheel.slot(slotMs)?.lastPhy === record.phy) return true;
    const { phy, size, topic } = record;
    const bits = NODE_BIT.always | (roll ? NODE_BIT.roll : 0) | (record.remove ? NODE_BIT.remove : 0);
    const node = { slotMs, bits, phy, size, topicHash: javaHash(countedTopic(topic)) };
    if (isDone(progress, node)) return false;
    // A node stores its slot as a 32-bit distance from this time, and an overdue message can be older than that.
    const writeMs = Math.min(slotMs, slotTime(record.storeTimestamp, this.shape.precisionMs));
    const previous = this.wheel.slot(slotMs)?.last ?? -1;
    this.add(node, this.log.append(previous, bits, writeMs, slotMs, phy, size, node.topicHash));
    return true;
  }

  /** Drops the slots that are done. `subtractDropped` then updates the counts. */
  dropDone(progress: TimerProgress, previous: TimerProgress = []): void {
    // Ranges from a wrong clock reach far ahead, so only the new ones are checked.
    const isNew = ([ms, below]: readonly number[]): boolean =>
      ms !== ALL_SLOTS && !previous.some((one) => one[0] === ms && one[1] === below);
    const beforeMs = Math.max(...progress.filter(isNew).map(([ms]) => ms));
    const done: Slot[] = [];
    for (const slot of this.wheel.slots) {
      if (slot.timeMs >= beforeMs) break;
      if (slot.lastPhy >= doneBelow(progress, slot.timeMs, true)) continue;
      this.dropped.push(slot);
      done.push(slot);
    }
    for (const slot of done) this.wheel.drop(slot);
  }

  /** Call with each progress, also after `restore`. */
  noteProgress(progress: TimerProgress | undefined): void {
    this.allDoneBelow = doneBelow(progress, ALL_SLOTS - 1);
  }

  /** Whether slots have nodes that an early roll has replaced. */
  get needsTrimming(): boolean {
    return (this.wheel.oldest?.firstPhy ?? Infinity) < this.allDoneBelow;
  }

  /**
   * Does a part of the removal of those nodes. `subtractDropped` then updates the counts.
   * @throws StoreError STORE_CORRUPT; NotCached
   */
  trimSome(): void {
    const { wheel, allDoneBelow } = this;
    this.trimming ??= new SlotTrimming(
      wheel.slots.filter(({ firstPhy }) => firstPhy < allDoneBelow),
      allDoneBelow,
      this,
    );
    if (!this.trimming.step()) return;
    for (const { removed } of wheel.cut(this.trimming.cuts)) this.dropped.push(removed);
    this.trimming = undefined;
  }

  isLive(slot: Slot): boolean {
    return this.wheel.slot(slot.timeMs) === slot;
  }

  get hasDropped(): boolean {
    return this.dropped.length > 0;
  }

  /**
   * Subtracts some nodes of dropped slots from the counts.
   * @returns how much each topic lost of its count
   * @throws StoreError STORE_CORRUPT; NotCached if it could not read any
   */
  subtractDropped(): Map<TopicKey, number> {
    const lost = new Map<TopicKey, number>();
    const unfinished: SlotPart[] = [];
    let parts = 0;
    let nodes = 0;
    const visit = (node: TimerNode): void => {
      nodes++;
      const key = topicKey(node.topicHash);
      lost.set(key, (lost.get(key) ?? 0) + changeOf(node));
    };
    while (parts < this.dropped.length && nodes < NODES_PER_TICK) {
      const reader = this.readSlot(this.dropped[parts++] as SlotPart);
      try {
        if (!reader.read(visit, NODES_PER_TICK - nodes)) unfinished.push(reader.rest);
      } catch (error) {
        if (!(error instanceof NotCached) || nodes === 0) throw error;
        unfinished.push(reader.rest);
        break;
      }
    }
    this.dropped.splice(0, parts, ...unfinished);
    for (const [key, count] of lost) this.count(key, -count);
    return lost;
  }

  readSlot(slot: SlotPart): SlotReader {
    return new SlotReader(this.log, slot);
  }

  /**
   * A hash of the pending nodes, independent of their positions. Of a slot that is being delivered, only the newest
   * count.
   * @throws StoreError STORE_CORRUPT
   */
  digest(progress: TimerProgress | undefined): number {
    let sum = 0;
    for (const slot of this.wheel.slots) {
      const from = doneBelow(progress, slot.timeMs);
      if (isBegun(progress, slot.timeMs)) {
        this.readSlot(slot).read((node) => {
          if (node.phy >= from) sum = sumOf(sum, hashOf(node));
        }, NODES_PER_TICK);
      } else if (slot.firstPhy >= from) {
        sum = sumOf(sum, slot.hash);
      } else {
        this.readSlot(slot).read((node) => {
          if (!isDone(progress, node)) sum = sumOf(sum, hashOf(node));
        });
      }
    }
    return sum;
  }

  /** Makes the timer log durable, and deletes its files that refer only to the commit log below `minPhy`. */
  async sync(minPhy: number): Promise<void> {
    const { log } = this;
    log.write();
    const { end } = log;
    const needed = this.dropped.reduce((min, { first }) => Math.min(min, first), this.wheel.oldest?.first ?? end);
    await log.removeExpired(minPhy, Math.min(needed, this.syncedEnd));
    if (end !== this.syncedEnd) await log.sync(this.syncedEnd);
    this.syncedEnd = Math.min(end, log.end);
  }

  private add(node: TimerNode, position: number): void {
    this.wheel.link(node, position);
    this.count(topicKey(node.topicHash), changeOf(node));
  }

  private count(key: TopicKey, change: number): void {
    const count = (this.counts.get(key) ?? 0) + change;
    if (count === 0) this.counts.delete(key);
    else if (this.counts.size < MAX_COUNTED_TOPICS || this.counts.has(key)) this.counts.set(key, count);
  }

  private clear(): void {
    this.wheel.clear();
    this.counts.clear();
    this.dropped = [];
    this.trimming = undefined;
  }
}
