import { PageCache } from '@batonmq/simulator';
import type { SimulatedCluster } from './simulated-cluster';

const MAX_BLOCKING_READS_PER_TICK = 32;
const STACK_FRAMES = 50;
/** Repairs are rare, and may wait for the disk. */
const REPAIR_FRAME = /\bat (\w+Repair|\w+Damage)\./;

/**
 * Gives each broker a page cache of `bytes`, and checks that a serving broker waits for at most 32 uncached reads in
 * one tick of its event loop. Starts, truncations and repairs are exempt, and so is the one step in which a stuck
 * reader waits for the disk because the cache has not kept its loads.
 * @param fail receives each violation, with the stack of the read that exceeded the limit
 * @example
 * limitPageCache(cluster, 1 << 20, (violation) => violations.push(violation));
 * cluster.master?.machine.disk.pageCache?.evictAll();
 */
export function limitPageCache(cluster: SimulatedCluster, bytes: number, fail: (violation: string) => void): void {
  for (const node of [...cluster.brokers, ...cluster.otherBrokers]) {
    const cache = new PageCache(bytes);
    let tick = -1;
    let reads = 0;
    node.machine.disk.pageCache = cache;
    cache.onBlockingRead = (path) => {
      const broker = node.service;
      if (broker === undefined || broker.role.current === 'none' || broker.store.isTruncating) return;
      if (broker.store.reads.isInsisting) return;
      const stack = currentStack();
      if (REPAIR_FRAME.test(stack)) return;
      reads = tick === cluster.world.events ? reads + 1 : 1;
      tick = cluster.world.events;
      if (reads !== MAX_BLOCKING_READS_PER_TICK + 1) return;
      fail(`${node.name} waited for ${reads} uncached reads in one tick, the last of ${path}\n${stack}`);
    };
  }
}

function currentStack(): string {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = STACK_FRAMES;
  const { stack = '' } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return stack.slice(stack.indexOf('\n') + 1);
}
