export { Controller } from './controller';
export { raftConsensus, type RaftConsensusOptions } from './raft/raft-consensus';
export { ControllerError, type ControllerErrorCode } from './controller-error';

export type { ControllerOptions, ControllerStatus } from './controller';
export type {
  Consensus,
  ConsensusFactory,
  ConsensusRequest,
  ConsensusStatus,
  ControllerMember,
  ReplicatedState,
} from './consensus';
export type { ControllerSettings } from './shell/controller-configuration';
