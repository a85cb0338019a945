export { Controller } from './controller';
export { raftConsensus, type RaftConsensusOptions } from './raft/raft-consensus';
export { ControllerError, type ControllerErrorCode } from './controller-error';

export type { DepartureReason } from './core/departure';
export type { ControllerOptions } from './controller';
export type { ControllerStatus, ReplicaGroupStatus } from './status';
export type { Election } from './election';
export type { ElectionCause, LossRisk } from './core/election-record';
export type { Candidate, ElectionChoice, ElectionPolicy } from './election-policy';
export type { Outcome } from './core/decision';
export type {
  Consensus,
  ConsensusFactory,
  ConsensusRequest,
  ConsensusStatus,
  ControllerMember,
  ReplicatedState,
} from './consensus';
export type { ControllerSettings } from './shell/controller-configuration';
export type { UserSource } from './shell/user-source';
