export { RequestCode } from './request-code';
export { ResponseCode } from './response-code';
export type { ExtFields, FieldValue, OutgoingRequest, RemotingCommand, Response, SerializeType } from './command';
export { RemotingError, RequestRejected, type RemotingErrorCode } from './errors';
export { FrameReader, decodeFrame, encodeFrame, type OutgoingFrame } from './frame';
export {
  flag,
  header,
  int32,
  int64,
  optional,
  orElse,
  text,
  type HeaderShape,
  type Field,
  type HeaderCodec,
  type HeaderOf,
  type HeaderValues,
  type Optional,
} from './header';
export { readJson, writeJson } from './json';
export { signWith, type Credentials, type Sign } from './signature';
export type { Peer, PeerOptions } from './peer';
export { RequestRouter, type RequestInterceptor, type RequestHandler, type TypedHandler } from './router';
export { RemotingServer, type ProtocolDetector, type RemotingServerOptions, type ServerHost } from './server';
export { RemotingClient, type RemotingClientOptions, type ClientHost } from './client';
export {
  call,
  decodeReply,
  decodeRequest,
  type BodyCodec,
  type Incoming,
  type Reply,
  type RequestBody,
  type RequestHeader,
  type RequestType,
} from './request-type';
export type { LocalServer } from './local-peer';
