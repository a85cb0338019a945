import type { SimulatedCluster } from '@batonmq/testing';

/** Call after every event. @throws if the SyncStateSet of a master breaks an invariant that its class states */
export function checkSyncStateSets({ brokers, otherBrokers }: SimulatedCluster): void {
  for (const nodes of [brokers, otherBrokers]) {
    for (const { name, service } of nodes) {
      const broken = service?.replication?.brokenInvariant();
      if (broken !== undefined) throw new Error(`${name} breaks an invariant of the SyncStateSet: ${broken}`);
    }
  }
}
