import { StoreError } from '@batonmq/broker-store';
import type { TimerLog } from './timer-log';
import { hashOf, sumOf, type TimerNode } from './timer-node';
import type { Slot } from './timer-wheel';

/** Reads the list of a slot as it is now, newest first, and verifies it against the slot's hash. */
export class SlotReader {
  private readonly slot: Slot;
  private next: number;
  private hash = 0;

  constructor(
    private readonly log: TimerLog,
    slot: Slot,
  ) {
    this.slot = { ...slot };
    this.next = slot.last;
  }

  /**
   * @param visit gets a view that is valid only during the call
   * @returns whether the list is finished, and what was visited is right
   * @throws StoreError STORE_CORRUPT; HostError
   */
  read(visit: (node: TimerNode) => void, maxNodes = Infinity): boolean {
    const { slot, log } = this;
    log.write();
    for (let count = 0; this.next >= slot.first; count++) {
      if (count >= maxNodes) return false;
      const node = log.node(this.next);
      if (node === undefined || node.previous >= this.next) break;
      visit(node);
      this.hash = sumOf(this.hash, hashOf(node));
      this.next = node.previous;
    }
    if (this.hash === slot.hash) return true;
    throw new StoreError('STORE_CORRUPT', `the timer log does not have the list of slot ${slot.timeMs}`);
  }
}
