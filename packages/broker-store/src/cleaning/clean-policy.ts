import type { DiskUsage } from '@batonmq/host';

export interface DiskLimits {
  readonly diskMaxUsedSpaceRatio: number;
  readonly diskSpaceCleanForciblyRatio: number;
  readonly diskSpaceWarningLevelRatio: number;
}

/**
 * Disk usage as `df` computes it: reserved blocks count as neither used nor available.
 * @returns a fraction from 0 to 1, rounded up to a whole percent; -1 if unknown
 * @source UtilAll.getDiskPartitionSpaceUsedPercent
 */
export function usedRatio({ usedBytes, availableBytes }: Pick<DiskUsage, 'usedBytes' | 'availableBytes'>): number {
  const ours = usedBytes + availableBytes;
  return ours <= 0 ? -1 : Math.ceil((100 * usedBytes) / ours) / 100;
}

/** The usage that is compared with the limits: 0 while `sufficientBytes` are free, unless that is 0 itself. */
export function effectiveRatio(usage: DiskUsage, sufficientBytes: number): number {
  return sufficientBytes > 0 && usage.availableBytes >= sufficientBytes ? 0 : usedRatio(usage);
}

export interface CleanDecision {
  /** Writes are rejected. Keeps its previous value between the forced-cleaning and warning thresholds. */
  readonly diskFull: boolean;
  /** Writes are rejected, or would be with one more percent of usage. Holds with `yieldsToFullDisk` give way. */
  readonly nearlyFull: boolean;
  /** Delete the oldest files regardless of their age. */
  readonly immediately: boolean;
  /** Delete expired files without waiting for `deleteWhen`. */
  readonly atAnyHour: boolean;
}

/** Maps disk usage (a fraction) to a cleaning decision. @source CleanCommitLogService.isSpaceToDelete */
export function decideByUse(ratio: number, limits: DiskLimits, diskFull: boolean): CleanDecision {
  const percent = ratio * 100;
  const above = (limit: number): boolean => percent > limit + 1e-9;
  const isFull = above(limits.diskSpaceWarningLevelRatio);
  const immediately = isFull || above(limits.diskSpaceCleanForciblyRatio);
  return {
    diskFull: isFull || (diskFull && immediately),
    nearlyFull: immediately && (diskFull || above(limits.diskSpaceWarningLevelRatio - 1)),
    immediately,
    atAnyHour: ratio < 0 || above(limits.diskMaxUsedSpaceRatio),
  };
}

/** Above this usage, only the records that free space are written, so that they do not fail for the lack of it. */
const RESERVE_LIMIT_PERCENT = 98;

/** Whether a disk that rejects new messages is too full even for the records that consuming causes. */
export function isReserveUsedUp(ratio: number, { diskSpaceWarningLevelRatio }: DiskLimits): boolean {
  return Math.round(ratio * 100) > Math.max(RESERVE_LIMIT_PERCENT, diskSpaceWarningLevelRatio);
}

/** Whether `deleteWhen` (for example `04;16`) lists this local hour. */
export function isDeleteHour(deleteWhen: string, hour: number): boolean {
  return deleteWhen.split(';').some((each) => each.trim() !== '' && Number(each) === hour);
}
