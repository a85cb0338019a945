import type { SlotPart, SlotReader } from './slot-reader';
import { changeOf } from './timer-node';
import type { Slot, SlotCut } from './timer-wheel';

const NODES_PER_STEP = 2000;

/** What is known of the slot that is being read, from its newest node on. */
interface Reading {
  readonly reader: SlotReader;
  /** The nodes that are older than `kept`. At first, the whole list. */
  removed: SlotPart;
  /** The oldest node so far that stays. */
  kept: SlotCut['kept'];
  removedCount: number;
}

/** Finds, in resumable steps, where to cut the lists of slots so that they have no node below a commit log offset. */
export class SlotTrimming {
  readonly cuts: SlotCut[] = [];
  private reading: Reading | undefined;

  /** @param slots is consumed. Those that are dropped meanwhile are skipped, because their lists may be deleted */
  constructor(
    private readonly slots: Slot[],
    private readonly below: number,
    private readonly timers: { isLive(slot: Slot): boolean; readSlot(slot: Slot): SlotReader },
  ) {}

  /** @returns whether `cuts` is complete @throws StoreError STORE_CORRUPT; HostError; NotCached */
  step(): boolean {
    for (let count = 0; count < NODES_PER_STEP; count++) {
      const slot = this.slots.at(-1);
      if (slot === undefined) return true;
      if (this.timers.isLive(slot) && !this.readNode(slot)) continue;
      this.slots.pop();
      this.reading = undefined;
    }
    return false;
  }

  /** @returns whether the list is finished */
  private readNode(slot: Slot): boolean {
    this.reading ??= beginReading(this.timers.readSlot(slot));
    const { reading } = this;
    const { reader } = reading;
    const position = reader.rest.last;
    const isFinished = reader.read((node) => {
      if (node.phy < this.below) reading.removedCount += changeOf(node);
      else reading.kept = { first: position, firstPhy: node.phy };
    }, 1);
    if (reading.kept?.first === position) reading.removed = reader.rest;

    const { kept, removed, removedCount } = reading;
    if (isFinished) this.cuts.push({ slot, kept, removed, removedCount });
    return isFinished;
  }
}

const beginReading = (reader: SlotReader): Reading => ({
  reader,
  removed: reader.rest,
  kept: undefined,
  removedCount: 0,
});
