import { codeOf, textOf, type Files, type Logger } from '@batonmq/host';
import { FileSeries } from '../file-series';
import { EXT_END, EXT_END_BYTES, EXT_UNIT_BYTES, writeExtUnit } from '../format/ext-unit';
import type { OpenFiles } from '../open-files';

const PENDING_BYTES = 64 * EXT_UNIT_BYTES;
const SCAN_BYTES = 64 << 10;
/** The topic directory, `consumequeue_ext` and the store root. */
const DIRECTORIES_ABOVE = 3;
const NOTHING = Buffer.alloc(0);

/**
 * Writes the `consumequeue_ext` files of one queue. Positions are never reused: a truncation or crash only leaves
 * unreferenced ext units, so these files need no truncation or recovery. Ext units must be written and synced before
 * the queue units that refer to them.
 * @source ConsumeQueueExt
 */
export class ExtQueue {
  private readonly series: FileSeries;
  /** Position of the next unit; -1 until the files are loaded. */
  private end = -1;
  /** Highest referenced position. New units go above it, even if the files end earlier. */
  private floor = -1;
  private pending = NOTHING;
  private pendingStart = 0;
  private pendingBytes = 0;
  private readonly unsynced = new Set<number>();
  /** The previous process may have left unsynced files. */
  private inherited = true;
  private unusable = false;

  constructor(
    private readonly files: Files,
    open: OpenFiles,
    private readonly log: Logger,
    directory: string,
    fileSize: number,
  ) {
    this.series = new FileSeries(files, open, directory, fileSize);
  }

  /** Records that a queue unit refers to this position; -1 has no effect. */
  markReferenced(position: number): void {
    this.floor = Math.max(this.floor, position);
  }

  /**
   * Appends an ext unit.
   * @returns the position of the unit, or -1 if the ext files are unusable and the tags code must be stored inline
   * @throws HostError if flushing earlier units fails; nothing is added
   */
  add(tagsCode: number, storeTimestamp: number): number {
    if (!this.isOpen()) return -1;
    if (this.pendingBytes === PENDING_BYTES) this.flush();
    if ((this.end % this.series.fileSize) + EXT_UNIT_BYTES + EXT_END_BYTES > this.series.fileSize) this.rollFile();
    if (this.pending === NOTHING) this.pending = Buffer.allocUnsafeSlow(PENDING_BYTES);
    if (this.pendingBytes === 0) this.pendingStart = this.end;
    writeExtUnit(this.pending, this.pendingBytes, tagsCode, storeTimestamp);
    this.pendingBytes += EXT_UNIT_BYTES;
    this.end += EXT_UNIT_BYTES;
    return this.end - EXT_UNIT_BYTES;
  }

  /** Index in `unwritten` of the unit at this position; -1 if it is not buffered. */
  pendingAt(position: number): number {
    const at = position - this.pendingStart;
    return at >= 0 && at < this.pendingBytes ? at : -1;
  }

  /** The write buffer. */
  get unwritten(): Buffer {
    return this.pending;
  }

  /** Writes buffered units. @throws HostError; the next call retries */
  flush(): void {
    if (this.pendingBytes === 0) return;
    this.write(this.pending, this.pendingBytes, this.pendingStart);
    this.pendingBytes = 0;
  }

  private write(bytes: Buffer, count: number, position: number): void {
    const start = this.series.startOf(position);
    if (!this.series.has(start)) this.series.create(start);
    this.series.write(bytes, 0, count, position);
    this.unsynced.add(start);
  }

  private rollFile(): void {
    this.flush();
    const left = this.series.fileSize - (this.end % this.series.fileSize);
    const mark = Buffer.alloc(2);
    mark.writeInt16BE(EXT_END);
    if (left < this.series.fileSize && left >= mark.length) this.write(mark, mark.length, this.end);
    this.end += left;
  }

  /** @throws HostError; retrying does not make the affected data durable */
  async sync(): Promise<void> {
    if (this.inherited && this.isOpen()) for (const start of this.series.starts) this.unsynced.add(start);
    this.inherited = false;
    for (const start of [...this.unsynced]) {
      this.unsynced.delete(start);
      await this.series.syncFile(start);
    }
    const directories = new Set<string>();
    this.series.takeUnsyncedDirs(DIRECTORIES_ABOVE, directories);
    await this.files.syncDirs(directories);
  }

  /** Deletes files entirely below `position`, the lowest referenced position. */
  async removeBelow(position: number): Promise<void> {
    if (!this.isOpen()) return;
    const { starts } = this.series;
    while (starts.length > 1 && (starts[1] as number) <= position) {
      this.unsynced.delete(starts[0] as number);
      await this.series.removeFirst();
    }
  }

  /** Frees the write buffer if it is empty. */
  release(): void {
    if (this.pendingBytes === 0) this.pending = NOTHING;
  }

  private isOpen(): boolean {
    if (this.end >= 0) return true;
    if (this.unusable) return false;
    try {
      this.series.load(false, this.log);
      this.end = this.findEnd();
    } catch (error) {
      if (codeOf(error) !== 'STORE_CORRUPT') throw error;
      this.unusable = true;
      this.log.error({ error: textOf(error) }, 'consumequeue_ext is unusable; storing tags codes inline');
    }
    return !this.unusable;
  }

  private findEnd(): number {
    const { last, fileSize } = this.series;
    const end = last === undefined ? 0 : last + this.scanFile(last);
    return this.floor < end ? end : this.series.startOf(this.floor) + fileSize;
  }

  /** @returns the end of the units in the file at `start`, or the file size if it is sealed or corrupt */
  private scanFile(start: number): number {
    const { series } = this;
    const window = Buffer.allocUnsafeSlow(Math.min(SCAN_BYTES, series.fileSize));
    let from = 0;
    let got = 0;
    let at = 0;
    while (at + EXT_UNIT_BYTES <= series.fileSize) {
      if (at + 2 > from + got) {
        from = at;
        got = series.read(window, 0, window.length, start + at);
      }
      const size = got < 2 ? 0 : window.readInt16BE(at - from);
      if (size === 0) return at;
      if (size < EXT_UNIT_BYTES) return series.fileSize;
      at += size;
    }
    return Math.min(at, series.fileSize);
  }
}
