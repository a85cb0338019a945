/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { EtcdConsensus } from './etcd-consensus';
