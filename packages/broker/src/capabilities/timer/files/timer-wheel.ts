import { readInt64, writeInt64 } from '@batonmq/message';
import type { WheelShape } from './slot-assignment';

/**
 * A slot in the wheel file. `tick` is the slot time divided by the precision; a slot with a different tick is stale.
 *
 *     0              8               16             24            28       big-endian
 *     | tick    i64  | first    i64  | last    i64  | number i32  | 0 i32  |      positions in the timer log
 *
 * @source Slot, TimerWheel
 */
export const SLOT_BYTES = 32;

/** Messages that are due in one slot. */
export interface Slot {
  readonly tick: number;
  first: number;
  last: number;
  /** Messages minus delete markers. Informational; may be inaccurate after a crash. */
  count: number;
}

/**
 * The non-empty pending slots, in memory. Does no I/O: the caller writes the result of `takeChanged` to the file. Every
 * slot satisfies `0 <= first <= last`.
 */
export class TimerWheel {
  private readonly live = new Map<number, Slot>();
  private readonly changed = new Map<number, Slot>();
  /** Taken for a save that has not succeeded yet, so the file may lack them. */
  private readonly saving = new Map<number, Slot>();

  constructor(readonly shape: WheelShape) {}

  get fileBytes(): number {
    return this.shape.slots * 2 * SLOT_BYTES;
  }

  /** Number of non-empty slots. */
  get liveCount(): number {
    return this.live.size;
  }

  slot(timeMs: number): Slot | undefined {
    return this.live.get(this.tick(timeMs));
  }

  /** Number of messages in pending slots. */
  get pendingCount(): number {
    let count = 0;
    for (const slot of this.live.values()) count += slot.count;
    return count;
  }

  /** Histogram of pending messages by time until due. `bordersMs` are ascending, exclusive upper bounds. */
  countByDistance(nowMs: number, bordersMs: readonly number[]): number[] {
    const counts = bordersMs.map(() => 0);
    for (const slot of this.live.values()) {
      const distance = slot.tick * this.shape.precisionMs - nowMs;
      const at = bordersMs.findIndex((border) => distance < border);
      if (at >= 0) counts[at] = (counts[at] as number) + slot.count;
    }
    return counts;
  }

  /** Makes the timer log node at `position` the newest of its slot. */
  link(timeMs: number, position: number, change: 1 | -1): void {
    const tick = this.tick(timeMs);
    let slot = this.live.get(tick);
    if (slot === undefined) this.live.set(tick, (slot = { tick, first: position, last: position, count: 0 }));
    slot.last = position;
    slot.count += change;
    this.changed.set(tick, slot);
  }

  /** Links a node found by recovery, unless it is already linked. */
  revise(timeMs: number, position: number, change: 1 | -1): void {
    const slot = this.live.get(this.tick(timeMs));
    if (slot === undefined || position > slot.last) this.link(timeMs, position, change);
  }

  /** Removes a delivered or discarded slot. Its pending changes are still written to the file. */
  drop(timeMs: number): void {
    this.live.delete(this.tick(timeMs));
  }

  dropBelow(timeMs: number): void {
    const tick = Math.ceil(timeMs / this.shape.precisionMs);
    for (const one of this.live.keys()) if (one < tick) this.live.delete(one);
  }

  /** Time of the first non-empty slot at or after `timeMs`. */
  nextTime(timeMs: number): number | undefined {
    const from = this.tick(timeMs);
    let next = Infinity;
    for (const tick of this.live.keys()) if (tick >= from && tick < next) next = tick;
    return next === Infinity ? undefined : next * this.shape.precisionMs;
  }

  /** Slots that refer to the timer log at or above `end`. */
  beyond(end: number): Slot[] {
    return [...this.live.values()].filter((slot) => slot.last >= end);
  }

  /** The lowest timer log position referenced by a live slot, if any. */
  lowestPosition(): number | undefined {
    let lowest: number | undefined;
    for (const { first } of this.live.values()) if (lowest === undefined || first < lowest) lowest = first;
    return lowest;
  }

  /** Brings back the dropped slots at or after `timeMs` whose changes are not saved. */
  restoreUnsaved(timeMs: number): void {
    const from = Math.ceil(timeMs / this.shape.precisionMs);
    for (const [tick, slot] of [...this.changed, ...this.saving])
      if (tick >= from && !this.live.has(tick)) this.live.set(tick, slot);
  }

  /** Loads the slots at or after `timeMs` from a file chunk that starts at slot `index`. Those in memory are newer. */
  readSlots(bytes: Buffer, index: number, timeMs: number): void {
    const from = Math.ceil(timeMs / this.shape.precisionMs);
    const ring = this.shape.slots * 2;
    for (let at = 0; at + SLOT_BYTES <= bytes.length; at += SLOT_BYTES) {
      const tick = readInt64(bytes, at);
      if (tick === 0 || tick < from || tick % ring !== index + at / SLOT_BYTES) continue;
      const first = readInt64(bytes, at + 8);
      const last = readInt64(bytes, at + 16);
      if (first < 0 || last < first || this.live.has(tick)) continue;
      this.live.set(tick, { tick, first, last, count: bytes.readInt32BE(at + 24) });
    }
  }

  clear(): void {
    this.live.clear();
    this.changed.clear();
    this.saving.clear();
  }

  /** Returns the changes that no `markSaved` has covered, as byte ranges ordered by file position. */
  takeChanged(): { readonly at: number; readonly bytes: Buffer }[] {
    const ring = this.shape.slots * 2;
    for (const [tick, slot] of this.changed) this.saving.set(tick, slot);
    this.changed.clear();
    const slots = [...this.saving.values()].sort((a, b) => (a.tick % ring) - (b.tick % ring));
    const runs: { at: number; bytes: Buffer }[] = [];
    for (let i = 0; i < slots.length;) {
      const start = (slots[i] as Slot).tick % ring;
      let count = 1;
      while (i + count < slots.length && (slots[i + count] as Slot).tick % ring === start + count) count++;
      const bytes = Buffer.alloc(count * SLOT_BYTES);
      for (let k = 0; k < count; k++) writeSlot(bytes, k * SLOT_BYTES, slots[i + k] as Slot);
      runs.push({ at: start * SLOT_BYTES, bytes });
      i += count;
    }
    return runs;
  }

  /** Call when the result of the last `takeChanged` is synced. */
  markSaved(): void {
    this.saving.clear();
  }

  private tick(timeMs: number): number {
    return Math.floor(timeMs / this.shape.precisionMs);
  }
}

function writeSlot(target: Buffer, at: number, slot: Slot): void {
  writeInt64(target, slot.tick, at);
  writeInt64(target, slot.first, at + 8);
  writeInt64(target, slot.last, at + 16);
  target.writeInt32BE(slot.count, at + 24);
}
