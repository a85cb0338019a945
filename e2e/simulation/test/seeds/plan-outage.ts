import type { ScenarioPlan } from '../../src';
import { withOutage } from '../../src/scenario/deployment-plan';
import type { Outage } from '../../src/scenario/outages';

/** A run with nothing but one outage. */
export function planOutage(outage: Outage, brokerProperties: Readonly<Record<string, string>> = {}): ScenarioPlan {
  const cluster = { seed: 1, controllers: 1, brokerProperties };
  return withOutage({ cluster, settings: ['default-timeouts'], workloads: ['replication'], rounds: [] }, outage);
}
