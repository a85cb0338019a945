export { startBroker, startNameServer, type EmbeddedServer } from './embedded/servers';
export type { BrokerOptions, NameServerOptions } from './embedded/options';
export { ClusterError, type ClusterErrorCode } from './errors';
export { freePorts } from '@batonmq/host';
export { BROKER_NAME, LocalCluster, type GroupState, type LocalClusterOptions } from './local-cluster';
export type { Machine, NodeKind } from './node-process';
