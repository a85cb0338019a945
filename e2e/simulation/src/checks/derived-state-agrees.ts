import type { Broker } from '@batonmq/broker';
import type { SimulatedCluster } from '@batonmq/testing';
import type { History } from '../history';

const POLL_INTERVAL_MS = 500;

/**
 * For the rest of the run, compares the derived state of the master with that of each slave that has dispatched the
 * same log. A final check would not do: later progress replaces a wrong one.
 */
export function watchDerivedState(cluster: SimulatedCluster, history: History): void {
  const poll = (): void => {
    const brokers = cluster.brokers.flatMap(({ service }) => service ?? []);
    const master = brokers.find(({ role }) => role.isMaster);
    const differences = brokers.flatMap((other) => (master && hasSameLog(other, master) ? differ(master, other) : []));
    history.violations.push(...differences);
    if (differences.length === 0) cluster.world.after(POLL_INTERVAL_MS, poll);
  };
  poll();
}

/** A replica that lacks the start of the log also lacks state that no longer matters, such as an old lock. */
const hasSameLog = (slave: Broker, master: Broker): boolean =>
  slave.role.current === 'slave' &&
  slave.role.epoch === master.role.epoch &&
  slave.core.group.state().transferring &&
  slave.store.dispatchedOffset() === master.store.dispatchedOffset() &&
  [slave, master].every(({ store }) => store.log.minOffset() === 0 && store.damage.ranges.length === 0);

function differ(master: Broker, slave: Broker): string[] {
  const others = slave.core.state.digests();
  const where = `at log offset ${master.store.dispatchedOffset()} on ${slave.core.config.brokerIP1}`;
  return [...master.core.state.digests()]
    .filter(([name, digest]) => (others.get(name) ?? digest) !== digest)
    .map(([name]) => `derived state: ${name} differs from the master's ${where}`);
}
