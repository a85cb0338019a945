import { chooseByReports, type Choice } from './candidates';
import { mostPreferred } from './election-preferences';
import { electable, liveBrokers, type LiveBroker, type LiveView } from './live-view';
import type { ReplicaGroupState } from './replica-group-state';
import { safeOptions } from './safe-options';

/**
 * Chooses the broker for a provisional election, by the latest heartbeats: the safety rules list the options, and the
 * preferences take one. The choice is checked against final reports when that broker accepts.
 */
export function chooseMaster(group: ReplicaGroupState, live: LiveView): Choice {
  const proof = chooseByReports(group, live, liveBrokers(live, group));
  if (proof.kind === 'wait') return proof;

  const best = electable(live, group, proof.brokerId) as LiveBroker;
  const { brokerId } = mostPreferred(safeOptions(group, live, best), live) as LiveBroker;
  return { ...proof, brokerId };
}
