import { BLANK_UNIT_SIZE, UNIT_BYTES, writeUnit } from '../format/queue-unit';
import type { ReadableQueue } from '../queue/readable-queue';
import type { UnitView } from '../queue/unit-view';

const MAX_UNITS = 16_384;

/** Some units of an LMQ, taken from the log. They serve reads until the next start has rebuilt a corrupt LMQ index. */
export class LmqFallback implements ReadableQueue {
  readonly queueId = 0;
  minOffset = Infinity;
  readonly maxOffset: number;
  private readonly units: Buffer;

  /** @param from the first queue offset that it can serve */
  constructor(
    readonly topic: string,
    private readonly from: number,
    queueEnd: number,
  ) {
    this.maxOffset = Math.min(queueEnd, from + MAX_UNITS);
    this.units = Buffer.alloc((this.maxOffset - from) * UNIT_BYTES);
    for (let at = 0; at < this.units.length; at += UNIT_BYTES) writeUnit(this.units, at, 0, BLANK_UNIT_SIZE, 0);
  }

  covers(offset: number): boolean {
    return offset >= this.from && offset < this.maxOffset;
  }

  add(offset: number, phy: number, size: number, tagsCode: number): void {
    this.minOffset = Math.min(this.minOffset, offset);
    if (this.covers(offset)) writeUnit(this.units, (offset - this.from) * UNIT_BYTES, phy, size, tagsCode);
  }

  view(offset: number, maxUnits: number, view: UnitView): number {
    view.units = this.units;
    view.at = (offset - this.from) * UNIT_BYTES;
    return this.covers(offset) ? Math.min(maxUnits, this.maxOffset - offset) : 0;
  }

  nextFileOffset(): number {
    return this.maxOffset;
  }
}
