import type { ReplicaGroupState } from '@batonmq/controller/internals';
import { BROKER_NAME, type SimulatedCluster } from '@batonmq/testing';
import type { History } from '../history';
import type { Check } from './check';
import { findStateDivergence } from './same-log-same-state';

/**
 * On all controllers and at all times, a master epoch has one master, a SyncStateSet epoch has one set, and equal logs
 * produce equal state. `watchControllers` checks this during the run; this check compares the final states.
 */
export const controllersAgree: Check = {
  name: 'controllers agree',
  run({ cluster }) {
    const states = statesOf(cluster);
    return new Set(states).size <= 1 ? [] : [`controllers differ: ${states.join(' | ')}`];
  },
};

/** Whether all controllers have caught up with each other. */
export function controllersConverged(cluster: SimulatedCluster): boolean {
  return new Set(statesOf(cluster)).size <= 1;
}

function statesOf(cluster: SimulatedCluster): string[] {
  return cluster.controllers.map(({ name, service, problem }) => {
    const set = service?.groups.get(BROKER_NAME);
    if (set === undefined) return `${name}: ${service === undefined ? (problem ?? 'not running') : 'knows no group'}`;
    return JSON.stringify({ ...set, members: [...set.replicas.entries()] });
  });
}

const POLL_INTERVAL_MS = 10;

/** Polls all controllers for the rest of the run and records violations in the history. */
export function watchControllers(
  cluster: SimulatedCluster,
  history: History,
  intervalMs = (): number => POLL_INTERVAL_MS,
): void {
  const masters = new Map<number, number>();
  const sets = new Map<string, string>();
  const lastOf = new Map<string, ReplicaGroupState>();
  let difference: string | undefined;
  const poll = (): void => {
    if (difference === undefined) {
      difference = findStateDivergence(cluster);
      if (difference !== undefined) history.violations.push(difference);
    }
    for (const { name, service } of cluster.controllers) {
      const set = service?.groups.get(BROKER_NAME);
      const last = lastOf.get(name);
      if (set === undefined || set === last) continue;
      lastOf.set(name, set);
      compare(masters, set.masterEpoch, set.masterBrokerId, `masters of epoch ${set.masterEpoch}`, history);
      const members = [...set.syncStateSet].sort().join();
      const key = `${set.masterEpoch}/${set.syncStateSetEpoch}`;
      compare(sets, key, members, `SyncStateSets of epoch ${key}`, history);
    }
    cluster.world.after(intervalMs(), poll);
  };
  poll();
}

function compare<Key, Value>(
  known: Map<Key, Value>,
  key: Key,
  value: Value | undefined,
  what: string,
  to: History,
): void {
  if (value === undefined) return;
  const before = known.getOrInsert(key, value);
  if (before !== value) to.violations.push(`two ${what}: ${before} and ${value}`);
}
