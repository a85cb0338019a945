import { parentDirectory, type Files, type Logger } from '@batonmq/host';
import {
  startOffsetOf,
  type OpenFiles,
  type GetResult,
  type GetStatus,
  type MessageFilter,
} from '@batonmq/broker-store';
import { CompactedSegment, fits, type CompactedLayout } from './compacted-segment';
import { KeyedRecord, eachKeyedRecord } from './keyed-record';
import { OffsetMap } from './offset-map';

/** Staging directory for the output of a compaction. */
const WORK = 'compacting';
/** Maximum units scanned per read. */
const MAX_UNITS = 800;
/** Records scanned per compaction step. */
const STEP_RECORDS = 500;

/**
 * A queue that retains the latest message of each key indefinitely, as copies of commit log records in separate files.
 * Compaction removes superseded messages and tombstones (empty bodies) from all segments except the newest.
 * @source CompactionLog
 */
export class CompactedQueue {
  private segments: CompactedSegment[] = [];
  private truncations = 0;
  private hasUnsyncedDirs = true;
  /** A compaction failed while replacing files, so `segments` no longer describes them. */
  private needsReload = false;
  private readonly record = new KeyedRecord();

  constructor(
    private readonly files: Files,
    private readonly open: OpenFiles,
    private readonly layout: CompactedLayout,
    private readonly log: Pick<Logger, 'warn'>,
  ) {}

  /** Queue offset of the first message; 0 if empty. */
  get minOffset(): number {
    return this.segments.find((segment) => !segment.isEmpty)?.first ?? 0;
  }

  /** Queue offset after the last message; 0 if empty. */
  get maxOffset(): number {
    return (this.segments.findLast((segment) => !segment.isEmpty)?.last ?? -1) + 1;
  }

  /**
   * Recovers the queue from its files.
   * @param synced queue offset up to which the data is durable; Infinity keeps everything found
   * @throws HostError
   */
  load(synced: number): void {
    const { files, layout } = this;
    for (const directory of [layout.log, layout.units]) files.removeTree(`${directory}/${WORK}`);
    const starts = files.list(layout.log).map(startOffsetOf);
    this.segments = starts.flatMap((start) => (start === undefined ? [] : [this.segment(layout, start)]));
    let last = -1;
    for (const segment of [...this.segments]) {
      segment.load(synced);
      // An interrupted compaction can leave both its input and its output.
      if (segment.last <= last) this.remove(segment);
      else segment.hideUpTo(last);
      last = Math.max(last, segment.last);
    }
  }

  private reloadIfNeeded(): void {
    if (!this.needsReload) return;
    this.open.closeAll();
    this.hasUnsyncedDirs = true;
    this.load(Infinity);
    this.needsReload = false;
  }

  private segment(layout: CompactedLayout, start: number): CompactedSegment {
    return new CompactedSegment(this.files, this.open, layout, start);
  }

  private remove(segment: CompactedSegment): void {
    segment.remove();
    this.hasUnsyncedDirs = true;
    this.segments.splice(this.segments.indexOf(segment), 1);
  }

  /**
   * Appends whole records in queue order. Skips those that are already present or have no key.
   * @param below queue offset from which on records are ignored
   * @throws HostError
   */
  append(records: Buffer, below = Infinity): void {
    this.reloadIfNeeded();
    eachKeyedRecord(records, this.record, (record, bytes) => {
      if (record.base < this.maxOffset || record.base >= below) return;
      if (record.key === '') this.log.warn({ queueOffset: record.base }, 'message without a key is not compacted');
      else this.addTo(this.segments, this.layout, record, bytes);
    });
  }

  private addTo(segments: CompactedSegment[], layout: CompactedLayout, record: KeyedRecord, bytes: Buffer): void {
    const last = segments.at(-1);
    if (last?.append(bytes, record) === true) return;
    if (!fits(bytes, layout)) {
      const { size, base } = record;
      this.log.warn({ size, queueOffset: base }, 'a message larger than compactionMappedFileSize is not compacted');
      return;
    }
    last?.seal();
    const next = this.segment(layout, last === undefined ? 0 : last.start + layout.logBytes);
    next.create();
    this.hasUnsyncedDirs = true;
    segments.push(next);
    next.append(bytes, record);
  }

  /** Removes messages with a queue offset >= `offset`, following a commit log truncation. @throws HostError */
  truncateTo(offset: number): void {
    this.reloadIfNeeded();
    if (offset >= this.maxOffset) return;
    this.truncations += 1;
    for (const segment of [...this.segments].reverse()) {
      if (segment.last < offset) return;
      segment.truncateFrom(offset);
      if (segment.isEmpty && this.segments.length > 1) this.remove(segment);
    }
  }

  /** Reads like `MessageStore.getMessages`, skipping offsets removed by compaction. */
  get(offset: number, maxCount: number, maxBytes: number, filter?: MessageFilter): GetResult {
    this.reloadIfNeeded();
    const { minOffset, maxOffset } = this;
    const messages: Buffer[] = [];
    let status: GetStatus = 'NO_MATCHED_MESSAGE';
    let [bytes, units, next] = [0, 0, offset];
    if (maxOffset === 0) status = 'NO_MESSAGE_IN_QUEUE';
    else if (offset === maxOffset) status = 'OFFSET_OVERFLOW_ONE';
    else if (offset > maxOffset) [status, next] = ['OFFSET_OVERFLOW_BADLY', maxOffset];
    else {
      for (const segment of this.segments) {
        if (segment.last < offset) continue;
        const all = segment.from(offset, (unit) => {
          const isFull = messages.length >= maxCount || (messages.length > 0 && bytes + unit.size > maxBytes);
          if (isFull || units++ >= MAX_UNITS) return false;
          next = unit.base + 1;
          if (filter?.matchesTags?.(unit.tagsCode) === false) return true;
          const { phy, size } = unit;
          const record = segment.record({ phy, size });
          if (filter?.matchesMessage?.(record, 0) === false) return true;
          messages.push(record);
          bytes += size;
          return true;
        });
        if (!all) break;
      }
      if (messages.length > 0) status = 'FOUND';
    }
    const found = { messages, count: messages.length, bytes, suggestPullingFromSlave: false };
    return { status, nextBeginOffset: next, minOffset, maxOffset, ...found };
  }

  /** @throws HostError */
  async sync(): Promise<void> {
    this.reloadIfNeeded();
    for (const segment of this.segments) await segment.sync();
    if (!this.hasUnsyncedDirs) return;
    // Sync every ancestor directory up to the store root.
    for (
      let { log, units } = this.layout, up = 0;
      up < 5;
      up++, log = parentDirectory(log), units = parentDirectory(units)
    )
      for (const directory of new Set([log, units]))
        if (this.files.stat(directory) !== undefined) this.files.syncDir(directory);
    this.hasUnsyncedDirs = false;
  }

  /**
   * Compacts all segments except the newest. Yields between steps; reads and appends are allowed in between.
   * @param done queue offset reached by the previous compaction
   * @param maxBytes memory limit for the key map
   * @returns the queue offset reached by this compaction
   * @throws HostError
   */
  async *compact(done: number, maxBytes: number): AsyncGenerator<void, number> {
    this.reloadIfNeeded();
    const { files, open, layout } = this;
    const old = this.segments.slice(0, -1);
    if (!old.some((segment) => segment.last > done)) return done;
    const { truncations } = this;
    const offsetMap = new OffsetMap(maxBytes);
    for (const record of this.recordsOf(old)) {
      if (record === undefined) yield;
      else if (record.base > done && !offsetMap.add(record.key, record.base)) break;
    }
    const work = { ...layout, log: `${layout.log}/${WORK}`, units: `${layout.units}/${WORK}` };
    for (const directory of [work.log, work.units]) files.removeTree(directory);
    const made: CompactedSegment[] = [];
    for (const record of this.recordsOf(old)) {
      if (record === undefined) yield;
      else if (offsetMap.keeps(record)) this.addTo(made, work, record, record.bytes);
    }
    made.at(-1)?.seal();
    for (const segment of made) await segment.sync();
    // The input was truncated during the compaction.
    if (truncations !== this.truncations) return done;
    this.needsReload = true;
    // Replace in ascending order, so every retained record is in a new or a remaining old segment after a crash.
    const moved = made.map((segment) => segment.moveTo(layout));
    const names = new Set(moved.map((segment) => segment.start));
    for (const segment of old) if (!names.has(segment.start)) segment.remove();
    for (const directory of [layout.log, layout.units]) files.syncDir(directory);
    for (const directory of [work.log, work.units]) files.removeTree(directory);
    open.closeAll();
    this.segments = [...moved, ...this.segments.slice(old.length)];
    this.needsReload = false;
    return offsetMap.last;
  }

  /** Yields all visible records, and undefined where the caller should yield to the event loop. */
  private *recordsOf(segments: readonly CompactedSegment[]): Generator<(KeyedRecord & { bytes: Buffer }) | undefined> {
    for (const segment of segments) {
      for (let offset = segment.first, more = segment.first >= 0; more;) {
        const found: { phy: number; size: number; base: number }[] = [];
        more = !segment.from(offset, ({ phy, size, base }) => found.push({ phy, size, base }) < STEP_RECORDS);
        for (const unit of found) {
          const bytes = segment.record(unit);
          const record = new KeyedRecord();
          record.read(bytes, 0, bytes.length);
          yield Object.assign(record, { bytes });
          offset = unit.base + 1;
        }
        yield undefined;
      }
    }
  }

  /** @throws HostError */
  removeAll(): void {
    this.truncations += 1;
    for (const segment of [...this.segments]) this.remove(segment);
    for (const directory of [this.layout.log, this.layout.units]) this.files.removeTree(directory);
  }
}
