import { firstIndex, type Steps } from '@batonmq/host/internals';
import { writeInt64 } from '@batonmq/message';
import type { WheelShape } from './slot-assignment';
import { changeOf, differenceOf, hashOf, sumOf, type TimerNode } from './timer-node';

/**
 * A slot in the wheel file. `tick` is the slot time divided by the precision; a slot with a different tick is stale.
 *
 *     0              8               16             24            28       big-endian
 *     | tick    i64  | first    i64  | last    i64  | number i32  | 0 i32  |      positions in the timer log
 *
 * @source Slot, TimerWheel
 */
export const SLOT_BYTES = 32;

/** The list of the nodes that are due at one time, in commit log order. */
export interface Slot {
  readonly timeMs: number;
  /** Positions in the timer log. */
  first: number;
  last: number;
  /** Commit log offsets of those two nodes. */
  firstPhy: number;
  lastPhy: number;
  /** Messages minus delete markers. */
  count: number;
  /** The sum of `hashOf` over the nodes. */
  hash: number;
}

/** Removes the oldest nodes of a slot. */
export interface SlotCut {
  readonly slot: Slot;
  readonly removed: Readonly<Pick<Slot, 'timeMs' | 'first' | 'last' | 'hash'>>;
  /** What the removed nodes have added to the slot's count. */
  readonly removedCount: number;
  /** The oldest node that stays; undefined if the slot had no other nodes when it was read. */
  readonly kept: Readonly<Pick<Slot, 'first' | 'firstPhy'>> | undefined;
}

const PACKED_BYTES = 56;
/** The kernel must read an uncached page before it can change a part of it, so only whole pages are written. */
const PAGE_BYTES = 4096;
const SLOTS_PER_STEP = 4096;

/** A page of the wheel file, and its position. */
export interface WheelPage {
  readonly at: number;
  readonly bytes: Buffer;
}

/** The slots with pending messages, in memory. Pure. */
export class TimerWheel {
  /** In the order of `first`. */
  private live = new Map<number, Slot>();
  /** In the order of `timeMs`. */
  private byTime: Slot[] = [];
  /** The numbers of the pages that the wheel file may lack. */
  private readonly changed = new Set<number>();
  private readonly saving = new Set<number>();

  constructor(readonly shape: WheelShape) {}

  get fileBytes(): number {
    return this.shape.slots * 2 * SLOT_BYTES;
  }

  /** Earliest first. */
  get slots(): readonly Slot[] {
    return this.byTime;
  }

  slot(timeMs: number): Slot | undefined {
    return this.live.get(timeMs);
  }

  /** The slot whose first node is the oldest. */
  get oldest(): Slot | undefined {
    return this.live.values().next().value;
  }

  /** Number of messages in pending slots. */
  get pendingCount(): number {
    return this.byTime.reduce((sum, { count }) => sum + count, 0);
  }

  /** Histogram of pending messages by time until due. `bordersMs` are ascending, exclusive upper bounds. */
  countByDistance(nowMs: number, bordersMs: readonly number[]): number[] {
    const counts = bordersMs.map(() => 0);
    for (const { timeMs, count } of this.byTime) {
      const at = bordersMs.findIndex((border) => timeMs - nowMs < border);
      if (at >= 0) counts[at] = (counts[at] as number) + count;
    }
    return counts;
  }

  /** Makes the timer log node at `position` the newest of its slot. */
  link(node: TimerNode, position: number): void {
    const { slotMs: timeMs, phy } = node;
    let slot = this.live.get(timeMs);
    if (slot === undefined) {
      slot = { timeMs, first: position, last: position, firstPhy: phy, lastPhy: phy, count: 0, hash: 0 };
      this.live.set(timeMs, slot);
      this.byTime.splice(this.indexOf(timeMs), 0, slot);
    }
    slot.last = position;
    slot.lastPhy = phy;
    slot.count += changeOf(node);
    slot.hash = sumOf(slot.hash, hashOf(node));
    this.changed.add(this.pageOf(timeMs));
  }

  drop({ timeMs }: Slot): void {
    if (this.live.delete(timeMs)) this.byTime.splice(this.indexOf(timeMs), 1);
  }

  /**
   * Makes all cuts at once, so that `oldest` is right at any time.
   * @returns those that were made; the slots of the others have changed too much since they were read
   */
  cut(cuts: readonly SlotCut[]): SlotCut[] {
    const valid = cuts.filter(
      ({ slot, kept, removed }) =>
        this.live.get(slot.timeMs) === slot && (kept !== undefined || slot.last === removed.last),
    );
    for (const { slot, kept, removed, removedCount } of valid) {
      if (kept === undefined) {
        this.live.delete(slot.timeMs);
        continue;
      }
      Object.assign(slot, kept, { count: slot.count - removedCount, hash: differenceOf(slot.hash, removed.hash) });
      this.changed.add(this.pageOf(slot.timeMs));
    }
    this.byTime = this.byTime.filter(({ timeMs }) => this.live.has(timeMs));
    this.live = new Map([...this.live].sort(([, a], [, b]) => a.first - b.first));
    return valid;
  }

  clear(): void {
    this.live.clear();
    this.byTime = [];
    this.changed.clear();
    this.saving.clear();
  }

  /** All slots as little-endian doubles; there can be 172,800 of them. */
  pack(): Buffer {
    const bytes = Buffer.allocUnsafe(this.live.size * PACKED_BYTES);
    const view = viewOf(bytes);
    let at = 0;
    for (const slot of this.live.values()) {
      packSlot(view, at, slot);
      at += PACKED_BYTES;
    }
    return bytes;
  }

  /** Fills an empty wheel with the result of `pack`. */
  unpack(bytes: Buffer): void {
    for (const slot of unpackSlots(bytes)) {
      this.live.set(slot.timeMs, slot);
      this.changed.add(this.pageOf(slot.timeMs));
    }
    this.byTime = [...this.live.values()].sort((a, b) => a.timeMs - b.timeMs);
  }

  /**
   * The pages with slots that have changed since the last `markSaved`, or with any slot. They show the wheel at the
   * time of the call, whenever the steps run.
   */
  takeChanged(all = false): Steps<WheelPage[]> {
    for (const page of this.changed) this.saving.add(page);
    this.changed.clear();
    const wanted = new Set(this.saving);
    const packed = all || wanted.size > 0 ? this.pack() : Buffer.alloc(0);
    return this.encodePages(packed, (page) => all || wanted.has(page));
  }

  private *encodePages(packed: Buffer, isWanted: (page: number) => boolean): Steps<WheelPage[]> {
    const pages = new Map<number, Buffer>();
    let count = 0;
    for (const slot of unpackSlots(packed)) {
      if (++count % SLOTS_PER_STEP === 0) yield;
      const page = this.pageOf(slot.timeMs);
      if (!isWanted(page)) continue;
      const bytes = pages.get(page) ?? Buffer.alloc(Math.min(PAGE_BYTES, this.fileBytes - page * PAGE_BYTES));
      writeSlot(bytes, this.positionOf(slot.timeMs) % PAGE_BYTES, slot, this.shape.precisionMs);
      pages.set(page, bytes);
    }
    return Array.from(pages, ([page, bytes]) => ({ at: page * PAGE_BYTES, bytes }));
  }

  private positionOf(timeMs: number): number {
    const { precisionMs, slots } = this.shape;
    return (Math.floor(timeMs / precisionMs) % (slots * 2)) * SLOT_BYTES;
  }

  private pageOf(timeMs: number): number {
    return Math.floor(this.positionOf(timeMs) / PAGE_BYTES);
  }

  /** Call when the result of the last `takeChanged` is synced. */
  markSaved(): void {
    this.saving.clear();
  }

  /** The index in `byTime` of the first slot at or after the time. */
  private indexOf(timeMs: number): number {
    return firstIndex(this.byTime.length, (index) => (this.byTime[index] as Slot).timeMs >= timeMs);
  }
}

const viewOf = (bytes: Buffer): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

/** All slots are packed in one tick, and a loop over the names of the fields is much slower. */
function packSlot(view: DataView, at: number, slot: Slot): void {
  view.setFloat64(at, slot.timeMs, true);
  view.setFloat64(at + 8, slot.first, true);
  view.setFloat64(at + 16, slot.last, true);
  view.setFloat64(at + 24, slot.firstPhy, true);
  view.setFloat64(at + 32, slot.lastPhy, true);
  view.setFloat64(at + 40, slot.count, true);
  view.setFloat64(at + 48, slot.hash, true);
}

function* unpackSlots(bytes: Buffer): Generator<Slot> {
  const view = viewOf(bytes);
  for (let at = 0; at < bytes.length; at += PACKED_BYTES) {
    yield {
      timeMs: view.getFloat64(at, true),
      first: view.getFloat64(at + 8, true),
      last: view.getFloat64(at + 16, true),
      firstPhy: view.getFloat64(at + 24, true),
      lastPhy: view.getFloat64(at + 32, true),
      count: view.getFloat64(at + 40, true),
      hash: view.getFloat64(at + 48, true),
    };
  }
}

function writeSlot(target: Buffer, at: number, slot: Slot, precisionMs: number): void {
  writeInt64(target, Math.floor(slot.timeMs / precisionMs), at);
  writeInt64(target, slot.first, at + 8);
  writeInt64(target, slot.last, at + 16);
  target.writeInt32BE(slot.count, at + 24);
}
