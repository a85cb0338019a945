import type { Metric } from '@batonmq/metrics';
import type { BrokerCore } from '../core';
import { connectionMetrics } from './connections';
import { lagMetrics } from './lag';
import { replicaMetrics } from './replicas';
import { requestMetrics } from './requests';
import { stateMetrics } from './state';
import { storeMetrics } from './store';
import { trafficMetrics } from './traffic';

/**
 * The enabled RocketMQ broker metrics, with the original names, labels and units, plus BatonMQ's replication metrics.
 * Capabilities register their own.
 */
export function brokerMetrics(core: BrokerCore): readonly Metric[] {
  const { config } = core;
  return [
    ...(config.enableStatsMetrics ? stateMetrics(core) : []),
    ...(config.enableConnectionMetrics ? connectionMetrics(core) : []),
    ...(config.enableRemotingMetrics ? requestMetrics(core) : []),
    ...(config.enableRequestMetrics ? trafficMetrics(core) : []),
    ...(config.enableLagAndDlqMetrics ? lagMetrics(core) : []),
    ...(config.enableMessageStoreMetrics ? storeMetrics(core) : []),
    ...replicaMetrics(core),
  ];
}
