import { Prng } from '@batonmq/simulator';
import { limitPageCache, type SimulatedCluster } from '@batonmq/testing';

const PAGE_CACHE_BYTES = [128 << 10, 256 << 10, 1 << 20];

interface StoreInternals {
  readonly services: { readonly deps: { readonly commitLog: { memoryBytes: number; cache: { maxBytes: number } } } };
}

/**
 * Makes the small stores of a scenario behave like ones that are larger than memory. In half of the seeds, brokers
 * expect old data to be uncached. In the others they have to find that out, as after a reboot.
 */
export function useColdStores(cluster: SimulatedCluster, seed: number, fail: (violation: string) => void): void {
  const prng = new Prng(seed).split('cold store');
  const isExpected = prng.chance(0.5);
  limitPageCache(cluster, prng.pick(PAGE_CACHE_BYTES), fail);
  for (const node of [...cluster.brokers, ...cluster.otherBrokers]) {
    node.onCreated(({ store }) => {
      // The smallest values of the keys would still cover the whole log, or change where new groups start.
      const { commitLog } = (store as unknown as StoreInternals).services.deps;
      commitLog.cache.maxBytes = 0;
      if (isExpected) commitLog.memoryBytes = 0;
    });
  }
}

/** Runs a check that reads the brokers' stores directly. Its reads stall no broker and leave the page caches alone. */
export function inspecting<T>(cluster: SimulatedCluster, check: () => T): T {
  const disks = [...cluster.brokers, ...cluster.otherBrokers].map(({ machine }) => machine.disk);
  const caches = disks.map(({ pageCache }) => pageCache);
  for (const disk of disks) disk.pageCache = undefined;
  try {
    return check();
  } finally {
    for (const [index, disk] of disks.entries()) disk.pageCache = caches[index];
  }
}
