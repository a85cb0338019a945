/**
 * Keeps the event loop from waiting for old data (docs/decisions/0001).
 *
 * The problem. A read from the page cache takes 5 µs, and an asynchronous one costs the event loop five times as much.
 * So the store's readers are synchronous. But a store is much larger than memory, and a thousand reads from a cloud
 * disk stop all clients for a second.
 *
 * The rule. Within `attempt`, a file read that may have to wait for the disk throws `NotCached` instead. That loads the
 * data into the page cache in the background, and the caller then repeats its synchronous code. The repetition sees
 * the store as it is then, so whatever has happened during the load needs no handling here.
 *
 * Unless its pages were loaded recently, a read may have to wait if
 * - it is of a part of the commit log that is older than `accessMessageInMemoryMaxRatio` allows, or
 * - reads have turned out to be slow in this tick or in this file (`WaitBudget`), as they are after a reboot.
 *
 * Outside `attempt`, reads block. Starts, truncations and repairs rely on that.
 */
import type { Files, Host, OpenFile } from '@batonmq/host';
import { TimeSlice } from '@batonmq/host/internals';
import { StoreError } from '../errors';
import { WrappedFile, wrapFiles } from '../wrapped-files';
import { NotCached, type FileRange } from './not-loaded';
import { PageLoader } from './page-loader';
import type { LoadOwner } from './turns';
import { WaitBudget } from './wait-budget';

/** Searches and scans usually continue nearby, and a disk takes no longer for this much than for one page. */
const BLOCK_BYTES = 16 << 10;
/** A search by time needs about 60 loads. After this many, the page cache cannot keep them, and the read blocks. */
const MAX_LOADS = 512;
/** How long `insist` may wait for the disk. A master that is silent for a second is replaced. */
const INSIST_MS = 200;
const PARALLEL_ITEMS = 64;
const SLICE_MS = 2;
/** A load for each of many thousand queues would make expiry too slow for a disk that is filling up. */
const BACKGROUND_ONLY_MS = 1000;
const INSIST_LOG_INTERVAL_MS = 60_000;

/** The owners of loads, unless the reader names one. A search has many small loads, which must not wait for a scan. */
const BACKGROUND_WORK = Symbol('background work');
const SEARCHES = Symbol('searches');
const SCANS = Symbol('scans');

/**
 * What a read of pages that were not loaded does:
 * - `plain` waits.
 * - `blocking` waits too, but is charged to the budget, which notices evicted pages.
 * - `budget` waits only while the budget lasts.
 * - `background` never waits.
 */
type Mode = 'plain' | 'blocking' | 'budget' | 'background';

type ReadSync = (file: OpenFile, target: Buffer, targetStart: number, length: number, position: number) => number;

class InterruptibleFile extends WrappedFile {
  constructor(
    file: OpenFile,
    private readonly readOrThrow: ReadSync,
  ) {
    super(file);
  }

  override readSync(target: Buffer, targetStart: number, length: number, position: number): number {
    return this.readOrThrow(this.file, target, targetStart, length, position);
  }
}

/** Runs synchronous readers without waiting for the disk. They must be safe to repeat after any of their file reads. */
export class BackgroundReads {
  /** The host's files, whose reads follow the rule above. */
  readonly files: Files;
  readonly loader: PageLoader;
  /** How often a read has thrown NotCached. */
  interruptions = 0;
  /** How often all loaded pages were forgotten, because some had been evicted before their use. */
  evictions = 0;
  /** How often a reader was stuck, and has waited for the disk. */
  stuckReads = 0;
  private insistUntilMs: number | undefined;
  private readonly budget: WaitBudget;
  private mode: Mode = 'plain';
  private owner: LoadOwner = BACKGROUND_WORK;
  private insistLoggedMs = -Infinity;
  private isStopped = false;

  constructor(private readonly host: Pick<Host, 'files' | 'clock' | 'timers' | 'log'>) {
    this.files = wrapFiles(host.files, (file) => new InterruptibleFile(file, this.readOrThrow));
    this.loader = new PageLoader(host.files, host.clock);
    this.budget = new WaitBudget(host.timers);
  }

  /** Runs `read` once. @throws NotCached instead of waiting for the disk */
  attempt<T>(read: () => T): T {
    return this.isInterruptible ? read() : this.inMode('budget', read);
  }

  /**
   * Runs `work`, which is not safe to repeat, with blocking reads even within an `attempt`. It may `load` its pages
   * first. If those turn out to be evicted, the loader forgets them, so that the next `load` reads them again.
   */
  blocking<T>(work: () => T): T {
    return this.onBehalfOf(BACKGROUND_WORK, () => this.inMode('blocking', work));
  }

  /** Runs `work`, whose loads take the turns of `owner`. */
  onBehalfOf<T>(owner: LoadOwner, work: () => T): T {
    const outer = this.owner;
    this.owner = owner;
    try {
      return work();
    } finally {
      this.owner = outer;
    }
  }

  /** Loads ranges ahead of their use. @returns a promise that never rejects; undefined if they were loaded recently */
  load(ranges: readonly (FileRange | undefined)[], owner = this.owner): Promise<void> | undefined {
    const existing = ranges.filter((range) => range !== undefined);
    return this.loader.load(existing, owner);
  }

  /** For a stuck reader: runs `work`, whose reads wait for the disk during its first 200 ms, also within attempts. */
  insist<T>(work: () => T): T {
    const nowMs = this.host.clock.monotonicMs();
    this.stuckReads++;
    if (nowMs - this.insistLoggedMs >= INSIST_LOG_INTERVAL_MS) {
      this.insistLoggedMs = nowMs;
      const fields = { count: this.stuckReads, hint: 'leave more memory to the page cache' };
      this.host.log.warn(fields, 'loaded pages are evicted before their use; waiting for the disk');
    }

    this.insistUntilMs = nowMs + INSIST_MS;
    try {
      return work();
    } finally {
      this.insistUntilMs = undefined;
    }
  }

  get isInsisting(): boolean {
    return this.insistUntilMs !== undefined && this.host.clock.monotonicMs() < this.insistUntilMs;
  }

  /**
   * Runs `read` now, and again after each load that it needs.
   * @returns a promise only if there is a load
   * @throws StoreError STORE_STOPPED; what `read` throws
   */
  complete<T>(read: () => T): T | Promise<T> {
    this.requireRunning();
    return this.begin('budget', SEARCHES, read);
  }

  /** Like `complete` for each item, in time slices and with parallel loads. The visits can end in any order. */
  forEach<T>(items: Iterable<T>, visit: (item: T) => void): Promise<void> {
    return this.visitAll(items, visit, -Infinity);
  }

  /**
   * Like `forEach`, for maintenance that no client waits for. During its first second it loads even recent pages first,
   * because a single read can take tens of milliseconds while the disk is busy, and the budget notices that afterwards.
   */
  forEachInBackground<T>(items: Iterable<T>, visit: (item: T) => void): Promise<void> {
    return this.visitAll(items, visit, this.host.clock.monotonicMs() + BACKGROUND_ONLY_MS);
  }

  /** @param backgroundUntilMs the monotonic time until which no read may wait */
  private async visitAll<T>(items: Iterable<T>, visit: (item: T) => void, backgroundUntilMs: number): Promise<void> {
    const slice = new TimeSlice(this.host, SLICE_MS);
    const waiting: Promise<void>[] = [];
    for (const item of items) {
      slice.begin();
      const mayWait = waiting.length === 0 && this.host.clock.monotonicMs() >= backgroundUntilMs;
      const visited = this.begin(mayWait ? 'budget' : 'background', SCANS, () => visit(item));
      if (visited instanceof Promise) {
        // If a later visit throws at once, this one is never awaited.
        visited.catch(() => {});
        waiting.push(visited);
      }

      if (waiting.length < PARALLEL_ITEMS && !slice.isUsedUp()) continue;
      await (waiting.length < PARALLEL_ITEMS ? slice.next() : Promise.all(waiting.splice(0)));
      this.requireRunning();
    }
    await Promise.all(waiting);
  }

  /** Like `items.map(read)`. If that throws NotCached, the load also covers what the remaining items lack. */
  map<T, R>(items: readonly T[], read: (item: T) => R): R[] {
    const results: R[] = [];
    try {
      for (const item of items) results.push(read(item));
      return results;
    } catch (error) {
      if (error instanceof NotCached) {
        for (const item of items.slice(results.length + 1)) error.addRead(() => read(item));
      }
      throw error;
    }
  }

  /** Whether reads of this file have recently had to wait for the disk. */
  isSlow(path: string): boolean {
    return this.budget.isSlow(path, this.host.clock.monotonicMs());
  }

  /** Call before a read of data that is known to be old. @throws NotCached within an `attempt` */
  requireLoaded(range: FileRange): void {
    if (this.isInterruptible && !this.isInsisting && !this.loader.has(range.file.path, range.position, range.bytes)) {
      throw this.notCached(range);
    }
  }

  stop(): void {
    this.isStopped = true;
    this.loader.cancel();
  }

  private get isInterruptible(): boolean {
    return this.mode === 'budget' || this.mode === 'background';
  }

  private begin<T>(mode: Mode, owner: LoadOwner, read: () => T, loads = 0): T | Promise<T> {
    try {
      if (loads >= MAX_LOADS) return this.insist(() => this.blocking(read));
      return this.onBehalfOf(owner, () => this.inMode(mode, read));
    } catch (error) {
      if (!(error instanceof NotCached)) throw error;
      return error.loaded.then(() => {
        this.requireRunning();
        return this.begin('background', owner, read, loads + 1);
      });
    }
  }

  private inMode<T>(mode: Mode, work: () => T): T {
    const outer = this.mode;
    this.mode = mode;
    try {
      return work();
    } finally {
      this.mode = outer;
    }
  }

  private readonly readOrThrow: ReadSync = (file, target, targetStart, length, position) => {
    const { mode, budget, loader } = this;
    if (mode === 'plain' || this.isInsisting) return file.readSync(target, targetStart, length, position);
    const { clock } = this.host;
    const beganMs = clock.monotonicMs();
    const isLoaded = loader.has(file.path, position, length, beganMs);
    if (!isLoaded && mode !== 'blocking' && (mode === 'background' || !budget.allows(file.path, beganMs))) {
      const start = position - (position % BLOCK_BYTES);
      throw this.notCached({ file, position: start, bytes: Math.max(BLOCK_BYTES, position + length - start) });
    }
    const count = file.readSync(target, targetStart, length, position);
    budget.charge(file.path, length, beganMs, clock.monotonicMs(), isLoaded);
    if (budget.isThrashing) {
      this.evictions++;
      loader.forgetAll();
    }
    return count;
  };

  private notCached(range: FileRange): NotCached {
    this.interruptions++;
    const { owner } = this;
    const error = new NotCached((ranges) => this.loader.load(ranges, owner), this.budget.isThrashing);
    error.add(range);
    return error;
  }

  private requireRunning(): void {
    if (this.isStopped) throw new StoreError('STORE_STOPPED', 'the store was stopped during a read');
  }
}
