import type { Metric } from '@batonmq/metrics';
import type { CallLatencies } from './grpc/call-latencies';
import type { Proxy } from './proxy';

/**
 * The proxy's metrics: RocketMQ's `rocketmq_proxy_up` (metrics.md 7), RPC latency, connected clients and their memory.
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
  {
    ...{ name: 'batonmq_proxy_client_state_bytes', kind: 'gauge', help: 'memory kept for clients' },
    read: () => proxy()?.memory.usedBytes ?? 0,
  },
  {
    ...{
      name: 'batonmq_proxy_client_state_rejections_total',
      kind: 'counter',
      help: 'rejections by maxClientStateBytes and the limits on gRPC calls',
    },
    read: () => proxy()?.memory.rejections ?? 0,
  },
];
