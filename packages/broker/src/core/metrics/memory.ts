import type { Metric } from '@batonmq/metrics';
import type { BrokerCore } from '../core';

/** The use of `maxClientStateBytes`. */
export const memoryMetrics = ({ tenants: { memory } }: BrokerCore): Metric[] => [
  { name: 'batonmq_client_state_bytes', kind: 'gauge', help: 'memory kept for clients', read: () => memory.usedBytes },
  {
    ...{ name: 'batonmq_client_state_rejections_total', kind: 'counter', help: 'rejections by maxClientStateBytes' },
    read: () => memory.rejections,
  },
];
