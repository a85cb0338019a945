import type { SimulatedCluster, SimulatedNode } from '@batonmq/testing';
import type { Fault } from './fault';

type SiteFault = Extract<Fault, { kind: 'site' }>;

/** Graceful stops begin within this time, in any order. */
const STOP_SPREAD_MS = 1000;
/** A master waits for its slaves, its successor and its clients before it exits. */
const LONGEST_STOP_MS = 12_000;

/** The time from a site's fault until its first machine may start again. */
export const siteDownMs = ({ how, downMs }: SiteFault): number => (how === 'stop' ? LONGEST_STOP_MS : 0) + downMs;

/**
 * Takes down every broker, controller and name server, and starts them again in a random order.
 * @param onFault tells the model what happens to each node
 */
export function restartSite(
  cluster: SimulatedCluster,
  fault: SiteFault,
  onFault: (fault: Fault, node: SimulatedNode) => void,
): void {
  const { world } = cluster;
  const { how, downMs, silent } = fault;
  if (how !== 'stop') {
    onFault({ kind: how === 'kill' ? 'kill-all' : 'crash-all', downMs, silent }, cluster.brokers[0] as SimulatedNode);
  }
  for (const node of cluster.nodes) {
    if (how === 'stop' || node.kind !== 'broker') onFault({ kind: how, target: 'replica', downMs, silent }, node);
    if (how === 'stop') world.after(world.random.next() * STOP_SPREAD_MS, () => void node.stop());
    else if (how === 'kill') node.kill();
    else node.crash({ silent });
    world.after(siteDownMs(fault) + world.random.next() * fault.spreadMs, () => node.start());
  }
}
