import type { Limits } from '@batonmq/host';
import type { Metric } from './metric';

const CONNECTION_LIMITS = ['maxConnections', 'maxConnectionsPerAddress', 'openFiles'];

/** The limits that clients have reached in this process, and the use of `maxClientMemoryBytes`. */
export const limitMetrics = (limits: Limits): Metric[] => [
  {
    name: 'batonmq_limited_total',
    kind: 'counter',
    help: 'rejections, delays and disconnections by a limit',
    read: () => limits.counts().map(({ limit, user, count }) => ({ labels: { limit, user }, value: count })),
  },
  {
    name: 'batonmq_connections_over_limit_total',
    kind: 'counter',
    help: 'connections rejected or closed by a connection limit',
    read: () =>
      limits.counts().reduce((sum, { limit, count }) => sum + (CONNECTION_LIMITS.includes(limit) ? count : 0), 0),
  },
  {
    name: 'batonmq_client_memory_used',
    kind: 'gauge',
    unit: 'bytes',
    help: 'memory held for clients',
    read: () => limits.usage().map(({ limit, usedBytes }) => ({ labels: { limit }, value: usedBytes })),
  },
  {
    name: 'batonmq_client_memory_max',
    kind: 'gauge',
    unit: 'bytes',
    help: 'the parts of maxClientMemoryBytes',
    read: () => limits.usage().map(({ limit, maxBytes }) => ({ labels: { limit }, value: maxBytes })),
  },
];
