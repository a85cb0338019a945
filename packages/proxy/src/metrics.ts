import type { Metric } from '@batonmq/metrics';
import type { CallLatencies } from './grpc/call-latencies';
import type { Proxy } from './proxy';

/**
 * The proxy's metrics: RocketMQ's `rocketmq_proxy_up` (metrics.md 7), RPC latency and connected clients.
 * @param proxy undefined before it starts
 */
export const proxyMetrics = (times: CallLatencies, proxy: () => Proxy | undefined): readonly Metric[] => [
  { name: 'rocketmq_proxy_up', kind: 'gauge', help: 'always 1', read: () => 1 },
  times.metric(),
  {
    name: 'batonmq_proxy_clients',
    kind: 'gauge',
    help: 'connected 5.x clients',
    read: () => proxy()?.clientCount ?? 0,
  },
];
