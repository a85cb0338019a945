import type { Logger } from '@batonmq/host';
import { FOUND } from '@batonmq/message';
import { Listeners } from '../dispatch/dispatcher';
import type { CommitLog } from '../log/commit-log';
import { isMissingFile } from './missing-file';
import type { RecordChecksums } from './record-checksums';
import { RecordFinder } from './record-finder';

/**
 * Beyond this the oldest finding is dropped; the next read or scrub pass finds it again. Missing files are not counted,
 * because their number is bounded by the length of the log, and a forgotten one would not expire.
 */
const MAX_RANGES = 1024;

/** A range `[from, to)` of one commit log file that contains corrupt records. A record starts at `from`. */
export interface DamagedRange {
  readonly from: number;
  readonly to: number;
}

/** Called for each corrupt range when it is found, and once per scrub pass until it is repaired. */
export type DamageListener = (range: DamagedRange) => void;

/**
 * The known damage in the commit log. A reader that meets an invalid record calls `checkRecord` or `checkAround`. They
 * distinguish real damage from a record that is only partly replicated, and from a wrong offset.
 */
export class LogDamage {
  ranges: readonly DamagedRange[] = [];
  repairedCount = 0;
  /**
   * Set if damaged records were waiting for dispatch when the next queue offsets were computed. Those records may
   * already use the computed offsets, so the store rejects puts until the records are repaired or given up.
   */
  hidesQueueOffsets = false;
  readonly finder: RecordFinder;
  private readonly listeners: Listeners<Parameters<DamageListener>>;

  constructor(
    private readonly log: CommitLog,
    checksums: RecordChecksums,
    private readonly logger: Logger,
  ) {
    this.finder = new RecordFinder(log, checksums);
    this.listeners = new Listeners(logger);
  }

  /** @param listener also called immediately for ranges already known */
  subscribe(listener: DamageListener): () => void {
    for (const range of this.ranges) listener(range);
    return this.listeners.add(listener);
  }

  /** Records a corrupt range and notifies the listeners. @returns the known range that contains it */
  report(found: DamagedRange): DamagedRange {
    const known = this.ranges.find((range) => contains(range, found));
    if (known === undefined) {
      const ranges = [...this.ranges.filter((range) => !contains(found, range)), found];
      const partial = ranges.filter(({ from, to }) => to - from < this.log.fileSize);
      this.ranges = partial.length > MAX_RANGES ? ranges.filter((range) => range !== partial[0]) : ranges;
      this.logger.error({ ...found }, 'corrupt range in the commit log; it may be repairable from another replica');
    }
    this.listeners.call(known ?? found);
    return known ?? found;
  }

  /** Verifies the record that starts at `offset`. @returns the damage there, if any @throws HostError */
  checkRecord(offset: number): DamagedRange | undefined {
    const { finder, log } = this;
    if (offset >= log.writtenEnd || !log.hasFile(offset)) return undefined;
    finder.cursor.reset();
    const found = finder.sizeAt(offset);
    if (found > 0 || found === FOUND.blank || finder.isPartial(offset)) return undefined;
    return this.knownAt(offset) ?? this.report({ from: offset, to: finder.next(offset, log.writtenEnd) });
  }

  /** Like `checkRecord`, for the record that contains `offset`. */
  checkAround(offset: number): DamagedRange | undefined {
    const { finder, log } = this;
    if (!Number.isSafeInteger(offset) || offset >= log.writtenEnd || !log.hasFile(offset)) return undefined;
    const known = this.knownAt(offset);
    if (known !== undefined) return known;
    finder.cursor.reset();
    for (let at = finder.startBefore(offset); at <= offset;) {
      const size = finder.sizeAt(at);
      const range = size > 0 ? undefined : this.checkRecord(at);
      if (size <= 0 && (range === undefined || range.to > offset)) return range;
      at = range?.to ?? at + size;
    }
    return undefined;
  }

  /**
   * Start of the oldest file that is not missing; -1 if the log is empty. A missing file has been replaced by zeros, so
   * it is recognized after a restart too, and is reported as damage. The newest file never counts as missing.
   * @throws HostError
   */
  firstPresentOffset(): number {
    const { log } = this;
    const head = Buffer.alloc(8);
    const whole = new Set(this.ranges.filter(({ from, to }) => to - from === log.fileSize).map(({ from }) => from));
    for (const from of log.series.starts) {
      const to = from + log.fileSize;
      log.readInto(head, 0, head.length, from);
      if (from === log.series.last || head.some((byte) => byte !== 0)) return from;
      if (whole.has(from)) continue;
      const known = this.knownAt(from);
      if (known === undefined ? !isMissingFile(log, from) : known.to < to) return from;
      if (known === undefined) this.report({ from, to });
    }
    return -1;
  }

  /**
   * Forgets the damage inside a range that is valid again.
   * @returns whether there was any
   */
  remove(valid: DamagedRange): boolean {
    const count = this.ranges.length;
    this.ranges = this.ranges.filter((range) => !contains(valid, range));
    return this.ranges.length < count;
  }

  /** Forgets what is outside the log, after a truncation or the deletion of files. */
  limitToLog(): void {
    const { min, end } = this.log;
    this.ranges = this.ranges
      .filter(({ from }) => from >= min && from < end)
      .map(({ from, to }) => ({ from, to: Math.min(to, end) }));
  }

  private knownAt(offset: number): DamagedRange | undefined {
    return this.ranges.find(({ from, to }) => offset >= from && offset < to);
  }
}

function contains(outer: DamagedRange, inner: DamagedRange): boolean {
  return outer.from <= inner.from && inner.to <= outer.to;
}
