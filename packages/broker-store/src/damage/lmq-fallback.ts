import { UNIT_BYTES, blankUnits, writeUnit } from '../format/queue-unit';
import type { ReadableQueue } from '../queue/readable-queue';
import type { UnitView } from '../queue/unit-view';

/** Bounds the memory of one fallback. A read beyond its window starts another scan. */
const MAX_WINDOW_UNITS = 16_384;

/**
 * A window of an LMQ's units, collected by a scan of the commit log. It serves reads until the next start has rebuilt a
 * corrupt LMQ index. Call `add` for each record of the LMQ and then `finish`, before the first read.
 *
 * The window, from `windowStart` to `maxOffset`, is the part of the queue that is in memory. `minOffset` describes the
 * whole queue: it lies before the window if older records exist, and after `windowStart` if the requested ones have
 * expired.
 */
export class LmqFallback implements ReadableQueue {
  readonly queueId = 0;
  /** The lowest offset that the scan found, inside or outside the window. After `finish`, at most `maxOffset`. */
  minOffset = Infinity;
  /** The end of the window, exclusive. The queue may be longer. */
  readonly maxOffset: number;
  /** One unit for each offset of the window. It stays blank if the scan does not find its record. */
  private readonly units: Buffer;

  /**
   * @param windowStart the queue offset of the read that needs this fallback
   * @param queueEnd the offset after the queue's last message
   */
  constructor(
    readonly topic: string,
    private readonly windowStart: number,
    queueEnd: number,
  ) {
    this.maxOffset = Math.min(queueEnd, windowStart + MAX_WINDOW_UNITS);
    this.units = blankUnits(this.maxOffset - windowStart);
  }

  /** Whether the queue offset is inside the window. */
  covers(offset: number): boolean {
    return offset >= this.windowStart && offset < this.maxOffset;
  }

  /** Adds a record that the scan found. One outside the window counts only for `minOffset`. */
  add(offset: number, logOffset: number, size: number, tagsCode: number): void {
    this.minOffset = Math.min(this.minOffset, offset);
    if (this.covers(offset)) writeUnit(this.units, this.positionOf(offset), logOffset, size, tagsCode);
  }

  /** Ends the scan. If it found no record before the end of the window, the fallback is an empty queue. */
  finish(): void {
    this.minOffset = Math.min(this.minOffset, this.maxOffset);
  }

  view(offset: number, maxUnits: number, view: UnitView): number {
    view.units = this.units;
    view.at = this.positionOf(offset);
    return this.covers(offset) ? Math.min(maxUnits, this.maxOffset - offset) : 0;
  }

  nextFileOffset(): number {
    return this.maxOffset;
  }

  /** The byte position of an offset's unit in `units`. */
  private positionOf(offset: number): number {
    return (offset - this.windowStart) * UNIT_BYTES;
  }
}
