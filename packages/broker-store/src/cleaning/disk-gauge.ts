import type { DiskUsage, Host } from '@batonmq/host';
import { logDirectories, type ResolvedOptions } from '../options';
import { Fullness, fullnessOf, usedRatio } from './fullness';

const RECENT_MS = 1000;
const LEAST_BYTES = 2 ** 20;
const NO_SPACE = { usedBytes: 1, availableBytes: 0 };

/** Measures how full a store's volumes are. */
export class DiskGauge {
  private last: { fullness: Fullness; atMs: number } = { fullness: Fullness.LOW, atMs: -Infinity };

  constructor(
    private readonly host: Pick<Host, 'files' | 'clock'>,
    private readonly options: ResolvedOptions,
    private readonly log: { readonly isOutOfSpace: boolean },
  ) {}

  /** The usage that `df` shows, as a fraction; -1 if it is unknown. */
  used(): number {
    return this.measure(usedRatio) ?? -1;
  }

  /** A log that cannot grow counts as a full disk. */
  fullness(): Fullness {
    if (this.log.isOutOfSpace) return fullnessOf(NO_SPACE, this.options);
    const fullness = this.measure((usage) => fullnessOf(usage, this.options)) ?? Fullness.LOW;
    this.last = { fullness, atMs: this.host.clock.monotonicMs() };
    return fullness;
  }

  /** Like `fullness`, but up to a second old, for callers that ask often. */
  recent(): Fullness {
    const isRecent = this.host.clock.monotonicMs() - this.last.atMs < RECENT_MS;
    return isRecent && !this.log.isOutOfSpace ? this.last.fullness : this.fullness();
  }

  /** Whether not even a few small files can be written. */
  isWithoutSpace(): boolean {
    const leastBytes = Math.min(LEAST_BYTES, this.options.mappedFileSizeCommitLog);
    return this.log.isOutOfSpace || this.measure(({ availableBytes }) => Number(availableBytes < leastBytes)) === 1;
  }

  /** Like `fullness`, after one more percent of each volume has been used. */
  afterOnePercent(): Fullness {
    const fuller = this.measure(({ usedBytes, availableBytes }) => {
      const bytes = Math.min(availableBytes, Math.floor((usedBytes + availableBytes) / 100));
      return fullnessOf({ usedBytes: usedBytes + bytes, availableBytes: availableBytes - bytes }, this.options);
    });
    return Math.max(fuller ?? Fullness.LOW, this.fullness()) as Fullness;
  }

  /**
   * The higher of two values: that of the store's root, and that of the emptiest log directory, because the log can
   * grow while any directory has space.
   */
  private measure<T extends number>(valueOf: (usage: DiskUsage) => T): T | undefined {
    const { files } = this.host;
    const of = (directory: string): number => valueOf(files.diskUsage(directory));
    try {
      const logs = logDirectories(this.options.storePathCommitLog).filter((one) => files.stat(one) !== undefined);
      return Math.max(of(this.options.storePathRootDir), logs.length === 0 ? -1 : Math.min(...logs.map(of))) as T;
    } catch {
      return undefined;
    }
  }
}
