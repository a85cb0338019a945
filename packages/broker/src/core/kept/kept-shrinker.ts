import { Fullness, queueName } from '@batonmq/broker-store/internals';
import type { Scope } from '@batonmq/host';
import type { BrokerCore } from '../core';
import { copyRecords } from './copy-records';
import { byQueue, type Floors, type Level } from './floors';
import { bytesFrom, isLive, type Part } from './kept-catalog';
import type { KeptFile } from './kept-file';
import { readKeptPage, wholeChunks, type ChunkReader } from './record-pages';
import { nextRewrite, type FileFacts } from './shrink-policy';

/** The cleaner may be waiting, so further files are left to the next round. */
const MAX_REWRITES = 32;

/** For each part, the queue offset below which its messages are to go. */
export type PlannedCuts = Map<Part, number>;

/** Removes from the kept files what is no longer needed, or has to go for space. */
export class KeptShrinker {
  constructor(
    private readonly core: BrokerCore,
    private readonly scope: Scope,
  ) {}

  /** The messages of some files that a level does not need. */
  async findUnneeded(files: readonly KeptFile[], floors: Floors, level: Level): Promise<PlannedCuts> {
    const { store, kept } = this.core;
    const cuts: PlannedCuts = new Map();
    const parts = files.values().flatMap((file) => kept.files.catalog.partsOf(file));
    await store.reads.forEach(parts, (part) => {
      const floor = floors.queues.get(queueName(part.topic, part.queueId));
      const offset = floor === undefined || part.file.end <= floor.logOffset ? Infinity : floor[level];
      if (isLive(part) && offset > part.from) cuts.set(part, Math.min(offset, part.endOffset));
    });
    return cuts;
  }

  /**
   * The oldest messages that a level does not need, as many as take half a log file. Fewer would not let sends go on.
   * @param storedBeforeMs later messages stay
   * @returns nothing if there are fewer
   */
  async findEvictable(
    files: readonly KeptFile[],
    floors: Floors,
    level: Level,
    storedBeforeMs: number,
  ): Promise<PlannedCuts> {
    const { store, queues } = this.core;
    const cuts: PlannedCuts = new Map();
    let bytes = 0;
    for (const file of files.filter(({ firstMs }) => firstMs < storedBeforeMs)) {
      for (const [part, unneededBelow] of await this.findUnneeded([file], floors, level)) {
        const isExpired = part.lastMs < storedBeforeMs;
        const youngFrom = isExpired
          ? Infinity
          : await queues.firstStoredSince(part.topic, part.queueId, storedBeforeMs);
        const offset = Math.min(unneededBelow, youngFrom);
        if (offset <= part.from) continue;
        cuts.set(part, offset);
        bytes += bytesFrom(part, part.from) - bytesFrom(part, offset);
      }
      if (bytes >= store.log.fileSize / 2) return cuts;
    }
    return new Map();
  }

  /**
   * Deletes the files without a live message, and writes others again as `nextRewrite` says.
   * @returns whether it has changed any
   * @throws HostError; BrokerError QUEUE_DAMAGED; SCOPE_ENDED
   */
  async shrink(): Promise<boolean> {
    const { store, kept } = this.core;
    const { files } = kept;
    const dead = files.catalog.segments.filter((file) => !files.catalog.partsOf(file).some(isLive));
    if (dead.length > 0) await files.swap(dead, []);

    const limits = { isUrgent: store.fullness >= Fullness.NEARLY_FULL, logFileSize: store.log.fileSize };
    let rewrites = 0;
    for (let bytes = 0; bytes < limits.logFileSize && rewrites < MAX_REWRITES; rewrites++) {
      const group = nextRewrite(this.facts(), limits).map(({ file }) => file);
      if (group.length === 0) break;
      await this.rewrite(group, wholeChunks(files));
      for (const file of group) bytes += file.bytes;
    }
    return dead.length > 0 || rewrites > 0;
  }

  /** Replaces adjacent files by a copy of their live messages. */
  async rewrite(group: readonly KeptFile[], readChunk: ChunkReader): Promise<void> {
    const { files } = this.core.kept;
    const live = group.flatMap((file) => files.catalog.partsOf(file).filter(isLive));
    // The first part of each queue counts.
    const firstParts = [...byQueue(live.toReversed()).values()];
    const starts = firstParts.map(({ topic, queueId, from, firstRun }) => {
      return { topic, queueId, offset: from, logOffset: firstRun };
    });
    const from = (group[0] as KeptFile).start;
    const to = (group.at(-1) as KeptFile).end;
    const read = (at: number) => readKeptPage(files, readChunk, at, to);
    const copied = await copyRecords(this.core, this.scope, { directory: files.directory, from, to, starts, read });
    await files.swap(group, copied.files);
  }

  /** A copy of a log file that still exists must stay within that file, because it may be made again. */
  private facts(): (FileFacts & { readonly file: KeptFile })[] {
    const { store, host, kept } = this.core;
    const { catalog, damaged, condemned, gaps } = kept.files;
    const files = catalog.segments.filter(({ end }) => end <= store.log.minOffset());
    return files.map((file, at) => {
      const parts = catalog.partsOf(file);
      const liveBytes = parts.reduce((sum, part) => sum + bytesFrom(part, part.from), 0);
      const nextStart = files[at + 1]?.start ?? Infinity;
      const isDamaged = damaged.has(file);
      return {
        file,
        liveBytes,
        deadBytes: parts.reduce((sum, { bytes }) => sum + bytes, 0) - liveBytes,
        // Its repair drops them.
        hasDead: !isDamaged && parts.some(({ from, minOffset }) => from > minOffset),
        isCondemned: condemned.has(file),
        isIsolated: isDamaged || gaps.some(({ from, to }) => to > file.end && from < nextStart),
        ageMs: Math.abs(host.clock.wallMs() - file.writtenMs),
        load: file.load,
      };
    });
  }
}
