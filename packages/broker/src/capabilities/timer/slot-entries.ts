import type { SlotPart, SlotReader } from './files/slot-reader';
import { NODE_BIT, type TimerNode } from './files/timer-node';

/** A message in a slot: its commit log offset and size in bytes, and whether it is rolled to a later slot. */
export interface TimerEntry {
  readonly phy: number;
  readonly size: number;
  readonly roll: boolean;
}

/**
 * A queue of selected nodes of a slot, oldest first. Producers choose the size of a slot, and its list is linked
 * backwards, so a first pass records where its parts are, and only one part at a time is in memory.
 */
export class SlotEntries {
  /** Both newest first. Each part has a selected node. */
  private readonly parts: SlotPart[] = [];
  private loaded: TimerEntry[] = [];
  private needsPart = false;
  /** The part that is being read. A load can interrupt that at every node. */
  private rereading: { readonly reader: SlotReader; readonly entries: TimerEntry[] } | undefined;

  constructor(
    private readonly reader: SlotReader,
    private readonly selects: (node: TimerNode) => boolean,
  ) {}

  /** Call for each node of the first pass. */
  note(node: TimerNode): void {
    this.needsPart ||= this.selects(node);
  }

  /** @param part the nodes that were noted since the last call */
  endPart(part: SlotPart): void {
    if (this.needsPart) this.parts.push(part);
    this.needsPart = false;
  }

  get isEmpty(): boolean {
    return this.loaded.length === 0 && this.parts.length === 0;
  }

  /** Whether `oldest` has to read a part. */
  get mustRead(): boolean {
    return this.loaded.length === 0 && this.parts.length > 0;
  }

  /** @throws StoreError STORE_CORRUPT; HostError; NotCached. All leave the queue unchanged */
  oldest(): TimerEntry | undefined {
    if (this.mustRead) {
      this.rereading ??= { reader: this.reader.reread(this.parts.at(-1) as SlotPart), entries: [] };
      const { reader, entries } = this.rereading;
      reader.read((node) => {
        if (this.selects(node)) {
          entries.push({ phy: node.phy, size: node.size, roll: (node.bits & NODE_BIT.roll) !== 0 });
        }
      });
      this.loaded = entries;
      this.rereading = undefined;
      this.parts.pop();
    }
    return this.loaded.at(-1);
  }

  /** Up to `count` of the oldest entries, as far as they are in memory. Oldest first. */
  next(count: number): TimerEntry[] {
    return this.loaded.slice(-count).reverse();
  }

  removeOldest(): void {
    this.loaded.pop();
  }
}
