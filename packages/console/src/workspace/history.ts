import type { Topology } from '@batonmq/admin';
import { sumOfKnown, type GroupEntry, type PartialList, type ReplicaView } from '@batonmq/admin/internals';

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
  /** Messages, over all application groups that have offsets. */
  readonly lag: number | null;
}

export const SAMPLE_INTERVAL_MS = 5000;
/** One hour. */
export const MAX_SAMPLES = 720;

/** A broker reports its rate over the last 10 s, in which a new master has not served all the time. */
const RATE_SETTLES_MS = 15_000;

const rounded = (value: number | undefined): number | null =>
  value === undefined ? null : Math.round(value * 100) / 100;

function maxOf(values: readonly (number | undefined)[]): number | undefined {
  const known = values.filter((value) => value !== undefined);
  return known.length === 0 ? undefined : known.reduce((a, b) => Math.max(a, b));
}

/** The samples of the last hour. Brokers keep no history. */
export class History {
  readonly samples: Sample[] = [];
  private masters: { readonly identity: string; readonly sinceMs: number } | undefined;

  /** Pass undefined for what could not be read. */
  add(
    atMs: number,
    topology: Topology | undefined,
    groups: PartialList<GroupEntry> | undefined,
    committedTps: number | undefined,
  ): void {
    const masters = topology?.groups.map(({ replicas }) => replicas.find(({ role }) => role === 'master')) ?? [];
    const rates = this.haveServedLong(masters, atMs) ? masters.map((one) => one?.summary?.incoming.tps) : [];
    const isComplete = groups !== undefined && groups.unreachable.length === 0;
    this.samples.push({
      atMs,
      incomingTps: rounded(sumOfKnown(rates)),
      committedTps: rounded(committedTps),
      sendP99Ms: rounded(maxOf(masters.map((one) => one?.summary?.sendP99Ms))),
      responseMs: rounded(maxOf(masters.map((one) => one?.responseMs))),
      lag: isComplete ? groups.items.reduce((sum, { isBuiltIn, lag = 0 }) => sum + (isBuiltIn ? 0 : lag), 0) : null,
    });
    if (this.samples.length > MAX_SAMPLES) this.samples.shift();
  }

  private haveServedLong(masters: readonly (ReplicaView | undefined)[], atMs: number): boolean {
    const identity = masters.map((one) => `${one?.address} ${one?.summary?.startedMs}`).join();
    if (identity !== this.masters?.identity) {
      this.masters = { identity, sinceMs: this.masters === undefined ? -Infinity : atMs };
    }
    return atMs - this.masters.sinceMs >= RATE_SETTLES_MS;
  }
}
