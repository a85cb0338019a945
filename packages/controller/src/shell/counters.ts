import { ResponseCode } from '@batonmq/remoting';
import type { Outcome } from '../core/decision';

/** Upper bounds of the latency buckets: 1, 3 and 5 times each power of ten, up to 10 s (controller.md 14.2). */
export const LATENCY_BUCKETS_US: readonly number[] = [
  ...[1, 10, 100, 1000, 10_000, 100_000, 1_000_000].flatMap((unit) => [unit, 3 * unit, 5 * unit]),
  10_000_000,
];

/** Non-cumulative counts per bound of {@link LATENCY_BUCKETS_US}, plus one overflow bucket. */
export interface LatencyHistogram {
  readonly buckets: number[];
  count: number;
  sumUs: number;
}

/** Values of the metric label `request_handle_status`. */
export type RequestStatus = 'success' | 'failed' | 'timeout';
/** The outcome of an election, as a metric label. */
export type ElectionResult = 'new_master_elected' | 'keep_current_master' | 'no_master_elected';

/** Bounds label cardinality; further names are counted under the empty name. */
const MAX_GROUPS = 10_000;

const ELECTION_RESULTS: ReadonlyMap<number, ElectionResult> = new Map([
  [ResponseCode.SUCCESS, 'new_master_elected'],
  [ResponseCode.CONTROLLER_MASTER_STILL_EXIST, 'keep_current_master'],
  [ResponseCode.CONTROLLER_MASTER_NOT_AVAILABLE, 'no_master_elected'],
  [ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, 'no_master_elected'],
]);

/** The counters behind RocketMQ's controller metrics. */
export class ControllerCounters {
  /** request_total, by request_type. */
  readonly requests = new Map<string, Record<RequestStatus, number>>();
  /** request_latency, by request_type. */
  readonly latencies = new Map<string, LatencyHistogram>();
  /** election_total, by replica group. Entries of removed groups are kept. */
  readonly elections = new Map<string, Record<ElectionResult, number>>();

  /** Counts a request by type and status. Only successful requests are added to the latency histogram. */
  request(type: string, status: RequestStatus, elapsedMs: number): void {
    const totals = this.requests.getOrInsert(type, { success: 0, failed: 0, timeout: 0 });
    totals[status] += 1;
    if (status === 'success') this.latency(type, elapsedMs * 1000);
  }

  /** Counts an election that this controller handled. */
  elected(requested: string, { code }: Outcome): void {
    const isKnown = this.elections.has(requested);
    const brokerName = isKnown || this.elections.size < MAX_GROUPS ? requested : '';
    const result = ELECTION_RESULTS.get(code);
    if (result === undefined) return;
    const none = { new_master_elected: 0, keep_current_master: 0, no_master_elected: 0 };
    const results = this.elections.getOrInsert(brokerName, none);
    results[result] += 1;
  }

  private latency(type: string, us: number): void {
    let histogram = this.latencies.get(type);
    if (histogram === undefined) {
      histogram = { buckets: new Array<number>(LATENCY_BUCKETS_US.length + 1).fill(0), count: 0, sumUs: 0 };
      this.latencies.set(type, histogram);
    }
    const at = LATENCY_BUCKETS_US.findIndex((bound) => us <= bound);
    const bucket = at < 0 ? LATENCY_BUCKETS_US.length : at;
    histogram.buckets[bucket] = (histogram.buckets[bucket] ?? 0) + 1;
    histogram.count += 1;
    histogram.sumUs += us;
  }
}
