export { RequestCode } from './request-code';
export { ResponseCode } from './response-code';
export {
  PROTOCOL_LANGUAGE,
  PROTOCOL_VERSION,
  isOneway,
  understandsGoAway,
  type ExtFields,
  type FieldValue,
  type OutgoingRequest,
  type RemotingCommand,
  type Response,
  type SerializeType,
} from './command';
export { RemotingError, RequestRejected, type RemotingErrorCode } from './errors';
export type { LocalServer } from './local-peer';
export { InputBudget, type FrameHolder } from './input-budget';
export { MemoryBudget, entryBytes, retainedBytes, type Payer, type Reservation } from './memory-budget';
export { SharedCount } from './shared-count';
export { FrameReader, MAX_FRAME_BYTES, decodeFrame, encodeFrame, type OutgoingFrame } from './frame';
export {
  flag,
  header,
  int32,
  int64,
  optional,
  orElse,
  sentAs,
  text,
  timeBound,
  type HeaderShape,
  type Field,
  type HeaderCodec,
  type HeaderOf,
  type HeaderValues,
  type Optional,
} from './header';
export { MAX_SYNC_JSON_BYTES, readJson, writeJson } from './json';
export { memberNames } from './json-reader';
export { bodyOfFragments, jsonFragments, chunksPerTick, type JsonContent } from './json-stream';
export {
  ACCESS_KEY,
  SIGNATURE,
  RequestSigner,
  accessKeyOf,
  constantTimeEquals,
  isSignedByNode,
  signAsNode,
  signWith,
  signatureOf,
  type Credentials,
  type Sign,
  type SignatureVerdict,
} from './signature';
export { type Peer, type PeerOptions } from './peer';
export { RequestRouter, type RequestInterceptor, type RequestHandler, type TypedHandler } from './router';
export { LATENCY_BOUNDS_MS, RequestStats, percentileOf, type ResponseStats } from './request-stats';
export { RemotingServer, type ProtocolDetector, type RemotingServerOptions } from './server';
export { AddressFallback, type FallbackSource } from './address-fallback';
export { RemotingClient, type RemotingClientOptions } from './client';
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
export {
  commandOf,
  contentBytesOf,
  onlyDeclared,
  relayedRequest,
  relayedResponse,
  setFields,
  withFields,
} from './relay';
