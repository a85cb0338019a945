import type { Clock, Files, OpenFile } from '@batonmq/host';
import { LoadedPages } from './loaded-pages';
import { PAGE_BYTES, type FileRange } from './not-loaded';

/** Enough for the 16,000 IOPS of a large cloud disk. The host may allow fewer. */
const PARALLEL_READS = 16;
/** Ranges that are at most 16 KiB apart share a read, of up to 2 MiB. */
const MAX_GAP_PAGES = 4;
const MAX_READ_PAGES = 512;
/** While 256 MiB are waiting, a load gets only the range that its reader needs first. */
const MAX_WAITING_PAGES = 65_536;
/** A record and its checksum. */
const SMALL_LOAD_READS = 2;
const SCRATCH_BYTES = 256 << 10;

/** Consecutive pages of a file, which are read with one call. */
interface Read {
  readonly file: OpenFile;
  readonly first: number;
  last: number;
  /** One for each load that needs these pages. */
  readonly waiters: (() => void)[];
}

const firstPage = (position: number): number => Math.floor(position / PAGE_BYTES);
const lastPage = (position: number, bytes: number): number => firstPage(position + bytes - 1);

/**
 * Brings ranges of files into the page cache, in parallel and without blocking. It discards the bytes that it reads. So
 * it needs 256 KiB however much is loaded, and no truncation, expiry or repair can leave it with stale data.
 */
export class PageLoader {
  private readonly loaded: LoadedPages;
  /** The unfinished read of each page, by path. */
  private readonly unfinished = new Map<string, Map<number, Read>>();
  private unfinishedPages = 0;
  /**
   * The two queues take turns. A search makes many small loads, one after another, and would take minutes if each of
   * them waited behind the backlogs of all consumers.
   */
  private readonly small: Read[] = [];
  private readonly large: Read[] = [];
  private turns = 0;
  private running = 0;
  private scratch: Buffer | undefined;

  constructor(
    private readonly files: Pick<Files, 'open'>,
    clock: Pick<Clock, 'monotonicMs'>,
  ) {
    this.loaded = new LoadedPages(clock);
  }

  /** Whether a range was loaded recently. @param nowMs the monotonic time, if the caller has it */
  has(path: string, position: number, bytes: number, nowMs?: number): boolean {
    this.loaded.expire(nowMs);
    return this.loaded.has(path, firstPage(position), lastPage(position, bytes));
  }

  /** Call when loaded pages turn out to be evicted. */
  forgetAll(): void {
    this.loaded.clear();
  }

  /** @returns a promise that never rejects; undefined if everything is loaded already */
  load(wanted: readonly FileRange[]): Promise<void> | undefined {
    const ranges = this.unfinishedPages < MAX_WAITING_PAGES ? wanted : wanted.slice(0, 1);
    const needed = this.readsFor(ranges);
    if (needed.length === 0) return undefined;
    const added = needed.filter(({ waiters }) => waiters.length === 0);
    (added.length <= SMALL_LOAD_READS ? this.small : this.large).push(...added);
    return new Promise((resolve) => {
      let left = needed.length;
      const onRead = (): void => {
        if (--left > 0) return;
        // On an overloaded disk, the first pages of this load may have been forgotten by now.
        for (const { file, position, bytes } of ranges) {
          this.loaded.add(file.path, firstPage(position), lastPage(position, bytes));
        }
        resolve();
      };
      for (const { waiters } of needed) waiters.push(onRead);
      this.startReads();
    });
  }

  /** Ends the loads without the reads that have not begun. */
  cancel(): void {
    for (const read of [...this.small.splice(0), ...this.large.splice(0)]) this.finish(read);
  }

  /** The reads that cover the missing pages: those of other loads, and new ones. */
  private readsFor(ranges: readonly FileRange[]): Read[] {
    const needed = new Set<Read>();
    const newest = new Map<string, Read>();
    this.loaded.expire();
    for (const { file, position, bytes } of ranges.toSorted((a, b) => a.position - b.position)) {
      const { path } = file;
      const unfinished = this.unfinished.get(path) ?? new Map<number, Read>();
      for (let page = firstPage(position); page <= lastPage(position, bytes); page++) {
        if (this.loaded.has(path, page, page)) continue;
        let read = unfinished.get(page);
        if (read === undefined) {
          read = extended(newest.get(path), page) ?? { file, first: page, last: page, waiters: [] };
          newest.set(path, read);
          unfinished.set(page, read);
          this.unfinishedPages++;
        }
        needed.add(read);
      }
      if (unfinished.size > 0) this.unfinished.set(path, unfinished);
    }
    return [...needed];
  }

  private startReads(): void {
    while (this.running < PARALLEL_READS && this.small.length + this.large.length > 0) {
      const preferred = this.turns++ % 2 === 0 ? this.small : this.large;
      void this.run((preferred.shift() ?? this.small.shift() ?? this.large.shift()) as Read);
    }
  }

  private async run(read: Read): Promise<void> {
    const targets = this.scratchOf((read.last - read.first + 1) * PAGE_BYTES);
    const position = read.first * PAGE_BYTES;
    this.running++;
    try {
      await read.file.read(targets, position);
    } catch {
      // The reader's handle may have been closed meanwhile. Its repeated read reports any other error.
      await this.readWithNewHandle(read.file.path, targets, position).catch(() => {});
    }
    this.running--;
    this.finish(read);
    this.startReads();
  }

  private async readWithNewHandle(path: string, targets: readonly Buffer[], position: number): Promise<void> {
    const file = this.files.open(path, 'read');
    await file.read(targets, position).finally(() => file.close());
  }

  private finish({ file: { path }, first, last, waiters }: Read): void {
    const unfinished = this.unfinished.get(path);
    for (let page = first; page <= last; page++) if (unfinished?.delete(page)) this.unfinishedPages--;
    if (unfinished?.size === 0) this.unfinished.delete(path);
    this.loaded.expire();
    this.loaded.add(path, first, last);
    for (const waiter of waiters) waiter();
  }

  private scratchOf(bytes: number): Buffer[] {
    this.scratch ??= Buffer.allocUnsafeSlow(SCRATCH_BYTES);
    const targets: Buffer[] = [];
    for (let left = bytes; left > 0; left -= SCRATCH_BYTES) targets.push(this.scratch.subarray(0, left));
    return targets;
  }
}

/** Extends a read to a later page. @returns undefined if the page is too far away */
function extended(read: Read | undefined, page: number): Read | undefined {
  if (read === undefined || page - read.last > MAX_GAP_PAGES + 1 || page - read.first >= MAX_READ_PAGES) {
    return undefined;
  }
  read.last = page;
  return read;
}
