/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { IdentityFile } from './controller/identity-file';
export { EpochFile } from './epochs/epoch-file';
// The pure cores, for the exhaustive search.
export { mayHoldConfirmOffset } from './core/ack-rule';
export { confirmLimit, waitsForDisk } from './core/confirm-limit';
export { Lease } from './core/lease';
export { decideRole, mustFence, type OwnRole } from './core/role-machine';
export { SyncStateSet, type Proposal, type ProposalOutcome, type SyncStateSetOptions } from './core/sync-state-set';
export { alignWith } from './replication/alignment';
