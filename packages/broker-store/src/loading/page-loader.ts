import type { Clock, Files, OpenFile } from '@batonmq/host';
import { LoadedPages } from './loaded-pages';
import { PAGE_BYTES, type FileRange } from './not-loaded';
import { Turns, type LoadOwner, type Waiting } from './turns';

/** Enough for the 16,000 IOPS of a large cloud disk. The host may allow fewer. */
const PARALLEL_READS = 16;
/** Ranges that are at most 16 KiB apart share a read, of up to 2 MiB. */
const MAX_GAP_PAGES = 4;
const MAX_READ_PAGES = 512;
/** While 256 MiB are waiting, a consumer group's load gets only the range that its reader needs first. */
const MAX_WAITING_PAGES = 65_536;
/** A cloud disk transfers this much in the time of one small read, so a larger read takes several turns. */
const PAGES_PER_TURN = 10;
const SCRATCH_BYTES = 256 << 10;

/** Consecutive pages of a file, which are read with one call. */
interface Read extends Waiting {
  readonly file: OpenFile;
  readonly first: number;
  last: number;
  /** One for each load that needs these pages. */
  readonly waiters: (() => void)[];
  /** The owner of the last such load. */
  owner?: LoadOwner;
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
  private readonly turns = new Turns<Read>();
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
  load(wanted: readonly FileRange[], owner: LoadOwner): Promise<void> | undefined {
    const isLimited = typeof owner === 'string' && this.unfinishedPages >= MAX_WAITING_PAGES;
    const ranges = isLimited ? wanted.slice(0, 1) : wanted;
    const needed = this.readsFor(ranges);
    if (needed.length === 0) return undefined;

    // A read that another owner has asked for is added too, because that owner's turn may be far away.
    for (const read of needed) {
      if (read.owner !== owner) this.turns.add(owner, read);
      read.owner = owner;
    }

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
    for (let read = this.turns.take(); read !== undefined; read = this.turns.take()) this.finish(read);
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
          read = extended(newest.get(path), page) ?? { file, first: page, last: page, turnsLeft: 1, waiters: [] };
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
    while (this.running < PARALLEL_READS) {
      const read = this.turns.take();
      if (read === undefined) return;
      void this.run(read);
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
  read.turnsLeft = Math.ceil((page - read.first + 1) / PAGES_PER_TURN);
  return read;
}
