export { Proxy, type ProxyOptions } from './proxy';
export { proxyConfig, type ProxySettings } from './settings';
export {
  GrpcStatus,
  type GrpcCall,
  type GrpcMethod,
  type GrpcMethods,
  type GrpcStream,
  type GrpcTransport,
} from './grpc/transport';
export { messagingService } from './grpc/service';
