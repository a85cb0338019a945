import { RequestCode } from './request-code';
import type { RequestStats } from './request-stats';
import { ResponseCode } from './response-code';

/**
 * The series of `rocketmq_rpc_latency` for a remoting server, with the buckets of `LATENCY_BOUNDS_MS` (metrics.md 3.2).
 * @param selects whether to include a request code
 */
export function* latencySeries(counts: RequestStats, selects: (requestCode: number) => boolean = () => true) {
  for (const { requestCode, responseCode, responses } of counts.entries()) {
    if (!selects(requestCode)) continue;
    const labels = {
      protocol_type: 'remoting',
      request_code: nameOf(RequestCode, requestCode),
      response_code: nameOf(ResponseCode, responseCode),
      is_long_polling: responses.isLongPolling,
      result: responses.result,
    };
    yield { labels, buckets: responses.buckets, sum: responses.totalMs };
  }
}

const nameOf = (codes: Readonly<Record<string, number>>, code: number): string =>
  (Object.keys(codes).find((name) => codes[name] === code) ?? String(code)).toLowerCase();
