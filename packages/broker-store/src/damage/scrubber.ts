import { codeOf, errorFields, type OpenFile } from '@batonmq/host';
import { yieldToEventLoop } from '@batonmq/host/internals';
import { RecordHeader, FOUND, MAGIC_V1, MAGIC_V2 } from '@batonmq/message';
import type { StoreComponents } from '../store/store-components';
import type { TagsScrub } from './tags-scrub';

/** Bytes read at a time; a longer record gets a longer window. */
const WINDOW_BYTES = 1 << 20;
/**
 * What is verified in one tick of the event loop, which takes 1 to 2 ms. A send waits for the longest step of any
 * replica. Much smaller steps would not reach the configured rate while the ticks are long.
 */
const SLICE_BYTES = 256 << 10;
const SLICE_RECORDS = 512;
/** What the search for the next valid record tries in one tick. */
const SEARCH_SLICE_BYTES = 64 << 10;
const TICKS_PER_SECOND = 4;
/** Initial delay, to avoid competing with startup. */
const FIRST_MS = 60_000;

/**
 * Periodically reads the synced log at a limited rate and verifies each record's framing, offset and checksum. Reports
 * each corrupt range once per pass, adds missing checksums and has tags codes compared. Uses the thread pool.
 *
 * A pass goes from the oldest file to the newest, and resumes in the same file after a restart. If the log grows faster
 * than it is scrubbed, that pass only ever sees files that are about to expire. So while a pass is in older files, up
 * to half of the rate goes to recent data: the newest file is verified to its end, and then the one that is newest by
 * then.
 */
export class Scrubber {
  checkedBytes = 0;
  /** Completed passes. */
  rounds = 0;
  private readonly header = new RecordHeader();
  private window: Buffer = Buffer.alloc(0);
  /** The next offset of the pass; -1 between passes. */
  private passAt = -1;
  /** The next offset in the recent file. */
  private recentAt = 0;
  private isRecentTurn = false;
  /** The next offset of the running step, which continues one of those two; -1 once it has reached the synced end. */
  private position = -1;
  private nextRoundMs = 0;
  private running: Promise<void> | undefined;
  private stopped = false;
  /** The log's `removals` when the window was requested. After a truncation the window is stale. */
  private removals = 0;
  /** The lowest truncation since the last window. Beyond it, `position` may be inside a record. */
  private truncatedTo = Infinity;

  /** @param syncedEnd returns the offset at which a pass ends */
  constructor(
    private readonly deps: StoreComponents,
    private readonly tags: TagsScrub,
    private readonly syncedEnd: () => number,
  ) {}

  /** @returns a function that cancels the timer */
  start(): () => void {
    if (this.deps.options.scrubBytesPerSecond <= 0) return () => {};
    return this.deps.host.timers.every(
      1000 / TICKS_PER_SECOND,
      () => this.tick(),
      Math.min(FIRST_MS, this.deps.options.scrubInterval),
    );
  }

  /** Stops scrubbing and waits for the read in flight. */
  async whenIdle(): Promise<void> {
    this.stopped = true;
    await this.running;
  }

  private tick(): void {
    if (this.stopped || this.running !== undefined) return;
    const bytes = Math.ceil(this.deps.options.scrubBytesPerSecond / TICKS_PER_SECOND);
    this.isRecentTurn = !this.isRecentTurn && this.hasRecent(bytes);
    this.running = (this.isRecentTurn ? this.stepRecent(bytes) : this.step(bytes))
      .catch((error: unknown) => {
        if (!this.stopped) this.deps.host.log.warn({ ...errorFields(error) }, 'scrubber failed to read the store');
      })
      .finally(() => {
        this.running = undefined;
      });
  }

  /** Verifies approximately the next `bytes` of the pass. */
  async step(bytes: number): Promise<void> {
    const { commitLog: log, host, checkpoint } = this.deps;
    const now = host.clock.monotonicMs();
    if (this.passAt < 0) {
      if (now < this.nextRoundMs || log.min < 0) return;
      this.nextRoundMs = now + this.deps.options.scrubInterval;
      const { scrubbedTo } = checkpoint;
      this.passAt = log.series.has(scrubbedTo) ? scrubbedTo : log.min;
    }
    this.passAt = await this.verify(this.passAt, bytes);
    const resumeAt = log.series.startOf(Math.max(0, this.passAt));
    const isFileDone = this.passAt < 0 || resumeAt !== checkpoint.scrubbedTo;
    if (this.stopped) return;
    if (isFileDone || this.tags.isFull) await this.tags.compare();
    if (this.passAt < 0) this.rounds++;
    checkpoint.scrubbedTo = resumeAt;
  }

  /** Whether `bytes` of recent data are waiting in a file that the pass has not reached. */
  private hasRecent(bytes: number): boolean {
    const { series, min } = this.deps.commitLog;
    const lastStep = this.syncedEnd() - bytes;
    if (this.passAt < 0 || lastStep < 0) return false;
    if (this.recentAt % series.fileSize === 0 || this.recentAt <= Math.max(min, this.passAt)) {
      this.recentAt = Math.max(this.recentAt, series.startOf(lastStep));
    }
    return this.passAt < series.startOf(this.recentAt) && this.recentAt <= lastStep;
  }

  private async stepRecent(bytes: number): Promise<void> {
    const { series } = this.deps.commitLog;
    const from = this.recentAt;
    const next = Math.max(0, await this.verify(from, bytes));
    // At the start of a file, `hasRecent` chooses the newest one.
    this.recentAt = series.startOf(next) > from ? series.startOf(next) : next;
  }

  /** @returns the offset at which to continue; -1 at the synced end */
  private async verify(from: number, bytes: number): Promise<number> {
    const { commitLog: log } = this.deps;
    this.position = Math.max(from, log.min);
    this.truncatedTo = Infinity;
    const until = this.position + bytes;
    while (this.position >= 0 && this.position < until && !this.stopped) {
      this.position = Math.max(Math.min(this.position, this.truncatedTo), log.min);
      this.truncatedTo = Infinity;
      const end = Math.min(this.syncedEnd(), log.writtenEnd);
      if (this.position >= end) return -1;
      if (!log.hasFile(this.position)) this.position += log.fileSize - (this.position % log.fileSize);
      else await this.checkSome(end);
    }
    return Math.min(this.position, this.truncatedTo);
  }

  /** Called when the log is truncated to `offset`. */
  truncateTo(offset: number): void {
    this.truncatedTo = Math.min(this.truncatedTo, offset);
    this.passAt = Math.min(this.passAt, offset);
    this.recentAt = Math.min(this.recentAt, offset);
  }

  /** Verifies one window within one segment. */
  private async checkSome(end: number): Promise<void> {
    const { commitLog: log, host } = this.deps;
    const start = log.series.startOf(this.position);
    const limit = Math.min(end, start + log.fileSize);

    let file: OpenFile;
    try {
      file = host.files.open(log.series.path(start), 'read');
    } catch (error) {
      if (codeOf(error) !== 'FILE_NOT_FOUND') throw error;
      // The newest file is still written through its handle, and the next start restores it.
      if (start === log.series.last || !log.series.recreate(start)) this.position = start + log.fileSize;
      else this.position = start;
      return;
    }

    try {
      const from = this.position;
      this.removals = log.series.removals;
      const got = await this.load(file, from, start, limit, WINDOW_BYTES);
      const verified = await this.verifyWindow(from, got);
      if (verified > 0) {
        this.position = from + verified;
        this.checkedBytes += verified;
        return;
      }
      await this.checkFirstRecord(file, from, start, limit, got);
    } finally {
      file.close();
    }
  }

  private load(file: OpenFile, from: number, start: number, limit: number, bytes: number): Promise<number> {
    const count = Math.min(bytes, limit - from);
    if (this.window.length < count) this.window = Buffer.allocUnsafeSlow(count);
    return file.read([this.window.subarray(0, count)], from - start);
  }

  /** @returns the length of the valid prefix of the window; a blank record extends it to the end of the file */
  private async verifyWindow(from: number, got: number): Promise<number> {
    let sliceStart = 0;
    let sliceRecords = 0;
    for (let at = 0; at < got;) {
      if (at - sliceStart >= SLICE_BYTES || sliceRecords === SLICE_RECORDS) {
        await yieldToEventLoop(this.deps.host.timers);
        sliceStart = at;
        sliceRecords = 0;
      }

      const found = this.at(at, got, from + at);
      if (found === FOUND.blank) return at + this.window.readInt32BE(at);
      if (found <= 0) return at;
      this.accept(at);
      at += found;
      sliceRecords++;
    }
    return got;
  }

  private at(at: number, got: number, offset: number): number {
    const { header, window } = this;
    const { checksums, commitLog: log } = this.deps;
    const found = checksums.size(header, window, at, got - at, offset);
    return found === FOUND.blank && window.readInt32BE(at) !== log.fileSize - (offset % log.fileSize)
      ? FOUND.bad
      : found;
  }

  /** Adds the checksum of the valid record at `window[at]`, if it is missing, and notes its tags code. */
  private accept(at: number): void {
    const { header } = this;
    const { checksums, dispatcher } = this.deps;
    const offset = header.physicalOffset;
    if (!this.isCurrent || offset >= dispatcher.position) return;
    checksums.add(header, this.window, at);
    this.tags.add(this.window, header);
  }

  private get isCurrent(): boolean {
    return this.removals === this.deps.commitLog.series.removals;
  }

  /** Handles a first record that is larger than the window, only partly synced, or corrupt. */
  private async checkFirstRecord(
    file: OpenFile,
    from: number,
    start: number,
    limit: number,
    loaded: number,
  ): Promise<void> {
    let got = loaded;
    const { header } = this;
    if (header.read(this.window, 0, got) === FOUND.incomplete && header.size > got && header.size <= limit - from) {
      got = await this.load(file, from, start, limit, header.size);
      const found = this.at(0, got, from);
      if (found > 0) {
        this.accept(0);
        this.position = from + found;
        this.checkedBytes += found;
        return;
      }
    } else if (limit < start + this.deps.commitLog.fileSize && header.read(this.window, 0, got) === FOUND.incomplete) {
      // The record is only partly synced, unless its size is damaged. The next pass verifies it.
      if (this.isCurrent) this.deps.damage.checkRecord(from);
      this.position = -1;
      return;
    }
    const to = await this.nextGood(file, from + 1, start, limit);
    if (!this.isCurrent) return;
    this.deps.damage.report({ from, to });
    this.position = to;
  }

  /** Offset of the next valid record, or `limit`. */
  private async nextGood(file: OpenFile, after: number, start: number, limit: number): Promise<number> {
    for (let from = after; from < limit;) {
      const got = await this.load(file, from, start, limit, WINDOW_BYTES);
      if (got < 8) break;
      for (let at = 0; at + 8 <= got; at++) {
        if (at > 0 && at % SEARCH_SLICE_BYTES === 0) await yieldToEventLoop(this.deps.host.timers);
        const magic = this.window.readInt32BE(at + 4);
        if ((magic === MAGIC_V1 || magic === MAGIC_V2) && this.at(at, got, from + at) > 0) return from + at;
      }
      // Overlap the windows: a record may start in the second half and extend past the end.
      from += got < WINDOW_BYTES ? got : got >> 1;
    }
    return limit;
  }
}
