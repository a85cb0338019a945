/**
 * Internals, exported for tests that inject bugs, so that those tests do not depend on file paths. Not a stable API.
 */
export { Forwarder } from './capabilities/forwarding/forwarder';
export { hopRule, type IncomingRequest, type RoleState } from './capabilities/forwarding/hop-rule';
export { TimerStore } from './capabilities/timer/files/timer-store';
export { TimerTracker } from './capabilities/timer/timer-tracker';
export { TimerOutput } from './capabilities/timer/timer-output';
export { EndTransaction } from './capabilities/transaction/end-transaction';
export { TransactionCheck } from './capabilities/transaction/transaction-check';
export { TransactionTracker } from './capabilities/transaction/transaction-tracker';
