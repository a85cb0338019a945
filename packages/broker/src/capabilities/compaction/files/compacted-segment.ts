import type { Files, Host, OpenFile } from '@batonmq/host';
import { firstIndex, type SyncSteps } from '@batonmq/host/internals';
import { BLANK_BYTES, FOUND, MAGIC_BLANK, readInt64 } from '@batonmq/message';
import { BATCH_UNIT_BYTES, BatchUnit, writeBatchUnit, fileName, type OpenFiles } from '@batonmq/broker-store/internals';
import { BrokerError } from '../../../errors';
import { KeyedRecord, eachKeyedRecord } from './keyed-record';

/** Directories and file sizes of one compacted queue. */
export interface CompactedLayout {
  /** Directories. A record file and its unit file have the same name. */
  readonly log: string;
  readonly units: string;
  readonly logBytes: number;
  readonly unitsBytes: number;
}

export type SegmentHost = Pick<Host, 'files' | 'checksums'>;

/** A verified record in a buffer of its own. */
export type StoredRecord = KeyedRecord & { readonly bytes: Buffer };

const QUEUE_OFFSET_AT = 20;
const SCAN_BYTES = 1 << 20;
/** A unit's last four bytes, which a Java broker sets to 0 and never reads, have the CRC-32 of the whole record. */
const CRC_AT = BATCH_UNIT_BYTES - 4;

/** Whether the record fits into an empty file. */
export const fits = (record: Buffer, { logBytes }: CompactedLayout): boolean => record.length + BLANK_BYTES <= logBytes;

/**
 * One segment of a compacted queue: a record file and its unit file, both created at full length. The segment is full
 * when either file is. Methods that read throw BrokerError QUEUE_DAMAGED unless a unit and its record agree.
 * @source CompactionLog.TopicPartitionLog
 */
export class CompactedSegment {
  /** Number of units, including hidden ones. */
  count = 0;
  /** Number of leading units that duplicate those of an older segment. */
  hidden = 0;
  /** Queue offsets of the first visible unit and of the last unit; -1 if empty. */
  first = -1;
  last = -1;
  /** Number of changes to the files, and how many of them a completed sync covers. */
  private changes = 0;
  private syncedChanges = 0;
  /** File position after the last record. */
  private end = 0;
  private readonly unit = new BatchUnit();
  private readonly one = Buffer.alloc(BATCH_UNIT_BYTES);

  constructor(
    private readonly host: SegmentHost,
    private readonly open: OpenFiles,
    private layout: CompactedLayout,
    /** Start offset: the file name, and the base of the physical offsets in the units. */
    readonly start: number,
  ) {}

  private get files(): Files {
    return this.host.files;
  }

  get isEmpty(): boolean {
    return this.count === this.hidden;
  }

  private get logPath(): string {
    return `${this.layout.log}/${fileName(this.start)}`;
  }

  private get unitsPath(): string {
    return `${this.layout.units}/${fileName(this.start)}`;
  }

  private get units(): OpenFile {
    return this.open.get(this.unitsPath);
  }

  /** @throws HostError */
  create(): void {
    const { files, layout } = this;
    files.makeDirs(layout.log);
    files.makeDirs(layout.units);
    // An abandoned compaction leaves handles of deleted files with these names.
    for (const path of [this.logPath, this.unitsPath]) this.open.forget(path);
    make(files, this.logPath, layout.logBytes);
    make(files, this.unitsPath, layout.unitsBytes);
  }

  /**
   * Recovers the segment from its files. Call `cutTail` before changing it.
   * @param synced queue offset up to which the data is durable; later units are ignored and must be copied again
   * @throws HostError
   */
  load(synced: number): void {
    const { files, layout } = this;
    if (files.stat(this.unitsPath) === undefined) {
      files.makeDirs(layout.units);
      files.replace(this.unitsPath, this.rebuildUnits(synced));
    }
    for (const [path, bytes] of [
      [this.logPath, layout.logBytes],
      [this.unitsPath, layout.unitsBytes],
    ] as const) {
      if (this.open.get(path).bytes() !== bytes) this.open.get(path).truncateSync(bytes);
    }
    // Past `synced` a power loss leaves any mix of units and zeros.
    this.setCount(
      this.search((unit) => unit === undefined || unit.base >= synced, layout.unitsBytes / BATCH_UNIT_BYTES),
    );
  }

  /** Removes the units at and after a queue offset. @throws HostError */
  truncateFrom(offset: number): void {
    this.setCount(this.indexOfOffset(offset));
    this.cutTail();
  }

  /** Erases the units that are not counted. @throws HostError */
  cutTail(): void {
    this.units.truncateSync(this.count * BATCH_UNIT_BYTES);
    this.units.truncateSync(this.layout.unitsBytes);
    this.changes += 1;
  }

  private setCount(count: number): void {
    this.count = count;
    this.hidden = Math.min(this.hidden, count);
    const last = count === 0 ? undefined : this.recordAt(count - 1);
    this.end = last === undefined ? 0 : this.unit.phy + last.size - this.start;
    this.last = last?.base ?? -1;
    this.first = this.isEmpty ? -1 : this.recordAt(this.hidden).base;
  }

  /** Hides units up to and including queue offset `last`, which an older segment already contains. */
  hideUpTo(last: number): void {
    this.hidden = this.indexOfOffset(last + 1);
    this.first = this.isEmpty ? -1 : this.recordAt(this.hidden).base;
  }

  /**
   * @returns false if the segment is full
   * @throws HostError
   */
  append(record: Buffer, unit: Readonly<{ tagsCode: number; storeTimestamp: number; base: number }>): boolean {
    const { layout, end, count } = this;
    // Both files reserve space for an end marker.
    if (end + record.length + BLANK_BYTES > layout.logBytes) return false;
    if ((count + 2) * BATCH_UNIT_BYTES > layout.unitsBytes) return false;
    this.open.get(this.logPath).writeSync(record, 0, record.length, end);
    writeBatchUnit(this.one, { ...unit, phy: this.start + end, size: record.length, count: 1 });
    this.one.writeUInt32BE(this.host.checksums.crc32(record), CRC_AT);
    this.units.writeSync(this.one, 0, BATCH_UNIT_BYTES, count * BATCH_UNIT_BYTES);
    this.end += record.length;
    this.count += 1;
    this.last = unit.base;
    if (this.first < 0) this.first = unit.base;
    this.changes += 1;
    return true;
  }

  /** Writes the end marker to the record file. @throws HostError */
  seal(): void {
    const { end, layout } = this;
    if (end + BLANK_BYTES > layout.logBytes) return;
    const blank = Buffer.alloc(BLANK_BYTES);
    blank.writeInt32BE(layout.logBytes - end, 0);
    blank.writeInt32BE(MAGIC_BLANK, 4);
    this.open.get(this.logPath).writeSync(blank, 0, BLANK_BYTES, end);
    this.changes += 1;
  }

  /**
   * The records with a queue offset >= `offset`.
   * @param wants is asked with each record's size before it is read
   * @returns false if it ended at an unwanted record
   * @throws HostError
   */
  *from(offset: number, wants?: (size: number) => boolean): Generator<StoredRecord, boolean> {
    for (let at = Math.max(this.hidden, this.indexOfOffset(offset)); at < this.count; at++) {
      const unit = this.read(at);
      if (unit !== undefined && wants?.(unit.size) === false) return false;
      yield this.recordAt(at, unit);
    }
    return true;
  }

  /** Every record that agrees with its unit, counted or not. @throws HostError */
  *intact(): Generator<StoredRecord> {
    if (this.files.stat(this.logPath) === undefined) return;
    const units = this.files.readAll(this.unitsPath) ?? this.rebuildUnits(Infinity);
    for (let at = 0; at + BATCH_UNIT_BYTES <= units.length; at += BATCH_UNIT_BYTES) {
      const record = this.unit.read(units, at) ? this.verified(this.unit, units.readUInt32BE(at + CRC_AT)) : undefined;
      if (record !== undefined) yield record;
    }
  }

  /** Leaves the record's unit in `unit`. */
  private recordAt(at: number, unit = this.read(at)): StoredRecord {
    const record = unit && this.verified(unit, this.one.readUInt32BE(CRC_AT));
    if (record !== undefined) return record;
    throw new BrokerError('QUEUE_DAMAGED', `unit ${at} of ${this.unitsPath} does not match its record`);
  }

  /** @param crc 0 if unknown; then only the body has a checksum */
  private verified({ phy, size, base }: BatchUnit, crc: number): StoredRecord | undefined {
    const { checksums } = this.host;
    const position = phy - this.start;
    if (position < 0 || position + size > this.layout.logBytes) return undefined;
    const record = Object.assign(new KeyedRecord(), { bytes: Buffer.allocUnsafeSlow(size) });
    const { bytes } = record;
    if (this.open.get(this.logPath).readSync(bytes, 0, size, position) !== size) return undefined;
    if (record.read(bytes, 0, size) !== size || record.base !== base) return undefined;
    return (crc === 0 ? record.hasIntactBody(bytes, checksums) : crc === checksums.crc32(bytes)) ? record : undefined;
  }

  /** @throws HostError */
  async sync(): Promise<void> {
    const { changes } = this;
    if (changes === this.syncedChanges) return;
    for (const path of [this.logPath, this.unitsPath]) {
      if (this.files.stat(path) === undefined) continue;
      const file = this.files.open(path, 'write');
      try {
        await file.datasync();
      } finally {
        file.close();
      }
    }
    this.syncedChanges = changes;
  }

  /** Deletes the unit file first, so a crash cannot leave units without their records. @throws HostError */
  remove(): void {
    for (const path of [this.unitsPath, this.logPath]) {
      this.open.forget(path);
      this.files.remove(path);
    }
  }

  /**
   * Moves the segment to other directories, replacing any segment of the same name. The steps are ordered so that a
   * power loss cannot pair a unit file with the wrong record file. The segment can be read between them.
   * @throws HostError
   */
  *moveTo(layout: CompactedLayout): SyncSteps {
    const name = fileName(this.start);
    this.open.forget(`${layout.units}/${name}`);
    this.files.remove(`${layout.units}/${name}`);
    yield { directory: layout.units };
    for (const kind of ['log', 'units'] as const) {
      const from = `${this.layout[kind]}/${name}`;
      const to = `${layout[kind]}/${name}`;
      this.open.forget(from);
      this.open.forget(to);
      this.files.rename(from, to);
      this.layout = { ...this.layout, [kind]: layout[kind] };
      yield { directory: layout[kind] };
    }
  }

  /** Number of units below a queue offset. */
  private indexOfOffset(offset: number): number {
    const index = this.search((unit) => unit === undefined || unit.base >= offset, this.count);
    // A wrong unit can mislead the search, but not if the two at its result are right.
    for (const at of [index - 1, index]) if (at >= 0 && at < this.count && !this.matchesHeader(at)) this.recordAt(at);
    return index;
  }

  /**
   * Whether the record confirms its unit's size and queue offset. Its body can be far larger than the one that is
   * wanted.
   */
  private matchesHeader(at: number): boolean {
    const unit = this.read(at);
    if (unit === undefined) return false;
    const position = unit.phy - this.start;
    if (position < 0 || position + unit.size > this.layout.logBytes) return false;
    const head = Buffer.alloc(QUEUE_OFFSET_AT + 8);
    this.open.get(this.logPath).readSync(head, 0, head.length, position);
    return head.readInt32BE(0) === unit.size && readInt64(head, QUEUE_OFFSET_AT) === unit.base;
  }

  private search(test: (unit: BatchUnit | undefined) => boolean, count: number): number {
    return firstIndex(Math.floor(count), (index) => test(this.read(index)));
  }

  private read(at: number): BatchUnit | undefined {
    const { one, unit } = this;
    const length = this.units.readSync(one, 0, BATCH_UNIT_BYTES, at * BATCH_UNIT_BYTES);
    return length === BATCH_UNIT_BYTES && unit.read(one, 0) ? unit : undefined;
  }

  /** Builds the units of the records below queue offset `synced`, after a crash that left no unit file. */
  private rebuildUnits(synced: number): Buffer {
    const { layout, open } = this;
    const units = Buffer.alloc(layout.unitsBytes);
    const record = new KeyedRecord();
    let count = 0;
    let last = -1;
    let size = SCAN_BYTES;
    for (let at = 0; at < layout.logBytes;) {
      const window = Buffer.alloc(Math.min(size, layout.logBytes - at));
      open.get(this.logPath).readSync(window, 0, window.length, at);
      const done = eachKeyedRecord(window, record, (unit) => {
        last = unit.base > last && unit.base < synced ? unit.base : Infinity;
        if (last !== Infinity) {
          writeBatchUnit(units.subarray(count++ * BATCH_UNIT_BYTES), { ...unit, phy: this.start + at, count: 1 });
        }
        at += unit.size;
      });
      if (done > 0) continue;
      if (record.read(window, 0, window.length) !== FOUND.incomplete || size >= layout.logBytes) break;
      size *= 4;
    }
    return units.subarray(0, count * BATCH_UNIT_BYTES);
  }
}

function make(files: Files, path: string, bytes: number): void {
  const file = files.open(path, 'create');
  try {
    file.truncateSync(0);
    file.truncateSync(bytes);
  } finally {
    file.close();
  }
}
