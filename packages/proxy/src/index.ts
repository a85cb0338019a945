export { Messaging } from './messaging';
export { CallLatencies } from './grpc/call-latencies';
export { proxyMetrics } from './metrics';
export { RemotingPort } from './remoting-port/remoting-port';
export type { Call } from './call';
export type { SiblingProxies } from './operators/siblings';
export { Proxy, type ProxyOptions } from './proxy';
export { proxyConfig, unusedProxyConfig, type ProxySettings } from './settings';
export { StatusError, type StatusName } from './errors';
export {
  GrpcStatus,
  type GrpcCall,
  type GrpcMethod,
  type GrpcMethods,
  type GrpcStream,
  type GrpcTransport,
} from './grpc/transport';
export { messagingService, type MethodDefinition } from './grpc/service';
