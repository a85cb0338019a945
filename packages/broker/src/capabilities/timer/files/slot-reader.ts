import { StoreError } from '@batonmq/broker-store';
import type { TimerLog } from './timer-log';
import { differenceOf, hashOf, sumOf, type TimerNode } from './timer-node';
import type { Slot } from './timer-wheel';

/** Consecutive nodes of a slot's list, or all of them. */
export type SlotPart = Readonly<Pick<Slot, 'timeMs' | 'first' | 'last' | 'hash'>>;

/** Reads the list of a slot as it is now, newest first, and verifies it against the slot's hash. */
export class SlotReader {
  private readonly slot: SlotPart;
  private next: number;
  private hash = 0;
  /** Of the nodes read since `takePart`. */
  private part: { readonly last: number; hash: number };

  constructor(
    private readonly log: TimerLog,
    slot: SlotPart,
  ) {
    this.slot = { ...slot };
    this.next = slot.last;
    this.part = { last: slot.last, hash: 0 };
  }

  /**
   * @param visit gets a view that is valid only during the call
   * @returns whether the list is finished, and what was visited is right
   * @throws StoreError STORE_CORRUPT; HostError or NotCached, after which the next call continues
   */
  read(visit: (node: TimerNode) => void, maxNodes = Infinity): boolean {
    const { slot, log } = this;
    log.write();
    for (let count = 0; this.next >= slot.first; count++) {
      if (count >= maxNodes) return false;
      const node = log.node(this.next);
      if (node === undefined || node.previous >= this.next) break;
      visit(node);
      const hash = hashOf(node);
      this.hash = sumOf(this.hash, hash);
      this.part.hash = sumOf(this.part.hash, hash);
      this.next = node.previous;
    }
    if (this.hash === slot.hash) return true;
    throw new StoreError('STORE_CORRUPT', `the timer log does not have the list of slot ${slot.timeMs}`);
  }

  /** The nodes that are not read yet. */
  get rest(): SlotPart {
    const { timeMs, first, hash } = this.slot;
    return { timeMs, first, last: this.next, hash: differenceOf(hash, this.hash) };
  }

  /** The nodes that were read since the last call. They are verified only once the list is finished. */
  takePart(): SlotPart {
    const { last, hash } = this.part;
    this.part = { last: this.next, hash: 0 };
    return { timeMs: this.slot.timeMs, first: this.next + 1, last, hash };
  }

  /** A reader that visits the nodes of a part again, and verifies that they are the same. */
  reread(part: SlotPart): SlotReader {
    return new SlotReader(this.log, part);
  }
}
