export { RaftNode } from './node';
export { RaftError, type RaftErrorCode } from './errors';
export { LevelStorage } from './storage/level';
export { MemoryDisk, MemoryStorage, type MemoryStorageOptions } from './storage/memory';
export { RSocketTransport, type RSocketTransportOptions } from './transport/rsocket';
export { decodeBatch, encodeBatch } from './proto/codec';
export { forceNewCluster, type ForcedCluster } from './operate/force-new-cluster';
export { restoreSnapshot } from './operate/restore-snapshot';
export { readSnapshotFile, writeSnapshotFile, type GroupImage } from './operate/snapshot-file';

export type { Role } from './core/state';
export type { ChangeRejection } from './core/effect';
export type { FollowerStatus, RaftNodeOptions, RaftStatus } from './node-options';
export type { MembershipChange } from './core/configuration';
export type { StateMachine } from './state-machine';
export type { RaftStorage } from './storage/storage';
export type { Peer, RaftTransport, TransportIdentity, TransportReceiver } from './transport/transport';
export type {
  Configuration,
  Entry,
  EntryKind,
  HardState,
  History,
  LogPoint,
  Member,
  NodeId,
  Recovered,
  Snapshot,
  WriteBatch,
} from './core/types';
export type {
  AppendRequest,
  AppendResponse,
  Heartbeat,
  HeartbeatResponse,
  Message,
  RaftRequest,
  SnapshotChunk,
  SnapshotResponse,
  TimeoutNow,
  VoteRequest,
  VoteResponse,
} from './core/message';
