import { writeInt64 } from '@batonmq/message/internals';
import type { WheelShape } from './slot-assignment';
import { changeOf, hashOf, sumOf, type TimerNode } from './timer-node';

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
  readonly first: number;
  last: number;
  /** Commit log offsets of those two nodes. */
  readonly firstPhy: number;
  lastPhy: number;
  /** Messages minus delete markers. */
  count: number;
  /** The sum of `hashOf` over the nodes. */
  hash: number;
}

const PACKED = ['timeMs', 'first', 'last', 'firstPhy', 'lastPhy', 'count', 'hash'] as const;
const PACKED_BYTES = 8 * PACKED.length;

/** Bytes for a position in the wheel file. */
export interface SlotRun {
  readonly at: number;
  readonly bytes: Buffer;
}

/** The slots with pending messages, in memory. Pure. */
export class TimerWheel {
  /** In the order of `first`. */
  private readonly live = new Map<number, Slot>();
  /** In the order of `timeMs`. */
  private byTime: Slot[] = [];
  /** The times of the slots that the wheel file may lack. */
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
    this.changed.add(timeMs);
  }

  drop({ timeMs }: Slot): void {
    if (this.live.delete(timeMs)) this.byTime.splice(this.indexOf(timeMs), 1);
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
    let at = 0;
    for (const slot of this.live.values()) for (const field of PACKED) at = bytes.writeDoubleLE(slot[field], at);
    return bytes;
  }

  /** Fills an empty wheel with the result of `pack`. */
  unpack(bytes: Buffer): void {
    for (let at = 0; at < bytes.length; at += PACKED_BYTES) {
      const fields = PACKED.map((field, i) => [field, bytes.readDoubleLE(at + 8 * i)]);
      const slot = Object.fromEntries(fields) as Slot;
      this.live.set(slot.timeMs, slot);
      this.changed.add(slot.timeMs);
    }
    this.byTime = [...this.live.values()].sort((a, b) => a.timeMs - b.timeMs);
  }

  /** The slots that have changed since the last `markSaved`, or all of them, ordered by file position. */
  takeChanged(all = false): SlotRun[] {
    const { precisionMs, slots: half } = this.shape;
    for (const timeMs of all ? this.live.keys() : this.changed) this.saving.add(timeMs);
    this.changed.clear();
    const indexOf = ({ timeMs }: Slot): number => Math.floor(timeMs / precisionMs) % (half * 2);
    const slots = [...this.saving].flatMap((timeMs) => this.live.get(timeMs) ?? []);
    const runs: Slot[][] = [];
    for (const slot of slots.sort((a, b) => indexOf(a) - indexOf(b))) {
      const run = runs.at(-1);
      if (run !== undefined && indexOf(run[0] as Slot) + run.length === indexOf(slot)) run.push(slot);
      else runs.push([slot]);
    }
    return runs.map((run) => {
      const bytes = Buffer.alloc(run.length * SLOT_BYTES);
      for (const [i, slot] of run.entries()) writeSlot(bytes, i * SLOT_BYTES, slot, precisionMs);
      return { at: indexOf(run[0] as Slot) * SLOT_BYTES, bytes };
    });
  }

  /** Call when the result of the last `takeChanged` is synced. */
  markSaved(): void {
    this.saving.clear();
  }

  /** The index in `byTime` of the first slot at or after the time. */
  private indexOf(timeMs: number): number {
    let low = 0;
    let high = this.byTime.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.byTime[middle] as Slot).timeMs < timeMs) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function writeSlot(target: Buffer, at: number, slot: Slot, precisionMs: number): void {
  writeInt64(target, Math.floor(slot.timeMs / precisionMs), at);
  writeInt64(target, slot.first, at + 8);
  writeInt64(target, slot.last, at + 16);
  target.writeInt32BE(slot.count, at + 24);
}
