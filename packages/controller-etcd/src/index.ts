export { etcdConsensus, type EtcdConsensusOptions } from './etcd-consensus';
export { EtcdError, type EtcdErrorCode } from './etcd-error';

export type { EtcdClient } from './etcd-client';
