import type { Files, Logger } from '@batonmq/host';
import { firstIndex } from '@batonmq/host/internals';
import { FileSeries } from '../file-series';
import { BATCH_UNIT_BYTES, BatchUnit, writeBatchUnit } from '../format/batch-unit';
import type { OpenFiles } from '../open-files';

/** Number of newest files scanned by recovery. Older files are trusted. */
const RECOVER_FILES = 3;
const VIEW_BYTES = 64 * BATCH_UNIT_BYTES;

/**
 * The consume queue of a topic with `queue.type=BatchCQ`. It has one unit per record, stored sequentially regardless of
 * queue offset. Units are written unbuffered, since each covers a whole batch.
 * @source BatchConsumeQueue
 */
export class BatchQueue {
  minOffset = 0;
  /** Queue offset after the last message. */
  maxOffset = 0;
  /** Queue offset for the next put. Not advanced by dispatch. */
  nextOffset = 0;
  /** Start and end of the last record. */
  lastPhy = -1;
  maxPhysic = -1;
  /** Position of the first unsynced byte; Infinity if fully synced. */
  unsyncedFrom = Infinity;
  /** Whether an append has left out offsets, as it does after units were lost. */
  hasGap = false;
  readonly series: FileSeries;
  /** Byte position after the last unit. */
  private end = 0;
  private readonly unit = new BatchUnit();
  private readonly one = Buffer.alloc(BATCH_UNIT_BYTES);
  /** Start of the first record, cached by recovery until a unit is removed or replaced; -1 if unknown. */
  private firstPhy = -1;
  /** The last result of `findMin`, valid while the files have had `removals` changes. */
  private knownMin: { readonly minPhy: number; readonly removals: number; readonly offset: number } | undefined;

  constructor(
    files: Files,
    open: OpenFiles,
    readonly topic: string,
    readonly queueId: number,
    directory: string,
    fileSize: number,
  ) {
    this.series = new FileSeries(files, open, directory, fileSize);
  }

  get isEmpty(): boolean {
    return this.end === this.first;
  }

  private get first(): number {
    return this.series.first ?? this.end;
  }

  /**
   * Appends the unit for `unit.count` messages starting at `unit.base`. As in `ConsumeQueue.append`, a newer record
   * replaces the units of the offsets from its own on.
   * @throws HostError
   */
  append(unit: Readonly<Omit<BatchUnit, 'read'>>): 'appended' | 'present' | 'replaced' {
    if (unit.phy <= this.lastPhy) return 'present';
    const isTaken = unit.base < this.maxOffset;
    if (isTaken) this.removeFrom(unit.base);
    this.hasGap ||= unit.base > this.maxOffset && !this.isEmpty;
    const start = this.series.startOf(this.end);
    if (this.series.last !== start) this.series.create(start);
    writeBatchUnit(this.one, unit);
    this.series.write(this.one, 0, BATCH_UNIT_BYTES, this.end);
    this.unsyncedFrom = Math.min(this.unsyncedFrom, this.end);
    if (this.isEmpty) this.minOffset = unit.base;
    if (this.isEmpty || unit.phy < (this.knownMin?.minPhy ?? 0)) this.knownMin = undefined;
    this.end += BATCH_UNIT_BYTES;
    this.lastPhy = unit.phy;
    this.maxPhysic = unit.phy + unit.size;
    this.maxOffset = unit.base + unit.count;
    return isTaken && unit.base > 0 ? 'replaced' : 'appended';
  }

  /** Removes the unit that holds `offset` and all later ones, and with them all files if no message is left. */
  private removeFrom(offset: number): void {
    this.end = offset > this.minOffset ? this.indexOf(offset) * BATCH_UNIT_BYTES : 0;
    this.series.truncate(this.end, false);
    this.firstPhy = -1;
  }

  /** Empties the queue before it is rebuilt from the log. */
  resetToEmpty(): void {
    this.series.truncate(0, false);
    this.end = 0;
    this.minOffset = 0;
    this.maxOffset = 0;
    this.nextOffset = 0;
    this.firstPhy = -1;
    this.lastPhy = -1;
    this.maxPhysic = -1;
  }

  /** Units are numbered by their place in the files. */
  get firstIndex(): number {
    return this.first / BATCH_UNIT_BYTES;
  }

  get endIndex(): number {
    return this.end / BATCH_UNIT_BYTES;
  }

  /** Index of the unit that holds a queue offset, if the units are intact. */
  indexOf(offset: number): number {
    return this.search(({ base, count }) => base + count > offset) / BATCH_UNIT_BYTES;
  }

  /** Undefined if the unit is missing or invalid. Valid until the next call. */
  unitAt(index: number): BatchUnit | undefined {
    return this.at(index * BATCH_UNIT_BYTES);
  }

  /** Replaces a damaged unit, and creates its file if that is missing. Does not sync. @throws HostError */
  rewrite(index: number, unit: Readonly<Omit<BatchUnit, 'read'>>): void {
    const { series, one } = this;
    const position = index * BATCH_UNIT_BYTES;
    if (!series.has(series.startOf(position))) series.fillGaps([series.startOf(position)]);
    this.firstPhy = -1;
    writeBatchUnit(one, unit);
    series.write(one, 0, BATCH_UNIT_BYTES, position);
    this.unsyncedFrom = Math.min(this.unsyncedFrom, position);
  }

  /** The unit at a position; valid until the next call. */
  private at(position: number): BatchUnit | undefined {
    const { series, unit, one } = this;
    if (position < this.first || position >= this.end || !series.has(series.startOf(position))) return undefined;
    return series.read(one, 0, BATCH_UNIT_BYTES, position) === BATCH_UNIT_BYTES && unit.read(one, 0) ? unit : undefined;
  }

  /** Binary search for the position of the first unit that satisfies `test`, which must be monotonic. */
  private search(test: (unit: BatchUnit) => boolean): number {
    const index = firstIndex((this.end - this.first) / BATCH_UNIT_BYTES, (at) => {
      const unit = this.at(this.first + at * BATCH_UNIT_BYTES);
      return unit !== undefined && test(unit);
    });
    return this.first + index * BATCH_UNIT_BYTES;
  }

  /** Visits units from an index on, until `visit` returns false or one is invalid. @returns the index of that one */
  from(index: number, visit: (unit: BatchUnit) => boolean): number {
    const { series, unit } = this;
    const view = Buffer.allocUnsafe(VIEW_BYTES);
    let position = index * BATCH_UNIT_BYTES;
    while (position < this.end && series.has(series.startOf(position))) {
      const length = series.read(view, 0, Math.min(view.length, this.end - position), position);
      if (length < BATCH_UNIT_BYTES) break;
      for (let at = 0; at + BATCH_UNIT_BYTES <= length; at += BATCH_UNIT_BYTES, position += BATCH_UNIT_BYTES) {
        if (!unit.read(view, at) || !visit(unit)) return position / BATCH_UNIT_BYTES;
      }
    }
    return position / BATCH_UNIT_BYTES;
  }

  /** LOWER: offset of the first record stored at or after the time; UPPER: of the last at or before it. */
  offsetByTime(timestamp: number, boundary: 'LOWER' | 'UPPER'): number {
    const lower = boundary === 'LOWER';
    const found = this.search(({ storeTimestamp }) =>
      lower ? storeTimestamp >= timestamp : storeTimestamp > timestamp,
    );
    const unit = this.at(lower ? found : found - BATCH_UNIT_BYTES);
    const offset = unit?.base ?? (lower ? this.maxOffset : this.minOffset);
    return Math.max(this.minOffset, Math.min(offset, this.maxOffset));
  }

  /** Commit log offset of the record that holds `offset`; Infinity at the end of the queue. */
  logOffsetOf(offset: number): number {
    return this.unitAt(this.indexOf(offset))?.phy ?? Infinity;
  }

  /** storeTimestamp of the record that holds `offset`; -1 without one. */
  timeAt(offset: number): number {
    const unit = this.unitAt(this.indexOf(offset));
    return unit !== undefined && unit.base <= offset ? unit.storeTimestamp : -1;
  }

  /** Finds the end of the queue. @param clean the units are contiguous, so a binary search can skip most of them */
  recover(clean: boolean, log: Logger): void {
    const { series } = this;
    const limit = series.last === undefined ? 0 : series.last + series.fileSize;
    const start = series.starts.slice(-RECOVER_FILES)[0] ?? 0;
    this.end = limit;
    this.end = this.endOfAscending(clean && !series.hasGap ? this.nearEnd(start) : start);
    if (!clean && series.first !== undefined) {
      series.truncate(this.end, false);
      this.unsyncedFrom = Math.min(this.unsyncedFrom, this.end);
    }
    if (series.first !== undefined && this.end < limit && clean && this.readAt(this.end)) {
      log.warn(
        { topic: this.topic, queueId: this.queueId, position: this.end },
        'units of a batch queue are out of order',
      );
    }
    this.takeEnd(0);
    const first = this.at(this.first);
    this.minOffset = first?.base ?? this.maxOffset;
    this.firstPhy = first?.phy ?? -1;
  }

  /** `start`, or the position of a valid unit that is at most one read before the end of contiguous units. */
  private nearEnd(start: number): number {
    let position = start;
    let step = VIEW_BYTES;
    for (; this.at(position + step) !== undefined; step *= 2) position += step;
    for (step /= 2; step >= VIEW_BYTES; step /= 2) if (this.at(position + step) !== undefined) position += step;
    return position;
  }

  /** Position of the first invalid or out-of-order unit from `start` on. */
  private endOfAscending(start: number): number {
    let lastPhy = this.at(start - BATCH_UNIT_BYTES)?.phy ?? -1;
    const index = this.from(start / BATCH_UNIT_BYTES, ({ phy }) => {
      const ascends = phy > lastPhy;
      lastPhy = phy;
      return ascends;
    });
    return index * BATCH_UNIT_BYTES;
  }

  private readAt(position: number): boolean {
    const { series, one, unit } = this;
    return series.read(one, 0, BATCH_UNIT_BYTES, position) === BATCH_UNIT_BYTES && unit.read(one, 0);
  }

  /** Derives the end offsets from the last unit. @param ifEmpty the next queue offset if there is no unit */
  private takeEnd(ifEmpty: number): void {
    const last = this.at(this.end - BATCH_UNIT_BYTES);
    this.lastPhy = last?.phy ?? -1;
    this.maxPhysic = last === undefined ? -1 : last.phy + last.size;
    this.nextOffset = last === undefined ? ifEmpty : last.base + last.count;
    this.maxOffset = this.nextOffset;
    this.minOffset = Math.min(this.minOffset, this.maxOffset);
  }

  /** Removes units of records at and above `phy`. Not synced. @throws HostError */
  truncateAbove(phy: number): void {
    const endsBelow = this.lastPhy >= 0 && this.lastPhy < phy;
    const position = endsBelow ? this.end : this.search((unit) => unit.phy >= phy);
    if (position >= this.end) {
      this.nextOffset = this.maxOffset;
      return;
    }
    const next = this.at(position)?.base ?? this.maxOffset;
    this.series.truncate(position, false);
    this.end = position;
    this.firstPhy = -1;
    this.unsyncedFrom = Math.min(this.unsyncedFrom, position);
    this.takeEnd(next);
    if (this.isEmpty) {
      this.minOffset = next;
      this.maxOffset = next;
      this.nextOffset = next;
    }
  }

  /** Sets minOffset to the first record that is not below the log's beginning. */
  correctMin(minPhy: number): void {
    this.minOffset = this.findMin(minPhy);
  }

  /** What `correctMin` would set. The result is remembered, so that `correctMin` then needs no read. */
  findMin(minPhy: number): number {
    if (this.firstPhy >= Math.max(0, minPhy)) return this.minOffset;
    const { removals } = this.series;
    if (this.knownMin?.minPhy === minPhy && this.knownMin.removals === removals) return this.knownMin.offset;
    const position = this.search((unit) => unit.phy >= minPhy);
    // A damaged unit must not hide the messages before it.
    const isExpired = (at: number): boolean => at < this.first || (this.at(at)?.phy ?? Infinity) < minPhy;
    if (!isExpired(position - BATCH_UNIT_BYTES) || !isExpired(position - 2 * BATCH_UNIT_BYTES)) return this.minOffset;
    const offset = this.at(position)?.base ?? this.maxOffset;
    this.knownMin = { minPhy, removals, offset };
    return offset;
  }

  /** Whether `removeExpired` would remove a file. */
  hasExpiredFile(minPhy: number): boolean {
    if (this.series.starts.length <= 1) return false;
    const last = this.at(this.first + this.series.fileSize - BATCH_UNIT_BYTES);
    return last === undefined || last.phy < minPhy;
  }

  /** Removes oldest files (never the newest) whose last record is below the log's beginning. @returns files removed */
  async removeExpired(minPhy: number): Promise<number> {
    let count = 0;
    while (this.hasExpiredFile(minPhy)) {
      this.firstPhy = -1;
      await this.series.removeFirst();
      count++;
    }
    return count;
  }

  /** Marks the queue as unsynced if the previous process wrote units for records after `phy`. */
  markUnsynced(phy: number): void {
    if (this.series.first !== undefined && this.maxPhysic > phy) {
      this.unsyncedFrom = Math.min(this.unsyncedFrom, this.series.first);
    }
  }

  /** Syncs the files written since the last call. @throws HostError */
  async sync(): Promise<void> {
    const from = this.unsyncedFrom;
    this.unsyncedFrom = Infinity;
    if (from === Infinity) return;
    for (const start of this.series.starts.filter((each) => each + this.series.fileSize > from)) {
      await this.series.syncFile(start);
    }
  }
}
