import { errorFields, type Cancel, type Host } from '@batonmq/host';
import { TimeSlice } from '@batonmq/host/internals';
import { COLLECTION_SLICE_MS } from '@batonmq/metrics';
import type { Count } from './count';
import type { Traffic } from './traffic';

const TICK_MS = 10_000;

/**
 * The sampling interval and ring buffer range of each window. The extra sample marks the window's start.
 * @source StatsItem
 */
const SPANS = {
  minute: { everyTicks: 1, samples: 7, at: 0 },
  hour: { everyTicks: 60, samples: 7, at: 7 },
  day: { everyTicks: 360, samples: 25, at: 14 },
} as const;
export type SpanName = keyof typeof SPANS;

const SAMPLES = 39;
/** Values per sample: messages, bytes, requests. */
const FIELDS = 3;

/** Maximum number of counters with a history (1 KB each). Further counters have no rates. */
const MAX_HISTORIES = 50_000;
const NO_HISTORY = new Float64Array(0);

/** Counter deltas over a window. */
export interface Change {
  readonly messages: number;
  readonly bytes: number;
  readonly requests: number;
  readonly seconds: number;
}

/** Computes traffic rates over the last minute, hour and day by sampling the counters every 10 s. */
export class Rates {
  /** Sample times in monotonic ms, in the same order as each counter's history. */
  private readonly times = new Float64Array(SAMPLES);
  private ticks = 0;
  private isSampling = false;
  private cancel: Cancel = () => {};

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>,
    private readonly traffic: Pick<Traffic, 'counts'>,
  ) {
    // The first sample is 0 for all counters, including those created later.
    for (const { at } of Object.values(SPANS)) this.times[at] = host.clock.monotonicMs();
  }

  start(): void {
    this.cancel = this.host.timers.every(TICK_MS, () => this.tick());
  }

  stop(): void {
    this.cancel();
  }

  /** @returns undefined if the counter has no history */
  change(count: Count, span: SpanName): Change | undefined {
    if (count.history === NO_HISTORY) return undefined;
    const { at } = SPANS[span];
    const oldest = at + this.oldest(span);
    const before = (field: number): number => count.history?.[oldest * FIELDS + field] ?? 0;
    return {
      messages: count.messages - before(0),
      bytes: count.bytes - before(1),
      requests: count.requests - before(2),
      // At least one second, to avoid inflated rates right after startup.
      seconds: Math.max(1, (this.host.clock.monotonicMs() - (this.times[oldest] as number)) / 1000),
    };
  }

  /** Messages a second over the last minute. */
  perSecond(count: Count | undefined): number {
    const change = count === undefined ? undefined : this.change(count, 'minute');
    return change === undefined ? 0 : change.messages / change.seconds;
  }

  private oldest(span: SpanName): number {
    const { samples, everyTicks } = SPANS[span];
    const taken = 1 + Math.floor(this.ticks / everyTicks);
    return taken < samples ? 0 : taken % samples;
  }

  private tick(): void {
    // The previous run can still be active after a system suspend or with very many counters.
    if (this.isSampling) return;
    this.isSampling = true;
    this.ticks += 1;
    const places: number[] = [];
    for (const { everyTicks, samples, at } of Object.values(SPANS)) {
      if (this.ticks % everyTicks === 0) places.push(at + ((this.ticks / everyTicks) % samples));
    }
    for (const place of places) this.times[place] = this.host.clock.monotonicMs();
    this.sample(places)
      .catch((error: unknown) => this.host.log.warn({ ...errorFields(error) }, 'failed to sample traffic'))
      .finally(() => {
        this.isSampling = false;
      });
  }

  private async sample(places: readonly number[]): Promise<void> {
    const slice = new TimeSlice(this.host, COLLECTION_SLICE_MS);
    let histories = 0;
    for (const count of this.traffic.counts()) {
      count.history ??= histories < MAX_HISTORIES ? new Float64Array(SAMPLES * FIELDS) : NO_HISTORY;
      if (count.history !== NO_HISTORY) {
        histories += 1;
        for (const place of places) count.history.set([count.messages, count.bytes, count.requests], place * FIELDS);
      }
      if (slice.isUsedUp()) await slice.next();
    }
  }
}
