import type { DiskUsage } from '@batonmq/host';

type Usage = Pick<DiskUsage, 'usedBytes' | 'availableBytes'>;

export interface DiskLimits {
  readonly diskMaxUsedSpaceRatio: number;
  readonly diskSpaceCleanForciblyRatio?: number | undefined;
  readonly diskSpaceWarningLevelRatio?: number | undefined;
  readonly diskSpaceSufficientBytes: number;
}

/** How full a volume is. Each level includes the effects of the lower ones. */
export const Fullness = {
  ROOMY: 0,
  /** Expired files are deleted without waiting for `deleteWhen`. */
  LOW: 1,
  /** Files are deleted before they expire. */
  SHORT: 2,
  /** The space of old messages is needed, even if they are owed. */
  NEEDED: 3,
  /** New messages are about to be rejected. */
  NEARLY_FULL: 4,
  /** New messages are rejected. */
  FULL: 5,
  /** So are the records that consuming causes. Only those that free space are written. */
  EXHAUSTED: 6,
} as const;

export type Fullness = (typeof Fullness)[keyof typeof Fullness];

const CLEAN_PERCENT = 85;
const REJECT_PERCENT = 90;
/** An unset limit rejects no message while this much is free, because a large disk often holds other data. */
const REJECT_BYTES = 4 * 2 ** 30;
const NEEDED_BYTES = 2 * REJECT_BYTES;
/** The last fifth of the space that sends leave free, and at most this share of the disk, is for freeing space. */
const MAX_LAST_SHARE = 0.02;

/**
 * Disk usage as `df` computes it: reserved blocks count as neither used nor available.
 * @returns a fraction from 0 to 1, rounded up to a whole percent; -1 if unknown
 * @source UtilAll.getDiskPartitionSpaceUsedPercent
 */
export function usedRatio({ usedBytes, availableBytes }: Usage): number {
  const ours = usedBytes + availableBytes;
  return ours <= 0 ? -1 : Math.ceil((100 * usedBytes) / ours) / 100;
}

/**
 * A limit that is set applies by its percentage alone, as in RocketMQ.
 * @source CleanCommitLogService.isSpaceToDelete
 */
export function fullnessOf(usage: Usage, limits: DiskLimits): Fullness {
  const { diskSpaceCleanForciblyRatio: cleanPercent, diskSpaceSufficientBytes: sufficientBytes } = limits;
  const { usedBytes, availableBytes: freeBytes } = usage;
  const percent = Math.round(100 * usedRatio(usage));
  if (percent < 0) return Fullness.LOW;
  if (sufficientBytes > 0 && freeBytes >= sufficientBytes) return Fullness.ROOMY;

  const rejectPercent = limits.diskSpaceWarningLevelRatio ?? REJECT_PERCENT;
  const rejectBytes = sufficientBytes || (limits.diskSpaceWarningLevelRatio === undefined ? REJECT_BYTES : Infinity);
  if (percent > rejectPercent && freeBytes < rejectBytes) {
    const totalBytes = usedBytes + freeBytes;
    const reserveBytes = Math.min(rejectBytes, (totalBytes * (100 - rejectPercent)) / 100);
    return freeBytes < Math.min(reserveBytes / 5, MAX_LAST_SHARE * totalBytes) ? Fullness.EXHAUSTED : Fullness.FULL;
  }

  if (percent <= (cleanPercent ?? CLEAN_PERCENT)) {
    return percent > limits.diskMaxUsedSpaceRatio ? Fullness.LOW : Fullness.ROOMY;
  }
  if (percent >= rejectPercent && freeBytes < 1.25 * rejectBytes) return Fullness.NEARLY_FULL;
  return cleanPercent === undefined && freeBytes >= NEEDED_BYTES ? Fullness.SHORT : Fullness.NEEDED;
}
