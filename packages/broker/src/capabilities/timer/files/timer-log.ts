import type { Files, Logger } from '@batonmq/host';
import { StoreError } from '@batonmq/broker-store';
import { FileSeries, OpenFiles } from '@batonmq/broker-store/internals';
import { BLANK_NODE_BYTES, NODE_BYTES, NodeView, blankNode, lastNodePosition, writeNode } from './timer-node';

const MAX_OPEN_FILES = 4;
/** Maximum nodes buffered until `write`. */
const GROUP_NODES = 1024;
/** Slot lists are traversed backwards, so the read window ends at the requested node. */
const WINDOW_BYTES = 8192;

/** An append-only log of the nodes of all slots, in fixed-size files. A node never spans files. @source TimerLog */
export class TimerLog {
  /** Position after the last node. */
  end = 0;
  private series: FileSeries;
  private readonly open: OpenFiles;
  private readonly group = Buffer.alloc(GROUP_NODES * NODE_BYTES);
  private groupStart = 0;
  private groupBytes = 0;
  private readonly view = new NodeView();
  private readonly window = Buffer.alloc(WINDOW_BYTES);
  private windowStart = 0;
  private windowEnd = 0;

  constructor(
    private readonly files: Files,
    private readonly directory: string,
    private readonly fileSize: number,
  ) {
    this.open = new OpenFiles(files, MAX_OPEN_FILES);
    this.series = new FileSeries(files, this.open, directory, fileSize);
  }

  /** Opens the files, and discards the nodes at and after `end`. @throws StoreError STORE_CORRUPT; HostError */
  load(log: Logger, end: number): void {
    this.reopen();
    const { series } = this;
    series.load(false, log);
    if (end > 0 && !series.has(series.startOf(end - 1)) && !series.has(end)) {
      throw new StoreError('STORE_CORRUPT', `expected a timer log of ${end} bytes, but its last file is missing`);
    }
    series.truncate(end, false);
    this.end = end;
  }

  /** Deletes all files. @throws HostError */
  removeAll(): void {
    this.reopen();
    if (this.files.stat(this.directory) !== undefined) this.files.removeTree(this.directory);
  }

  private reopen(): void {
    this.open.closeAll();
    this.series = new FileSeries(this.files, this.open, this.directory, this.fileSize);
    this.end = 0;
    this.groupBytes = 0;
    this.windowEnd = 0;
  }

  /**
   * Buffers a node until `write`.
   * @returns its position
   * @throws HostError if a write or file creation fails
   */
  append(
    previous: number,
    bits: number,
    writeMs: number,
    slotMs: number,
    phy: number,
    size: number,
    topicHash: number,
  ): number {
    this.makeRoom();
    const position = this.end;
    writeNode(this.group, this.groupBytes, previous, bits, writeMs, slotMs, phy, size, topicHash);
    this.groupBytes += NODE_BYTES;
    this.end += NODE_BYTES;
    return position;
  }

  private makeRoom(): void {
    if (this.groupBytes === this.group.length) this.write();
    const { series } = this;
    const { last } = series;
    const left = last === undefined ? 0 : last + series.fileSize - this.end;
    if (left >= NODE_BYTES + BLANK_NODE_BYTES) {
      if (this.groupBytes === 0) this.groupStart = this.end;
      return;
    }
    this.write();
    if (left > 0) {
      series.write(blankNode(left), 0, BLANK_NODE_BYTES, this.end);
      this.end += left;
    }
    series.create(this.end);
    this.groupStart = this.end;
  }

  /** Writes the buffered nodes. @throws HostError; safe to retry */
  write(): void {
    if (this.groupBytes === 0) return;
    this.series.write(this.group, 0, this.groupBytes, this.groupStart);
    this.groupBytes = 0;
    this.windowEnd = 0;
  }

  /** The written node at `position`, if any. The view is valid until the next call. */
  node(position: number): NodeView | undefined {
    const { series, view } = this;
    if (position < (series.first ?? Infinity) || position + NODE_BYTES > this.end) return undefined;
    if (position < this.windowStart || position + NODE_BYTES > this.windowEnd) this.readWindow(position);
    return view.read(this.window, position - this.windowStart, this.windowEnd - this.windowStart) === 'node'
      ? view
      : undefined;
  }

  private readWindow(position: number): void {
    const { series } = this;
    const fileStart = series.startOf(position);
    this.windowStart = Math.max(fileStart, position + NODE_BYTES - WINDOW_BYTES);
    const length = position + NODE_BYTES - this.windowStart;
    this.windowEnd = this.windowStart;
    if (series.has(fileStart)) this.windowEnd += series.read(this.window, 0, length, this.windowStart);
  }

  /**
   * Deletes files that refer only to expired commit log data, except the newest.
   * @param needed the lowest position referenced by a pending slot
   * @returns the number of files deleted
   */
  async removeExpired(minPhy: number, needed: number): Promise<number> {
    const { series } = this;
    let count = 0;
    for (let first = series.first; first !== undefined && series.starts.length > 1; first = series.first) {
      if (first + series.fileSize > needed) break;
      const last = this.node(first + lastNodePosition(series.fileSize));
      if (last === undefined || last.phy >= minPhy) break;
      this.windowEnd = 0;
      await series.removeFirst();
      count++;
      // The log was loaded again or rebuilt meanwhile.
      if (series !== this.series) break;
    }
    return count;
  }

  /** Syncs the files from position `from` on. @throws HostError */
  async sync(from: number): Promise<void> {
    const starts = this.series.starts.filter((start) => start + this.series.fileSize > from);
    for (const start of starts) await this.series.syncFile(start);
    const directories = new Set<string>();
    this.series.takeUnsyncedDirs(2, directories);
    if (directories.size > 0) await this.files.syncDirs(directories);
  }

  close(): void {
    this.open.closeAll();
  }
}
