/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export type { Call } from './call';
export { CallLatencies } from './grpc/call-latencies';
export type { MethodDefinition } from './grpc/service';
export { Messaging } from './messaging';
export { proxyMetrics } from './metrics';
export { RemotingPort } from './remoting-port/remoting-port';
export { unusedProxyConfig } from './settings';
