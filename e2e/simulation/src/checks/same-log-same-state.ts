import type { ReplicaGroupState } from '@batonmq/controller/internals';
import { BROKER_NAME, type SimulatedCluster } from '@batonmq/testing';

/**
 * Checks that controllers with the same applied index have the same state. Call it during the run: controllers that
 * restart one after another may all lose the same entries and agree again by the end.
 * @returns a description of the first divergence, or undefined
 */
export function findStateDivergence(cluster: SimulatedCluster): string | undefined {
  const known = new Map<number, { readonly name: string; readonly text: string }>();
  for (const { name, service } of cluster.controllers) {
    const entry = cluster.appliedBy(name);
    if (service === undefined || entry === undefined) continue;
    const text = textOf(service.groups.get(BROKER_NAME));
    const other = known.get(entry);
    if (other !== undefined && other.text !== text) {
      return `controllers differ at entry ${entry} of their log: ${other.name} knows ${other.text}, ${name} ${text}`;
    }
    known.set(entry, { name, text });
  }
  return undefined;
}

/** Safe to cache because states are immutable. */
const texts = new WeakMap<ReplicaGroupState, string>();

function textOf(set: ReplicaGroupState | undefined): string {
  if (set === undefined) return 'no group';
  return texts.getOrInsertComputed(set, () => JSON.stringify({ ...set, members: [...set.replicas.entries()] }));
}
