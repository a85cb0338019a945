/**
 * Internals, exported for tests that inject bugs, so that those tests do not depend on file paths. Not a stable API.
 */
export { QueueCopier } from './capabilities/compaction/queue-copier';
export { Forwarder } from './capabilities/forwarding/forwarder';
export { hopRule, type IncomingRequest, type RoleState } from './capabilities/forwarding/hop-rule';
export { TimerStore } from './capabilities/timer/files/timer-store';
export { EndTransaction } from './capabilities/transaction/end-transaction';
export { TransactionLeader } from './capabilities/transaction/transaction-leader';
export { encodeTimerCheckpoint } from './capabilities/timer/files/timer-checkpoint';
export { TimerLeader } from './capabilities/timer/timer-leader';
export { LogApplier } from './state/log-applier';
export { Leadership } from './state/leadership';
export { StateRuntime } from './state/state-runtime';
export { Snapshots } from './state/snapshots';
