/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export type { BrokerSet } from './core/broker-set';
export { RaftConsensus } from './raft/raft-consensus';
