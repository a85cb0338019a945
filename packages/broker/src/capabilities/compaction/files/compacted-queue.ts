import { codeOf, textOf, type Clock, type Files, type Logger } from '@batonmq/host';
import { SyncQueue, parentDirectory, type SyncSteps } from '@batonmq/host/internals';
import type { GetStatus, MessageFilter } from '@batonmq/broker-store';
import { type GetResult, filterBudget, skipCost, startOffsetOf, type OpenFiles } from '@batonmq/broker-store/internals';
import { BrokerError } from '../../../errors';
import { CompactedSegment, fits, type CompactedLayout, type SegmentHost, type StoredRecord } from './compacted-segment';
import { KeyedRecord, eachKeyedRecord } from './keyed-record';
import { OffsetMap } from './offset-map';
import { whileCached } from './while-cached';

/** Staging directory for the output of a compaction. */
const WORK = 'compacting';
/** Staging directory for the replacement of a damaged queue, and where the files that it replaced are kept. */
const REFILL = 'replicating';
const DAMAGED = 'damaged';
/** Maximum records per read. */
const MAX_UNITS = 800;
/** Records scanned per compaction step. */
const STEP_RECORDS = 500;
const STEP_BYTES = 4 << 20;
/** The reads block, and old segments are rarely cached, so a step also ends after this time. */
const STEP_MS = 2;

/** What the owner of a queue records durably. The methods may throw HostError. */
export interface QueueObserver {
  onDamage(reason: string): void;
  /** Makes the log durable: a power loss must not take a message after those that it supersedes have been removed. */
  syncLog(): Promise<void>;
  /** A compaction is about to remove this many messages, because of those up to the queue offset `last`. */
  onRemoving(count: number, last: number): void | Promise<void>;
}

const UNOBSERVED: QueueObserver = { onDamage: () => {}, syncLog: () => Promise.resolve(), onRemoving: () => {} };

/**
 * A queue that retains the latest message of each key indefinitely, as copies of commit log records in separate files.
 * Compaction removes superseded messages and tombstones (empty bodies) from all segments except the newest. Every read
 * is verified. Once damage is found, reads return DAMAGED, and the files stay as they are until they are replaced.
 * @source CompactionLog
 */
export class CompactedQueue {
  isDamaged = false;
  private segments: CompactedSegment[] = [];
  private truncations = 0;
  private directoryChanges = 1;
  private syncedDirectoryChanges = 0;
  /** A compaction failed while replacing files, so `segments` no longer describes them. */
  private needsReload = false;
  /** The observer has been told of a removal that `segments` does not reflect yet. */
  private isShrinking = false;
  /** Moves the output of a compaction into place. */
  private readonly moves: SyncQueue;
  private readonly record = new KeyedRecord();

  constructor(
    private readonly host: SegmentHost & {
      readonly log: Pick<Logger, 'warn'>;
      readonly clock: Pick<Clock, 'monotonicMs'>;
    },
    private readonly open: OpenFiles,
    private readonly layout: CompactedLayout,
    private readonly observer = UNOBSERVED,
  ) {
    this.moves = new SyncQueue(host.files);
  }

  private get files(): Files {
    return this.host.files;
  }

  /** Number of messages; 0 while that is unknown. */
  get count(): number {
    return this.needsReload || this.isShrinking ? 0 : countOf(this.segments);
  }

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
   * @param atLeast number of messages that it is known to have below `synced`
   * @throws HostError
   */
  load(synced: number, atLeast = 0): void {
    this.unlessDamaged(() => this.recover(synced, atLeast));
  }

  private recover(synced: number, atLeast: number): void {
    this.removeDirectories(WORK);
    this.removeDirectories(REFILL);
    this.segments = this.segmentsOnDisk();
    let last = -1;
    for (const segment of this.segments) {
      segment.load(synced);
      // An interrupted compaction can leave both its input and its output.
      segment.hideUpTo(last);
      last = Math.max(last, segment.last);
    }
    if (this.count < atLeast) {
      throw new BrokerError('QUEUE_DAMAGED', `expected ${atLeast} messages in ${this.layout.log}, found ${this.count}`);
    }
    for (const segment of [...this.segments]) {
      if (segment.isEmpty) this.remove(segment);
      else segment.cutTail();
    }
  }

  private segmentsOnDisk(): CompactedSegment[] {
    const starts = this.files.list(this.layout.log).map(startOffsetOf);
    return starts.flatMap((start) => (start === undefined ? [] : [this.segment(this.layout, start)]));
  }

  private layoutIn(name: string): CompactedLayout {
    const { layout } = this;
    return { ...layout, log: `${layout.log}/${name}`, units: `${layout.units}/${name}` };
  }

  private removeDirectories(name: string): void {
    const { log, units } = this.layoutIn(name);
    for (const directory of [log, units]) this.files.removeTree(directory);
  }

  /** @returns undefined if the queue is damaged, or `work` finds that it is */
  private unlessDamaged<T>(work: () => T): T | undefined {
    if (this.isDamaged) return undefined;
    try {
      this.reloadIfNeeded();
      return work();
    } catch (error) {
      if (codeOf(error) !== 'QUEUE_DAMAGED' && codeOf(error) !== 'FILE_NOT_FOUND') throw error;
      this.isDamaged = true;
      this.observer.onDamage(textOf(error));
      return undefined;
    }
  }

  private reloadIfNeeded(): void {
    if (!this.needsReload) return;
    this.open.closeAll();
    this.directoryChanges += 1;
    this.recover(Infinity, 0);
    this.needsReload = false;
  }

  private segment(layout: CompactedLayout, start: number): CompactedSegment {
    return new CompactedSegment(this.host, this.open, layout, start);
  }

  private remove(segment: CompactedSegment): void {
    segment.remove();
    this.directoryChanges += 1;
    this.segments.splice(this.segments.indexOf(segment), 1);
  }

  /**
   * Appends whole records in queue order. Skips those that are already present or have no key.
   * @param below queue offset from which on records are ignored
   * @throws HostError
   */
  append(records: Buffer, below = Infinity): void {
    this.unlessDamaged(() => this.appendAll(records, below));
  }

  private appendAll(records: Buffer, below: number): void {
    eachKeyedRecord(records, this.record, (record, bytes) => {
      if (record.base < this.maxOffset || record.base >= below) return;
      if (record.key === '') this.host.log.warn({ queueOffset: record.base }, 'message without a key is not compacted');
      else this.addTo(this.segments, this.layout, record, bytes);
    });
  }

  private addTo(segments: CompactedSegment[], layout: CompactedLayout, record: KeyedRecord, bytes: Buffer): void {
    const last = segments.at(-1);
    if (last?.append(bytes, record) === true) return;
    if (!fits(bytes, layout)) {
      const { size, base } = record;
      this.host.log.warn(
        { size, queueOffset: base },
        'a message larger than compactionMappedFileSize is not compacted',
      );
      return;
    }
    last?.seal();
    const next = this.segment(layout, last === undefined ? 0 : last.start + layout.logBytes);
    next.create();
    this.directoryChanges += 1;
    segments.push(next);
    next.append(bytes, record);
  }

  /** Removes messages with a queue offset >= `offset`, following a commit log truncation. @throws HostError */
  truncateTo(offset: number): void {
    if (offset < this.maxOffset) this.moves.finishBlocking();
    this.unlessDamaged(() => {
      if (offset < this.maxOffset) this.truncations += 1;
      for (const segment of [...this.segments].reverse()) {
        if (segment.last < offset) return;
        segment.truncateFrom(offset);
        if (segment.isEmpty && this.segments.length > 1) this.remove(segment);
      }
    });
  }

  /** Reads like `MessageStore.getMessages`, skipping offsets removed by compaction. */
  get(offset: number, maxCount: number, maxBytes: number, filter?: MessageFilter): GetResult {
    const result = this.unlessDamaged(() => this.read(offset, maxCount, maxBytes, filter));
    const nothing = { chunks: [], count: 0, bytes: 0, suggestPullingFromSlave: false };
    return (
      result ?? { status: 'DAMAGED', nextBeginOffset: offset, minOffset: 0, maxOffset: this.maxOffset, ...nothing }
    );
  }

  private read(offset: number, maxCount: number, maxBytes: number, filter?: MessageFilter): GetResult {
    const { minOffset, maxOffset } = this;
    const chunks: Buffer[] = [];
    let status: GetStatus = 'NO_MATCHED_MESSAGE';
    let bytes = 0;
    let skippedBytes = 0;
    let units = 0;
    let next = offset;

    if (maxOffset === 0) {
      status = 'NO_MESSAGE_IN_QUEUE';
    } else if (offset === maxOffset) {
      status = 'OFFSET_OVERFLOW_ONE';
    } else if (offset > maxOffset) {
      status = 'OFFSET_OVERFLOW_BADLY';
      next = maxOffset;
    } else {
      const isSpent = filterBudget(filter);
      const wants = (size: number): boolean =>
        !isSpent(skippedBytes) && (chunks.length === 0 || bytes + size <= maxBytes);

      for (const record of whileCached(recordsFrom(this.segments, offset, wants))) {
        next = record.base + 1;
        if (filter?.matchesTags?.(record.tagsCode) === false || filter?.matchesMessage?.(record.bytes, 0) === false) {
          skippedBytes += skipCost(record.size);
        } else {
          chunks.push(record.bytes);
          bytes += record.size;
        }
        if (chunks.length >= maxCount || ++units >= MAX_UNITS) break;
      }
      if (chunks.length > 0) status = 'FOUND';
    }

    const found = { chunks, count: chunks.length, bytes, skippedBytes, suggestPullingFromSlave: false };
    return { status, nextBeginOffset: next, minOffset, maxOffset, ...found };
  }

  /** @throws HostError */
  async sync(): Promise<void> {
    this.unlessDamaged(() => {});
    for (const segment of this.segments) await segment.sync();
    const { directoryChanges } = this;
    if (directoryChanges === this.syncedDirectoryChanges) return;
    const directories = new Set<string>();
    // Sync every ancestor directory up to the store root.
    for (
      let { log, units } = this.layout, up = 0;
      up < (this.layout.log.endsWith(`/${REFILL}`) ? 6 : 5);
      up++, log = parentDirectory(log), units = parentDirectory(units)
    ) {
      directories.add(log).add(units);
    }
    await this.files.syncDirs(directories);
    this.syncedDirectoryChanges = directoryChanges;
  }

  /**
   * Compacts all segments except the newest. Yields between steps; reads and appends are allowed in between.
   * @param done queue offset reached by the previous compaction
   * @param maxBytes memory limit for the key map
   * @returns the queue offset reached by this compaction
   * @throws HostError
   */
  async *compact(done: number, maxBytes: number): AsyncGenerator<void, number> {
    this.unlessDamaged(() => {});
    const old = this.segments.slice(0, -1);
    if (!old.some((segment) => segment.last > done)) return done;

    const { truncations } = this;
    const offsetMap = new OffsetMap(maxBytes, this.host.checksums);
    for (const record of this.recordsOf(old)) {
      if (record === undefined) yield;
      else if (record.base > done && !offsetMap.add(record.key, record.base)) break;
    }
    if (this.isDamaged) return done;

    const work = this.layoutIn(WORK);
    this.removeDirectories(WORK);
    const made: CompactedSegment[] = [];
    for (const record of this.recordsOf(old)) {
      if (record === undefined) yield;
      else if (offsetMap.keeps(record)) this.addTo(made, work, record, record.bytes);
    }

    made.at(-1)?.seal();
    for (const segment of made) await segment.sync();
    await this.observer.syncLog();
    if (truncations !== this.truncations || this.isDamaged) return done;

    this.isShrinking = true;
    try {
      await this.observer.onRemoving(countOf(old) - countOf(made), offsetMap.last);
    } finally {
      this.isShrinking = false;
    }
    if (truncations !== this.truncations || this.isDamaged) return done;

    this.segments = [...made, ...this.segments.slice(old.length)];
    await this.moves.run(this.installing(made, old));
    return truncations === this.truncations ? offsetMap.last : done;
  }

  /** Reads use the new segments already, wherever their files are. */
  private *installing(made: readonly CompactedSegment[], old: readonly CompactedSegment[]): SyncSteps {
    const { truncations } = this;
    try {
      for (const sync of this.replacing(made, old)) {
        yield sync;
        // The queue was abandoned, and a new topic may use these paths.
        if (truncations !== this.truncations) return;
      }
    } catch (error) {
      this.needsReload = truncations === this.truncations;
      throw error;
    }
  }

  private *replacing(made: readonly CompactedSegment[], old: readonly CompactedSegment[]): SyncSteps {
    const { layout } = this;
    // Replace in ascending order, so every retained record is in a new or a remaining old segment after a crash.
    for (const segment of made) yield* segment.moveTo(layout);
    const names = new Set(made.map((segment) => segment.start));
    for (const segment of old) if (!names.has(segment.start)) segment.remove();
    for (const directory of [layout.log, layout.units]) yield { directory };
    this.removeDirectories(WORK);
    this.open.closeAll();
  }

  /** Reads everything, so that damage is found while other replicas are intact. Yields between steps. */
  *verify(): Generator<void> {
    // An open file can still be read after it was deleted.
    this.open.closeAll();
    for (const record of this.recordsOf([...this.segments])) if (record === undefined) yield;
  }

  /**
   * Yields all visible records, and undefined where the caller should yield to the event loop. Ends early if the queue
   * is truncated or damaged.
   */
  private *recordsOf(segments: readonly CompactedSegment[]): Generator<StoredRecord | undefined> {
    const { truncations } = this;
    const { clock } = this.host;
    const records = recordsFrom(segments, 0);
    let endMs = clock.monotonicMs() + STEP_MS;
    for (let count = 1, bytes = 0; truncations === this.truncations; count++) {
      const next = this.unlessDamaged(() => records.next());
      if (next === undefined || next.done === true) return;
      bytes += next.value.size;
      yield next.value;
      if (count < STEP_RECORDS && bytes < STEP_BYTES && clock.monotonicMs() < endMs) continue;
      count = 0;
      bytes = 0;
      yield undefined;
      endMs = clock.monotonicMs() + STEP_MS;
    }
  }

  /** Resolves when the output of a compaction is in place. A damaged queue begins no further one. */
  whenSettled(): Promise<void> {
    return this.moves.run((function* (): SyncSteps {})());
  }

  /** An empty queue beside this one, for `replaceWith`. Await `whenSettled` first. @throws HostError */
  stage(): CompactedQueue {
    this.open.closeAll();
    this.removeDirectories(REFILL);
    return new CompactedQueue(this.host, this.open, this.layoutIn(REFILL));
  }

  /** Appends the intact messages of this damaged queue to another, up to a queue offset. @throws HostError */
  async salvage(target: CompactedQueue, below: number): Promise<void> {
    for (const segment of this.segmentsOnDisk()) {
      for (const { bytes } of segment.intact()) target.append(bytes, below);
      await target.sync();
    }
  }

  /** Durably puts the synced files of `staged` in place. The queue must then be reloaded. @throws HostError */
  replaceWith(staged: CompactedQueue): Promise<void> {
    return this.moves.run(this.exchanging(staged));
  }

  private *exchanging(staged: CompactedQueue): SyncSteps {
    const { files, layout, truncations } = this;
    if (staged.isDamaged) throw new BrokerError('QUEUE_DAMAGED', `the new files in ${staged.layout.log} are damaged`);
    const kept = this.layoutIn(DAMAGED);
    this.open.closeAll();
    this.removeDirectories(DAMAGED);
    for (const kind of ['log', 'units'] as const) {
      for (const [from, to] of [
        [layout, kept],
        [staged.layout, layout],
      ] as const) {
        moveFiles(files, from[kind], to[kind]);
        yield { directory: to[kind] };
        // The queue was abandoned, and a new topic may use these paths.
        if (truncations !== this.truncations) return;
      }
    }
  }

  /** Forgets all files, which the caller closes and removes. */
  abandon(): void {
    this.truncations += 1;
    this.segments = [];
  }
}

const countOf = (segments: readonly CompactedSegment[]): number =>
  segments.reduce((sum, { count, hidden }) => sum + count - hidden, 0);

function* recordsFrom(
  segments: readonly CompactedSegment[],
  offset: number,
  wants?: (size: number) => boolean,
): Generator<StoredRecord, void> {
  for (const segment of segments) if (segment.last >= offset && !(yield* segment.from(offset, wants))) return;
}

function moveFiles(files: Files, from: string, to: string): void {
  files.makeDirs(to);
  for (const name of files.list(from)) {
    if (startOffsetOf(name) !== undefined) files.rename(`${from}/${name}`, `${to}/${name}`);
  }
}
