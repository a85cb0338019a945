export { Proxy, type ProxyOptions } from './proxy';
export { proxyConfig, unusedProxyConfig, type ProxySettings } from './settings';
export {
  GrpcStatus,
  type GrpcCall,
  type GrpcMethod,
  type GrpcMethods,
  type GrpcStream,
  type GrpcTransport,
  type ResponseTracker,
} from './grpc/transport';
export { messagingService, type MethodDefinition } from './grpc/service';
export type { Call } from './call';
export { CallLatencies } from './grpc/call-latencies';
export { Messaging } from './messaging';
export { proxyMetrics } from './metrics';
export { RemotingPort } from './remoting-port/remoting-port';
