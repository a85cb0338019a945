import type { MessageStore } from '@batonmq/broker-store';
import type { Cancel, Host } from '@batonmq/host';
import type { RequestStats } from '@batonmq/remoting/internals';
import { sendLatencies, type SendLatencies } from '../../core/traffic/request-times';
import type { Traffic } from '../../core/traffic/traffic';

const SAMPLE_MS = 10_000;
/** Ten minutes and one sample. */
const MAX_SAMPLES = 61;
const SPANS_MS = [10_000, 60_000, 600_000];

/** A timestamped sample of the cumulative counters. */
interface Sample {
  readonly atMs: number;
  readonly putCount: number;
  readonly putBytes: number;
  readonly getCount: number;
  readonly getFoundCount: number;
  readonly getMissCount: number;
  readonly getMessageCount: number;
  readonly sendLatencies: SendLatencies;
}

type Counter = keyof typeof NOTHING;

const NOTHING = { putCount: 0, putBytes: 0, getCount: 0, getFoundCount: 0, getMissCount: 0, getMessageCount: 0 };

/**
 * Store throughput over the last 10 s, 1 min and 10 min, and daily totals.
 * @source StoreStatsService, BrokerStats
 */
export class StoreRates {
  private cancel: Cancel = () => {};
  private readonly samples: Sample[] = [];
  private day: string;
  /** The counters at local midnight; 0 if the broker started later. */
  todayMorning: Pick<Sample, Counter> = NOTHING;
  yesterdayMorning: Pick<Sample, Counter> = NOTHING;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers'>,
    private readonly store: Pick<MessageStore, 'status'>,
    private readonly traffic: Pick<Traffic, 'allProduced' | 'allConsumed'>,
    private readonly requests: RequestStats,
  ) {
    this.day = this.today();
    this.samples.push(this.now);
  }

  start(): void {
    this.cancel = this.host.timers.every(SAMPLE_MS, () => this.sample());
  }

  stop(): void {
    this.cancel();
  }

  get now(): Sample {
    const { getCount, getFoundCount } = this.store.status();
    // The store's counters include internal reads and records, such as acks. The traffic counters do not.
    const { messages: putCount, bytes: putBytes } = this.traffic.allProduced;
    const { requests, messages } = this.traffic.allConsumed;
    const getMissCount = getCount - getFoundCount;
    return {
      atMs: this.host.clock.monotonicMs(),
      putCount,
      putBytes,
      getCount: requests + getMissCount,
      getFoundCount: requests,
      getMissCount,
      getMessageCount: messages,
      sendLatencies: sendLatencies(this.requests),
    };
  }

  /** The three per-second rates, in Java's format. */
  text(counter: Counter): string {
    const { now } = this;
    return SPANS_MS.map((span) => {
      const base = this.startOf(span, now);
      const seconds = (now.atMs - base.atMs) / 1000;
      return (seconds < 0.5 ? 0 : (now[counter] - base[counter]) / seconds).toFixed(2);
    }).join(' ');
  }

  /** The sends of the last minute, as in RocketMQ. */
  sendLatencies(): SendLatencies {
    return sendLatencies(this.requests, this.startOf(60_000, this.now).sendLatencies);
  }

  private startOf(spanMs: number, now: Sample): Sample {
    return this.samples.find(({ atMs }) => atMs >= now.atMs - spanMs - 1000) ?? now;
  }

  private sample(): void {
    const { now } = this;
    this.samples.push(now);
    if (this.samples.length > MAX_SAMPLES) this.samples.shift();
    const today = this.today();
    if (today === this.day) return;
    this.day = today;
    this.yesterdayMorning = this.todayMorning;
    this.todayMorning = now;
  }

  /** In the local time zone. */
  private today(): string {
    return new Date(this.host.clock.wallMs()).toDateString();
  }
}
