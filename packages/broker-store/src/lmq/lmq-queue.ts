import { BLANK_UNIT_SIZE, UNIT_BYTES, writeUnit } from '../format/queue-unit';
import type { ReadableQueue } from '../queue/readable-queue';
import type { UnitView } from '../queue/unit-view';
import type { Head } from './journal-records';
import type { LmqTable } from './lmq-table';

/** Each unit takes a read, so a view is no longer than a typical response. */
const MAX_VIEW_UNITS = 32;

/** Reads one LMQ as of now. Do not retain it. Reads throw StoreError STORE_CORRUPT or HostError. */
export class LmqQueue implements ReadableQueue {
  readonly queueId = 0;
  readonly maxOffset: number;
  private head: Head;

  /** @param logStart start of the commit log */
  constructor(
    private readonly table: LmqTable,
    private readonly id: number,
    readonly topic: string,
    private readonly logStart: number,
  ) {
    this.head = table.heads.get(id);
    this.maxOffset = this.head.maxOffset;
  }

  /** The commit log offsets of its first and last records. The first may have expired. */
  get records(): { readonly first: number; readonly last: number } {
    return { first: this.head.minPhy, last: this.head.lastPhy };
  }

  /** Computed on use, so that deleting a log file costs nothing per queue. */
  get minOffset(): number {
    const { table, id, head, logStart } = this;
    if (head.lastPhy < logStart) return head.maxOffset;
    if (head.minPhy >= logStart) return head.minOffset;
    const first = table.chains.earliest(id, head, (unit) => unit.phy >= logStart);
    if (first === undefined) return head.maxOffset;
    this.head = { ...head, minOffset: first.offset, minPhy: first.phy };
    if (table.heads.get(id).last === head.last) table.heads.set(id, this.head);
    return first.offset;
  }

  /** Offset of the oldest unit that the journal has, whether its record has expired or not. */
  get firstStored(): number {
    const { table, id, head } = this;
    return table.chains.earliest(id, head, (unit) => unit.offset >= head.minOffset)?.offset ?? head.maxOffset;
  }

  /** The offset that follows its messages below the commit log offset `phy`. */
  offsetAt(phy: number): number {
    const { minOffset, table, id, head } = this;
    if (phy > head.lastPhy) return head.maxOffset;
    if (phy <= head.minPhy) return minOffset;
    const first = table.chains.earliest(id, head, (unit) => unit.phy >= phy);
    const before = first && table.chains.at(id, first.previous);
    return Math.max(minOffset, (before?.offset ?? -1) + 1);
  }

  view(offset: number, maxUnits: number, view: UnitView): number {
    const { id, head } = this;
    const { chains } = this.table;
    const count = Math.min(maxUnits, MAX_VIEW_UNITS, head.maxOffset - offset);
    if (count <= 0 || offset < head.minOffset) return 0;
    view.units = view.reserve(count * UNIT_BYTES);
    view.at = 0;
    let unit = chains.earliest(id, head, (each) => each.offset >= offset + count - 1);
    for (let i = count - 1; i >= 0; i--) {
      if (unit !== undefined && unit.offset > offset + i) unit = chains.at(id, unit.previous);
      if (unit?.offset === offset + i) writeUnit(view.units, i * UNIT_BYTES, unit.phy, unit.size, unit.tagsCode);
      else writeUnit(view.units, i * UNIT_BYTES, 0, BLANK_UNIT_SIZE, 0);
    }
    return count;
  }

  nextFileOffset(): number {
    return this.minOffset;
  }
}
