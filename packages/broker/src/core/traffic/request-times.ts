import { pullRequests, sendRequests, variantOf } from '@batonmq/protocol';
import { ResponseCode, type RequestType } from '@batonmq/remoting';
import { percentileOf, type RequestStats } from '@batonmq/remoting/internals';

/** rocketmq-exporter looks the ranges up by these names. */
const RANGES = '<=0ms 0~10ms 10~50ms 50~100ms 100~200ms 200~500ms 500ms~1s 1~2s 2~3s 3~4s 4~5s 5~10s 10s~'.split(' ');

/** Counts of successful sends by latency; see `ResponseStats`. Empty before the first one. */
export interface SendLatencies {
  readonly distribution: readonly number[];
  readonly steps: readonly number[];
}

/**
 * Send and pull latencies for brokerStatus. The maxima are since startup; rocketmq-exporter parses them as integers.
 * @param recent the sends for the percentiles and `putMessageDistributeTime`
 * @source StoreStatsService.getRuntimeInfo
 */
export function requestTimes(counts: RequestStats, recent = sendLatencies(counts)): Record<string, string> {
  const { maxMs } = latenciesOf(counts, sendRequests);
  const percentile = (share: number): string => Math.min(percentileOf(recent.steps, share), maxMs).toFixed(2);
  return {
    putLatency99: percentile(0.99),
    putLatency999: percentile(0.999),
    putMessageEntireTimeMax: maxMs.toFixed(0),
    getMessageEntireTimeMax: latenciesOf(counts, pullRequests).maxMs.toFixed(0),
    putMessageDistributeTime: RANGES.map((name, at) => `[${name}]:${recent.distribution[at] ?? 0}`).join(' '),
  };
}

/** The sends since startup, or since `before` was taken. */
export function sendLatencies(counts: RequestStats, before?: SendLatencies): SendLatencies {
  const all = latenciesOf(counts, sendRequests);
  const since = (name: keyof SendLatencies) => all[name].map((count, at) => count - (before?.[name][at] ?? 0));
  return { distribution: since('distribution'), steps: since('steps') };
}

function latenciesOf(counts: RequestStats, types: readonly RequestType[]) {
  const sum = { steps: [] as number[], distribution: [] as number[], maxMs: 0 };
  for (const { requestCode, responseCode, responses } of counts.entries()) {
    if (responseCode !== ResponseCode.SUCCESS || responses.isLongPolling || !variantOf(types, requestCode)) continue;
    for (const histogram of ['steps', 'distribution'] as const) {
      responses[histogram].forEach((count, at) => {
        sum[histogram][at] = (sum[histogram][at] ?? 0) + count;
      });
    }
    sum.maxMs = Math.max(sum.maxMs, responses.maxMs);
  }
  return sum;
}
