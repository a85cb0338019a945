export { ReplicationService } from './replication-service';
export { ClassicReplication, type ClassicOptions } from './classic/classic-replication';
export type { ReplicaGroup } from './replica-group';
export type { HaOptions, RoleListener } from './options';
export type { ReplicaLog } from './replica-log';
export { HaError, type HaErrorCode } from './errors';
export type { ReplicationOutcome } from './core/replication-waiters';
