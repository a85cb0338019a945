import type { Files } from '@batonmq/host';
import { firstIndex } from '@batonmq/host/internals';
import { FileSeries } from '../file-series';
import { UNIT_BYTES, blankUnits, isBlankUnit, isUnit, unitPhy, unitSize, writeUnit } from '../format/queue-unit';
import type { OpenFiles } from '../open-files';
import { endByReading, endBySearch } from './find-end';
import type { ReadableQueue } from './readable-queue';
import type { UnitView } from './unit-view';

const FIRST_TAIL_UNITS = 32;
const MAX_TAIL_UNITS = 2048;
/** The largest gap that is filled with blank units, which take 20 MB then. */
export const MAX_GAP_UNITS = 1_000_000;

/**
 * - `present`: the queue already has the record
 * - `replaced`: the queue had older records at this offset and after it, and their units were removed
 * - `gap`: missing units were filled with blanks
 * - `rejected`: the gap is too large to fill
 * - `restarted`: the record continues a rejected one, so the queue now begins with these two
 */
export type AppendResult = 'appended' | 'present' | 'replaced' | 'gap' | 'restarted' | 'rejected';

interface JumpedRecord {
  readonly queueOffset: number;
  readonly phy: number;
  readonly size: number;
  readonly tagsCode: number;
}

/** A queue begins at `offset` if the log begins anywhere from `from` to `to`. */
interface KnownMin {
  readonly offset: number;
  readonly from: number;
  readonly to: number;
  /** The commit log offset of the record at `offset`; undefined if there was none. */
  readonly phy: number | undefined;
}

/**
 * One queue of a topic: a 20-byte unit per message, pointing into the commit log. New units are buffered in `tail`,
 * readable immediately, and written in batches.
 *
 * Invariants: `minOffset <= maxOffset` and `tailStart <= flushed`. Units below `flushed` are in the files; units from
 * `tailStart` on are in `tail`.
 * @source ConsumeQueue
 */
export class ConsumeQueue implements ReadableQueue {
  /** First offset whose record still exists. */
  minOffset = 0;
  /** One past the last message that consumers may see. */
  maxOffset = 0;
  /**
   * Queue offset for the next put. Updated by puts and by scanning undispatched records. Dispatch must not update it,
   * because it may still be processing records from before the topic was recreated.
   */
  nextOffset = 0;
  /** End of the last dispatched record; -1 if none. Makes dispatch idempotent. */
  maxPhysic = -1;
  /** Position of the oldest byte written but not synced; Infinity without one. */
  unsyncedFrom = Infinity;
  /** Whether the queue is in the table's list of queues to flush. */
  dirty = false;
  readonly series: FileSeries;
  private tail: Buffer | undefined;
  private tailStart = 0;
  private flushed = 0;
  private appendedSinceTick = false;
  /** The file may contain stale bytes after the last unit, which must be truncated. */
  private hasDirtyTail = false;
  /** The last result of `findMin`. Cleared when units change in any other way than by an append. */
  private knownMin: KnownMin | undefined;
  /** The last record that `followJump` has seen. */
  private jumped: JumpedRecord | undefined;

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
    return this.maxOffset === this.minOffset;
  }

  /**
   * Appends the unit of a record. Only its position in the log shows whether the record is a duplicate. If a newer
   * record has a queue offset that is already taken, the log is right and the queue ends there again. That is expected
   * at offset 0, where a topic was deleted and recreated. Elsewhere the queue has missed such a deletion, as the queues
   * of a RocketMQ slave do.
   */
  append(queueOffset: number, phy: number, size: number, tagsCode: number): AppendResult {
    if (phy + size <= this.maxPhysic) return 'present';

    let result: AppendResult = 'appended';
    if (queueOffset < this.maxOffset) {
      if (phy < this.maxPhysic) return 'present';
      this.removeFrom(queueOffset);
      if (queueOffset > 0) result = 'replaced';
    } else if (queueOffset > this.maxOffset) {
      if (this.maxOffset === 0 && this.series.first === undefined) {
        this.beginAt(queueOffset);
      } else if (this.isEmpty) {
        // All messages have expired, so the log cannot show which replica's end was right. The master's decides.
        this.restartAt(queueOffset);
      } else if (queueOffset - this.maxOffset > MAX_GAP_UNITS) {
        if (!this.followJump({ queueOffset, phy, size, tagsCode })) return 'rejected';
        result = 'restarted';
      } else {
        this.fillUpTo(queueOffset);
        result = 'gap';
      }
    }

    const tail = this.reserveTail();
    writeUnit(tail, (this.maxOffset - this.tailStart) * UNIT_BYTES, phy, size, tagsCode);
    this.advance();
    if (phy < (this.knownMin?.from ?? 0)) this.knownMin = undefined;
    if (queueOffset === 0) this.noteFirstUnit(phy);
    this.maxPhysic = phy + size;
    return result;
  }

  /**
   * Decides on a record whose queue offset is too far ahead to fill the gap. One such offset is probably damaged,
   * because RocketMQ's checksum does not cover it, and must not cost the queue its messages. But if the next record
   * continues it, the jump is real: a slave of RocketMQ 4 keeps the queue of a deleted topic, and continues at its end
   * if an operator makes it master. Rejecting those records would lose all later messages of the queue.
   * @returns whether the queue has begun again, with the previous record
   */
  private followJump(record: JumpedRecord): boolean {
    const first = this.jumped;
    this.jumped = record;
    if (first?.queueOffset !== record.queueOffset - 1) return false;

    this.restartAt(first.queueOffset);
    this.append(first.queueOffset, first.phy, first.size, first.tagsCode);
    return true;
  }

  /**
   * Appends units for the offsets `[from, to)`, whose records are unreadable. They all point at the damage at `phy`.
   */
  appendUnknown(from: number, to: number, phy: number): void {
    for (let offset = from; offset < to; offset++) {
      // `append` would take a second unit with this position for a duplicate.
      this.maxPhysic = phy;
      this.append(offset, phy, 1, 0);
    }
  }

  /** Replaces a damaged unit, and creates its file if that is missing. Does not sync. @throws HostError */
  rewrite(offset: number, phy: number, size: number, tagsCode: number): void {
    const { series } = this;
    const position = offset * UNIT_BYTES;
    const unit = Buffer.alloc(UNIT_BYTES);
    writeUnit(unit, 0, phy, size, tagsCode);
    if (this.tail !== undefined && offset >= this.tailStart) {
      unit.copy(this.tail, position - this.tailStart * UNIT_BYTES);
    }
    if (offset === this.maxOffset - 1) this.maxPhysic = phy + size;
    this.knownMin = undefined;
    series.removals++;
    if (offset >= this.flushed) return;
    if (!series.has(series.startOf(position))) series.fillGaps([series.startOf(position)]);
    series.write(unit, 0, UNIT_BYTES, position);
    this.unsyncedFrom = Math.min(this.unsyncedFrom, position);
  }

  /** Removes the units from `queueOffset` on, and with them all files if no message is left. */
  private removeFrom(queueOffset: number): void {
    if (queueOffset > this.minOffset) this.endAt(queueOffset, false);
    else this.restartAt(queueOffset);
  }

  private restartAt(queueOffset: number): void {
    this.resetToEmpty();
    this.beginAt(queueOffset);
    // Sync the deletion even if the next unit is truncated later, or a power loss could restore the old files.
    this.unsyncedFrom = 0;
  }

  /** @param whole see `truncateAbove` */
  private endAt(end: number, whole: boolean): void {
    if (end < this.flushed || this.hasDirtyTail) this.truncateFiles(end, whole);
    if (end <= (this.knownMin?.offset ?? -1)) this.knownMin = undefined;
    this.maxOffset = end;
    this.flushed = Math.min(this.flushed, end);
    if (this.tailStart > end) {
      this.tail = undefined;
      this.tailStart = end;
    }
    this.minOffset = Math.min(this.minOffset, end);
  }

  private beginAt(queueOffset: number): void {
    this.knownMin = undefined;
    this.minOffset = queueOffset;
    this.maxOffset = queueOffset;
    this.tail = undefined;
    this.tailStart = queueOffset;
    this.flushed = queueOffset;
  }

  private fillUpTo(queueOffset: number): void {
    const blank = blankUnits(1);
    while (this.maxOffset < queueOffset) {
      blank.copy(this.reserveTail(), (this.maxOffset - this.tailStart) * UNIT_BYTES);
      this.advance();
    }
  }

  private advance(): void {
    this.maxOffset++;
    this.appendedSinceTick = true;
  }

  /** The tail, with room for one more unit. */
  private reserveTail(): Buffer {
    const { tail } = this;
    const units = this.maxOffset - this.tailStart;
    if (tail === undefined) {
      this.tailStart = this.maxOffset;
      this.tail = Buffer.allocUnsafeSlow(FIRST_TAIL_UNITS * UNIT_BYTES);
      return this.tail;
    }
    const capacity = tail.length / UNIT_BYTES;
    if (units < capacity) return tail;
    if (capacity < MAX_TAIL_UNITS) {
      const bigger = Buffer.allocUnsafeSlow(tail.length * 4);
      tail.copy(bigger);
      this.tail = bigger;
      return bigger;
    }
    this.flush();
    const kept = units >> 1;
    tail.copyWithin(0, (units - kept) * UNIT_BYTES, units * UNIT_BYTES);
    this.tailStart = this.maxOffset - kept;
    return tail;
  }

  /** Writes buffered units without syncing. @throws HostError; the units stay buffered and the next call retries */
  flush(): void {
    while (this.tail !== undefined && this.flushed < this.maxOffset) {
      const position = this.flushed * UNIT_BYTES;
      const start = this.series.startOf(position);
      this.ensureFile(start, position);
      const count = Math.min(this.maxOffset * UNIT_BYTES, start + this.series.fileSize) - position;
      this.series.write(this.tail, (this.flushed - this.tailStart) * UNIT_BYTES, count, position);
      this.unsyncedFrom = Math.min(this.unsyncedFrom, position);
      this.flushed += count / UNIT_BYTES;
    }
  }

  private ensureFile(start: number, position: number): void {
    if (this.series.last === start) return;
    const isFirst = this.series.first === undefined;
    this.series.create(start);
    if (isFirst && position > start) {
      const blanks = blankUnits((position - start) / UNIT_BYTES);
      this.series.write(blanks, 0, blanks.length, start);
      this.unsyncedFrom = Math.min(this.unsyncedFrom, start);
    }
  }

  /** Frees the buffer of an idle queue. Called periodically after `flush`. */
  releaseIfIdle(): void {
    if (!this.appendedSinceTick && this.flushed === this.maxOffset) this.tail = undefined;
    this.appendedSinceTick = false;
  }

  get holdsMemory(): boolean {
    return this.tail !== undefined;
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

  /**
   * Points `view` at up to `maxUnits` units starting at `offset`. A file read stops at the end of the file.
   * @returns the number of units; 0 if there are none or the file is missing
   */
  view(offset: number, maxUnits: number, view: UnitView): number {
    const count = Math.min(maxUnits, this.maxOffset - offset);
    if (count <= 0) return 0;
    if (this.tail !== undefined && offset >= this.tailStart) {
      view.units = this.tail;
      view.at = (offset - this.tailStart) * UNIT_BYTES;
      return count;
    }
    const position = offset * UNIT_BYTES;
    const start = this.series.startOf(position);
    const end = Math.min(start + this.series.fileSize, this.flushed * UNIT_BYTES);
    const bytes = Math.min(count * UNIT_BYTES, end - position);
    return bytes > 0 && this.series.has(start) ? view.read(this.series, position, bytes, end) : 0;
  }

  /** First queue offset of the file after the one containing `offset`; used to skip a missing file. */
  nextFileOffset(offset: number): number {
    return (this.series.startOf(offset * UNIT_BYTES) + this.series.fileSize) / UNIT_BYTES;
  }

  /** First offset of the oldest file. */
  get firstStored(): number {
    return this.series.first === undefined ? this.flushedFloor : this.series.first / UNIT_BYTES;
  }

  private get flushedFloor(): number {
    return this.tail === undefined ? this.maxOffset : this.tailStart;
  }

  /**
   * Binary search for the first offset in [from, to] that satisfies `test`, which must be monotonic. Blank units
   * evaluate to false, and units in missing files to `missing`.
   */
  search(
    from: number,
    view: UnitView,
    test: (units: Buffer, at: number) => boolean,
    missing = false,
    to = this.maxOffset,
  ): number {
    const isReached = (index: number): boolean => {
      const there = this.view(from + index, 1, view) === 1;
      return there ? !isBlankUnit(view.units, view.at) && test(view.units, view.at) : missing;
    };
    return from + firstIndex(to - from, isReached);
  }

  /** Sets minOffset to the first unit whose record is not below the log's beginning. */
  correctMin(minPhy: number, view: UnitView): void {
    this.minOffset = this.findMin(minPhy, view);
  }

  /** What `correctMin` would set. The result is remembered, so that `correctMin` then needs no read. */
  findMin(minPhy: number, view: UnitView): number {
    const from = Math.max(this.firstStored, 0);
    const known = this.knownMin;
    const isKnown = known !== undefined && known.offset >= from && minPhy >= known.from;
    if (isKnown && (minPhy <= known.to || known.offset === this.maxOffset)) return known.offset;
    // Errs towards a lower offset, where a read checks the unit: a damaged one must not hide the messages before it.
    const mayBeKept = (units: Buffer, at: number): boolean => !isUnit(units, at) || unitPhy(units, at) >= minPhy;
    const isKept = (offset: number): boolean =>
      offset >= from && this.view(offset, 1, view) === 1 && !this.isBelow(view, minPhy);
    let min = this.search(from, view, mayBeKept, true);
    while (isKept(min - 2)) min = this.search(from, view, mayBeKept, true, min - 2);
    const phy = isKept(min) ? unitPhy(view.units, view.at) : undefined;
    // A damaged unit could point far ahead, and would then keep the minimum from ever moving.
    const to = Math.min(phy ?? minPhy, isKept(min + 1) ? unitPhy(view.units, view.at) : this.maxPhysic);
    // The cleaner may already have asked for the next start of the log, and relies on that answer being kept.
    if (minPhy >= (known?.from ?? minPhy)) this.knownMin = { offset: min, from: minPhy, to: Math.max(to, minPhy), phy };
    return min;
  }

  /** Whether `removeExpired` would remove a file. */
  hasExpiredFile(minPhy: number, view: UnitView): boolean {
    if (this.series.starts.length <= 1) return false;
    const last = ((this.series.first as number) + this.series.fileSize) / UNIT_BYTES - 1;
    return this.view(last, 1, view) !== 1 || !isUnit(view.units, view.at) || this.isBelow(view, minPhy);
  }

  /** Removes oldest files (never the newest) whose last record is below the log's beginning. @returns files removed */
  async removeExpired(minPhy: number, view: UnitView): Promise<number> {
    let count = 0;
    while (this.hasExpiredFile(minPhy, view)) {
      await this.series.removeFirst();
      count++;
    }
    return count;
  }

  private isBelow(view: UnitView, minPhy: number): boolean {
    return isBlankUnit(view.units, view.at) || unitPhy(view.units, view.at) < minPhy;
  }

  /** Finds the end of the queue. @param clean the units are contiguous, so a binary search is enough */
  recover(clean: boolean, view: UnitView): void {
    const { series } = this;
    const firstFile = series.first;
    this.tail = undefined;
    if (firstFile === undefined) {
      this.setEnd(0, -1);
      return;
    }
    const end = clean ? endBySearch(series, view) : endByReading(series);
    this.setEnd(end, -1);
    this.hasDirtyTail = !clean;
    if (clean && this.somethingAt(end)) this.truncateFiles(end);
    this.maxPhysic = this.lastRecordEnd(view);
    this.minOffset = firstFile / UNIT_BYTES;
    const there = this.view(this.minOffset, 1, view) === 1 && !isBlankUnit(view.units, view.at);
    if (there) this.noteFirstUnit(unitPhy(view.units, view.at));
  }

  private noteFirstUnit(phy: number): void {
    this.knownMin = { offset: this.minOffset, from: -Infinity, to: phy, phy };
  }

  /** The commit log offset of a message if it is known without a read, which it usually is for the first one. */
  knownPhyAt(offset: number): number | undefined {
    return this.knownMin?.offset === offset ? this.knownMin.phy : undefined;
  }

  private setEnd(end: number, maxPhysic: number): void {
    this.knownMin = undefined;
    this.maxOffset = end;
    this.nextOffset = end;
    this.tailStart = end;
    this.flushed = end;
    this.minOffset = Math.min(this.minOffset, end);
    this.maxPhysic = maxPhysic;
  }

  private somethingAt(offset: number): boolean {
    const position = offset * UNIT_BYTES;
    if (!this.series.has(this.series.startOf(position))) return false;
    const one = Buffer.alloc(UNIT_BYTES);
    this.series.read(one, 0, UNIT_BYTES, position);
    return one.some((byte) => byte !== 0);
  }

  /** Offset of the last unit that is not blank; -1 when there is none. */
  private lastRecordOffset(view: UnitView): number {
    for (let end = this.maxOffset, atOnce = 1; end > this.firstStored; atOnce = 800) {
      const inTail = this.tail !== undefined && end > this.tailStart;
      const floor = inTail ? this.tailStart : this.series.startOf((end - 1) * UNIT_BYTES) / UNIT_BYTES;
      const from = Math.max(this.firstStored, floor, end - atOnce);
      const count = this.view(from, end - from, view);
      for (let i = count - 1; i >= 0; i--) {
        view.at += i * UNIT_BYTES;
        if (!isBlankUnit(view.units, view.at)) return from + i;
        view.at -= i * UNIT_BYTES;
      }
      end = from;
    }
    return -1;
  }

  /** End of the last record that has a unit; -1 without one. */
  private lastRecordEnd(view: UnitView): number {
    return this.lastRecordOffset(view) < 0 ? -1 : unitPhy(view.units, view.at) + unitSize(view.units, view.at);
  }

  /** Start of the record at `minOffset`; undefined if there is no such unit. */
  firstRecordStart(view: UnitView): number | undefined {
    return this.view(this.minOffset, 1, view) === 1 ? unitPhy(view.units, view.at) : undefined;
  }

  /** Start of the last record that has a unit; -1 if none. */
  lastRecordStart(view: UnitView): number {
    return this.lastRecordOffset(view) < 0 ? -1 : unitPhy(view.units, view.at);
  }

  /**
   * Removes the units of records that start at or after `phy`. Updates `unsyncedFrom` but does not sync.
   * @param whole the files are contiguous and lost nothing in a power failure
   * @returns whether there was anything to remove
   */
  truncateAbove(phy: number, view: UnitView, whole = false): boolean {
    // An all-zero last unit is a hole left by a crash, so earlier units may have holes too.
    if (this.maxPhysic <= phy && this.maxPhysic !== 0) {
      if (this.hasDirtyTail) this.truncateFiles(this.maxOffset);
      this.nextOffset = this.maxOffset;
      return false;
    }

    const end = this.search(
      this.firstStored,
      view,
      (units, at) => unitPhy(units, at) >= phy || unitSize(units, at) === 0,
      true,
    );
    this.endAt(end, whole);
    this.nextOffset = end;
    this.maxPhysic = this.lastRecordEnd(view);
    return true;
  }

  /** Start of the first record at or after `phy`, or else of the last record; -1 if the queue is empty. */
  recordNear(phy: number, view: UnitView): number {
    const last = this.lastRecordStart(view);
    if (last <= phy) return last;
    const found = this.search(this.firstStored, view, (units, at) => unitPhy(units, at) >= phy);
    return this.view(found, 1, view) === 1 && !isBlankUnit(view.units, view.at) ? unitPhy(view.units, view.at) : last;
  }

  /** Marks the files that the previous process wrote for records after `phy` as unsynced. */
  markUnsynced(phy: number, view: UnitView): void {
    const { series } = this;
    if (series.first === undefined || (this.maxPhysic >= 0 && this.maxPhysic <= phy)) return;
    let index = series.starts.length - 1;
    while (index > 0 && !this.beginsBelow(series.starts[index] as number, phy, view)) index--;
    this.unsyncedFrom = Math.min(this.unsyncedFrom, series.starts[index] as number);
  }

  private beginsBelow(start: number, phy: number, view: UnitView): boolean {
    return this.view(start / UNIT_BYTES, 1, view) === 1 && unitPhy(view.units, view.at) < phy;
  }

  /**
   * Deletes all files and lets the next unit determine the start offset, since the first files may have been lost.
   * @returns the previous end offset, for `restoreStartOffset` if no unit follows
   */
  resetToEmpty(): number {
    const began = this.maxOffset;
    this.series.truncate(0, false);
    this.beginAt(0);
    this.maxPhysic = -1;
    return began;
  }

  /** Restores the offset of an empty queue, so that offsets are not reused (`quiet-topic-restarts-at-0`). */
  restoreStartOffset(queueOffset: number): void {
    if (queueOffset === 0 || !this.isEmpty || this.series.first !== undefined) return;
    this.beginAt(queueOffset);
    const position = queueOffset * UNIT_BYTES;
    this.ensureFile(this.series.startOf(position), position);
    this.unsyncedFrom = Math.min(this.unsyncedFrom, this.series.startOf(position));
  }

  private truncateFiles(end: number, whole = false): void {
    const position = end * UNIT_BYTES;
    this.hasDirtyTail = false;
    if (whole) this.series.clear(position);
    else this.series.truncate(position, position === this.series.first);
    this.unsyncedFrom = Math.min(this.unsyncedFrom, position);
  }
}
