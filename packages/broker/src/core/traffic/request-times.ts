import { pullRequests, sendRequests, variantOf } from '@batonmq/protocol';
import { LATENCY_BOUNDS_MS, ResponseCode, type RequestStats, type RequestType } from '@batonmq/remoting';

/** rocketmq-exporter looks the ranges up by these names. */
const RANGES = '<=0ms 0~10ms 10~50ms 50~100ms 100~200ms 200~500ms 500ms~1s 1~2s 2~3s 3~4s 4~5s 5~10s 10s~'.split(' ');

/**
 * Send and pull latencies since startup, for brokerStatus. A percentile is the upper bound of its histogram bucket, or
 * the maximum if that is lower. rocketmq-exporter parses the maxima as integers.
 * @param distribution the counts to report for `putMessageDistributeTime`
 * @source StoreStatsService.getRuntimeInfo
 */
export function requestTimes(counts: RequestStats, distribution = sendDistribution(counts)): Record<string, string> {
  const sends = latenciesOf(counts, sendRequests);
  return {
    putLatency99: quantile(sends, 0.99).toFixed(2),
    putLatency999: quantile(sends, 0.999).toFixed(2),
    putMessageEntireTimeMax: sends.maxMs.toFixed(0),
    getMessageEntireTimeMax: latenciesOf(counts, pullRequests).maxMs.toFixed(0),
    putMessageDistributeTime: RANGES.map((name, at) => `[${name}]:${distribution[at] ?? 0}`).join(' '),
  };
}

/** Successful sends since startup, by latency range. Empty before the first one. */
export const sendDistribution = (counts: RequestStats): readonly number[] =>
  latenciesOf(counts, sendRequests).distribution;

interface Latencies {
  readonly buckets: number[];
  readonly distribution: number[];
  maxMs: number;
}

function latenciesOf(counts: RequestStats, types: readonly RequestType[]): Latencies {
  const sum: Latencies = { buckets: [], distribution: [], maxMs: 0 };
  for (const { requestCode, responseCode, responses } of counts.entries()) {
    if (responseCode !== ResponseCode.SUCCESS || responses.isLongPolling || !variantOf(types, requestCode)) continue;
    for (const histogram of ['buckets', 'distribution'] as const)
      responses[histogram].forEach((count, at) => (sum[histogram][at] = (sum[histogram][at] ?? 0) + count));
    sum.maxMs = Math.max(sum.maxMs, responses.maxMs);
  }
  return sum;
}

/** @returns ms; 0 when nothing has been counted */
function quantile({ buckets, maxMs }: Latencies, share: number): number {
  const wanted = Math.ceil(buckets.reduce((all, count) => all + count, 0) * share);
  let seen = 0;
  const at = wanted === 0 ? -1 : buckets.findIndex((count) => (seen += count) >= wanted);
  return at < 0 ? 0 : Math.min(LATENCY_BOUNDS_MS[at] ?? maxMs, maxMs);
}
