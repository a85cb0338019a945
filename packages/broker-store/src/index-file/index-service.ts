import { codeOf, errorFields, type Host } from '@batonmq/host';
import { CheckedFile, parentDirectory, replaceFile, type Steps } from '@batonmq/host/internals';
import { SYS_FLAG, javaHashOfBytes, type RecordHeader, type PropertyOffsets } from '@batonmq/message';
import type { RecordIndexer } from '../dispatch/dispatcher';
import { indexHash } from '../format/index-hash';
import { NotCached } from '../loading/not-loaded';
import type { Topic } from '../queue/queue-table';
import { IndexFile, type ChainWalk, type EntrySum } from './index-file';
import { nextIndexName } from './index-name';

/** How far a query looks ahead when it needs a load. The average chain of a full file has four entries. */
const FILES_PER_LOAD = 16;
const STEPS_PER_LOAD = 16;
/** What a clean shutdown leaves free for the next start. */
const SPARE_BYTES = 1 << 20;
const SPACE = 0x20;
const YEAR_MS = 365 * 24 * 3_600_000;

/** An index file in the manifest. Its name is left out, because a file that recovery rebuilds gets a new one. */
export type IndexRow = readonly [beginPhy: number, endPhy: number, beginMs: number, endMs: number, sum: EntrySum];

/**
 * Manages the index files, oldest first; the last one is active. An index write error does not affect the rest of the
 * store: indexing pauses until `IndexRepair` can begin a rebuild.
 * @source IndexService
 */
export class IndexService implements RecordIndexer {
  /** storeTimestamp of the last message of a full, synced file. */
  savedTimestamp = 0;
  /** During a rebuild, the commit log offset of the next record to index. Later ones are ignored. */
  rebuildAt = Infinity;
  /** After an I/O error: the commit log offset from which a rebuild must begin. Nothing is written until then. */
  failedFrom: number | undefined;
  private readonly list: IndexFile[] = [];
  /** Files that could not be loaded or created. A rebuild deletes them. */
  private readonly ignored: string[] = [];
  private trusted = true;
  /** Settles when the full files are synced. */
  private sealing: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly host: Pick<Host, 'files' | 'checksums' | 'clock' | 'log'>,
    private readonly directory: string,
    private readonly slotCount: number,
    private readonly maxEntries: number,
  ) {}

  /**
   * @param clean if false, the slots of the newest file are rebuilt
   * @param savedTimestamp the index timestamp from the checkpoint
   */
  load(clean: boolean, savedTimestamp: number): void {
    const { files, log } = this.host;
    this.trusted = clean;
    this.savedTimestamp = savedTimestamp;
    for (const name of files.list(this.directory)) {
      const path = `${this.directory}/${name}`;
      if (!/^\d+$/.test(name) || files.stat(path)?.kind !== 'file') {
        log.warn({ path }, 'ignoring unrecognized file in index directory');
        continue;
      }
      const file = new IndexFile(this.host, path, this.slotCount, this.maxEntries);
      if (files.stat(path)?.bytes !== file.bytes) {
        log.warn(
          { path, expected: file.bytes },
          'ignoring index file of unexpected size (maxHashSlotNum or maxIndexNum changed)',
        );
        this.ignored.push(path);
        continue;
      }
      file.loadHeader();
      if (!file.isPlausible(this.host.clock.wallMs() + YEAR_MS)) {
        log.error({ path }, 'ignoring index file with a corrupt header');
        file.close();
        this.ignored.push(path);
        continue;
      }
      const previous = this.list.at(-1);
      if (previous !== undefined) file.follow(previous);
      this.list.push(file);
    }
    if (!clean) this.repair();
  }

  /** Runs after a crash and before log replay, which then restores missing entries. */
  private repair(): void {
    try {
      this.repairUnsaved();
      this.list.at(-1)?.prepare(false);
    } catch (error) {
      const unsaved = this.list.find(({ endTimestamp }) => endTimestamp > this.savedTimestamp) ?? this.list.at(-1);
      this.fail(error, unsaved?.beginPhy ?? 0);
    }
  }

  /** Rebuilds the slots of full files that may not have been synced. */
  private repairUnsaved(): void {
    for (const file of this.list.slice(0, -1)) {
      if (file.endTimestamp <= this.savedTimestamp) continue;
      file.prepare(false);
      this.sealLater(file);
    }
  }

  /** What the manifest keeps of the files. */
  rows(): IndexRow[] {
    return this.list.filter(({ count }) => count > 1).map(rowOf);
  }

  /**
   * After recovery: begins a rebuild if one was interrupted, or a file of the manifest is missing or short.
   * @throws HostError
   */
  compareWith(rows: readonly IndexRow[], logStart: number, reindexedFrom: number): void {
    const from = this.marker.read();
    if (from !== 'missing') return this.rebuildAtStart(from === 'damaged' ? 0 : from);
    const left = this.list.filter(({ count }) => count > 1);
    for (const [beginPhy, endPhy, beginMs, endMs, sum] of rows) {
      const found = left.findIndex((one) => one.beginPhy === beginPhy);
      const [file] = found < 0 ? [] : left.splice(found, 1);
      // Files that recovery has refilled can be divided differently.
      if (endPhy < logStart || beginPhy >= reindexedFrom || (file !== undefined && endPhy >= reindexedFrom)) continue;
      const isComplete = file !== undefined && file.count >= sum[0] && file.endPhy >= endPhy;
      // A truncation keeps the end time, so later entries can lower it.
      const leastEndMs = file?.endPhy === endPhy ? endMs : beginMs;
      if (!isComplete || file.beginTimestamp !== beginMs || file.endTimestamp < leastEndMs) {
        return this.rebuildAtStart(beginPhy);
      }
      if (file.sum[0] <= 1) file.sum = sum;
    }
  }

  private rebuildAtStart(from: number): void {
    this.host.files.replace(this.marker.path, this.marker.encode(from));
    this.beginRebuild(from);
  }

  /** Reads all files, newest first. @returns where a damaged one begins in the commit log @throws HostError */
  *verify(): Steps<number | undefined> {
    for (const file of this.list.toReversed()) {
      if (this.hasFailed) break;
      if (this.list.includes(file) && this.host.files.stat(file.path)?.bytes !== file.bytes) return file.beginPhy;
      const steps = file.verify();
      let step: IteratorResult<undefined, boolean | undefined> | undefined;
      while (this.list.includes(file) && !this.hasFailed) {
        step = steps.next();
        if (step.done === true) break;
        yield;
      }
      if (step?.value === false) return file.beginPhy;
      yield;
    }
    return undefined;
  }

  get isRebuilding(): boolean {
    return this.rebuildAt !== Infinity;
  }

  /** Exists during a rebuild, and has the commit log offset at which that began. */
  private get marker(): CheckedFile<number> {
    return new CheckedFile(this.host, `${this.directory}.rebuilding`, 'index rebuild');
  }

  /** Durably records that a rebuild begins, so that a start continues it. @throws HostError */
  markRebuild(from: number): Promise<void> {
    return replaceFile(this.host.files, this.marker.path, this.marker.encode(from));
  }

  /** Call after `markRebuild`. @param from where the first damaged file begins in the commit log @throws HostError */
  beginRebuild(from: number): void {
    if (!this.hasFailed) this.host.log.error({ from }, 'the key index is corrupt; rebuilding it from the log');
    while (this.list.some(({ endPhy }) => endPhy > from) || this.list.at(-1)?.beginPhy === from) {
      this.remove(this.list.length - 1);
    }
    for (const path of this.ignored.splice(0)) this.host.files.remove(path);
    if (from <= (this.failedFrom ?? 0)) this.failedFrom = undefined;
    // The keys of one message can span two files.
    this.truncateAbove(from);
    this.savedTimestamp = Math.min(this.savedTimestamp, this.lastTimestamp);
    this.rebuildAt = (this.list.at(-1)?.count ?? 1) > 1 ? this.lastPhyOffset : 0;
  }

  /** Call when `rebuildAt` has reached the dispatched offset. @throws HostError */
  async finishRebuild(): Promise<void> {
    this.rebuildAt = Infinity;
    await this.sync();
    if (this.isComplete) this.host.files.remove(this.marker.path);
  }

  get lastTimestamp(): number {
    return this.list.at(-1)?.endTimestamp ?? 0;
  }

  get lastPhyOffset(): number {
    return this.list.at(-1)?.endPhy ?? 0;
  }

  /** Indexes UNIQ_KEY, each key in KEYS, and the entire TAGS value, in that order. Skips rolled-back messages. */
  add(topic: Topic, bytes: Buffer, header: RecordHeader, properties: PropertyOffsets): void {
    if (this.hasFailed || (header.sysFlag & SYS_FLAG.transactionMask) === SYS_FLAG.transactionRollback) return;
    const { uniqueKeyStart, uniqueKeyEnd, keysStart, keysEnd, tagsStart, tagsEnd } = properties;
    if (uniqueKeyStart === 0 && keysStart === 0 && tagsStart === 0) return;
    if (header.physicalOffset > this.rebuildAt || this.isIndexed(header.physicalOffset)) return;
    try {
      if (uniqueKeyStart > 0) this.put(topic.keyHash, bytes, uniqueKeyStart, uniqueKeyEnd, header);
      for (let start = keysStart; start > 0 && start < keysEnd;) {
        let end = start;
        while (end < keysEnd && bytes[end] !== SPACE) end++;
        if (end > start) this.put(topic.keyHash, bytes, start, end, header);
        start = end + 1;
      }
      if (tagsStart > 0) this.put(topic.tagHash, bytes, tagsStart, tagsEnd, header);
    } catch (error) {
      this.failWrite(error);
    }
  }

  /**
   * Entries are in log order. If a message's keys span two files, a crash may lose those in the second file. That
   * message is indexed again, and queries deduplicate the entries.
   */
  private isIndexed(phy: number): boolean {
    const last = this.list.at(-1);
    if (last === undefined || (last.count <= 1 && this.list.length === 1)) return false;
    const mayBeSplit = !this.trusted && (last.count <= 1 || last.isFull);
    return mayBeSplit ? phy < last.endPhy : phy <= last.endPhy;
  }

  private put(prefix: number, bytes: Buffer, start: number, end: number, header: RecordHeader): void {
    const hash = indexHash(javaHashOfBytes(bytes, start, end, prefix));
    this.current().put(hash, header.physicalOffset, header.storeTimestamp);
  }

  private current(): IndexFile {
    const last = this.list.at(-1);
    // After a crash, a full file also needs its slots rebuilt before it is sealed.
    if (last !== undefined && (!last.isFull || !this.trusted)) last.prepare(this.trusted);
    if (last !== undefined && !last.isFull) return last;
    if (last !== undefined) this.sealLater(last);
    const { files, clock } = this.host;
    files.makeDirs(this.directory);
    const lastName = last?.path.slice(this.directory.length + 1);
    const path = `${this.directory}/${nextIndexName(clock.wallMs(), lastName)}`;
    const file = new IndexFile(this.host, path, this.slotCount, this.maxEntries);
    try {
      file.create(last?.endTimestamp ?? 0, last?.endPhy ?? 0);
    } catch (error) {
      file.close();
      this.ignored.push(path);
      throw error;
    }
    this.list.push(file);
    return file;
  }

  private sealLater(file: IndexFile): void {
    const sealed = file.seal().then(
      (isWhole) => {
        if (isWhole) this.savedTimestamp = Math.max(this.savedTimestamp, file.endTimestamp);
      },
      (error: unknown) => this.fail(error, file.beginPhy),
    );
    this.sealing = Promise.all([this.sealing, sealed]).then(() => {});
  }

  /**
   * A full disk rejects a write, but leaves what was written before, and the entries stay buffered. So only the last
   * record, whose keys may be incomplete, must be indexed again. After other errors, the whole file is in doubt.
   */
  private failWrite(error: unknown, from = this.lastPhyOffset): void {
    this.fail(error, codeOf(error) === 'DISK_FULL' ? from : Math.min(from, this.list.at(-1)?.beginPhy ?? 0));
  }

  private fail(error: unknown, from: number): void {
    this.failedFrom = Math.min(this.failedFrom ?? Infinity, from);
    this.host.log.error({ from, ...errorFields(error) }, 'writing the key index failed; it will be rebuilt');
  }

  private get hasFailed(): boolean {
    return this.failedFrom !== undefined;
  }

  /** Whether it has the keys of all dispatched records. */
  get isComplete(): boolean {
    return !this.hasFailed && !this.isRebuilding;
  }

  /** Writes the buffered entries and the header. A restart ignores entries that the header does not count. */
  tick(): void {
    if (this.hasFailed) return;
    try {
      this.list.at(-1)?.writeHeader();
    } catch (error) {
      this.failWrite(error);
    }
  }

  /** Makes all entries durable. Called with the queues' sync, so that recovery can replay both from one offset. */
  async sync(): Promise<void> {
    this.tick();
    const last = this.list.at(-1);
    if (last === undefined || this.hasFailed) return;
    try {
      await Promise.all([last.sync(), this.sealing]);
      await this.syncDirectories();
    } catch (error) {
      this.fail(error, last.beginPhy);
    }
  }

  private syncDirectories(): Promise<void> {
    return this.host.files.syncDirs([this.directory, parentDirectory(this.directory)]);
  }

  /** After a crash: the lowest record whose entries had to be dropped although they may have been synced. */
  get droppedPhy(): number {
    return Math.min(...this.list.map(({ droppedPhy }) => (droppedPhy < 0 ? Infinity : droppedPhy)));
  }

  /**
   * Visits matching physical offsets, newest first, until `visit` or `mayStep` (see `IndexFile.query`) returns false.
   */
  query(hash: number, begin: number, end: number, visit: (phy: number) => boolean, walk?: ChainWalk): void {
    const first = walk?.next === undefined ? this.list.length - 1 : this.list.indexOf(walk.next.file);
    const isInRange = (file: IndexFile): boolean => file.beginTimestamp <= end && file.endTimestamp >= begin;
    for (let i = first; i >= 0; i--) {
      const file = this.list[i] as IndexFile;
      if (i === this.list.length - 1 && !this.trusted) file.prepare(false);
      try {
        if (isInRange(file) && !file.query(hash, begin, end, visit, walk)) return;
      } catch (error) {
        if (!(error instanceof NotCached)) throw error;
        // Each entry of a chain leads to the next, so only the chains of different files can be loaded in parallel.
        for (const older of this.list.slice(Math.max(0, i - FILES_PER_LOAD), i).filter(isInRange)) {
          error.addRead(() => older.query(hash, begin, end, () => false, { stepsLeft: STEPS_PER_LOAD }));
        }
        throw error;
      }
      if (file.beginTimestamp < begin) return;
    }
  }

  /** Called after the log is truncated to `phy`. */
  truncateAbove(phy: number): void {
    if (this.isRebuilding) this.rebuildAt = Math.min(this.rebuildAt, phy);
    try {
      for (let last = this.list.at(-1); last !== undefined && last.endPhy >= phy; last = this.list.at(-1)) {
        last.prepare(this.trusted);
        last.truncateAbove(phy);
        last.writeHeader();
        // The file will be refilled, possibly with earlier timestamps.
        this.savedTimestamp = Math.min(this.savedTimestamp, this.list.at(-2)?.endTimestamp ?? 0);
        if (last.count > 1 || this.list.length === 1) break;
        this.remove(this.list.length - 1);
      }
    } catch (error) {
      this.failWrite(error, phy);
    }
  }

  /** Deletes files that end below `minPhy`, except the newest. @returns the number deleted */
  removeExpired(minPhy: number): number {
    let count = 0;
    while (this.list.length > 1 && (this.list[0] as IndexFile).endPhy < minPhy) {
      this.remove(0);
      count++;
    }
    return count;
  }

  private remove(index: number): void {
    const [file] = this.list.splice(index, 1);
    file?.close();
    if (file !== undefined) this.host.files.remove(file.path);
  }

  /**
   * Writes and syncs the active file on clean shutdown, so that the next start needs no rebuild. Its slots take 20 MB,
   * which could leave a small disk too full for that start. They are then left out, and are rebuilt as after a crash.
   * @returns false if they were left out
   */
  async close(): Promise<boolean> {
    const last = this.list.at(-1);
    if (last === undefined || this.hasFailed) return true;
    const { unwrittenSlotBytes: bytes } = last;
    if (bytes > 0 && this.host.files.diskUsage(this.directory).availableBytes < bytes + SPARE_BYTES) {
      await this.sync();
      return false;
    }

    await Promise.all([last.seal(), this.sealing]);
    await this.syncDirectories();
    this.savedTimestamp = Math.max(this.savedTimestamp, last.endTimestamp);
    return true;
  }

  closeFiles(): void {
    for (const file of this.list) file.close();
  }
}

function rowOf({ beginPhy, endPhy, beginTimestamp, endTimestamp, sum }: IndexFile): IndexRow {
  return [beginPhy, endPhy, beginTimestamp, endTimestamp, sum];
}
