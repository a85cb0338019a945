import type { Topology } from '@batonmq/admin';
import type { GroupEntry, PartialList } from '@batonmq/admin/internals';

/** The cluster at one time. A value that could not be read is null, and a gap in the chart. */
export interface Sample {
  readonly atMs: number;
  /** Messages per second, over all masters. */
  readonly incomingTps: number | null;
  /** Messages per second by which the offsets of the application groups advance. */
  readonly committedTps: number | null;
  /** Of the slowest master; the percentile is that of the last minute. */
  readonly sendP99Ms: number | null;
  readonly responseMs: number | null;
  /** Messages, over all application groups. */
  readonly lag: number | null;
}

export const SAMPLE_INTERVAL_MS = 5000;
/** One hour. */
export const MAX_SAMPLES = 720;

const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0);
const max = (values: readonly number[]): number => values.reduce((a, b) => Math.max(a, b), -Infinity);

export function sampleOf(
  atMs: number,
  topology: Topology | undefined,
  groups: PartialList<GroupEntry> | undefined,
  committedTps: number | undefined,
): Sample {
  const replicas = topology?.groups.flatMap((group) => group.replicas) ?? [];
  const masters = replicas.filter(({ isMaster }) => isMaster);
  const over = (combine: typeof sum, values: (number | undefined)[]): number | null => {
    const known = values.filter((value): value is number => Number.isFinite(value));
    return known.length === 0 ? null : Math.round(combine(known) * 100) / 100;
  };
  const isComplete = groups !== undefined && groups.unreachable.length === 0;
  return {
    atMs,
    incomingTps: over(
      sum,
      masters.map(({ summary }) => summary?.incoming.tps),
    ),
    committedTps: over(sum, [committedTps]),
    sendP99Ms: over(
      max,
      masters.map(({ summary }) => summary?.sendP99Ms),
    ),
    responseMs: over(
      max,
      masters.map(({ responseMs }) => responseMs),
    ),
    lag: isComplete ? sum(groups.items.map(({ isBuiltIn, lag }) => (isBuiltIn ? 0 : lag))) : null,
  };
}
