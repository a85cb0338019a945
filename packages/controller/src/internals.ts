/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export type { ReplicaGroupState } from './core/replica-group-state';
export { RaftConsensus } from './raft/raft-consensus';
// The pure cores, for the exhaustive search.
export { alterSyncStateSet, withoutIneligible } from './core/alter-sync-state-set';
export { brokenInvariant, candidatesOf } from './core/replica-group-state';
export type { Decision } from './core/decision';
export { automaticElection, decideElection, passOverCommand } from './core/elect-master';
export { requestedElection, type ElectionRequest } from './core/requested-election';
export { applyEvent } from './core/event';
export type { LiveView } from './core/live-view';
export { registerBroker } from './core/register-broker';
export { markStale, staleReplicas } from './core/stale-replicas';
