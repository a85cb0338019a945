import { NODE_BIT } from './timer-node';
import type { TimerLog } from './timer-log';
import type { Slot } from './timer-wheel';

/**
 * A message in a timer slot: its physical offset and size in bytes, whether it must be rolled to a later slot, and
 * whether it is a delete marker.
 */
export interface TimerEntry {
  readonly phy: number;
  readonly size: number;
  readonly roll: boolean;
  readonly remove: boolean;
}

/** Incrementally reads the linked list of one timer slot, newest first, skipping duplicates. */
export class SlotReader {
  /** Delete markers that apply to this slot. */
  readonly markers: TimerEntry[] = [];
  private readonly found: TimerEntry[] = [];
  private readonly seen = new Set<number>();
  private next: number;
  /** The list ended early because timer log data is missing. */
  broken = false;

  constructor(
    private readonly log: TimerLog,
    readonly slotMs: number,
    private readonly slot: Slot,
  ) {
    this.next = slot.last;
  }

  /**
   * Reads up to `maxNodes` nodes.
   * @returns whether the slot is finished
   * @throws HostError
   */
  read(maxNodes: number): boolean {
    for (let i = 0; i < maxNodes; i++) {
      if (this.next < 0) return true;
      const node = this.log.node(this.next);
      if (node === undefined || node.slotMs !== this.slotMs || node.previous >= this.next) {
        this.broken = true;
        return true;
      }
      if (!this.seen.has(node.phy)) {
        this.seen.add(node.phy);
        const roll = (node.bits & NODE_BIT.roll) !== 0;
        const remove = (node.bits & NODE_BIT.remove) !== 0;
        const list = remove && !roll ? this.markers : this.found;
        list.push({ phy: node.phy, size: node.size, roll, remove });
      }
      const isFirst = this.next === this.slot.first;
      // After a crash, recovery appends the nodes of a partly rebuilt list to the slot that they were to replace.
      if (!isFirst && node.previous < 0) this.broken = true;
      this.next = isFirst ? -1 : node.previous;
    }
    return this.next < 0;
  }

  /** The messages, oldest first. Call once, after `read` has returned true. */
  entries(): readonly TimerEntry[] {
    return this.found.reverse();
  }
}
