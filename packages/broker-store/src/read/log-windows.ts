import type { FileRange } from '../loading/not-loaded';
import type { CommitLog } from '../log/commit-log';
import { ReadAhead } from './read-ahead';

/** Small enough to still be in the CPU cache when records are copied out. */
const WINDOW_BYTES = 128 << 10;
/** 4 MiB in total. Each reader at a distinct log position needs one window. */
const MAX_WINDOWS = 32;
/**
 * Offset of the data within a window's buffer. Large buffers start 16 bytes after a page boundary, while file reads are
 * page-aligned. With such a small alignment difference, copying is four times slower on some CPUs (`rep movsb` on AMD).
 */
const SHIFT = 64;

class Window {
  readonly buffer: Buffer;
  start = -1;
  bytes = 0;

  constructor(bytes: number) {
    this.buffer = Buffer.allocUnsafeSlow(SHIFT + bytes);
  }

  holds(offset: number, size: number): boolean {
    return offset >= this.start && offset + size <= this.start + this.bytes;
  }
}

/**
 * An LRU cache of aligned log ranges, for data older than the tail cache. Queues are interleaved in the log, so
 * consuming a backlog reads each range several times. Windows are reused, so callers must not retain slices. Sequential
 * access triggers read-ahead.
 */
export class LogWindows {
  /** After a successful `find`, the data starts at `buffer[at]`. */
  buffer: Buffer = Buffer.alloc(0);
  at = 0;
  /** Keyed by start offset, least recently used first. */
  private readonly windows = new Map<number, Window>();
  private last: Window | undefined;
  private readonly windowBytes: number;
  readonly ahead: ReadAhead;

  constructor(private readonly log: CommitLog) {
    this.windowBytes = Math.min(WINDOW_BYTES, log.fileSize);
    this.ahead = new ReadAhead(log);
  }

  /** Fast path of `find` that checks only the most recently used window. */
  inLast(offset: number, size: number): boolean {
    const { last } = this;
    if (last === undefined || !last.holds(offset, size)) return false;
    this.at = SHIFT + offset - last.start;
    return true;
  }

  /**
   * @param read whether to read from the file on a cache miss
   * @returns false if the range spans windows or is unavailable
   */
  find(offset: number, size: number, read: boolean): boolean {
    const start = this.startOf(offset);
    if (offset + size > start + this.windowBytes) return false;
    let window = this.windows.get(start);
    if (window === undefined || !window.holds(offset, size)) {
      window = read ? this.load(start, offset + size) : undefined;
      if (window === undefined) return false;
    }
    if (window !== this.last) this.use(window);
    this.at = SHIFT + offset - start;
    return true;
  }

  /** What `find` reads for a record; undefined if the record spans windows. @throws HostError */
  rangeOf(offset: number, size: number): FileRange | undefined {
    const start = this.startOf(offset);
    return offset + size > start + this.windowBytes ? undefined : this.log.rangeOf(start, this.windowBytes);
  }

  private startOf(offset: number): number {
    return offset - ((offset % this.log.fileSize) % this.windowBytes);
  }

  private use(window: Window): void {
    this.windows.delete(window.start);
    this.windows.set(window.start, window);
    this.last = window;
    this.buffer = window.buffer;
  }

  /** Reads only the missing suffix of a window, since appends do not change cached bytes. */
  private load(start: number, end: number): Window | undefined {
    const { windows, windowBytes } = this;
    let window = windows.get(start);
    if (window === undefined) {
      window = this.blank(start);
      this.ahead.onRead(start, start + windowBytes, windows.has(start - windowBytes));
      windows.set(start, window);
    }
    const { bytes, buffer } = window;
    window.bytes += this.log.readInto(buffer, SHIFT + bytes, windowBytes - bytes, start + bytes);
    return start + window.bytes >= end ? window : undefined;
  }

  private blank(start: number): Window {
    const window = this.oldest() ?? new Window(this.windowBytes);
    window.start = start;
    window.bytes = 0;
    return window;
  }

  private oldest(): Window | undefined {
    if (this.windows.size < MAX_WINDOWS) return undefined;
    for (const [start, window] of this.windows) {
      if (window === this.last) this.last = undefined;
      this.windows.delete(start);
      return window;
    }
    return undefined;
  }

  /** Invalidates the cache after a truncation or file deletion. */
  reset(): void {
    this.windows.clear();
    this.ahead.reset();
    this.last = undefined;
  }
}
