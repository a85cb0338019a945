import type { Metric } from '@batonmq/metrics';
import type { BrokerCore } from '../core';

/** The use of `maxClientStateBytes`. */
export const memoryMetrics = ({ tenants }: BrokerCore): Metric[] => [
  {
    name: 'batonmq_client_state_bytes',
    kind: 'gauge',
    help: 'memory kept for clients',
    read: () => tenants.memory.usedBytes,
  },
  {
    ...{ name: 'batonmq_client_state_rejections_total', kind: 'counter', help: 'rejections by limits per user' },
    read: () => tenants.rejections,
  },
];
