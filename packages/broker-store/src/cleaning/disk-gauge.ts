import type { DiskUsage, Host } from '@batonmq/host';
import { logDirectories, type ResolvedOptions } from '../options';
import { effectiveRatio, usedRatio } from './clean-policy';

const RECENT_MS = 1000;

/** Measures the usage of a store's volumes, as a fraction; -1 if it is unknown. */
export class DiskGauge {
  private last = { ratio: -1, atMs: -Infinity };

  constructor(
    private readonly host: Pick<Host, 'files' | 'clock'>,
    private readonly options: ResolvedOptions,
    private readonly log: { readonly isOutOfSpace: boolean },
  ) {}

  /** The usage that `df` shows. */
  used(): number {
    return this.measure(usedRatio);
  }

  /** The usage that is compared with the limits; see `effectiveRatio`. A log that cannot grow counts as a full disk. */
  effective(): number {
    if (this.log.isOutOfSpace) return 1;
    const ratio = this.measure((usage) => effectiveRatio(usage, this.options.diskSpaceSufficientBytes));
    this.last = { ratio, atMs: this.host.clock.monotonicMs() };
    return ratio;
  }

  /** Like `effective`, but up to a second old, for callers that ask often. */
  recent(): number {
    const isRecent = this.host.clock.monotonicMs() - this.last.atMs < RECENT_MS;
    return isRecent && !this.log.isOutOfSpace ? this.last.ratio : this.effective();
  }

  /**
   * The higher of two ratios: that of the store's root, and that of the emptiest log directory, because the log can
   * grow while any directory has space.
   */
  private measure(ratioOf: (usage: DiskUsage) => number): number {
    const { files } = this.host;
    const useOf = (directory: string): number => ratioOf(files.diskUsage(directory));
    try {
      const logs = logDirectories(this.options.storePathCommitLog).filter((one) => files.stat(one) !== undefined);
      return Math.max(useOf(this.options.storePathRootDir), logs.length === 0 ? -1 : Math.min(...logs.map(useOf)));
    } catch {
      return -1;
    }
  }
}
