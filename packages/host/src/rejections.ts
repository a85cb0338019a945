import { copyString } from './copy-string';
import type { Clock } from './host';
import { JobRuns } from './job-runs';
import { Recurrence } from './recurrence';

/** Further rejections are counted without their names, for which as many entries are kept again. */
const MAX_NAMED_ENTRIES = 256;
/** The most frequent ones are reported. */
export const MAX_REPORTED_REJECTIONS = 32;
const SWEEP_MS = 1000;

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
  readonly isTransient: boolean;
  readonly series: Recurrence;
  /** Each series is a run. Those of transient responses are not counted, because each may be a failover. */
  readonly runs: JobRuns;
  /** The rejections since the first of those runs, and the times of the first and the last. */
  count: number;
  firstMs: number;
  lastMs: number;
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
    if (entry === undefined) return;

    if (entry.series.hasEnded(nowMs) && entry.runs.hasEnded(nowMs)) {
      entry.count = 0;
      entry.firstMs = nowMs;
    }
    if (entry.series.hasEnded(nowMs)) entry.runs.beginRun();
    entry.series.add(nowMs);
    if (!isTransient) entry.runs.add(nowMs);
    entry.count += 1;
    entry.lastMs = nowMs;
  }

  /** Call when an outage of this process has ended, which explains the transient responses so far. */
  forgetTransient(): void {
    for (const [key, { isTransient }] of this.entries) if (isTransient) this.entries.delete(key);
  }

  /** The rejections that have lasted and have not ended, the most frequent first. */
  recurring(): RejectionSummary[] {
    const nowMs = this.clock.monotonicMs();
    return [...this.entries.values()]
      .flatMap((entry) => summaryOf(entry, nowMs) ?? [])
      .sort((a, b) => b.count - a.count)
      .slice(0, MAX_REPORTED_REJECTIONS);
  }

  private entryOf({ request, code, topic, group }: Rejection, isTransient: boolean, limit: number): Entry | undefined {
    const key = `${request} ${code} ${topic ?? ''} ${group ?? ''} ${isTransient}`;
    const known = this.entries.get(key);
    if (known !== undefined || this.entries.size >= limit) return known;
    const { maxPauseMs } = isTransient ? TRANSIENT : LASTING;
    // The names are copied, because a slice would keep the whole header of its request.
    const rejection = { request, code, topic: topic && copyString(topic), group: group && copyString(group) };
    const entry = {
      rejection,
      isTransient,
      series: new Recurrence(maxPauseMs),
      runs: new JobRuns(),
      count: 0,
      firstMs: 0,
      lastMs: 0,
    };
    this.entries.set(copyString(key), entry);
    return entry;
  }

  private sweep(nowMs: number): void {
    this.sweptMs = nowMs;
    // Rejections that may never return must not keep present ones out of a full table.
    const isFull = this.entries.size >= MAX_NAMED_ENTRIES;
    for (const [key, { series, runs }] of this.entries) {
      const mayReturn = isFull ? runs.isRegular(nowMs) : !runs.hasEnded(nowMs);
      if (series.hasEnded(nowMs) && !mayReturn) this.entries.delete(key);
    }
  }
}

function summaryOf(entry: Entry, nowMs: number): RejectionSummary | undefined {
  const { rejection, isTransient, series, runs, count, firstMs, lastMs } = entry;
  if (runs.isRegular(nowMs)) return { ...rejection, count, spanMs: Math.round(lastMs - firstMs) };
  const { minSpanMs } = isTransient ? TRANSIENT : LASTING;
  if (!series.isRegular(nowMs) || series.spanMs < minSpanMs) return undefined;
  return { ...rejection, count: series.count, spanMs: Math.round(series.spanMs) };
}
