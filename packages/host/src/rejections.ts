import { copyString } from './copy-string';
import type { Clock } from './host';
import { Recurrence } from './recurrence';

/** Further rejections are counted without their names, for which as many entries are kept again. */
const MAX_NAMED_ENTRIES = 256;
/** The most frequent ones are reported. */
export const MAX_REPORTED_REJECTIONS = 32;
const MIN_OCCASIONS = 3;
const SWEEP_MS = 1000;

/** A job that runs once a minute is still noticed. */
const LASTING = { minSpanMs: 15_000, maxPauseMs: 65_000 };
/** These must outlast any failover, and the failovers of a rolling restart must not add up. */
const TRANSIENT = { minSpanMs: 30_000, maxPauseMs: 10_000 };

/** Requests that were rejected in the same way. It contains no text from clients except validated names. */
export interface Rejection {
  /** The name of the request code, or of the gRPC method. */
  readonly request: string;
  /** The name of the response code, or of the gRPC status. */
  readonly code: string;
  readonly topic?: string | undefined;
  readonly group?: string | undefined;
}

/** A rejection that keeps recurring. */
export interface RejectionSummary extends Rejection {
  readonly count: number;
  /** The time from the first of them to the last. */
  readonly spanMs: number;
  /** The IP address of the proxy that has rejected them, if a broker passes on that proxy's report. */
  readonly proxy?: string | undefined;
}

interface Entry {
  readonly rejection: Rejection;
  readonly series: Recurrence;
  readonly minSpanMs: number;
}

/** Finds the requests of applications that a process rejects again and again. */
export class Rejections {
  private readonly entries = new Map<string, Entry>();
  private sweptMs = -Infinity;

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  /** @param isTransient whether a failover or a restart also causes this response */
  add(rejection: Rejection, isTransient = false): void {
    const nowMs = this.clock.monotonicMs();
    if (nowMs - this.sweptMs >= SWEEP_MS) this.sweep(nowMs);
    const { request, code } = rejection;
    const entry =
      this.entryOf(rejection, isTransient, MAX_NAMED_ENTRIES) ??
      this.entryOf({ request, code }, isTransient, 2 * MAX_NAMED_ENTRIES);
    entry?.series.add(nowMs);
  }

  /** The rejections that have lasted and have not ended, the most frequent first. */
  recurring(): RejectionSummary[] {
    const nowMs = this.clock.monotonicMs();
    return [...this.entries.values()]
      .filter(({ series, minSpanMs }) => series.occasions >= MIN_OCCASIONS && series.spanMs >= minSpanMs)
      .filter(({ series }) => series.isOngoing(nowMs))
      .map(({ rejection, series }) => ({ ...rejection, count: series.count, spanMs: Math.round(series.spanMs) }))
      .sort((a, b) => b.count - a.count)
      .slice(0, MAX_REPORTED_REJECTIONS);
  }

  private entryOf({ request, code, topic, group }: Rejection, isTransient: boolean, limit: number): Entry | undefined {
    const key = `${request} ${code} ${topic ?? ''} ${group ?? ''}`;
    const known = this.entries.get(key);
    if (known !== undefined || this.entries.size >= limit) return known;
    const { minSpanMs, maxPauseMs } = isTransient ? TRANSIENT : LASTING;
    // The names are copied, because a slice would keep the whole header of its request.
    const rejection = { request, code, topic: topic && copyString(topic), group: group && copyString(group) };
    const entry = { rejection, series: new Recurrence(maxPauseMs), minSpanMs };
    this.entries.set(copyString(key), entry);
    return entry;
  }

  private sweep(nowMs: number): void {
    this.sweptMs = nowMs;
    for (const [key, { series }] of this.entries) if (series.hasEnded(nowMs)) this.entries.delete(key);
  }
}
