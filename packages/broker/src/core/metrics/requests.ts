import type { Metric } from '@batonmq/metrics';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { LATENCY_BOUNDS_MS, latencySeries } from '@batonmq/remoting/internals';
import type { BrokerCore } from '../core';

/** Must be a subset of the request latency bounds. */
const CREATION_BOUNDS_MS = [10, 100, 1000, 3000];

/** Request latency metrics (metrics.md 3.2). */
export function requestMetrics({ requests }: BrokerCore): Metric[] {
  /** The latency of one request code in coarser buckets, split into success and failure. */
  const created = (name: string, code: number, help: string): Metric => ({
    name,
    kind: 'histogram',
    unit: 'milliseconds',
    bounds: CREATION_BOUNDS_MS,
    help,
    *read() {
      for (const status of ['success', 'failure']) {
        const buckets = new Array<number>(CREATION_BOUNDS_MS.length + 1).fill(0);
        let sum = 0;
        for (const { requestCode, responseCode, responses } of requests.counts.entries()) {
          if (requestCode !== code || (responseCode === ResponseCode.SUCCESS) !== (status === 'success')) continue;
          sum += responses.totalMs;
          responses.buckets.forEach((count, at) => {
            const bound = LATENCY_BOUNDS_MS[at] ?? Infinity;
            const wider = CREATION_BOUNDS_MS.findIndex((one) => bound <= one);
            buckets[wider < 0 ? CREATION_BOUNDS_MS.length : wider]! += count;
          });
        }
        yield { labels: { invocation_status: status }, buckets, sum };
      }
    },
  });
  return [
    created(
      'rocketmq_topic_create_execution_time',
      RequestCode.UPDATE_AND_CREATE_TOPIC,
      'time to create or update a topic',
    ),
    created(
      'rocketmq_consumer_group_create_execution_time',
      RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
      'time to create or update a consumer group',
    ),
    {
      name: 'rocketmq_rpc_latency',
      kind: 'histogram',
      unit: 'milliseconds',
      bounds: LATENCY_BOUNDS_MS,
      help: 'time from reading a request to writing its response',
      read: () => latencySeries(requests.counts),
    },
  ];
}
