import type { MessageStore } from '@batonmq/broker-store';

/**
 * The slots for which the master has accepted or rolled a delete marker that is not in the wheel yet, because it is waiting for
 * replication or behind other timer messages. Delivering such a slot would ignore a recall that is then confirmed.
 */
export class UnlinkedMarkers {
  /** Slot time to the log offset below which its markers lie; Infinity until the latest one has been appended. */
  private readonly ends = new Map<number, number>();

  constructor(private readonly log: Pick<MessageStore['log'], 'maxOffset'>) {}

  /** Call in the tick that appends the marker, whether or not the store accepts it. */
  add(slotMs: number): void {
    this.ends.set(slotMs, Infinity);
  }

  /**
   * @param linkedTo all timer messages below this log offset are linked
   * @returns the first slot that has to wait; Infinity if there is none
   */
  firstSlot(linkedTo: number): number {
    let first = Infinity;
    for (const [slotMs, recorded] of this.ends) {
      const end = Math.min(recorded, this.log.maxOffset());
      if (end <= linkedTo) this.ends.delete(slotMs);
      else {
        this.ends.set(slotMs, end);
        first = Math.min(first, slotMs);
      }
    }
    return first;
  }

  get isEmpty(): boolean {
    return this.ends.size === 0;
  }
}
